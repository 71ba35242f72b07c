import Base
import Testing

@testable import Media

@Suite struct TimelineTests {
  /// 25 a second, in stretches of milliseconds.
  private func frames(_ stretches: Range<Int>...) -> [Double] {
    stretches.flatMap { stride(from: Double($0.lowerBound), to: Double($0.upperBound), by: 40) }
  }

  private func timeline(_ frames: [Double], _ sounds: Range<Int>...) throws -> Timeline {
    try Timeline(survey(source(sounds.isEmpty ? [] : [sound()]), frames: frames, sounds: sounds))
  }

  @Test func theTimesOverruleWhatIsClaimed() throws {
    let film = (0..<500).map { (number: Int) in (Double(number) * 1001 / 24).rounded() }
    #expect(try timeline(film).rate == FrameRate.film)
    let gap = try timeline(frames(0..<800, 840..<2000))
    #expect(gap.rate == Rational(25) && gap.frameCount == 50 && gap.remarks.isEmpty)
  }

  @Test func itLastsAsLongAsTheLongerOfBoth() throws {
    #expect(try timeline(frames(1000..<2000), 0..<3000).frameCount == 75)
    #expect(try timeline(frames(0..<3000), 1000..<2000).frameCount == 75)
    #expect(try timeline(frames(21..<2021), 0..<2060).frameCount == 50)
  }

  @Test func aClockThatStartsAgainOrJumpsMovesBothAlike() throws {
    for (second, shift) in [(0..<2000, Int64(2_000_000)), (90_000..<92_000, -88_000_000)] {
      let joined = try timeline(frames(0..<2000, second), 0..<2000, second)
      #expect(joined.frameCount == 100 && joined.remarks.map(\.code) == [.mended])
      #expect(joined.tracks.flatMap(\.steps).map(\.by) == [shift, shift])
    }
    #expect(throws: MediaFailure.self) { try timeline(frames(0..<2000, 0..<2000), 0..<4000) }
  }

  @Test(arguments: [0, 30, 49], [1e8, -1e8])
  func oneWrongTimeCostsNothing(place: Int, time: Double) throws {
    var times = frames(0..<2000)
    times[place] = time
    let mended = try timeline(times, 0..<2000)
    #expect((50...51).contains(mended.frameCount))
    let starts = [mended.tracks[0].mending(FrameTimes(times.map { Int64($0 * 1000) }))[1], mended.tracks[1].start]
    #expect(starts[0] - starts[1] == 40_000)
  }

  /// A clip may take ffmpeg over, and then print what it likes.
  @Test func noNumbersTrap() throws {
    let info = try source([sound()])
    var random = SeededGenerator(seed: 1)
    for _ in 0..<2000 {
      var survey = Survey(info)
      for _ in 0..<random.below(12) {
        let numbers = (0..<2).map { _ in Int64(bitPattern: random.next()) >> random.below(64) }
        survey.take(line: "0, \(Survey.pictureMark - Int64(random.below(3))), \(numbers[0]), \(numbers[1])")
      }
      guard let plan = try? EncodePlan(survey) else { continue }
      let (tools, seek) = (MediaTools(ffmpegPath: "", ffprobePath: ""), plan.timeline.seek(to: plan.expectedFrames - 1))
      _ = plan.framesCommand(tools, input: "", directory: "", frames: 0..<1, seek: seek, thumbnail: "")
      _ = plan.soundCommand(tools, input: "", directory: "", track: 0, gainDecibels: 0)
      #expect(plan.expectedFrames <= 12 * 3600 * 120)
    }
  }
}
