// Tells without a read whether a playback's ID was issued to an account. The ID's clock sequence is a keyed digest of
// the account and the ID's time, so one guess in 16,384 passes.

import Base
import Crypto

struct AttemptOwners {
  private static let mask: UInt64 = 0x3FFF << 48

  let secrets: SecretRing
  private var keys: [[UInt8]] { secrets.keys(for: "playback IDs") }

  func signed(_ id: UUID, for userID: UUID) -> UUID {
    UUID(high: id.high, low: (id.low & ~Self.mask) | Self.digest(of: id, userID, key: keys.first ?? []))
  }

  func isSigned(_ id: UUID, for userID: UUID) -> Bool {
    keys.contains { Self.digest(of: id, userID, key: $0) == id.low & Self.mask }
  }

  private static func digest(of id: UUID, _ userID: UUID, key: [UInt8]) -> UInt64 {
    let bytes = hmacSHA256(key: key, userID.encoded + UUID(high: id.high, low: 0).encoded)
    return (UInt64(bytes[0]) << 56 | UInt64(bytes[1]) << 48) & mask
  }
}
