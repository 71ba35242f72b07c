// Base64url without padding (RFC 4648 section 5, RFC 7515 section 2). Decoding is strict: padding, line
// breaks, the other alphabet's `+` and `/`, and set bits behind the last byte are refused, so that one
// byte string has exactly one spelling and a token's text cannot be varied.

import COpenSSL

public enum Base64URL {
  /// The text of `bytes`, 4 characters for each 3 bytes, without padding.
  public static func encode(_ bytes: [UInt8]) -> String {
    unsafe String(unsafeUninitializedCapacity: (bytes.count + 2) / 3 * 4 + 1) { text in
      let count = unsafe EVP_EncodeBlock(text.baseAddress, bytes, Int32(bytes.count))
      for index in 0..<Int(count) {
        if unsafe text[index] == UInt8(ascii: "+") { unsafe text[index] = UInt8(ascii: "-") }
        if unsafe text[index] == UInt8(ascii: "/") { unsafe text[index] = UInt8(ascii: "_") }
      }
      return (bytes.count * 4 + 2) / 3
    }
  }

  /// The same in plain Base64 (section 4), as data URLs have it.
  public static func padded(_ bytes: [UInt8]) -> String {
    unsafe String(unsafeUninitializedCapacity: (bytes.count + 2) / 3 * 4 + 1) { text in
      Int(unsafe EVP_EncodeBlock(text.baseAddress, bytes, Int32(bytes.count)))
    }
  }

  /// The bytes that `text` spells, or nil where it is not the one spelling of any.
  public static func decode<Text: Collection>(_ text: Text) -> [UInt8]? where Text.Element == UInt8 {
    let length = text.count
    // `A` is six clear bits, so the last group decodes to the bytes and then to what must be zero.
    var plain = [UInt8](repeating: UInt8(ascii: "A"), count: (length + 3) / 4 * 4)
    for (index, character) in text.enumerated() { plain[index] = plainCharacter(character) }
    var bytes = [UInt8](repeating: 0, count: plain.count / 4 * 3)
    guard length % 4 != 1, unsafe EVP_DecodeBlock(&bytes, plain, Int32(plain.count)) == bytes.count,
      bytes[(length * 3 / 4)...].allSatisfy({ $0 == 0 })
    else { return nil }
    bytes.removeLast(bytes.count - length * 3 / 4)
    return bytes
  }

  /// OpenSSL would take padding and white space, but refuses `*`.
  private static func plainCharacter(_ character: UInt8) -> UInt8 {
    switch character {
    case UInt8(ascii: "-"): UInt8(ascii: "+")
    case UInt8(ascii: "_"): UInt8(ascii: "/")
    case ..<UInt8(ascii: "0"), UInt8(ascii: "="): UInt8(ascii: "*")
    default: character
    }
  }
}
