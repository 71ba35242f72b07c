// The two codes of RFC 8628: a short one that the viewer types, and a secret one that the device polls with.

import Base
import Crypto
import World

/// Eight consonants, which have 34.5 bits and spell no words (RFC 8628, section 6.1).
struct UserCode {
  private static let alphabet = Array("BCDFGHJKLMNPQRSTVWXZ")
  private static let length = 8

  /// Such as `BCDF-GHJK`.
  let text: String

  init(entropy: any Entropy) {
    self.init(letters: (0..<Self.length).map { _ in Self.alphabet[Int(entropy.below(UInt64(Self.alphabet.count)))] })
  }

  /// Ignores case, spaces and punctuation.
  init?(typed: some StringProtocol) {
    let letters = Array(typed.uppercased()).filter { !$0.isWhitespace && !$0.isPunctuation }
    guard letters.count == Self.length, letters.allSatisfy(Self.alphabet.contains) else { return nil }
    self.init(letters: letters)
  }

  private init(letters: [Character]) {
    text = String(letters.prefix(Self.length / 2)) + "-" + String(letters.suffix(Self.length / 2))
  }
}

/// The user code, which finds the row; the expiry, which is still known when the row is gone; and 256 random bits.
struct DeviceCode {
  let text: String
  let userCode: UserCode
  let expiresMilliseconds: Int64

  init(expiresMilliseconds: Int64, entropy: any Entropy) {
    self.expiresMilliseconds = expiresMilliseconds
    userCode = UserCode(entropy: entropy)
    text = "\(userCode.text).\(expiresMilliseconds).\(Base64URL.encode(entropy.bytes(32)))"
  }

  init?(_ text: String) {
    let parts = text.split(separator: ".")
    guard parts.count == 3, let userCode = UserCode(typed: parts[0]), let expiry = Int64(parts[1]) else { return nil }
    self.text = text
    self.userCode = userCode
    expiresMilliseconds = expiry
  }

  /// Only this is stored, so that reading the table or a backup signs nobody in.
  var digest: String { Base64URL.encode(SHA256.digest(Array(text.utf8))) }
}
