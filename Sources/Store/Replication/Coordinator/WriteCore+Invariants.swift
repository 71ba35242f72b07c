// What holds of writes between two events.

import Base
import Ring

extension WriteCore {
  public func checkInvariants() throws(BrokenInvariant) {
    for (key, pending) in requests {
      let request = key.number
      let awaited = pending.parts.reduce(0) { $0 + $1.waiting.count }
      try mustHold(pending.outstanding == awaited, "write \(request) waits for \(awaited): \(pending)")
      try mustHold(!pending.isOver, "write \(request) is over and not forgotten: \(pending)")
      let isSettled = pending.parts.allSatisfy(\.isDone) || pending.parts.contains(where: \.isLost)
      try mustHold(pending.isAnswered || !isSettled, "write \(request) is settled and not answered: \(pending)")
      // While the ring changes, those behind the change have their own word.
      let tallies = pending.parts.flatMap { [$0.now] + ($0.next.map { [$0] } ?? []) }
      let isDecided = tallies.allSatisfy(\.isDone) || pending.parts.contains(where: \.isLost)
      try mustHold(!pending.isAnswered || isDecided, "write \(request) is answered too early: \(pending)")
      for part in pending.parts {
        try part.checkInvariants()
        try mustHold(part.hints == 0 || pending.consistency == .any, "hints count for write \(request): \(pending)")
      }
    }
    try deadlines.checkInvariants(of: requests.keys.map(\.number))
  }
}

extension WriteCore.Part {
  func checkInvariants() throws(BrokenInvariant) {
    try mustHold(Set(waiting.map(\.hostID)).count == waiting.count, "a replica is awaited twice: \(self)")
    try mustHold(hints >= 0, "fewer than none: \(self)")
    try now.checkInvariants(waiting.filter(\.isNow))
    try next?.checkInvariants(waiting.filter(\.isNext))
  }
}

extension WriteCore.Tally {
  /// - Parameter waiting: who is awaited and counts here.
  func checkInvariants(_ waiting: [WriteCore.Waiting]) throws(BrokenInvariant) {
    let counted = waiting.count { requirement.counts($0.datacenter) }
    try mustHold(awaited == counted, "\(counted) of those awaited count: \(self)")
    try mustHold(received >= 0, "fewer than none: \(self)")
    for (share, asked) in zip(shares, requirement.each) {
      let there = waiting.count { $0.datacenter == asked.datacenter }
      try mustHold(share.waiting == there, "\(there) are awaited in datacenter \(asked.datacenter): \(self)")
    }
    try mustHold(shares.reduce(0) { $0 + $1.received } <= received, "datacenters received more than all: \(self)")
  }
}
