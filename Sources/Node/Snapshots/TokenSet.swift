// A set of tokens, as ranges.

import Base

struct TokenSet: Equatable, Sendable {
  static let all = TokenSet([.all])

  private var tokens: RangeSet<Int128>

  init(_ ranges: [TokenRange]) { tokens = RangeSet(ranges.map { Int128($0.first)..<Int128($0.last) + 1 }) }

  /// In order; no two touch.
  var ranges: [TokenRange] {
    tokens.ranges.map { TokenRange(first: Token($0.lowerBound), last: Token($0.upperBound - 1)) }
  }

  var isEmpty: Bool { tokens.isEmpty }

  /// Its share of the ring.
  var percent: Double { tokens.ranges.reduce(0.0) { $0 + Double($1.upperBound - $1.lowerBound) } / 0x1p64 * 100 }

  func contains(_ token: Token) -> Bool { tokens.contains(Int128(token)) }

  func subtracting(_ other: TokenSet) -> TokenSet {
    var rest = self
    rest.tokens.subtract(other.tokens)
    return rest
  }

  /// Splits the ring into ranges of which each lies entirely inside or outside each of the sets.
  static func segments(of sets: [TokenSet]) -> [TokenRange] {
    var bounds: Set<Int128> = [Int128(Token.min), Int128(Token.max) + 1]
    for range in sets.flatMap({ Array($0.tokens.ranges) }) { bounds.formUnion([range.lowerBound, range.upperBound]) }
    let sorted = bounds.sorted()
    return zip(sorted, sorted.dropFirst()).map { TokenRange(first: Token($0), last: Token($1 - 1)) }
  }
}

extension TokenSet: ByteCodable {
  func encode(to writer: inout ByteWriter) { writer.list(ranges) { $1.encode(to: &$0) } }

  init(from reader: inout ByteReader) throws(DecodeError) {
    let ranges = try reader.list { (reader: inout ByteReader) throws(DecodeError) in try TokenRange(from: &reader) }
    guard ranges.allSatisfy({ $0.first <= $0.last }) else { throw .badValue("token range") }
    self.init(ranges)
  }
}
