// Arithmetic of varints and decimals as Java's BigInteger and BigDecimal have it, and as Cassandra uses them
// (db/marshal/IntegerType.java, DecimalType.java): a quotient of decimals has at least 32 digits, halves rounded up,
// and no zeros at its end. Operands are bounded, since a row's value must not stop a node.

import Base

/// What a numeric operation does.
public enum NumberOperation: Sendable { case add, subtract, multiply, divide, modulo }

public enum BigArithmetic {
  /// Bits that an operand may have: 1,233 digits.
  private static let maxBits = 4_096
  /// Digits by which two decimals' scales may differ.
  static let maxScaleSpan: Int64 = 1_000
  private static let minQuotientDigits: Int64 = 32
  private static let maxQuotientScale: Int64 = 1_000

  /// - Parameters: serialized values of `type`, which is varint or decimal.
  /// - Throws: for a division by zero, and for what is too long.
  public static func apply(
    _ operation: NumberOperation, _ a: [UInt8], _ b: [UInt8], _ type: CQLType
  ) throws(ValueError) -> [UInt8] {
    if type == .decimal {
      return try apply(operation, BigDecimal(serialized: a), BigDecimal(serialized: b)).serialized
    }
    return try apply(operation, BigInteger(twosComplement: a), BigInteger(twosComplement: b)).twosComplement
  }

  static func check(_ numbers: BigInteger...) throws(ValueError) {
    guard numbers.allSatisfy({ $0.bitCount <= maxBits }) else {
      throw ValueError("A number has too many digits for this operation")
    }
  }

  static func apply(_ operation: NumberOperation, _ a: BigInteger, _ b: BigInteger) throws(ValueError) -> BigInteger {
    try check(a, b)
    switch operation {
    case .add: return a.plus(b)
    case .subtract: return a.plus(b.negated)
    case .multiply: return a.times(b)
    case .divide, .modulo:
      guard !b.isZero else { throw ValueError("BigInteger divide by zero") }
      let (quotient, remainder) = a.divided(by: b)
      return operation == .divide ? quotient : remainder
    }
  }

  static func apply(_ operation: NumberOperation, _ a: BigDecimal, _ b: BigDecimal) throws(ValueError) -> BigDecimal {
    try check(a.unscaled, b.unscaled)
    switch operation {
    case .multiply:
      guard let scale = Int32(exactly: Int64(a.scale) + Int64(b.scale)) else { throw ValueError("Overflow") }
      return BigDecimal(unscaled: a.unscaled.times(b.unscaled), scale: scale)
    case .divide: return try quotient(a, b)
    case .add, .subtract, .modulo:
      let scale = max(a.scale, b.scale)
      let (x, y) = (try a.unscaled(at: scale), try b.unscaled(at: scale))
      return BigDecimal(unscaled: try apply(operation, x, y), scale: scale)
    }
  }

  private static func quotient(_ a: BigDecimal, _ b: BigDecimal) throws(ValueError) -> BigDecimal {
    guard !b.unscaled.isZero else { throw ValueError("BigInteger divide by zero") }
    func magnitude(_ number: BigDecimal) -> Int64 { Int64(number.unscaled.digits.count) - Int64(number.scale) }
    let wanted = minQuotientDigits - (magnitude(a) - magnitude(b))
    let scale = min(max(wanted, Int64(a.scale), Int64(b.scale), minQuotientDigits), maxQuotientScale)
    // a / b at that scale: one of the two is made longer.
    let shift = scale - Int64(a.scale) + Int64(b.scale)
    guard abs(shift) <= 4 * maxScaleSpan else {
      throw ValueError("Decimals whose scales differ this much cannot be divided")
    }
    let dividend = a.unscaled.timesPowerOfTen(Int(max(shift, 0)))
    let divisor = b.unscaled.timesPowerOfTen(Int(max(-shift, 0)))
    var (result, remainder) = dividend.divided(by: divisor)
    if remainder.magnitude.times(2).compare(divisor.magnitude) >= 0 {
      result = result.plus(BigInteger(a.sign * b.sign))
    }
    return BigDecimal(unscaled: result, scale: Int32(clamping: scale)).withoutTrailingZeros
  }

  // MARK: - Between types

  /// A whole number of any type, a varint or a decimal, as a varint; what is behind the point is cut off.
  public static func varint(_ bytes: [UInt8], _ type: CQLType) throws(ValueError) -> [UInt8] {
    guard type == .decimal else { return BigInteger(twosComplement: bytes).twosComplement }
    let decimal = BigDecimal(serialized: bytes)
    try check(decimal.unscaled)
    return try decimal.whole().twosComplement
  }

  /// A whole number of any type as a decimal; a floating one by its shortest digits.
  public static func decimal(_ bytes: [UInt8], _ type: CQLType) throws(ValueError) -> [UInt8] {
    switch type {
    case .decimal: return bytes
    case .float, .double:
      let value = type == .float ? Values.float(bytes).map(Double.init) : Values.double(bytes)
      guard let value, value.isFinite, let decimal = BigDecimal(text: value.description) else {
        throw ValueError("Infinite or NaN")
      }
      return decimal.serialized
    default: return BigDecimal(unscaled: BigInteger(twosComplement: bytes), scale: 0).serialized
    }
  }

  /// The same for CAST, which gives a float only the digits that it is printed with.
  public static func decimal(casting bytes: [UInt8], _ type: CQLType) throws(ValueError) -> [UInt8] {
    guard type == .float || type == .double, let printed = BigDecimal(text: type.text(of: bytes)) else {
      return try decimal(bytes, type)
    }
    return printed.serialized
  }

  /// The same of an operation's operand: Cassandra takes whole numbers of up to 32 bits by way of a double, so that
  /// they have a zero behind the point (NumberType.toBigDecimal).
  public static func operand(_ bytes: [UInt8], _ type: CQLType) throws(ValueError) -> [UInt8] {
    guard [.tinyint, .smallint, .int].contains(type) else { return try decimal(bytes, type) }
    return BigDecimal(unscaled: BigInteger(twosComplement: bytes).times(10), scale: 1).serialized
  }

  /// A varint or decimal as the nearest double.
  public static func double(_ bytes: [UInt8], _ type: CQLType) -> Double? { Double(type.text(of: bytes)) }

  /// The low 64 bits of a varint.
  public static func low64(_ bytes: [UInt8]) -> Int64 {
    Values.integer(bytes.count > 8 ? Array(bytes.suffix(8)) : bytes) ?? 0
  }
}

extension BigDecimal {
  fileprivate func unscaled(at wanted: Int32) throws(ValueError) -> BigInteger {
    let span = Int64(wanted) - Int64(scale)
    guard span <= BigArithmetic.maxScaleSpan else {
      throw ValueError("Decimals whose scales differ by more than \(BigArithmetic.maxScaleSpan) cannot be added")
    }
    return unscaled.timesPowerOfTen(Int(span))
  }

  func whole() throws(ValueError) -> BigInteger {
    if scale <= 0 { return try unscaled(at: 0) }
    guard Int64(scale) <= BigArithmetic.maxScaleSpan else { return 0 }
    return unscaled.divided(by: BigInteger(1).timesPowerOfTen(Int(scale))).quotient
  }

  var withoutTrailingZeros: BigDecimal {
    if unscaled.isZero { return BigDecimal(unscaled: unscaled, scale: 0) }
    var result = self
    while true {
      let (quotient, remainder) = result.unscaled.divided(by: 10)
      guard remainder.isZero, result.scale > .min else { return result }
      result = BigDecimal(unscaled: quotient, scale: result.scale - 1)
    }
  }
}
