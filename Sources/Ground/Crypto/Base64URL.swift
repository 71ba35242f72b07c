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
    guard length % 4 != 1 else { return nil }
    guard length > 0 else { return [] }
    let groups = (length + 3) / 4
    return unsafe withUnsafeTemporaryAllocation(of: UInt8.self, capacity: groups * 7) { memory in
      let plain = memory.extracting(..<(groups * 4))
      let bytes = memory.extracting((groups * 4)..<(groups * 7))
      // `A` is six clear bits, so the last group decodes to the bytes and then to what must be zero.
      unsafe plain.initialize(repeating: UInt8(ascii: "A"))
      _ = unsafe plain.update(fromContentsOf: text)
      for index in 0..<length { unsafe plain[index] = plainCharacter(plain[index]) }
      guard unsafe EVP_DecodeBlock(bytes.baseAddress, plain.baseAddress, Int32(plain.count)) == bytes.count,
        unsafe bytes[(length * 3 / 4)...].allSatisfy({ $0 == 0 })
      else { return nil }
      return unsafe Array(bytes.extracting(..<(length * 3 / 4)))
    }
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
