import Base
import Gossip
import Testing

@Suite struct PeerProbationTests {
  private let peer = UUID(high: 1, low: 2)
  private var probation = PeerProbation()

  private func at(_ second: Int) -> Instant { Instant(nanoseconds: 0) + .seconds(second) }

  /// The first of these seconds at which its message brings it up.
  private mutating func admitted(
    _ seconds: [Int], generation: Int64 = 1, isReachable: Bool = true, isNeeded: Bool = false
  ) -> Int? {
    for second in seconds {
      let now = at(second)
      if probation.admits(peer, generation: generation, isReachable: isReachable, isNeeded: isNeeded, now: now) {
        return second
      }
    }
    return nil
  }

  private mutating func fall(_ seconds: Int...) {
    for now in seconds.map(at) { probation.wentDown(peer, generation: 1, now: now) }
  }

  @Test mutating func aPeerThatCannotBeReachedStaysDown() {
    #expect(admitted(Array(0...100), isReachable: false, isNeeded: true) == nil)
    #expect(probation.doubt(about: peer, now: at(100)) == .oneWay)
    #expect(probation.doubt(about: peer, now: at(110)) == nil, "it has fallen silent")
    #expect(admitted([101]) == 101)
  }

  @Test mutating func aFlappingPeerMustBeSteadyForTenSeconds() {
    fall(0, 5)
    #expect(admitted([6]) == 6)
    fall(10)
    #expect(admitted(Array(11...18)) == nil)
    #expect(probation.doubt(about: peer, now: at(18)) == .flapping)
    #expect(admitted([19], isReachable: false) == nil)
    #expect(admitted(Array(20...25) + Array(40...60)) == 50)
  }

  @Test mutating func aShortCutBeginsTheWaitAgain() {
    fall(0, 5, 10)
    #expect(admitted(Array(11...14)) == nil)
    probation.connectionLost(to: peer, now: at(17))
    #expect(admitted(Array(18...40)) == 27)
  }

  @Test mutating func rareFallsARestartAndAMissingQuorumNeedNoWait() {
    fall(0, 40, 80)
    #expect(admitted([81]) == 81)
    fall(82, 83)
    #expect(admitted([84]) == nil)
    #expect(admitted([85], isNeeded: true) == 85)
    #expect(admitted([86], generation: 2) == 86)
  }
}
