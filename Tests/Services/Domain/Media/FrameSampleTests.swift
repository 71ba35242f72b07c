import Testing

@testable import Media

@Suite struct FrameSampleTests {
  private func sample(frames: Int, preset: Recipe.Preset = .veryfast) -> FrameSample {
    var recipe = Recipe()
    recipe.preset = preset
    return FrameSample(frames: frames, recipe: recipe)
  }

  @Test func aSparseSampleHasAFrameForTheShotsEnd() {
    let sample = sample(frames: 60)
    #expect(sample.count == 10 && sample.tailFrames == 3)
    let selection = "select='lt(n,2)+gte(n,3)*lt(mod(n-3,7),3)*lt(n,59)+between(n,57,59)',"
    #expect(sample.referenceFilters(fitting: "null").hasPrefix(selection))
  }

  @Test func aShortShotIsScoredWhole() {
    #expect(sample(frames: 17).count == 17 && sample(frames: 17).tailFrames == 0)
    #expect(sample(frames: 23, preset: .medium).count == 23 && sample(frames: 24, preset: .medium).tailFrames == 3)
  }

  @Test func theLastScoreStandsOnlyForTheEnd() throws {
    let scores = try Scores(csv: "Frame,vmaf\n0,100\n2,40\n4,60\n6,20\n", frames: 10, tailFrames: 3)
    #expect(scores.mean == 46 && scores.firstPercentile == 20)
  }
}
