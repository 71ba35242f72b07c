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

@testable import Encoding
@testable import Platform

/// A node's services on a store that can fail a migration at one of its statements.
final class EncodeMigrationBed {
  private final class Runner: StatementRunner {
    let engine: EngineRunner
    /// How many more statements succeed; nil for all.
    var allowed: Int?

    init(_ engine: EngineRunner) { self.engine = engine }

    func run(
      _ cql: String, _ values: [CQLValue], _ options: SessionOptions, for principal: Principal,
      completion: @escaping (Result<Rows, QueryFailure>) -> Void
    ) {
      if allowed == 0 { return completion(.failure(.server("killed"))) }
      allowed? -= 1
      engine.run(cql, values, options, for: principal, completion: completion)
    }
  }

  let company: Company
  let service: EncodingService
  private let host: TestHost
  private let runner: Runner
  var store: JobStore { service.context.store }

  init() throws {
    company = try Company()
    runner = Runner(EngineRunner(engine: company.bed.engine))
    host = TestHost(company.loop, store: runner)
    let tools = MediaTools(ffmpegPath: "/t/ffmpeg", ffprobePath: "/t/ffprobe")
    try host.load(Platform.modules(Platform.Outside(simulated: host.world, tools: tools)))
    service = try #require(host.services.lazy.compactMap { $0 as? EncodingService }.first)
  }

  func newID() -> UUID { host.world.timeUUIDs.next() }
  func hasTable(_ name: String) -> Bool { company.bed.error("SELECT * FROM \(name)").isEmpty }

  /// Runs it a moment later.
  func run<Value>(_ body: @escaping () async throws -> Value) throws -> Value {
    company.loop.clock.advance(.milliseconds(1))
    return try company.loop.run(body)
  }

  func job(_ id: UUID) throws -> JobRecord { try run { [service] in try await service.manager.job(id) } }

  /// - Returns: whether the step has finished within so many statements.
  @discardableResult
  func migrate(_ step: DataMigration, statements: Int? = nil) throws -> Bool {
    runner.allowed = statements
    defer { runner.allowed = nil }
    let context = MigrationContext(
      session: host.session, options: SessionOptions(), services: host.services, hasTable: hasTable)
    do { try run { try await step.run(context) } } catch QueryFailure.server("killed") { return false }
    return true
  }
}

@Suite struct Step2Format1JobsTests {
  private let tables = ["marquee.encode_jobs_format1", "marquee.encode_assignments_format1"]

  /// - Returns: the IDs of a published, a failed and a running job.
  private func addJobs(to bed: EncodeMigrationBed) throws -> [UUID] {
    try bed.company.cql(
      "CREATE TABLE \(tables[0]) (job_id UUID PRIMARY KEY, video_id TEXT, title TEXT, upload_id UUID, upload_node TEXT,"
        + " state TEXT, worker TEXT, attempt INT, attempt_id UUID, heartbeat UUID, progress_percent INT, reason TEXT,"
        + " created_at TIMESTAMP, updated_at TIMESTAMP)")
    try bed.company.cql(
      "CREATE TABLE \(tables[1]) (worker TEXT, job_id UUID, attempt_id UUID, PRIMARY KEY ((worker), job_id))")
    try bed.company.cql("INSERT INTO \(tables[0]) (job_id, progress_percent) VALUES (\(bed.newID()), 5)")
    return try ["published", "failed", "encoding"].map { state in
      let id = bed.newID()
      try bed.company.cql(
        "INSERT INTO \(tables[0]) (job_id, video_id, title, upload_id, upload_node, state, worker, attempt, attempt_id,"
          + " reason, created_at, updated_at) VALUES (\(id), 'film', 'Film', \(id), 'a', '\(state)', 'b', 2, \(id),"
          + " 'no picture', \(bed.company.now - 9), \(bed.company.now))")
      return id
    }
  }

  @Test func jobsAreCopiedWhereverARunIsKilled() throws {
    for statements in 0... {
      let bed = try EncodeMigrationBed()
      let ids = try addJobs(to: bed)
      let hasFinished = try bed.migrate(.format1Jobs, statements: statements)
      #expect(try bed.migrate(.format1Jobs))
      let jobs = try ids.map(bed.job)
      #expect(jobs.map(\.state) == [.done, .failed, .queued] && jobs.map(\.shown.reason) == [nil, "no picture", nil])
      #expect(jobs.map(\.shown.worker) == ["b", "b", nil] && jobs.map(\.shown.attempt) == [2, 2, 0])
      #expect(jobs.allSatisfy { $0.title == "Film" && $0.recipe.profile == .fixed && $0.plan == .current })
      #expect(bed.company.bed.rows("SELECT job_id FROM marquee.open_encode_jobs").contains("\(ids[2])"))
      #expect(bed.company.bed.rows("SELECT job_id FROM marquee.encode_jobs_by_period").count == 3)
      #expect(!tables.contains(where: bed.hasTable))
      if hasFinished { return #expect(statements > 10) }
    }
  }

  @Test func copyingAgainUndoesNothing() throws {
    let bed = try EncodeMigrationBed()
    let id = try addJobs(to: bed)[2]
    // The scan, and four statements for each finished job and three for the other.
    #expect(try !bed.migrate(.format1Jobs, statements: 12))
    try bed.run { try await bed.store.progress(TaskID(job: id, number: 0), state: .encoding, percent: 40) }
    try bed.migrate(.format1Jobs)
    #expect(try bed.job(id).state == .encoding)
  }
}
