import Testing
import Titles

@testable import Events

@Suite struct ChangeTimelineTests {
  /// Each step has 100 attempts, of which two usually fail. Nil is a step without attempts.
  private static func worstSteps(_ failures: [Int?]) -> Range<Int> {
    let base = 100 * failures.count { $0 != nil }
    let change = AttemptReport.Change(base: Int64(base), expected: 0.02 * Double(base))
    var timeline = ChangeTimeline(change) { ($0.measured, $0[.failedToStart]) }
    for case (let step, let failed?) in failures.enumerated() {
      var counts = AttemptCounts()
      for number in 0..<100 {
        var attempt = PlaybackAttempt.blank
        attempt.outcome = number < failed ? .failedToStart : .started
        counts.add(AttemptCounts(attempt))
      }
      timeline.add(counts, ofStep: step)
    }
    return timeline.worstSteps(of: failures.count)
  }

  @Test func aChangeHasItsBeginningAndItsEnd() {
    #expect(Self.worstSteps([2, 1, 3, 20, 25, 22]) == 3..<6)
    #expect(Self.worstSteps([2, nil, 30, 30, 1, 2]) == 2..<4)
  }

  @Test func oneBetterOrEmptyStepEndsNothing() {
    #expect(Self.worstSteps([3, 8, 9, 7, 8, 3]) == 0..<6)
    #expect(Self.worstSteps([20, 20, nil, 20, nil]) == 0..<5)
  }

  @Test func aNewSliceBeginsWithItsFirstAttempts() { #expect(Self.worstSteps([nil, nil, 20, 20]) == 2..<4) }
}
