// Whose a trace is. Traces hold what their askers wrote, so each is read by its own asker, and by administrators.
//
// Cassandra's tables have no column for that, and a trace's events none of the session's at all. So it stands in what
// both have: the session's id, a version 1 UUID whose last 62 bits are anybody's to choose. 22 are random; 40 are a
// digest of them, of the time and of the asker. Reads need to look at nothing else, and a client can choose no other
// client's ids, so there is no secret in it.

import Access
import Base
import Crypto
import Data

struct TraceOwner {
  private static let digestBytes = 5
  private static let digestMask: UInt64 = 1 << (8 * digestBytes) - 1

  private let name: [UInt8]

  init(_ principal: Principal) {
    let kind =
      switch principal {
      case .anonymous: "anonymous"
      case .role: "role"
      case .service: "service"
      case .user: "user"
      }
    name = Array("\(kind) \(principal.name)".utf8)
  }

  /// A new session's id.
  func traceID(ticks: UInt64, random: UInt64) -> UUID {
    let id = UUID(timeTicks: ticks, low: random & ~Self.digestMask)
    return UUID(high: id.high, low: id.low | digest(id))
  }

  /// - Parameter key: of a partition in either of the tables.
  func owns(_ key: PartitionKey) -> Bool {
    guard let id = UUID(bytes: key.bytes) else { return false }
    return digest(UUID(high: id.high, low: id.low & ~Self.digestMask)) == id.low & Self.digestMask
  }

  private func digest(_ id: UUID) -> UInt64 {
    SHA256.digest(id.bytes + name).prefix(Self.digestBytes).reduce(0) { $0 << 8 | UInt64($1) }
  }
}
