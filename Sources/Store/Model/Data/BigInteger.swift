// Integers of any length, computed by GMP. Values that fit a machine word are handled without it.
// Swift does not import GMP's macros, so `mpz_add` goes by its symbol `__gmpz_add`, and so on.

import CGMP

struct BigInteger: Equatable, ExpressibleByIntegerLiteral {
  /// Digits of a number's text.
  static let maxTextDigits = 10_000
  /// The longest value. Cassandra has no limit, but converting a long number would hold up the event loop.
  static let maxBytes = 8_192

  /// False for zero.
  let isNegative: Bool
  /// The magnitude as GMP stores it: the lowest limb first, and no zeros at the end.
  private let limbs: [mp_limb_t]

  private init(isNegative: Bool, limbs: [mp_limb_t]) {
    self.isNegative = isNegative && !limbs.isEmpty
    self.limbs = limbs
  }

  init(_ value: Int) { self.init(isNegative: value < 0, limbs: value == 0 ? [] : [value.magnitude]) }
  init(integerLiteral value: Int) { self.init(value) }

  var isZero: Bool { limbs.isEmpty }
  var isOdd: Bool { (limbs.first ?? 0) & 1 == 1 }
  var sign: Int { isNegative ? -1 : limbs.count.signum() }
  var negated: BigInteger { BigInteger(isNegative: !isNegative, limbs: limbs) }
  var magnitude: BigInteger { BigInteger(isNegative: false, limbs: limbs) }
  /// The magnitude's length in bits.
  var bitCount: Int { limbs.count * mp_limb_t.bitWidth - (limbs.last?.leadingZeroBitCount ?? 0) }

  /// The value, if it is so small that the sum of two cannot overflow.
  private var small: Int? { bitCount < Int.bitWidth - 1 ? sign * Int(limbs.first ?? 0) : nil }

  // MARK: - Text and bytes

  init?(decimal text: some StringProtocol) {
    let isNegative = text.utf8.first == UInt8(ascii: "-")
    let digits = text.utf8.dropFirst(isNegative || text.utf8.first == UInt8(ascii: "+") ? 1 : 0)
    guard (1...Self.maxTextDigits).contains(digits.count), digits.allSatisfy({ $0 >= 0x30 && $0 <= 0x39 })
    else { return nil }
    if let small = Int(text) {
      self.init(small)
    } else {
      let magnitude = unsafe Self.result { unsafe __gmpz_set_str($0, String(decoding: digits, as: UTF8.self), 10) }
      self.init(isNegative: isNegative, limbs: magnitude.limbs)
    }
  }

  /// Decimal digits of the magnitude.
  var digits: [UInt8] {
    if let small { return Array(String(small.magnitude).utf8) }
    // A digit holds more than three bits. GMP asks for space for one more, a sign and a terminator.
    var text = [UInt8](repeating: 0, count: bitCount / 3 + 4)
    unsafe magnitude.withOperand { _ = unsafe __gmpz_get_str(&text, 10, $0) }
    return Array(text.prefix { $0 != 0 })
  }

  /// Big-endian bytes; no bytes are zero.
  init(twosComplement bytes: some Collection<UInt8>) {
    let isNegative = (bytes.first ?? 0) >= 0x80
    if bytes.count <= MemoryLayout<Int>.size {
      self.init(bytes.reduce(isNegative ? -1 : 0) { $0 << 8 | Int($1) })
    } else {
      let unsigned = bytes.map { isNegative ? ~$0 : $0 }
      self = unsafe Self.result { result in
        unsafe __gmpz_import(result, unsigned.count, 1, 1, 0, 0, unsigned)
        if isNegative { unsafe __gmpz_com(result, result) }
      }
    }
  }

  /// The shortest big-endian form, at least one byte.
  var twosComplement: [UInt8] {
    // A negative number has the inverted bits of its magnitude less one.
    let bits = isNegative ? plus(1) : self
    return (0...bits.bitCount / 8).reversed().map { index in
      let (limb, offset) = (index * 8).quotientAndRemainder(dividingBy: mp_limb_t.bitWidth)
      let byte = limb < bits.limbs.count ? UInt8(truncatingIfNeeded: bits.limbs[limb] >> offset) : 0
      return isNegative ? ~byte : byte
    }
  }

  // MARK: - Arithmetic

  /// -1, 0 or 1.
  func compare(_ other: BigInteger) -> Int {
    unsafe withOperand { a in unsafe other.withOperand { b in unsafe Int(__gmpz_cmp(a, b).signum()) } }
  }

  func plus(_ other: BigInteger) -> BigInteger {
    if let a = small, let b = other.small { return BigInteger(a + b) }
    return unsafe applying(__gmpz_add, other)
  }

  func times(_ other: BigInteger) -> BigInteger {
    if bitCount + other.bitCount < Int.bitWidth, let a = small, let b = other.small { return BigInteger(a * b) }
    return unsafe applying(__gmpz_mul, other)
  }

  /// The quotient towards zero; the remainder has this number's sign.
  func divided(by divisor: BigInteger) -> (quotient: BigInteger, remainder: BigInteger) {
    precondition(!divisor.isZero, "a division by zero")
    if let a = small, let b = divisor.small { return (BigInteger(a / b), BigInteger(a % b)) }
    return unsafe (applying(__gmpz_tdiv_q, divisor), applying(__gmpz_tdiv_r, divisor))
  }

  /// A negative power changes nothing.
  func timesPowerOfTen(_ power: Int) -> BigInteger {
    guard power > 0 else { return self }
    return times(unsafe Self.result { unsafe __gmpz_ui_pow_ui($0, 10, UInt(power)) })
  }

  /// A negative power divides, towards zero.
  func timesPowerOfTwo(_ power: Int) -> BigInteger {
    let shift = unsafe power < 0 ? __gmpz_tdiv_q_2exp : __gmpz_mul_2exp
    return unsafe withOperand { a in unsafe Self.result { unsafe shift($0, a, power.magnitude) } }
  }

  // MARK: - Calling GMP

  private func applying(_ operation: (mpz_ptr?, mpz_srcptr?, mpz_srcptr?) -> Void, _ other: BigInteger) -> BigInteger {
    unsafe withOperand { a in unsafe other.withOperand { b in unsafe Self.result { unsafe operation($0, a, b) } } }
  }

  /// Lends the limbs to GMP for reading. It may read the first one even of zero.
  private func withOperand<Value>(_ body: (mpz_srcptr) -> Value) -> Value {
    unsafe (isZero ? [0] : limbs).withUnsafeBufferPointer { buffer in
      var operand = unsafe mpz_t()
      unsafe __gmpz_roinit_n(&operand, buffer.baseAddress, sign * limbs.count)
      return unsafe body(&operand)
    }
  }

  private static func result(_ compute: (mpz_ptr) -> Void) -> BigInteger {
    var result = unsafe mpz_t()
    unsafe __gmpz_init(&result)
    defer { unsafe __gmpz_clear(&result) }
    unsafe compute(&result)
    let size = unsafe Int(result._mp_size)
    let limbs = unsafe Array(UnsafeBufferPointer(start: result._mp_d, count: abs(size)))
    return BigInteger(isNegative: size < 0, limbs: limbs)
  }
}
