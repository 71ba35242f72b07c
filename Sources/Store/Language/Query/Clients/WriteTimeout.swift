// A service level's timeout for writes. The client gets its answer in time; the write goes on, so that no change is
// left half made.

import Base
import CQL
import Coordinator
import Data
import Metadata
import Ring
import Sessions
import World

enum WriteTimeout {
  /// Nil if nothing is written. Never `batch`, which tells a driver that the batch log has the batch.
  private static func kind(of writes: [BoundModification]) -> WriteKind? {
    guard let first = writes.first else { return nil }
    if first.table.isCounter { return .counter }
    return writes.allSatisfy(\.condition.isNone) ? .simple : .cas
  }

  /// Passes on the result or a timeout, whichever comes first.
  static func limiting(
    _ writes: @autoclosure () -> [BoundModification], in metadata: Metadata, _ options: QueryOptions,
    _ completion: @escaping QueryCompletion
  ) -> QueryCompletion {
    guard let session = options.receiver?.session, let timeout = session.timeout, case let writes = writes(),
      let kind = kind(of: writes)
    else {
      return completion
    }
    let level = kind == .cas ? options.serialConsistency : options.consistency
    var hasExpired = false
    let timer = session.timers.schedule(after: timeout) {
      hasExpired = true
      let required = metadata.requiredReplicas(level, keyspace: writes[0].table.keyspace)
      completion(.failure(.request(.writeTimeout(level, received: 0, required: required, kind))))
    }
    return { result in
      if hasExpired { return }
      session.timers.cancel(timer)
      completion(result)
    }
  }
}
