// The users of format 1 become accounts.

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

@testable import Platform

@Suite struct Step1UsersTests {
  private let bed: AccountStepBed
  private var accounts: [String] {
    bed.company.bed.rows("SELECT user_id, is_confirmed, kind, id FROM marquee_strong.accounts").sorted()
  }

  /// Person 1 has no email address.
  init() throws {
    bed = try AccountStepBed()
    for (person, email) in [(2, "Ada@example.org"), (3, "grace@example.org")] {
      try bed.company.add(person: person)
      try bed.company.cql("UPDATE marquee.users SET email = '\(email)' WHERE user_id = \(Company.id(person))")
    }
  }

  @Test func aRunThatStopsAnywhereIsCompletedByTheNext() throws {
    let ids = (1...3).map { "\(Company.id($0))" }
    try bed.interruptEverywhere(.format1Users, tables: ["marquee.encode_jobs_format1"]) {
      for table in ["accounts", "addresses", "secrets"] { try bed.company.cql("TRUNCATE marquee_strong.\(table)") }
    } check: {
      #expect(accounts == ids.map { "\($0)|false|profile|\($0)" })
      #expect(bed.company.bed.rows("SELECT user_id FROM marquee_strong.addresses").sorted() == Array(ids[1...]))
    }
  }

  @Test func theUsersOfALaterFormatAreLeftAlone() throws {
    try bed.run(.format1Users)
    #expect(accounts.isEmpty)
  }
}

/// Runs the account service's migration steps on a store that can fail after any statement.
final class AccountStepBed {
  private final class FailingRunner: StatementRunner {
    var statementsLeft = Int.max
    private let runner: EngineRunner

    init(_ runner: EngineRunner) { self.runner = runner }

    func run(
      _ cql: String, _ values: [CQLValue], _ options: SessionOptions, for principal: Principal,
      completion: @escaping (Result<Rows, QueryFailure>) -> Void
    ) {
      guard statementsLeft > 0 else { return completion(.failure(.server("the node was killed"))) }
      statementsLeft -= 1
      runner.run(cql, values, options, for: principal, completion: completion)
    }
  }

  let company: Company
  private let runner: FailingRunner
  private let host: TestHost

  init() throws {
    company = try Company()
    runner = FailingRunner(EngineRunner(engine: company.bed.engine))
    host = TestHost(company.loop, store: runner)
    let tools = MediaTools(ffmpegPath: "/t/ffmpeg", ffprobePath: "/t/ffprobe")
    try host.load(Platform.modules(Platform.Outside(simulated: host.world, tools: tools)))
  }

  /// - Parameter tables: the retired tables that exist.
  func run(_ step: DataMigration, tables: Set<String> = [], statements: Int = .max) throws {
    company.loop.clock.advance(.milliseconds(1))
    runner.statementsLeft = statements
    let context = MigrationContext(
      session: host.session, options: SessionOptions(), services: host.services, hasTable: tables.contains)
    try company.loop.run { try await step.run(context) }
  }

  /// For each of the step's statements: fails a run there, and checks what the next run leaves.
  func interruptEverywhere(
    _ step: DataMigration, tables: Set<String> = [], prepare: () throws -> Void, check: () throws -> Void
  ) throws {
    for statements in 0... {
      try prepare()
      let hasFinished = (try? run(step, tables: tables, statements: statements)) != nil
      try run(step, tables: tables)
      try check()
      if hasFinished { return }
    }
  }
}
