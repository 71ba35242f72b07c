// A viewer who may see few of the titles.

import Testing

@testable import Recommend

@Suite struct RefusalTests {
  /// Titles 0 and 1 speak for all others, for each less than for the one before.
  private func recommender(titles count: Int) -> Recommender {
    var rows = SparseRows(columnCount: count)
    for row in 0..<count {
      for column in row < 2 ? 2..<count : 0..<0 { rows.append(1 / Float(column), at: column) }
      rows.endRow()
    }
    return Recommender(
      titles: (0..<count).map { "\(10_000 + $0)" }, popularity: Array(repeating: 1, count: count),
      weights: .sparse(rows))
  }

  @Test(arguments: [2000, 8000], [["10000"], ["10000", "10001"]])
  func theSearchTakesTheBestFirstAndEnds(titles: Int, seen: [String]) {
    let recommender = recommender(titles: titles)
    var asked = 0
    func admits(_ id: String) -> Bool {
      asked += 1
      return ["10003", "10900", "11999"].contains(id)
    }
    let found = recommender.recommendations(after: seen.map { SeenTitle($0) }, limit: 48, where: admits)
    #expect(found.map(\.id) == ["10003", "10900"] && asked == 1002)
    #expect(recommender.firstPicks(24, where: admits) == ["10003", "10900"] && asked == 2004)
  }
}
