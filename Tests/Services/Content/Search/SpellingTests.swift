import Base
import Testing

@testable import Search

/// The distance by its definition: the whole table.
private func slowDistance(_ a: [UInt8], _ b: [UInt8], isPrefix: Bool) -> Int {
  var table = [[Int]](repeating: [Int](repeating: 0, count: b.count + 1), count: a.count + 1)
  for row in 0...a.count {
    for column in 0...b.count {
      if row == 0 || column == 0 {
        table[row][column] = row + column
        continue
      }
      var least = min(table[row - 1][column], table[row][column - 1]) + 1
      least = min(least, table[row - 1][column - 1] + (a[row - 1] == b[column - 1] ? 0 : 1))
      if row > 1, column > 1, a[row - 1] == b[column - 2], a[row - 2] == b[column - 1] {
        least = min(least, table[row - 2][column - 2] + 1)
      }
      table[row][column] = least
    }
  }
  return isPrefix ? table[a.count].reduce(.max, min) : table[a.count][b.count]
}

@Suite struct SpellingTests {
  @Test func distancesAreThoseOfTheTable() {
    let seed: UInt64 = 20
    var random = SeededGenerator(seed: seed)
    for _ in 0..<20_000 {
      let letters = 2 + random.below(4)
      let a = (0..<1 + random.below(10)).map { _ in UInt8(97 + random.below(letters)) }
      let b = (0..<random.below(12)).map { _ in UInt8(97 + random.below(letters)) }
      let max = random.below(4)
      let isPrefix = random.oneIn(2)
      let expected = slowDistance(a, b, isPrefix: isPrefix)
      let measured = EditDistance(a, isPrefix: isPrefix).measure(b, 0..<b.count, max: max)
      #expect(expected <= max ? measured == expected : measured > max, "\(a) \(b) \(max) \(isPrefix), seed \(seed)")
    }
  }

  /// The letters' sets must never leave out a word that is near enough.
  @Test func noSimilarWordIsPassedOver() {
    let seed: UInt64 = 21
    var random = SeededGenerator(seed: seed)
    let vocabulary = Set(
      (0..<600).map { _ in
        String((0..<3 + random.below(8)).map { _ in Character(Unicode.Scalar(UInt8(97 + random.below(6)))) })
      }
    )
    let segment = SearchSegment(vocabulary.map { SearchDocument(id: $0, title: $0) })
    for text in vocabulary.sorted().prefix(200) {
      var word = Array(text.utf8)
      word[random.below(word.count)] = UInt8(97 + random.below(8))
      for isPrefix in [false, true] {
        var work = 0
        let edits = Spelling.maxEdits(word.count)
        let expected = vocabulary.filter { other in
          let distance = slowDistance(word, Array(other.utf8), isPrefix: isPrefix)
          return distance > 0 && distance <= edits && other.utf8.count >= Spelling.leastCorrected
        }
        let found = segment.similarWords(to: word, isPrefix: isPrefix, work: &work).map {
          segment.names.words.string($0.index)
        }
        #expect(found == expected.sorted(), "\(word) \(isPrefix), seed \(seed)")
        #expect(work > 0)
      }
    }
  }
}
