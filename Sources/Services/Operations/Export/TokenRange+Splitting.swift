// Token ranges as `--tokens` takes them, and their division into equal parts.

import Base

extension TokenRange {
  /// Reads `FIRST:LAST`, or `K/N` for the Kth of N equal parts of the ring.
  public init?(text: String) {
    let bounds = text.split(separator: ":", omittingEmptySubsequences: false)
    let fraction = text.split(separator: "/", omittingEmptySubsequences: false)
    if bounds.count == 2, let first = Token(bounds[0]), let last = Token(bounds[1]), first <= last {
      self.init(first: first, last: last)
    } else if fraction.count == 2, let number = Int32(fraction[0]), let count = Int32(fraction[1]), number >= 1,
      number <= count
    {
      self = TokenRange.all.part(Int(number) - 1, of: Int(count))
    } else {
      return nil
    }
  }

  var text: String { "\(first):\(last)" }

  /// There are fewer parts if it has fewer tokens.
  func split(into count: Int) -> [TokenRange] {
    let count = Int(min(Int128(count), width))
    return (0..<count).map { part($0, of: count) }
  }

  private var width: Int128 { Int128(last) - Int128(first) + 1 }

  private func part(_ index: Int, of count: Int) -> TokenRange {
    func start(_ index: Int) -> Int128 { Int128(first) + width * Int128(index) / Int128(count) }
    return TokenRange(first: Token(start(index)), last: Token(start(index + 1) - 1))
  }
}
