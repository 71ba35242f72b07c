// The waiting tasks of one workload, in order of arrival.

import Base

/// Loop-bound.
final class WorkQueue {
  struct Item {
    let queuedAt: Instant
    let bytes: Int
    let body: () -> Void
  }

  let workload: Workload
  private(set) var backlog = Backlog()
  private(set) var bytes = 0
  /// The time that its tasks have run, divided by its weight. The queue with the least runs next.
  var virtualNanoseconds = -Double.infinity
  private var incoming: [Item] = []
  /// In reverse order.
  private var outgoing: [Item] = []

  init(_ workload: Workload) { self.workload = workload }

  var isEmpty: Bool { backlog.count == 0 }

  func append(_ item: Item) {
    incoming.append(item)
    bytes += item.bytes
    backlog.added(now: item.queuedAt)
  }

  func removeFirst(now: Instant) -> Item {
    if outgoing.isEmpty {
      swap(&incoming, &outgoing)
      outgoing.reverse()
    }
    let item = outgoing.removeLast()
    bytes -= item.bytes
    backlog.started(now: now)
    return item
  }
}
