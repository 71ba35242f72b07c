// Faults that strike the node that batches a stream, while one of its heartbeats is under way or just after it.

import Base

extension Faults {
  /// - Parameter strike: begins the fault, and returns how to end it.
  func aimAtStreamHost(_ strike: @escaping (SimulatedHost) -> (() -> Void)?) -> (() -> Void)? {
    guard runner.onHeartbeatSent == nil else { return nil }
    var end: (() -> Void)?
    var isOver = false
    var hasStruck = false
    // A heartbeat that comes late and is then held up is stored after its lease has ended.
    let awaitsLateOne = random.oneIn(2)
    runner.onHeartbeatSent = { [unowned self] hostID, isLate in
      let host = cluster.hosts.first { $0.node?.metadata.snapshot.localHostID == hostID }
      guard let host, isLate || !awaitsLateOne else { return }
      runner.onHeartbeatSent = nil
      hasStruck = true
      // A heartbeat takes some 3 ms to arrive, and as long again for each read or write.
      let delay = Int64(2_000 + random.below(awaitsLateOne || random.oneIn(2) ? 6_000 : 400_000)) * 1_000
      cluster.simulation.schedule(after: delay) {
        if !isOver { end = strike(host) }
      }
    }
    return { [self] in
      isOver = true
      if !hasStruck { runner.onHeartbeatSent = nil }
      end?()
    }
  }
}
