// Faults that strike the node that batches a stream, while one of its heartbeats is under way or just after it.

import Base

extension Faults {
  /// - Parameter strike: begins the fault, and returns how to end it.
  func aimAtStreamHost(_ strike: @escaping (SimulatedHost) -> (() -> Void)?) -> (() -> Void)? {
    guard runner.onHeartbeatSent == nil else { return nil }
    var end: (() -> Void)?
    var isOver = false
    var hasStruck = false
    // Most heartbeats are quick players'. One that is due is more often held up past the end of its lease.
    let awaitsDueOne = !random.oneIn(3)
    runner.onHeartbeatSent = { [unowned self] hostID, isDue in
      let host = cluster.hosts.first { $0.node?.metadata.snapshot.localHostID == hostID }
      guard let host, isDue || !awaitsDueOne else { return }
      runner.onHeartbeatSent = nil
      hasStruck = true
      // A heartbeat takes some 3 ms to arrive, as long again for each read or write, and may wait for a batch.
      let delay = Int64(2_000 + random.below(random.oneIn(3) ? 8_000 : 350_000)) * 1_000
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
