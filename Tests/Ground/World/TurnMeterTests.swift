import Base
import Testing

@testable import World

@Suite final class TurnMeterTests {
  private let meter = TurnMeter()
  private var now = Instant(nanoseconds: 0)
  private var cpu = Duration.zero
  private var cpuReads = 0

  private func turn(_ elapsed: Duration, cpu used: Duration? = nil) {
    let start = now
    now = now + elapsed
    cpu += used ?? elapsed
    meter.noteTurn(from: start, to: now) {
      cpuReads += 1
      return cpu.wholeNanoseconds
    }
  }

  private func longest(_ measure: TurnMeter.Measure, seconds: Int64 = 60) -> Duration {
    meter.longestTurn(measure, seconds: seconds, now: now)
  }

  @Test func shortTurnsShareOneReadOfTheCPUTime() {
    for _ in 0..<1000 { turn(.microseconds(10)) }
    #expect(cpuReads == 5)
    #expect(meter.distribution(.wall).total == 1000)
    #expect(meter.distribution(.cpu).total == 0)
  }

  @Test func aTurnThatWaitsIsToldFromOneThatWorks() {
    for _ in 0..<1050 { turn(.microseconds(10)) }
    turn(.milliseconds(300), cpu: .milliseconds(1))
    #expect(longest(.wall) == .milliseconds(300))
    #expect(longest(.cpu) == .microseconds(1500))
    turn(.milliseconds(1))
    turn(.milliseconds(40))
    #expect(longest(.cpu) == .milliseconds(40))
  }

  @Test func theLongestTurnLeavesEachWindowInTime() {
    turn(.milliseconds(300))
    now = now + .seconds(5)
    turn(.milliseconds(3))
    #expect(longest(.wall, seconds: 5) == .milliseconds(300))
    now = now + .seconds(1)
    #expect(longest(.wall, seconds: 5) == .milliseconds(3))
    now = now + .seconds(54)
    #expect(longest(.wall) == .milliseconds(300))
    now = now + .seconds(1)
    #expect(longest(.wall) == .milliseconds(3))
    turn(.milliseconds(4))
    #expect(longest(.wall) == .milliseconds(4))
  }
}
