// The step runs without a billing service, as on a cluster whose billing is disabled.

import Access
import Base
import Query
import Sessions
import TestCompany
import TestStore
import TestWorld
import Testing
import Web

@testable import Platform

/// Carries statements out, and loses the answer to one of them.
private final class InterruptedRunner: StatementRunner {
  private let runner: EngineRunner
  private var remaining: Int

  init(_ runner: EngineRunner, after count: Int) {
    self.runner = runner
    remaining = count
  }

  func run(
    _ cql: String, _ values: [CQLValue], _ options: SessionOptions, for principal: Principal,
    completion: @escaping (Result<Rows, QueryFailure>) -> Void
  ) {
    remaining -= 1
    let isLost = remaining == 0
    runner.run(cql, values, options, for: principal) { completion(isLost ? .failure(.invalid("killed")) : $0) }
  }
}

@Suite struct Step5ChargeNoticesTests {
  private static let active = #"{"subscription":{"state":"active"}}"#
  private let company: Company

  init() throws { company = try Company() }

  private func add(_ person: Int, _ body: String, kind: String = "account") throws {
    try company.cql(
      "INSERT INTO marquee_strong.billing (user_id, version, kind, n, body)"
        + " VALUES (\(Company.id(person)), 7, '\(kind)', 0, '\(body)') IF NOT EXISTS")
  }

  private func migrate(failingAfter count: Int = .max) throws {
    let runner = InterruptedRunner(EngineRunner(engine: company.bed.engine), after: count)
    let context = MigrationContext(
      session: Session(runner: runner, principal: .service("test")), options: SessionOptions(), services: []
    ) { _ in false }
    try company.loop.run { try await DataMigration.chargeNotices.run(context) }
  }

  private func due(_ column: String, where condition: String = "version = 8") -> Set<String> {
    Set(company.bed.rows("SELECT \(column) FROM marquee_strong.billing_due WHERE \(condition) ALLOW FILTERING"))
  }

  private func ids(_ people: ClosedRange<Int>) -> Set<String> { Set(people.map { "\(Company.id($0))" }) }

  @Test func onlyOldSubscriptionsThatMayRenewAreVisited() throws {
    try add(1, Self.active)
    try add(2, #"{"subscription":{"state":"paused"}}"#)
    try add(3, #"{"subscription":{"state":"cancelled"}}"#)
    try add(4, #"{"subscription":{"state":"active"},"instruction":{"at_ms":1}}"#)
    try add(5, "{}")
    try add(6, "damaged")
    try add(7, Self.active, kind: "tasks")
    try migrate()
    #expect(due("user_id") == ids(1...2) && due("user_id", where: "due_at = \(company.now)") == ids(1...2))
  }

  @Test(arguments: [false, true]) func aPassThatTheLastReleaseFinishedIsNotRepeated(isDone: Bool) throws {
    try add(1, Self.active)
    try company.cql(
      "INSERT INTO marquee_strong.billing_checkpoints (name, body)"
        + #" VALUES ('billing_notice_backfill', '{"is_done":\#(isDone)}') IF NOT EXISTS"#)
    try migrate()
    #expect(due("user_id").isEmpty == isDone)
  }

  @Test func aRunThatFailsAfterAnyStatementCanBeRepeated() throws {
    let people = 1...510
    for person in people { try add(person, Self.active) }
    var count = 1
    while (try? migrate(failingAfter: count)) == nil {
      try migrate()
      #expect(due("user_id") == ids(people))
      try company.cql("TRUNCATE marquee_strong.billing_due")
      count += 1
    }
    #expect(count > 10 && due("user_id") == ids(people))
    #expect(due("due_at").count == 2 && due("user_id", where: "shard >= 16").isEmpty)
  }
}
