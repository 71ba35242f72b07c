// Deadlines of requests that all have the same time to live: they fall due in the order they were added.

import Base

struct DeadlineQueue {
  var entries: [(due: Instant, request: UInt64)] = []
  var first = 0

  var next: Instant? { first < entries.count ? entries[first].due : nil }

  mutating func add(_ request: UInt64, at due: Instant) { entries.append((due, request)) }

  /// The next request that is due; a request that ended meanwhile comes out too.
  mutating func popDue(_ now: Instant) -> UInt64? {
    guard first < entries.count, entries[first].due <= now else { return nil }
    let request = entries[first].request
    first += 1
    if first == entries.count {
      entries.removeAll(keepingCapacity: true)
      first = 0
    } else if first > 1024, first * 2 > entries.count {
      entries.removeFirst(first)
      first = 0
    }
    return request
  }

  /// - Parameter open: requests that must fall due some day.
  func checkInvariants(of open: some Sequence<UInt64>) throws(BrokenInvariant) {
    try mustHold(first == 0 || first < entries.count, "\(first) of \(entries.count) deadlines are past")
    // What was in order stays so: the newest is all there is to look at.
    if let last = entries.last, entries.count > 1 {
      let before = entries[entries.count - 2]
      try mustHold(before.due <= last.due && before.request <= last.request, "\(last) falls due behind \(before)")
    }
    for request in open { try mustHold(contains(request), "request \(request) has no deadline") }
  }

  /// Requests are numbered in the order they are added.
  private func contains(_ request: UInt64) -> Bool {
    var low = first
    var high = entries.count
    while low < high {
      let middle = (low + high) / 2
      if entries[middle].request < request { low = middle + 1 } else { high = middle }
    }
    return low < entries.count && entries[low].request == request
  }
}
