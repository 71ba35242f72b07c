// Time-based one-time passwords (RFC 6238) as authenticator apps make them: SHA-1, six digits, 30 seconds.

import Base

public enum TOTP {
  public static let secretBytes = 20
  public static let stepSeconds: Int64 = 30

  /// - Parameter step: seconds since 1970, divided by `stepSeconds`.
  public static func code(secret: [UInt8], step: Int64) -> String {
    let digest = hmacSHA1(key: secret, (0..<8).reversed().map { UInt8(truncatingIfNeeded: step >> (8 * $0)) })
    let offset = Int(digest[digest.count - 1] & 0x0F)
    let number = digest[offset..<offset + 4].reduce(0) { $0 << 8 | Int($1) } & 0x7FFF_FFFF
    return String(String(1_000_000 + number % 1_000_000).dropFirst())
  }

  /// Base32 (RFC 4648), in which people type secrets.
  /// - Parameter bytes: a multiple of five, so that no padding is needed.
  public static func base32(_ bytes: [UInt8]) -> String {
    let alphabet = Array("ABCDEFGHIJKLMNOPQRSTUVWXYZ234567")
    var text = ""
    for start in stride(from: 0, to: bytes.count, by: 5) {
      let group = bytes[start..<start + 5].reduce(0) { $0 << 8 | Int($1) }
      for place in (0..<8).reversed() { text.append(alphabet[(group >> (5 * place)) & 31]) }
    }
    return text
  }
}
