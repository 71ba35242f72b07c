// The inverse, and what is left of it where the catalogue is too large for one.

import Base
import Testing

@testable import Recommend

@Suite struct EASETests {
  /// One tile, one that is full, several with a last one that is not.
  @Test(arguments: [1, 5, 64, 65, 200])
  func aMatrixTimesItsInverseIsOne(count: Int) {
    var random = SeededGenerator(seed: UInt64(count))
    var matrix = SymmetricMatrix(count: count, diagonal: 3)
    for row in 0..<count {
      for column in 0...row {
        let value = Double(random.below(1000)) / 1000
        matrix.add(row == column ? value : value / Double(count), row: row, column: column)
      }
    }
    var inverse = matrix
    inverse.invert()
    var worst = 0.0
    for row in 0..<count {
      for column in 0..<count {
        let product = (0..<count).reduce(0) { $0 + matrix[row, $1] * inverse[$1, column] }
        worst = max(worst, abs(product - (row == column ? 1 : 0)))
      }
    }
    #expect(worst < 1e-12)
  }

  /// A core without one title leaves only that to bordering, which is exact.
  @Test func aRareTitleSpeaksAsItWouldInTheInverse() throws {
    let matrix = viewings(randomViewings(profiles: 90, titles: 21, seed: 3)).matrix()
    var settings = EASESettings()
    settings.regularization = 4
    let exact = settings.weights(matrix)
    settings.coreTitles = matrix.titles.count - 1
    let bordered = settings.weights(matrix)
    let rare = try #require(matrix.popularity.indices.min { matrix.popularity[$0] < matrix.popularity[$1] })
    let core = EASECore(matrix, settings)
    #expect(!core.titles.contains(rare))
    for title in core.titles {
      let (to, from) = (bordered.value(from: title, to: rare), bordered.value(from: rare, to: title))
      #expect(abs(to - exact.value(from: title, to: rare)) < 1e-5)
      // The inverse's diagonal is the core's: it does not grow by the title, as the whole inverse's does.
      #expect(abs(from / (1 + to * from) - exact.value(from: rare, to: title)) < 1e-5)
    }
  }

  @Test func onlyTheStrongestWeightsAreKept() {
    var strongest = StrongestWeights(rows: 2, columnCount: 40, kept: 3)
    let values: [Float] = (0..<40).map { Float($0 * 7 % 40) - 20 }
    for (column, value) in values.enumerated() { strongest.offer(value, row: 1, column: column) }
    let rows = strongest.finish(scales: [1, 2])
    #expect(rows[0].isEmpty)
    let expected = values.indices.sorted { abs(values[$0]) > abs(values[$1]) }.prefix(3).sorted()
    #expect(rows[1].map { Int(rows.columns[$0]) } == expected)
    #expect(rows[1].map { rows.values[$0] } == expected.map { values[$0] * 2 })
  }
}
