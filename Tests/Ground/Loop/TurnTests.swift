import Base
import Testing
import World

@testable import Loop

@Suite struct TurnTests {
  @Test func everyTurnIsMeasuredAndALongOneHasItsCPUTime() throws {
    try withWorld { loop, world in
      let work = Duration.milliseconds(5)
      var isOver = false
      world.timers.schedule(after: .milliseconds(1)) {
        let end = loop.exactNow + work
        while loop.exactNow < end {}
        isOver = true
      }
      loop.run(until: { isOver })
      let meter = world.scheduler.turns
      #expect(meter.distribution(.wall).total == loop.counters.turns)
      #expect(meter.longestTurn(.wall, seconds: 60, now: loop.exactNow) >= work)
      #expect(meter.longestTurn(.cpu, seconds: 60, now: loop.exactNow) > .zero)
    }
  }
}
