import Base
import TestWorld
import Testing

@testable import World

@Suite final class SchedulerTests {
  private let loop = TestLoop()
  private var scheduler: Scheduler { loop.world.scheduler }
  private var seconds: [Workload: Double] = [:]

  /// A client that always has a task waiting.
  private func saturate(_ workload: Workload, microseconds: Int = 200) {
    scheduler.enqueue(workload) { [unowned self] in
      loop.clock.advance(.microseconds(microseconds))
      seconds[workload, default: 0] += Double(microseconds) / 1e6
      saturate(workload, microseconds: microseconds)
    }
  }

  private func run(seconds: Int) {
    let end = loop.clock.now + .seconds(seconds)
    while loop.clock.now < end, loop.timers.runNext() {}
  }

  @Test func workRunsAtOnceUntilTheSliceIsUsed() {
    #expect(scheduler.mayRun(Workload(.background)))
    loop.clock.turnSoFar = .milliseconds(1)
    #expect(!scheduler.mayRun(Workload(.streaming)))
    #expect(scheduler.mayRun(Workload(.cluster)))
  }

  @Test func fewerPagesStartInATurnWhileTurnsAreLong() {
    var started = 0
    for _ in 0..<200 { scheduler.enqueue(Workload(.browsing, .request)) { started += 1 } }
    let counts = [1, 50, 50, 50, 50, 50, 50, 1, 1].map { milliseconds in
      started = 0
      loop.clock.advance(.milliseconds(milliseconds))
      _ = loop.timers.runNext()
      return started
    }
    #expect(counts == [32, 16, 8, 4, 2, 1, 1, 2, 3])
  }

  @Test func everyClassKeepsItsShareOfTheLoop() {
    let classes = Priority.allCases.dropFirst()
    for priority in classes { saturate(Workload(priority), microseconds: 200 * Int(priority.rawValue)) }
    run(seconds: 2)
    for priority in classes {
      #expect(abs(seconds[Workload(priority), default: 0] / 2 - Double(priority.weight) / 94) < 0.002)
    }
  }

  @Test func aClassUsesWhatIsIdleAndOwesNothingForIt() {
    saturate(Workload(.background))
    run(seconds: 1)
    #expect(seconds[Workload(.background), default: 0] > 0.99)
    saturate(.outside)
    run(seconds: 1)
    #expect(abs(seconds[.outside, default: 0] - 0.67) < 0.02)
  }

  @Test func serviceLevelsDivideTheirClassByShares() {
    let large = Workload(serviceLevel: "large", shares: 1000)
    var small = Workload(serviceLevel: "small", shares: 250)
    saturate(large)
    saturate(small)
    small.kind = .scan
    saturate(small, microseconds: 3000)
    saturate(Workload(.browsing))
    run(seconds: 3)
    #expect(abs(seconds[large, default: 0] - 0.8) < 0.02)
    #expect(abs(seconds[Workload(.browsing), default: 0] - 2) < 0.02)
  }

  @Test func scansPauseForStartsButKeepTwoThirdsOfTheTime() {
    let scan = Workload(.outside, .scan)
    saturate(scan)
    _ = scheduler.mayRun(Workload(.starting))
    loop.pass(.milliseconds(3))
    #expect(seconds[scan] == nil)
    let starts = loop.timers.every(.milliseconds(1)) { [scheduler] in _ = scheduler.mayRun(Workload(.starting)) }
    run(seconds: 3)
    starts.stop()
    #expect(seconds[scan, default: 0] > 1.85)
  }

  @Test func clientsTakeShortTurnsBesideViewers() {
    func tasksInOneTurn() -> Int {
      seconds = [:]
      _ = loop.timers.runNext()
      return Int((seconds[.outside, default: 0] / 50e-6).rounded())
    }
    saturate(.outside, microseconds: 50)
    #expect(tasksInOneTurn() == 20 && !scheduler.shouldYield)
    _ = scheduler.mayRun(Workload(.streaming))
    #expect(tasksInOneTurn() == 5 && scheduler.shouldYield)
    run(seconds: 1)
    #expect(tasksInOneTurn() == 20)
  }

  @Test func eachQueueIsLimitedInBytes() {
    scheduler.enqueue(.outside, bytes: Scheduler.maxQueueBytes) {}
    #expect(!scheduler.hasRoom(for: .outside) && scheduler.hasRoom(for: Workload(.streaming)))
    loop.pass(.seconds(1))
    #expect(scheduler.hasRoom(for: .outside))
    #expect(scheduler.meter.longestWait(in: .loop, .outside, now: loop.clock.now) == .seconds(1))
    #expect(scheduler.meter.longestWait(in: .loop, .outside, now: loop.clock.now + .seconds(10)) == .zero)
  }
}
