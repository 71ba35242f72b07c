import Testing

@testable import Measure

@Suite struct RecommendSplitTests {
  @Test func linesAreProfilesAndTitles() throws {
    #expect(
      try RecommendSplit.lines(Array("1\t20\r\n2\t3\t0.5\r\n".utf8)) == [
        RecommendSplit.Line(profile: "1", title: "20"), RecommendSplit.Line(profile: "2", title: "3", weight: 0.5),
      ])
    for (text, number) in [("1 2", 1), ("1\t2\n\t3", 2), ("1\t2\n1\t2\tx", 2), ("1\t2\t3\t4", 1)] {
      #expect(throws: BadLine(number: number)) { try RecommendSplit.lines(Array(text.utf8)) }
    }
  }

  /// Titles 2 and 10 were watched once each: of numbers the smaller one comes first.
  @Test func hiddenViewingsAreFound() throws {
    let train = try RecommendSplit.lines(Array("1\t5\n2\t10\n3\t2\n".utf8))
    let split = RecommendSplit(train: train, test: try RecommendSplit.lines(Array("1\t2\n".utf8)))
    #expect(split.viewings == 3 && split.titles == 3 && split.profiles == 3)
    let figures = split.evaluate(.popularity, cpuSeconds: { 0 }, nanoseconds: { 0 })
    #expect(figures.cells == ["1.0000", "1.0000", "0.00", "0", "0.0"])
  }
}
