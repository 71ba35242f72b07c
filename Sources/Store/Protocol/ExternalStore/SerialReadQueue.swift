// Runs equal serial reads one after another. With Paxos v1, Cassandra's default, each is a full round, and concurrent
// rounds on one partition abort each other. Callers that arrive during a read share the next one, which begins after
// all of them have asked, so their results are linearizable.

import Base
import Sessions
import World

/// Loop-bound.
final class SerialReadQueue {
  typealias Completion = (Result<Rows, QueryFailure>) -> Void

  struct Key: Hashable {
    var text: String
    var values: [[UInt8]?]
    var pageSize: Int?
  }

  private let clock: any Clock
  private let timers: any Timers
  /// For each read that is running, the callers that wait for the next.
  private var waiting: [Key: [Completion]] = [:]

  init(world: World) {
    clock = world.clock
    timers = world.timers
  }

  /// - Parameter read: may be called again for later callers, so it must not depend on this one's deadline.
  func run(
    _ key: Key, deadline: Instant, read: @escaping (@escaping Completion) -> Void, completion: @escaping Completion
  ) {
    var isWaiting = true
    let timer = timers.schedule(after: max(.zero, deadline - clock.now)) {
      isWaiting = false
      completion(.failure(ExternalFailure.timedOut.queryFailure))
    }
    let isRunning = waiting[key] != nil
    waiting[key, default: []].append { [timers] result in
      guard isWaiting else { return }
      timers.cancel(timer)
      completion(result)
    }
    if !isRunning { next(key, read) }
  }

  private func next(_ key: Key, _ read: @escaping (@escaping Completion) -> Void) {
    guard let callers = waiting.removeValue(forKey: key), !callers.isEmpty else { return }
    waiting[key] = []
    read { [self] result in
      for caller in callers { caller(result) }
      next(key, read)
    }
  }
}
