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
    runner.onHeartbeatSent = { [unowned self] node, isLate in
      guard isLate || !awaitsLateOne else { return }
      runner.onHeartbeatSent = nil
      hasStruck = true
      let delay = Int64(random.below(random.oneIn(2) ? 3_000 : 400_000)) * 1_000
      cluster.simulation.schedule(after: delay) { [self] in
        if !isOver { end = strike(cluster.hosts[node]) }
      }
    }
    return { [self] in
      isOver = true
      if !hasStruck { runner.onHeartbeatSent = nil }
      end?()
    }
  }
}
