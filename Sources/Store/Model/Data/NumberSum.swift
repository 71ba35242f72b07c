// sum() and avg() of varints and decimals: exact, of any length within the bounds of BigInteger.

import Base

extension CQLType {
  /// Zero, of a varint or decimal.
  public var zeroValue: [UInt8] { self == .decimal ? [0, 0, 0, 0, 0] : [0] }

  /// The same number with the other sign, of a varint or decimal.
  public func negated(_ bytes: [UInt8]) -> [UInt8] {
    if self == .decimal {
      let decimal = BigDecimal(serialized: bytes)
      return BigDecimal(unscaled: decimal.unscaled.negated, scale: decimal.scale).serialized
    }
    return BigInteger(twosComplement: bytes).negated.twosComplement
  }
}

/// Adds values of type varint or decimal.
public struct NumberSum: Sendable {
  /// Digits that two decimals' scales may lie apart, and bits of an addend: a row could ask for gigabytes else.
  static let maxScaleSpan = 4_096
  static let maxBits = 65_536
  /// Bits of the sum: a scale that climbs from row to row would lengthen it without end.
  static let maxTotalBits = 98_304

  private let isDecimal: Bool
  private var total: BigInteger = 0
  /// The addends of at most eight bytes that came at the present scale. They are not in `total` yet.
  private var pending = 0
  private var scale: Int32 = 0

  public init(_ type: CQLType) {
    precondition(type == .varint || type == .decimal, "no sum of \(type)")
    isDecimal = type == .decimal
  }

  public mutating func add(_ value: ArraySlice<UInt8>) throws(ValueError) {
    let digits = isDecimal ? value.dropFirst(4) : value
    let own = isDecimal ? Int32(truncatingIfNeeded: Values.integer(value.prefix(4)) ?? 0) : 0
    if own == scale, let small = Values.integer(digits),
      case (let sum, false) = pending.addingReportingOverflow(Int(small))
    {
      pending = sum
      return
    }
    total = total.plus(BigInteger(pending))
    pending = 0
    var addend = BigInteger(twosComplement: digits)
    guard addend.bitCount <= Self.maxBits else { throw ValueError("A number has too many digits to be added") }
    if isDecimal {
      guard abs(Int64(own) - Int64(scale)) <= Int64(Self.maxScaleSpan) else {
        throw ValueError("Decimals whose scales differ by more than \(Self.maxScaleSpan) cannot be added")
      }
      total = total.timesPowerOfTen(Int(own) - Int(scale))
      addend = addend.timesPowerOfTen(Int(scale) - Int(own))
      scale = max(scale, own)
    }
    total = total.plus(addend)
    guard total.bitCount <= Self.maxTotalBits else { throw ValueError("The sum has too many digits") }
  }

  public var sum: [UInt8] { bytes(total.plus(BigInteger(pending))) }

  /// The sum divided by `count`: a varint is cut towards zero, a decimal rounded half to even at the sum's scale.
  public func average(of count: Int64) -> [UInt8] {
    guard count > 0, count <= UInt32.max else { return sum }
    let divisor = BigInteger(Int(count))
    let (whole, remainder) = total.plus(BigInteger(pending)).divided(by: divisor)
    var quotient = whole
    if isDecimal {
      let order = remainder.magnitude.times(2).compare(divisor)
      if order > 0 || (order == 0 && quotient.isOdd) { quotient = quotient.plus(BigInteger(total.sign)) }
    }
    return bytes(quotient)
  }

  private func bytes(_ number: BigInteger) -> [UInt8] {
    isDecimal ? Values.int(scale) + number.twosComplement : number.twosComplement
  }
}
