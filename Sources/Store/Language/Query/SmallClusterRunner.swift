// The one rule for a cluster with fewer nodes than its replication factor, such as a single node. A consistency level
// that needs more replicas than exist is met by all that do. Only the services get this: drivers see `Unavailable`.

import Access
import Metadata
import Ring
import Sessions

/// Loop-bound.
public final class SmallClusterRunner: StatementRunner {
  private let store: any StatementRunner
  private let metadata: Metadata
  /// A failure says nothing about the cluster's size if a member came or went meanwhile.
  private var changes: UInt64 = 0
  private var isAlone = false

  public init(store: any StatementRunner, metadata: Metadata) {
    self.store = store
    self.metadata = metadata
    noteChange()
    metadata.observe { [weak self] _ in self?.noteChange() }
  }

  public func run(
    _ cql: String, _ values: [CQLValue], _ options: SessionOptions, for principal: Principal,
    completion: @escaping (Result<Rows, QueryFailure>) -> Void
  ) {
    var options = options
    if isAlone, options.consistency.dependsOnReplicationFactor { options.consistency = .one }
    guard options.consistency.dependsOnReplicationFactor else {
      return store.run(cql, values, options, for: principal, completion: completion)
    }
    store.run(cql, values, options, for: principal) { [self, options, before = changes] result in
      guard case .failure(.request(.unavailable(options.consistency, _, let alive, _))) = result, changes == before,
        areAllUp, let level = options.consistency.asking(all: alive)
      else { return completion(result) }
      var lowered = options
      lowered.consistency = level
      store.run(cql, values, lowered, for: principal, completion: completion)
    }
  }

  private func noteChange() {
    changes += 1
    isAlone = metadata.snapshot.members.count == 1 && areAllUp
  }

  private var areAllUp: Bool {
    let snapshot = metadata.snapshot
    return snapshot.members.allSatisfy { metadata.isAlive($0.hostID) }
      && snapshot.topology.ids.allSatisfy(metadata.isAlive)
  }
}

extension Consistency {
  fileprivate var dependsOnReplicationFactor: Bool { self == .localQuorum || self == .quorum || self == .all }

  /// Nil if no level asks exactly so many of this level's replicas.
  fileprivate func asking(all replicas: Int) -> Consistency? {
    if self == .localQuorum { return replicas == 1 ? .localOne : nil }
    return [1: .one, 2: .two, 3: .three][replicas]
  }
}
