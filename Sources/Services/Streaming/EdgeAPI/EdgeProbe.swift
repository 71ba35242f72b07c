// A node requests an edge's public URL with a nonce. The edge answers with bytes that have just been on its disk,
// sealed together with the nonce. So neither a cache nor another edge at that URL can pass for it.

import Crypto

public enum EdgeProbe {
  public static let path = "/probe"
  public static let parameter = "nonce"
  public static let blockBytes = 4096
  public static let maxNonceBytes = 64

  /// - Parameter salt: `SealingKey.nonceBytes` random bytes.
  public static func answer(to nonce: String, with block: [UInt8], key: EdgeKey, salt: [UInt8]) -> [UInt8] {
    sealing(key).seal(nonce.utf8 + block, nonce: salt)
  }

  public static func isAnswer(_ bytes: [UInt8], to nonce: String, key: EdgeKey) -> Bool {
    sealing(key).open(bytes)?.starts(with: nonce.utf8) == true
  }

  private static func sealing(_ key: EdgeKey) -> SealingKey { SealingKey(secret: key.secret, for: "edge probe") }
}
