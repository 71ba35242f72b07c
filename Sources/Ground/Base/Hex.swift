/// Hexadecimal digits, lower case.
public enum Hex {
  /// - Parameter value: below 16.
  @inlinable
  static func ascii(_ value: UInt8) -> UInt8 { value + (value < 10 ? UInt8(ascii: "0") : UInt8(ascii: "a") - 10) }

  @inlinable
  public static func encode(_ bytes: some Sequence<UInt8>) -> String {
    var text: [UInt8] = []
    text.reserveCapacity(2 * bytes.underestimatedCount)
    for byte in bytes {
      text.append(ascii(byte >> 4))
      text.append(ascii(byte & 0xF))
    }
    return String(decoding: text, as: UTF8.self)
  }

  /// 32 digits.
  public static func encode(high: UInt64, low: UInt64) -> String {
    unsafe String(unsafeUninitializedCapacity: 32) { text in
      for index in 0..<32 {
        unsafe text[index] = ascii(UInt8((index < 16 ? high : low) >> (60 - index % 16 * 4) & 0xF))
      }
      return 32
    }
  }

  /// Pairs of digits of either case; nil for an odd count or another character.
  public static func decode(_ text: some StringProtocol) -> [UInt8]? {
    let utf8 = Array(text.utf8)
    guard utf8.count.isMultiple(of: 2) else { return nil }
    var bytes: [UInt8] = []
    bytes.reserveCapacity(utf8.count / 2)
    for index in stride(from: 0, to: utf8.count, by: 2) {
      guard let high = digit(utf8[index]), let low = digit(utf8[index + 1]) else { return nil }
      bytes.append(high << 4 | low)
    }
    return bytes
  }

  /// The value of one digit, given as ASCII.
  @inlinable
  public static func digit(_ ascii: UInt8) -> UInt8? {
    switch ascii {
    case UInt8(ascii: "0")...UInt8(ascii: "9"): ascii - UInt8(ascii: "0")
    case UInt8(ascii: "a")...UInt8(ascii: "f"): ascii - UInt8(ascii: "a") + 10
    case UInt8(ascii: "A")...UInt8(ascii: "F"): ascii - UInt8(ascii: "A") + 10
    default: nil
    }
  }
}
