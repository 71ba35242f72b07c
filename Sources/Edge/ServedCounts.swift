// What a loop has served to players and to other edges.

struct ServedCounts: Sendable {
  enum Refusal: String, CaseIterable { case invalid, expired, unavailable, busy }

  var playerBytes: Int64 = 0
  var peerBytes: Int64 = 0
  var refusals: [Refusal: Int64] = [:]
  var graceRequests = 0
  var clientDataRequests = 0
  var starvedRequests = 0

  var sentBytes: Int64 { playerBytes + peerBytes }

  static func + (sum: Self, more: Self) -> Self {
    Self(
      playerBytes: sum.playerBytes + more.playerBytes, peerBytes: sum.peerBytes + more.peerBytes,
      refusals: sum.refusals.merging(more.refusals, uniquingKeysWith: +),
      graceRequests: sum.graceRequests + more.graceRequests,
      clientDataRequests: sum.clientDataRequests + more.clientDataRequests,
      starvedRequests: sum.starvedRequests + more.starvedRequests)
  }
}

/// Loop-bound.
final class ServedCounter {
  var counts = ServedCounts()
}
