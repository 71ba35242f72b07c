// exp, log, log10 and round of varints and decimals, as Cassandra has them (db/marshal/NumberType.java's classes): 32
// digits, halves rounded up, what is behind the point of a varint cut off.
//
// Computed with numbers of a fixed point: a whole number stands for itself divided by 2 to the power of 320. What is
// lost to rounding stays far behind the 32nd digit.
//
// Deviation: where the logarithm to ten is whole it is shown so, not with 31 zeros behind the point.

import Base

public enum NumberFunction: String, Sendable { case exp, log, log10, round }

extension BigArithmetic {
  private static let precision = 32
  /// Bits behind the point.
  private static let pointBits = 320
  private static let one = BigInteger(1).timesPowerOfTwo(pointBits)
  private static let ln2 = artanh(quotient(1, 3)).times(2)
  /// 10 is 8 times 1.25.
  private static let ln10 = ln2.times(3).plus(artanh(quotient(1, 9)).times(2))

  /// - Parameter bytes: a serialized value of `type`, which is varint or decimal; so is the result.
  /// - Throws: for what has no logarithm, and for what is too long.
  public static func apply(_ function: NumberFunction, _ bytes: [UInt8], _ type: CQLType) throws(ValueError) -> [UInt8]
  {
    let isWhole = type == .varint
    let number =
      isWhole ? BigDecimal(unscaled: BigInteger(twosComplement: bytes), scale: 0) : BigDecimal(serialized: bytes)
    try check(number.unscaled)
    let result: BigDecimal
    switch function {
    case .exp: result = try exponential(of: number)
    case .log:
      guard number.sign > 0 else { throw ValueError("Natural log of number zero or less") }
      result = decimal(logarithm(of: number), timesTenTo: 0)
    case .log10:
      guard number.sign > 0 else { throw ValueError("Log10 of number zero or less") }
      result = tenLogarithm(of: number)
    case .round: result = try rounded(number)
    }
    guard isWhole else { return result.serialized }
    guard Int64(result.scale) >= -maxScaleSpan else { throw ValueError("Overflow") }
    return try result.whole().twosComplement
  }

  private static func rounded(_ number: BigDecimal) throws(ValueError) -> BigDecimal {
    if number.scale <= 0 { return BigDecimal(unscaled: try number.whole(), scale: 0) }
    // Halves go away from zero.
    let half = BigDecimal(unscaled: number.unscaled.isNegative ? -5 : 5, scale: 1)
    guard Int64(number.scale) <= maxScaleSpan else { return BigDecimal(unscaled: 0, scale: 0) }
    return BigDecimal(unscaled: try apply(.add, number, half).whole(), scale: 0)
  }

  // MARK: - Series

  private static func exponential(of number: BigDecimal) throws(ValueError) -> BigDecimal {
    if number.unscaled.isZero { return BigDecimal(unscaled: 1, scale: 0) }
    // e to the x is 10 to the k times e to what is left, which is about 1 at most.
    guard let x = Double(number.text), x.magnitude < 4e9 else { throw ValueError("Overflow") }
    guard Int64(number.scale) <= maxScaleSpan else {
      throw ValueError("A number has too many digits for this operation")
    }
    let power = Int64((x / 2.302585092994046).rounded())
    let scaled = number.unscaled.times(one).timesPowerOfTen(max(0, -Int(number.scale)))
    var rest = scaled.divided(by: BigInteger(1).timesPowerOfTen(max(0, Int(number.scale)))).quotient
    rest = rest.plus(ln10.times(BigInteger(Int(power))).negated)
    var sum = one
    var term = one
    var count = 1
    while !term.isZero {
      term = product(term, rest).divided(by: BigInteger(count)).quotient
      sum = sum.plus(term)
      count += 1
    }
    return decimal(sum, timesTenTo: power)
  }

  /// The natural one: that of the digits, which are f times a power of two, less that of the scale.
  private static func logarithm(of number: BigDecimal) -> BigInteger {
    let digits = number.unscaled
    let bits = digits.bitCount - 1
    // f - 1 over f + 1, both times a power of two.
    let power = BigInteger(1).timesPowerOfTwo(bits)
    let fraction = quotient(digits.plus(power.negated), digits.plus(power))
    let scale = BigInteger(-Int(number.scale))
    return artanh(fraction).times(2).plus(ln2.times(BigInteger(bits))).plus(ln10.times(scale))
  }

  private static func tenLogarithm(of number: BigDecimal) -> BigDecimal {
    let short = number.withoutTrailingZeros
    if short.unscaled == 1 { return BigDecimal(unscaled: BigInteger(-Int(short.scale)), scale: 0) }
    return decimal(quotient(logarithm(of: number), ln10), timesTenTo: 0)
  }

  /// x + x^3 / 3 + x^5 / 5 ..., for a third at most: ln of (1 + x) / (1 - x) is twice that.
  private static func artanh(_ x: BigInteger) -> BigInteger {
    let square = product(x, x)
    var sum = x
    var power = x
    var count = 3
    while !power.isZero {
      power = product(power, square)
      sum = sum.plus(power.divided(by: BigInteger(count)).quotient)
      count += 2
    }
    return sum
  }

  // MARK: - Fixed point

  private static func quotient(_ a: BigInteger, _ b: BigInteger) -> BigInteger { a.times(one).divided(by: b).quotient }

  private static func product(_ a: BigInteger, _ b: BigInteger) -> BigInteger { a.times(b).timesPowerOfTwo(-pointBits) }

  /// The first 32 digits, the last one rounded.
  private static func decimal(_ fixed: BigInteger, timesTenTo power: Int64) -> BigDecimal {
    if fixed.isZero { return BigDecimal(unscaled: fixed, scale: 0) }
    var places = 0
    var digits: [UInt8] = []
    // Small ones begin far behind the point.
    while digits.count <= precision, places < 90 {
      places += precision + 2 - digits.count
      let whole = fixed.timesPowerOfTen(places).timesPowerOfTwo(-pointBits)
      digits = whole.isZero ? [] : whole.digits
    }
    let kept = digits.prefix(precision)
    var unscaled = BigInteger(decimal: String(decoding: kept, as: UTF8.self)) ?? 0
    if digits.count > precision, digits[precision] >= 0x35 { unscaled = unscaled.plus(1) }
    return BigDecimal(
      unscaled: fixed.isNegative ? unscaled.negated : unscaled,
      scale: Int32(clamping: Int64(places - digits.count + kept.count) - power))
  }
}
