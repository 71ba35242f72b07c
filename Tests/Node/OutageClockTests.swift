import Storage
import TestWorld
import Testing

@testable import Node

@Suite struct OutageClockTests {
  private let clock = TestClock()

  private func outageClock() throws -> OutageClock {
    let store = Store(
      home: .simulated(SimulatedDisk(), directory: "/data"), options: StoreOptions(), timers: TestTimers(), wake: {})
    try store.open(for: StoreOwner(table: { _ in nil }, watchKeptWrites: { { false } }, onGaps: {}, onFatal: { _ in }))
    var outage = OutageClock(store: store, clock: clock)
    outage.note(hasQuorum: true)
    return outage
  }

  @Test func anOutageHasAnAgeAtOnce() throws {
    var outage = try outageClock()
    clock.advance(.seconds(1))
    outage.note(hasQuorum: false)
    #expect(outage.age == .zero)
  }

  @Test func requestsThatWaitedForAPausedNodeGetNoGrace() throws {
    var outage = try outageClock()
    clock.advance(.seconds(60))
    outage.note(hasQuorum: false)
    #expect(outage.age == nil)

    clock.advance(.seconds(2))
    outage.note(hasQuorum: false)
    #expect(outage.age == .seconds(62))
  }
}
