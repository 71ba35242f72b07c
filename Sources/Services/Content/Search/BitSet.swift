/// A set of small numbers, one bit each.
struct BitSet: Equatable, Sendable {
  private(set) var words: [UInt64]
  /// How many numbers it holds.
  private(set) var population = 0

  /// For numbers below `count`.
  init(count: Int) { words = [UInt64](repeating: 0, count: (count + 63) / 64) }

  @inline(__always)
  func contains(_ number: Int) -> Bool {
    number >> 6 < words.count && words[number >> 6] >> UInt64(number & 63) & 1 == 1
  }

  /// Whether it was not there before.
  @discardableResult
  mutating func insert(_ number: Int) -> Bool {
    guard !contains(number) else { return false }
    words[number >> 6] |= 1 << UInt64(number & 63)
    population += 1
    return true
  }
}
