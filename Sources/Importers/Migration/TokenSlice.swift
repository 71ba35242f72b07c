// The ring in slices of one size: what is copied, compared and remembered as done at a time.

import Base

/// The tokens above `after`, up to `through`.
struct TokenSlice: Equatable {
  var after: Token
  var through: Token

  /// - Parameter index: below `count`. No key has the lowest token of all, so nothing lies before the first slice.
  init(_ index: Int, of count: Int) {
    let width = UInt64.max / UInt64(count)
    func border(_ index: Int) -> Token {
      index == count ? .max : Token(bitPattern: UInt64(index) &* width &+ UInt64(bitPattern: .min))
    }
    after = border(index)
    through = border(index + 1)
  }

  static let counts = 64...16_384
  private static let bytes: Int64 = 8 << 20

  /// How many slices a table is worth.
  static func count(tableBytes: Int64) -> Int {
    min(max(Int(clamping: tableBytes / bytes), counts.lowerBound), counts.upperBound)
  }
}

/// Which slices of a table are done.
struct SliceSet: Equatable {
  private(set) var isDone: [Bool]

  init(count: Int) { isDone = Array(repeating: false, count: count) }

  var count: Int { isDone.count }
  var doneCount: Int { isDone.count { $0 } }
  var missing: [Int] { isDone.indices.filter { !isDone[$0] } }

  mutating func insert(_ index: Int) { isDone[index] = true }

  /// A digit for four slices, the first one highest.
  var text: String {
    stride(from: 0, to: count, by: 4).map { start in
      let digit = (0..<4).reduce(0) { $0 << 1 | (start + $1 < count && isDone[start + $1] ? 1 : 0) }
      return String(digit, radix: 16)
    }.joined()
  }

  /// Nil where the text is not that of so many slices.
  init?(_ text: String, count: Int) {
    guard TokenSlice.counts.contains(count), text.utf8.count == (count + 3) / 4 else { return nil }
    self.init(count: count)
    for (place, digit) in text.enumerated() {
      guard let value = digit.hexDigitValue else { return nil }
      for bit in 0..<4 where value >> (3 - bit) & 1 == 1 && place * 4 + bit < count { insert(place * 4 + bit) }
    }
  }
}
