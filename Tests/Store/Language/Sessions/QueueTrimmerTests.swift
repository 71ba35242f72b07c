import Access
import Base
import Query
import TestStore
import TestWorld
import Testing
import World

@testable import Sessions

/// The query engine in the role of an external store.
private final class ExternalEngine: StatementRunner {
  let isStoreExternal = true
  let runner: EngineRunner
  var isReplicaDown = false

  init(_ bed: TestBed) { runner = EngineRunner(engine: bed.engine) }

  func run(
    _ cql: String, _ values: [CQLValue], _ options: SessionOptions, for principal: Principal,
    completion: @escaping (Result<Rows, QueryFailure>) -> Void
  ) {
    if isReplicaDown, options.consistency == .all {
      return completion(.failure(.request(.unavailable(.all, required: 3, alive: 2))))
    }
    runner.run(cql, values, options, for: principal, completion: completion)
  }
}

@Suite struct QueueTrimmerTests {
  private let loop = TestLoop()
  private let bed: TestBed
  private let store: ExternalEngine

  init() {
    bed = TestBed("CREATE TABLE q (p int, at bigint, PRIMARY KEY (p, at))", clock: loop.clock)
    store = ExternalEngine(bed)
  }

  private func trim(ownClockAheadSeconds: Int64 = 0) throws {
    let clock = TestClock(
      now: loop.clock.now, wallMicroseconds: loop.clock.wallMicroseconds + ownClockAheadSeconds * 1_000_000)
    let session = AvailableSession(session: Session(runner: store, principal: .service("test")), clock: clock)
    let trimmer = QueueTrimmer(table: "k.q", partition: "p = ?", order: .bigint("at"), session: session)
    try loop.run { await trimmer.noteRemovals(100, from: [1]) }
  }

  private func insert(_ at: Int, secondsAgo: Int64) {
    let timestamp = loop.clock.wallMicroseconds - secondsAgo * 1_000_000
    #expect(bed.error("INSERT INTO q (p, at) VALUES (1, \(at)) USING TIMESTAMP \(timestamp)") == "")
  }

  @Test func finishedRowsStopCountingAsTombstones() throws {
    let finished = (0..<1_100).map(String.init).joined(separator: ", ")
    #expect(bed.error("DELETE FROM q WHERE p = 1 AND at IN (\(finished))") == "")
    #expect(try bed.result("SELECT at FROM q WHERE p = 1").get().warnings.count == 1)
    loop.pass(.seconds(31))
    try trim()
    #expect(try bed.result("SELECT at FROM q WHERE p = 1").get().warnings == [])
  }

  @Test(arguments: [0, 3_600]) func aTrimHitsNoWaitingRow(ownClockAheadSeconds: Int64) throws {
    insert(5, secondsAgo: 600)
    try trim(ownClockAheadSeconds: ownClockAheadSeconds)
    insert(1, secondsAgo: 20)
    #expect(bed.rows("SELECT at FROM q") == ["1", "5"])
  }

  @Test func aTrimOfTheOwnStoreIgnoresAJumpOfTheClock() throws {
    let session = AvailableSession(session: Session(runner: store.runner, principal: .service("t")), clock: loop.clock)
    let trimmer = QueueTrimmer(
      table: "k.q", partition: "p = ?", order: .expendable, session: session, trimsOwnStore: true)
    insert(1, secondsAgo: 600)
    loop.clock.wallMicroseconds += 3_600_000_000
    try loop.run { await trimmer.noteRemovals(25, from: [1]) }
    loop.clock.wallMicroseconds -= 3_600_000_000
    insert(2, secondsAgo: 0)
    #expect(bed.rows("SELECT at FROM q") == ["2"])
  }

  @Test func aRowThatOnlyADeadReplicaHasStays() throws {
    store.isReplicaDown = true
    try trim()
    insert(1, secondsAgo: 600)
    #expect(bed.rows("SELECT at FROM q") == ["1"])
  }
}
