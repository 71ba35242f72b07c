// A write that goes to the local datacenter, and to only as many remote replicas as its quorum needs. The others get no
// hint either. It is for a value that is soon overwritten, such as a lease: reads at the same level still see it.
//
// Such a quorum has no replica to spare. So the write is sent again to all replicas if it fails or is slow.

import Base
import Ring
import World

/// Loop-bound.
final class SparseWrite {
  /// Longer than a round trip between continents.
  static let patience = Duration.milliseconds(500)

  private let timers: any Timers
  private var timer: TimerToken?
  private var writeToAll: ((@escaping (RequestFailure?) -> Void) -> Void)?
  private var completion: ((RequestFailure?) -> Void)?

  /// - Parameter turn: chooses among the remote replicas, so that successive writes reach all of them.
  /// - Returns: nil if the write has to go to all replicas.
  static func replicas(among all: [ReplicaState], for requirement: Requirement, local: Int, turn: UInt64)
    -> [ReplicaState]?
  {
    let near = all.filter { $0.datacenter == local }
    guard !near.isEmpty, near.allSatisfy(\.isAlive) else { return nil }
    let missing = requirement.total - near.count
    guard missing > 0 else { return near }
    let remote = all.filter { $0.datacenter != local && $0.isAlive && requirement.counts($0.datacenter) }
    guard remote.count > missing else { return nil }
    // A datacenter's replicas stay together, because a write crosses to each datacenter once.
    let datacenters = Set(remote.map(\.datacenter)).sorted()
    let ordered = rotated(datacenters, by: turn).flatMap { datacenter in
      rotated(remote.filter { $0.datacenter == datacenter }, by: turn / UInt64(datacenters.count))
    }
    return near + ordered.prefix(missing)
  }

  private static func rotated<Element>(_ elements: [Element], by turn: UInt64) -> [Element] {
    let first = Int(turn % UInt64(elements.count))
    return Array(elements[first...] + elements[..<first])
  }

  init(
    timers: any Timers, writeToAll: @escaping (@escaping (RequestFailure?) -> Void) -> Void,
    completion: @escaping (RequestFailure?) -> Void
  ) {
    self.timers = timers
    self.writeToAll = writeToAll
    self.completion = completion
    timer = timers.schedule(after: Self.patience) { [self] in widen() }
  }

  /// Takes the outcome of the write to the chosen replicas.
  func ended(_ failure: RequestFailure?) {
    if let timer { timers.cancel(timer) }
    if failure == nil { finish(nil) } else { widen() }
  }

  private func widen() {
    timer = nil
    guard let writeToAll = writeToAll.take() else { return }
    sometimes("sparse write sent to all replicas")
    writeToAll(finish)
  }

  private func finish(_ failure: RequestFailure?) { completion.take()?(failure) }
}
