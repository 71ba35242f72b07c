import Testing

@testable import Data

@Suite struct BigIntegerTests {
  /// Around the ends of bytes, of machine words and of limbs.
  private static let edges: [Int128] = [0, 7, 8, 31, 32, 61, 62, 63, 64, 71, 125].flatMap { (bits: Int) -> [Int128] in
    let power = Int128(1) << bits
    return [power - 1, power, power + 1].flatMap { [$0, -$0] }
  }

  private func bytes(_ value: Int128) -> [UInt8] {
    (0..<16).reversed().map { UInt8(truncatingIfNeeded: value >> (8 * $0)) }
  }

  private func big(_ value: Int128) -> BigInteger { BigInteger(twosComplement: bytes(value)) }

  @Test func convertsLikeInt128() {
    for value in Self.edges {
      let bits = 128 - max(value, ~value).leadingZeroBitCount
      let shortest = Array(bytes(value).suffix(bits / 8 + 1))
      #expect(big(value).twosComplement == shortest)
      #expect(big(value).digits == Array(String(value.magnitude).utf8))
      #expect(BigInteger(twosComplement: shortest) == big(value))
      #expect(BigInteger(decimal: String(value)) == big(value))
    }
  }

  @Test func computesLikeInt128() {
    for a in Self.edges {
      for b in Self.edges {
        #expect(big(a).plus(big(b)) == big(a + b))
        #expect(big(a).compare(big(b)) == Int((a - b).signum()))
        if !a.multipliedReportingOverflow(by: b).overflow { #expect(big(a).times(big(b)) == big(a * b)) }
        if b != 0 { #expect(big(a).divided(by: big(b)) == (big(a / b), big(a % b))) }
      }
    }
  }
}
