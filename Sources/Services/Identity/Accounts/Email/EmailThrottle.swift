// Keeps clients from flooding a mailbox.

import Sessions
import Web
import World

/// Loop-bound.
struct EmailThrottle {
  static let table = ServiceTable(
    "marquee.letters_lately",
    "How many emails an address has had lately, by its keyed digest, so that nobody can flood it.",
    """
    (digest BLOB, kind TEXT, sent INT, next_at TIMESTAMP, PRIMARY KEY ((digest), kind)) WITH default_time_to_live =
    86400
    """)
  /// Between the first two emails of a kind to an address. It doubles each time, until a day has none.
  private static let pauseMilliseconds: Int64 = 600_000
  private static let maxDoublings: Int64 = 7

  let available: AvailableSession
  let clock: any Clock

  /// Counts an email, unless the address has had one of this kind too recently.
  func admits(_ kind: EmailKind, to digest: [UInt8]) async throws -> Bool {
    let key: [CQLValue] = [.blob(digest), .text(kind.rawValue)]
    let row = try await available.execute(
      "SELECT sent, next_at FROM marquee.letters_lately WHERE digest = ? AND kind = ?", key
    ).first
    let sent: Int64 = try row?.optional("sent") ?? 0
    let nextAt: Int64 = try row?.optional("next_at") ?? 0
    guard clock.wallMilliseconds >= nextAt else { return false }
    let next = clock.wallMilliseconds + Self.pauseMilliseconds << min(sent, Self.maxDoublings)
    _ = try await available.execute(
      "UPDATE marquee.letters_lately SET sent = ?, next_at = ? WHERE digest = ? AND kind = ?",
      [.int(sent + 1), .timestamp(next)] + key)
    return true
  }
}
