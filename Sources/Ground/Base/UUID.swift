// Universally unique identifiers (RFC 9562), without Foundation: two integers, compared as bytes.

/// 128 bits in network order.
public struct UUID: Hashable, Sendable {
  public var high: UInt64
  public var low: UInt64

  public init(high: UInt64, low: UInt64) {
    self.high = high
    self.low = low
  }

  /// A version 4 identifier out of 128 random bits.
  public init(random high: UInt64, _ low: UInt64) {
    self.init(high: high & ~0xF000 | 0x4000, low: low & ~(0b11 << 62) | (0b10 << 62))
  }

  /// 16 bytes in network order; nil for any other count.
  public init?(bytes: [UInt8]) {
    guard bytes.count == 16 else { return nil }
    var high: UInt64 = 0
    var low: UInt64 = 0
    for index in 0..<8 {
      high = high << 8 | UInt64(bytes[index])
      low = low << 8 | UInt64(bytes[8 + index])
    }
    self.init(high: high, low: low)
  }

  /// The form 8-4-4-4-12 in hexadecimal digits; nil for anything else.
  public init?(_ text: String) {
    guard text.utf8.count == 36 else { return nil }
    var (high, low, index): (UInt64, UInt64, Int) = (0, 0, 0)
    let isRead = text.allBytes { byte in
      defer { index += 1 }
      if Self.hasHyphen(at: index) { return byte == UInt8(ascii: "-") }
      guard let digit = Hex.digit(byte) else { return false }
      (high, low) = (high << 4 | low >> 60, low << 4 | UInt64(digit))
      return true
    }
    guard isRead else { return nil }
    self.init(high: high, low: low)
  }

  public init?(_ text: Substring) { self.init(String(text)) }

  private static func hasHyphen(at index: Int) -> Bool { index == 8 || index == 13 || index == 18 || index == 23 }

  public var bytes: [UInt8] {
    var writer = ByteWriter(reserving: 16)
    writer.uuid(self)
    return writer.bytes
  }

  public var version: Int { Int(high >> 12 & 0xF) }
}

extension UUID: Comparable {
  public static func < (a: UUID, b: UUID) -> Bool { a.high == b.high ? a.low < b.low : a.high < b.high }
}

extension UUID: CustomStringConvertible {
  public var description: String {
    unsafe String(unsafeUninitializedCapacity: 36) { text in
      var rest = UInt128(high) << 64 | UInt128(low)
      for index in 0..<36 {
        if Self.hasHyphen(at: index) {
          unsafe text[index] = UInt8(ascii: "-")
        } else {
          unsafe text[index] = Hex.ascii(UInt8(rest >> 124))
          rest <<= 4
        }
      }
      return 36
    }
  }
}
