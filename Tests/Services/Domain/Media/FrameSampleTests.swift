import Testing

@testable import Media

@Suite struct FrameSampleTests {
  private func sample(frames: Int, preset: Recipe.Preset = .veryfast, isParallel: Bool = true) -> FrameSample {
    var recipe = Recipe()
    recipe.preset = preset
    recipe.isParallel = isParallel
    return FrameSample(frames: frames, recipe: recipe)
  }

  @Test func aSparseSampleHasAFrameForTheShotsEnd() {
    let sample = sample(frames: 60)
    #expect(sample.count == 8 && sample.tailFrames == 3)
    let selection = "select='lt(n,2)+gte(n,6)*lt(mod(n-6,9),2)*lt(n,60)+between(n,58,59)',"
    #expect(sample.referenceFilters(fitting: "null").hasPrefix(selection))
  }

  @Test func otherSamplesHaveNone() {
    #expect(sample(frames: 17).count == 17 && sample(frames: 17).tailFrames == 0)
    #expect(sample(frames: 60, preset: .medium).tailFrames == 0)
    let released = sample(frames: 60, isParallel: false)
    #expect(released.count == 8 && released.tailFrames == 0)
    #expect(released.encodeFilters(fitting: "null").hasPrefix("select='lt(n,1)+gte(n,4)*lt(mod(n-4,9),1)',"))
  }

  @Test func theLastScoreStandsOnlyForTheEnd() throws {
    let scores = try Scores(csv: "Frame,vmaf\n0,100\n2,40\n4,60\n6,20\n", frames: 10, tailFrames: 3)
    #expect(scores.mean == 46 && scores.firstPercentile == 20)
  }
}
