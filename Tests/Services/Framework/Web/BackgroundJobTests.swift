// No failure of a background job goes unnoticed, and none floods the log.

import Base
import Query
import Sessions
import TestStore
import TestWeb
import TestWorld
import Testing
import World

@testable import Web

private final class Lines: LogSink {
  var events: [String] = []
  func write(level: LogLevel, event: String, facts: [(String, String)]) { events.append(event) }
}

@Suite struct BackgroundJobTests {
  private let loop = TestLoop()
  private let lines = Lines()

  private let bed: TestBed

  init() { bed = TestBed(keyspace: nil, clock: loop.clock) }

  /// A node that owns the partitions of even numbers.
  private func start(_ job: BackgroundJob) -> JobRunner {
    let session = Session(runner: EngineRunner(engine: bed.engine), principal: .service("test"))
    let runner = JobRunner(world: loop.world, session: AvailableSession(session: session, clock: loop.clock)) {
      $0.last?.isMultiple(of: 2) == true
    }
    runner.start([job])
    return runner
  }

  private func pass(seconds: Int) { for _ in 0..<seconds { loop.pass(.seconds(1)) } }

  @Test func failuresAreCountedAndLoggedOnceAMinute() throws {
    loop.world.jobs.logger = Logger(sink: lines)
    var isBroken = true
    let job = start(BackgroundJob("sweep", every: .seconds(1)) { _ in if isBroken { throw QueryFailure.server("no") } })
    pass(seconds: 90)
    let failing = try #require(loop.world.jobs.all.first)
    #expect(failing.name == "sweep" && failing.failures == 90 && failing.lastSuccessSeconds == 0)
    #expect(lines.events == ["a background job failed", "a background job failed"])
    isBroken = false
    pass(seconds: 3)
    #expect(loop.world.jobs.all.first?.lastSuccessSeconds == loop.clock.wallSeconds)
    #expect(lines.events.dropFirst(2) == ["a background job recovered"])
    job.stop()
  }

  @Test func aRoundWorksOnItsOwnPartitionsPastAFailure() throws {
    var seen: [Int32] = []
    let runner = start(
      BackgroundJob("sweep", every: .seconds(1)) { round in
        await round.each([0, 1, 2, 3, 4].filter { round.owns($0) }) { shard in
          seen.append(shard)
          if shard < 4 { throw QueryFailure.server("shard \(shard)") }
        }
      })
    pass(seconds: 1)
    let item = try #require(runner.items(paused: []).first)
    #expect(seen == [0, 2, 4] && item.state == .failed && item.done == 3 && item.total == 3 && item.failures == 1)
    #expect(item.detail?.contains("shard 0") == true)
  }

  @Test func aPauseHoldsOnEveryNodeAndThroughARestart() throws {
    var rounds = 0
    let job = BackgroundJob("sweep", every: .seconds(1), isPausable: true) { _ in rounds += 1 }
    let replication = "{'class': 'SimpleStrategy', 'replication_factor': 3}"
    for text in ServiceTable.statements(creating: JobService.tables, replication: replication) {
      #expect(bed.error(text) == "")
    }
    let first = start(job)
    pass(seconds: 2)
    #expect(rounds == 2)
    try loop.run { try await first.pauses.set("sweep", isPaused: true) }
    let second = start(job)
    pass(seconds: 10)
    #expect(rounds == 2 && second.items(paused: ["sweep"]).map(\.state) == [.paused])
    try loop.run { try await first.pauses.set("sweep", isPaused: false) }
    first.stop()
    pass(seconds: 10)
    #expect(rounds >= 9)
    second.stop()
  }

  @Test func aBackoffDoublesAndEnds() {
    #expect((1...4).map(Backoff(firstSeconds: 10, maxRetries: 3).seconds) == [10, 20, 40, nil])
  }
}
