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
    let digits = unscaled.digits
    let sign = unscaled.isNegative ? "-" : ""
    let exponent = -Int64(scale) + Int64(digits.count - 1)
    let all = String(decoding: digits, as: UTF8.self)
    if scale == 0 { return sign + all }
    if scale > 0, exponent >= -6 {
      let split = digits.count - Int(scale)
      if split > 0 { return sign + String(decoding: digits[..<split] + [0x2E] + digits[split...], as: UTF8.self) }
      return sign + "0." + String(repeating: "0", count: -split) + all
    }
    let fraction = digits.count > 1 ? "." + all.dropFirst() : ""
    return "\(sign)\(all.prefix(1))\(fraction)E\(exponent >= 0 ? "+" : "")\(exponent)"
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
