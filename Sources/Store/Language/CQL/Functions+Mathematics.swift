// exp, log, log10 and round of numbers of any type, which is the result's too (cql3/functions/MathFcts.java). Whole
// numbers are computed as floating ones, and what is behind the point is cut off.

import Data
import Glibc

extension ScalarFunction {
  static func computed(
    _ function: NumberFunction, _ bytes: [UInt8], _ type: CQLType
  ) throws(CQLFailure) -> [UInt8]? {
    if AggregateFunction.isLong(type) {
      do throws(ValueError) { return try BigArithmetic.apply(function, bytes, type) } catch {
        throw .function("execution of 'system.\(function.rawValue)[\(type)]' failed: \(error.message)")
      }
    }
    guard let x = type.double(of: bytes[...]) else { return nil }
    // A counter is a bigint.
    let type = type == .counter ? .bigint : type
    switch function {
    case .exp: return Self.bytes(Glibc.exp(x), as: type)
    case .log: return Self.bytes(Glibc.log(x), as: type)
    case .log10: return Self.bytes(Glibc.log10(x), as: type)
    case .round: return isInteger(type) ? bytes : Self.bytes(rounded(x, type), as: type)
    }
  }

  /// As Java's Math.round, whose result is an int for a float and a long for a double: halves go up, what is no number
  /// is 0, what is too great the greatest.
  private static func rounded(_ x: Double, _ type: CQLType) -> Double {
    if x.isNaN { return 0 }
    let whole = x.rounded(.down)
    let limit = type == .float ? 0x1p31 : 0x1p63
    return min(max(x - whole >= 0.5 ? whole + 1 : whole, -limit), limit)
  }
}
