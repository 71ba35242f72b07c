// Reads that wait for this replica's event loop. Writes never wait here: they were admitted by their coordinator, and
// dropping one would leave a change half done.

import Base
import Peers
import World

/// Loop-bound.
struct ReadQueue {
  let scheduler: Scheduler
  let clock: any Clock
  /// After this, the coordinator has given up.
  let timeout: Duration

  /// For a read that arrives now.
  var deadline: Instant { clock.now + timeout }

  func enqueue<Answer>(
    _ workload: Workload, bytes: Int, answer: @escaping (Result<Answer, PeerFailure>) -> Void,
    read: @escaping () -> Void
  ) {
    func shed() {
      scheduler.meter.noteShed(workload.priority)
      answer(.failure(.overloaded))
    }
    guard scheduler.hasRoom(for: workload) else { return shed() }
    let deadline = deadline
    scheduler.enqueue(workload, bytes: bytes) { clock.now < deadline ? read() : shed() }
  }
}
