import Base
import TestWorld
import Testing

@testable import Replica

@Suite struct SearchSlotsTests {
  private let clock = TestClock()

  @Test func searchesWaitInOrderWithinTheirLimits() {
    let slots = SearchSlots(clock: clock)
    var outcomes: [String] = []
    func acquire(_ name: String, _ workload: Workload = .outside, bytes: Int = 0, seconds: Int = 9) {
      slots.acquire(for: workload, bytes: bytes, until: clock.now + .seconds(seconds)) {
        outcomes.append($0 ? name : "\(name) refused")
      }
    }
    for _ in 0..<SearchSlots.slotsPerWorkload { acquire("running") }
    outcomes = []
    acquire("late", seconds: 1)
    acquire("large", bytes: SearchSlots.maxWaitingBytes / 2)
    acquire("larger", bytes: SearchSlots.maxWaitingBytes / 2)
    acquire("last")
    acquire("other level", Workload(serviceLevel: "batch", shares: 10))
    #expect(outcomes == ["larger refused", "other level"])
    outcomes = []
    clock.advance(.seconds(2))
    slots.release(for: .outside)
    #expect(outcomes == ["late refused", "large"])
    acquire("larger", bytes: SearchSlots.maxWaitingBytes / 2)
    for _ in 0..<3 { slots.release(for: .outside) }
    acquire("at once")
    #expect(outcomes.dropFirst(2) == ["last", "larger", "at once"])
  }
}
