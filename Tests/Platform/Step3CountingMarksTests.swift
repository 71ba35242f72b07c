// Events and plays that an old release has marked and not counted.

import Access
import Base
import Media
import Query
import Sessions
import TestCompany
import TestStore
import TestWorld
import Testing
import Web
import World

@testable import Platform

/// Fails every statement from some point on, as the store of a killed node does.
private final class DyingStore: StatementRunner {
  let engine: EngineRunner
  var statementsLeft = Int.max

  init(_ bed: TestBed) { engine = EngineRunner(engine: bed.engine) }

  func run(
    _ cql: String, _ values: [CQLValue], _ options: SessionOptions, for principal: Principal,
    completion: @escaping (Result<Rows, QueryFailure>) -> Void
  ) {
    guard statementsLeft > 0 else { return completion(.failure(.server("killed"))) }
    statementsLeft -= 1
    engine.run(cql, values, options, for: principal, completion: completion)
  }
}

@Suite struct Step3CountingMarksTests {
  private let company: Company
  private let store: DyingStore
  private let host: TestHost

  /// Three plays. Three seconds of events in two shards, and totals that have only the first shard's one second.
  init() throws {
    company = try Company()
    store = DyingStore(company.bed)
    host = TestHost(company.loop, store: store)
    let tools = MediaTools(ffmpegPath: "/t/ffmpeg", ffprobePath: "/t/ffprobe")
    try host.load(Platform.modules(Platform.Outside(simulated: host.world, tools: tools)))
    try company.cql(
      "CREATE TABLE IF NOT EXISTS marquee.recounts (kind TEXT, hour TIMESTAMP, part TEXT, writer BIGINT, at BIGINT,"
        + " PRIMARY KEY ((kind, hour), part, writer))")
    let hour = company.now / 3_600_000 * 3_600_000 - 3_600_000
    for (number, shard) in [(1, 5), (2, 9), (3, 9)] {
      try company.cql(
        "INSERT INTO marquee.playback_events (hour, shard, playback_session_id, sequence, video_id, region, device,"
          + " kind, duration_ms) VALUES (\(hour), \(shard), \(Company.id(number)), 0, 'a', 'GB', 'web', 'stop', 1000)")
      try company.cql(
        "INSERT INTO marquee.plays (region, hour, digest, video_id) VALUES ('GB', \(hour), \(number), 'a')")
    }
    try company.cql(
      "INSERT INTO marquee.playback_quality (hour, video_id, region, device, played_ms, stops)"
        + " VALUES (\(hour), 'a', 'GB', 'web', 1000, 1)")
    // The plays of the last mark have expired, and must not be counted as none.
    let marks = ["'events', \(hour), '9'", "'plays', \(hour), 'GB'", "'plays', \(hour - 96 * 3_600_000), 'GB'"]
    for mark in marks {
      for writer in 1...2 {
        try company.cql("INSERT INTO marquee.recounts (kind, hour, part, writer, at) VALUES (\(mark), \(writer), 1)")
      }
    }
  }

  private var hasMarks: Bool { company.bed.error("SELECT * FROM marquee.recounts").isEmpty }

  private func migrate() throws {
    let hadMarks = hasMarks
    let context = MigrationContext(
      session: host.session, options: SessionOptions(consistency: .one), services: host.services
    ) { _ in hadMarks }
    try company.loop.run { try await DataMigration.countingMarks.run(context) }
  }

  private func expectAllCountedOnce() {
    #expect(!hasMarks)
    host.jobRunner.start(host.services.flatMap(\.jobs).filter { $0.name.hasPrefix("recount_") })
    company.pass(seconds: 70)
    #expect(company.bed.rows("SELECT played_ms FROM marquee.playback_quality") == ["3000"])
    #expect(company.bed.rows("SELECT plays FROM marquee.play_counts").map { $0.contains("3") } == [true])
    #expect(company.bed.rows("SELECT id FROM marquee.count_queues").isEmpty)
  }

  /// The step has four statements.
  @Test(arguments: 0...4) func aKilledRunIsFinishedByTheNext(statements: Int) throws {
    store.statementsLeft = statements
    #expect(((try? migrate()) == nil) == (statements < 4))
    store.statementsLeft = .max
    try migrate()
    expectAllCountedOnce()
  }

  @Test func theMarksStayUntilAQuorumHasTheirMessages() throws {
    company.bed.replica.unavailable = [.localQuorum]
    #expect(throws: QueryFailure.self) { try migrate() }
    company.bed.replica.unavailable = []
    #expect(hasMarks)
    try migrate()
    expectAllCountedOnce()
  }
}
