import Testing

@testable import Titles

@Suite struct EndingTests {
  private func marker(_ seconds: Range<Int64>, _ kind: String = "credits") -> Marker {
    Marker(kind: kind, fromMilliseconds: seconds.lowerBound * 1000, toMilliseconds: seconds.upperBound * 1000)
  }

  /// The seconds from which a title of 1,000 is watched, and from which the next is offered.
  private func ending(_ credits: Range<Int64>...) -> [Int64] {
    let ending = Ending(markers: credits.map { marker($0) }, durationMilliseconds: 1_000_000)
    return [ending.watchedFromMilliseconds / 1000, ending.nextFromMilliseconds / 1000]
  }

  @Test func onlyClosingCreditsEndATitle() {
    #expect(ending() == [970, 990])
    #expect(ending(20..<60, 1200..<1300) == ending())
    #expect(ending(20..<60, 900..<999) == [900, 900])
  }

  @Test func aSceneAfterTheCreditsPlays() {
    #expect(ending(900..<980) == [990, 1000])
    #expect(ending(800..<850, 900..<1000) == [900, 900])
  }

  @Test func aMarkerOverridesItsKindAndWhatItOverlaps() {
    let found = [marker(10..<30, "intro"), marker(900..<1000)]
    for edited in [marker(50..<60, "intro"), marker(0..<20, "recap")] {
      #expect([edited].overriding(found) == [edited, found[1]])
    }
  }
}
