// CQL's decimal: its text, its bytes and its order.

/// `unscaled` times ten to the power of minus `scale`.
struct BigDecimal {
  var unscaled: BigInteger
  var scale: Int32

  init?(text: some StringProtocol) {
    let parts = text.split(omittingEmptySubsequences: false) { $0 == "e" || $0 == "E" }
    guard parts.count <= 2, let mantissa = parts.first else { return nil }
    var exponent: Int64 = 0
    if parts.count == 2 {
      guard let value = Int64(parts[1]) else { return nil }
      exponent = value
    }
    let halves = mantissa.split(separator: ".", omittingEmptySubsequences: false)
    guard halves.count <= 2, let whole = halves.first else { return nil }
    let fraction = halves.count == 2 ? String(halves[1]) : ""
    guard let unscaled = BigInteger(decimal: String(whole) + fraction),
      let scale = Int32(exactly: Int64(fraction.utf8.count).subtractingReportingOverflow(exponent).partialValue)
    else { return nil }
    self.unscaled = unscaled
    self.scale = scale
  }

  init(unscaled: BigInteger, scale: Int32) {
    self.unscaled = unscaled
    self.scale = scale
  }

  /// A scale as int, then a varint. Bytes that are too short are zero.
  init(serialized bytes: some Collection<UInt8>) {
    scale = Int32(truncatingIfNeeded: Values.integer(bytes.prefix(4)) ?? 0)
    unscaled = BigInteger(twosComplement: bytes.dropFirst(4))
  }

  var serialized: [UInt8] { Values.int(scale) + unscaled.twosComplement }

  /// As Java's BigDecimal.toString: plain where the exponent is small, scientific elsewhere.
  var text: String {
    var digits = unscaled.digits
    let zero = UInt8(ascii: "0")
    let exponent = -Int64(scale) + Int64(digits.count - 1)
    let isPlain = scale == 0 || (scale > 0 && exponent >= -6)
    if isPlain, exponent < 0 { digits.insert(contentsOf: repeatElement(zero, count: Int(-exponent)), at: 0) }
    let point = isPlain ? digits.count - Int(scale) : 1
    if point < digits.count { digits.insert(UInt8(ascii: "."), at: point) }
    if unscaled.isNegative { digits.insert(UInt8(ascii: "-"), at: 0) }
    let plain = String(decoding: digits, as: UTF8.self)
    return isPlain ? plain : "\(plain)E\(exponent >= 0 ? "+" : "")\(exponent)"
  }

  func compare(_ other: BigDecimal) -> Int {
    if unscaled.isZero || other.unscaled.isZero || unscaled.isNegative != other.unscaled.isNegative {
      return sign - other.sign
    }
    let a = unscaled.digits
    let b = other.unscaled.digits
    let left = Int64(a.count) - Int64(scale)
    let right = Int64(b.count) - Int64(other.scale)
    if left != right { return left < right ? -sign : sign }
    for index in 0..<max(a.count, b.count) {
      let x = index < a.count ? a[index] : 0x30
      let y = index < b.count ? b[index] : 0x30
      if x != y { return x < y ? -sign : sign }
    }
    return 0
  }

  var sign: Int { unscaled.sign }
}
