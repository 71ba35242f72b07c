import Base
import TestWorld
import Testing

@testable import Repair

@Suite struct StampHistoryTests {
  @Test func aRestoredCopyLacksTheLaterStamps() {
    var history = StampHistory()
    history.beginRun(microseconds: 1_000, jitter: 5)
    history.advance(microseconds: 2_000)
    var copy = history
    history.advance(microseconds: 3_000)
    history.beginRun(microseconds: 9_000, jitter: 5)
    copy.beginRun(microseconds: 9_000, jitter: 5)
    #expect(history.contains(3_000) && copy.contains(2_000) && !copy.contains(3_000))
    #expect(codingProblem(of: copy, rounds: 300) == nil)
    copy.forgive(through: 20_000)
    #expect(copy.contains(3_000) && copy.last == 20_000)
  }

  @Test func stampsRiseWhileTheClockIsBehindAndNoneIsForgotten() {
    var history = StampHistory()
    var stamps: [Int64] = [0]
    for run in Int64(0)..<300 {
      history.beginRun(microseconds: 1_000 - run, jitter: 3)
      history.advance(microseconds: 0)
      #expect(history.last > stamps[stamps.count - 1])
      stamps.append(history.last)
    }
    #expect(history.intervals.count == 256 && stamps.dropFirst().allSatisfy(history.contains))
    #expect(codingProblem(of: history, isSelfContained: false, rounds: 0) == nil)
  }
}
