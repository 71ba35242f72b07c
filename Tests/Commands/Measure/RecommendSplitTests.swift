import Testing

@testable import Measure

@Suite struct RecommendSplitTests {
  @Test func linesAreProfilesAndTitles() throws {
    #expect(
      try ViewingLine.all(in: Array("1\t20\r\n2\t3\t0.5\r\n".utf8)) == [
        ViewingLine(profile: "1", title: "20"), ViewingLine(profile: "2", title: "3", weight: 0.5),
      ])
    for (text, number) in [("1 2", 1), ("1\t2\n\t3", 2), ("1\t2\n1\t2\tx", 2), ("1\t2\t3\t4", 1)] {
      #expect(throws: BadLine(number: number)) { try ViewingLine.all(in: Array(text.utf8)) }
    }
  }

  @Test func aHeaderATimeAndADataFramesNumbersAreRead() throws {
    let lines = try ViewingLine.all(in: Array("userId\tmovieId\trating\ttimestamp\n1.0\t20.0\t4\t964982703\n".utf8))
    #expect(lines == [ViewingLine(profile: "1", title: "20", weight: 4, seconds: 964_982_703)])
  }

  /// Titles 2 and 10 were watched once each: of numbers the smaller one comes first.
  @Test func hiddenViewingsAreFound() throws {
    let train = try ViewingLine.all(in: Array("1\t5\n2\t10\n3\t2\n".utf8))
    let split = RecommendSplit(train: train, test: try ViewingLine.all(in: Array("1\t2\n".utf8)))
    #expect(split.viewings == 3 && split.titles == 3 && split.profiles == 3)
    let figures = split.evaluate(.popularity, cpuSeconds: { 0 }, nanoseconds: { 0 })
    #expect(figures.cells == ["1.0000", "1.0000", "0.00", "0", "0.0"])
  }
}
