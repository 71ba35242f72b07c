import Base
import Testing

@testable import Node

@Suite struct SymptomTests {
  @Test func onlyWaitingWorkWithoutProgressIsAStall() {
    func isStalled(_ samples: [UInt64?]) -> Bool { samples.reduce(into: StallDetector()) { $0.sample($1) }.isStalled }
    #expect(isStalled([1, 1, 1, 1, 1, 1]))
    #expect(!isStalled([1, 1, 1, 1, 1, 1, 2]))
    #expect(!isStalled([nil, nil, nil, nil, nil, nil, nil]))
  }

  @Test func onePauseIsNoSlowLoop() {
    func isSlow(_ seconds: [Int64]) -> Bool {
      seconds.reduce(into: LoopLag()) { $0.sample(Instant(nanoseconds: $1 * 1_000_000_000)) }.isSlow
    }
    #expect(!isSlow([0, 1, 600, 601, 602]))
    #expect(isSlow([0, 3, 4, 7, 10]))
    #expect(!isSlow([0, 3, 6, 9, 10, 11, 12, 13, 14, 15]))
  }
}
