import Access
import Media
import Query
import Sessions
import TestCompany
import TestStore
import TestWorld
import Testing
import Web

@testable import Platform

/// Fails every statement once a number of them have run.
private final class StoppingRunner: StatementRunner {
  var statementsLeft = Int.max
  private let runner: EngineRunner

  init(_ runner: EngineRunner) { self.runner = runner }

  func run(
    _ cql: String, _ values: [CQLValue], _ options: SessionOptions, for principal: Principal,
    completion: @escaping (Result<Rows, QueryFailure>) -> Void
  ) {
    guard statementsLeft > 0 else { return completion(.failure(.invalid("the node was killed"))) }
    statementsLeft -= 1
    runner.run(cql, values, options, for: principal, completion: completion)
  }
}

@Suite struct Step6FleetPlansTests {
  private let company: Company
  private let store: StoppingRunner
  private let host: TestHost

  init() throws {
    company = try Company()
    store = StoppingRunner(EngineRunner(engine: company.bed.engine))
    host = TestHost(company.loop, store: store)
    let tools = MediaTools(ffmpegPath: "/t/ffmpeg", ffprobePath: "/t/ffprobe")
    try host.load(Platform.modules(Platform.Outside(simulated: company.loop.world, tools: tools)))
  }

  private var hasReports: Bool { company.bed.error("SELECT name FROM marquee.edge_reports").isEmpty }

  private func names(in table: String) throws -> [String] {
    let rows = try company.loop.run { try await self.company.session.execute("SELECT name FROM marquee.\(table)") }
    return try rows.map { try $0.required("name") }.sorted()
  }

  private func store(_ names: [String]) throws {
    for name in names {
      try company.cql("INSERT INTO marquee.delivery_versions (scope, name, version) VALUES ('all', '\(name)', 'v')")
      try company.cql(
        "INSERT INTO marquee.delivery_documents (name, version, page, bytes) VALUES ('\(name)', 'v', 0, 0x00)")
    }
  }

  /// - Returns: whether it has finished.
  private func migrate(statements: Int = .max) -> Bool {
    company.loop.clock.advance(.milliseconds(1))
    store.statementsLeft = statements
    let context = MigrationContext(session: host.session, options: SessionOptions(), services: host.services) {
      $0 == "marquee.edge_reports" && self.hasReports
    }
    return (try? company.loop.run { try await DataMigration.fleetPlans.run(context) }) != nil
  }

  @Test func theOldPlanGoesAndANewOneIsRequestedWhereverItIsKilled() throws {
    let kept = ["allowed", "history/uk", "region/uk"]
    var statements = 0
    var hasFinished = false
    while !hasFinished {
      try company.cql("DELETE FROM marquee.delivery_versions WHERE scope = 'all'")
      try company.cql("CREATE TABLE IF NOT EXISTS marquee.edge_reports (name TEXT PRIMARY KEY)")
      try store(kept + ["summary", "plan/a", "titles/a"])
      hasFinished = migrate(statements: statements)
      try #require(migrate())
      #expect(try names(in: "delivery_documents") == kept)
      #expect(try names(in: "delivery_versions") == (kept + ["announcement", "plan-request"]).sorted())
      #expect(!hasReports)
      statements += 1
    }
    #expect(statements > 10)
  }

  @Test func noPlanIsRequestedWithoutAnOldOne() throws {
    try store(["region/uk"])
    #expect(migrate())
    #expect(try names(in: "delivery_versions") == ["region/uk"])
  }
}
