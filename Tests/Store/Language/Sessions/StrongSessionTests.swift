// What must never be wrong: one outcome for each change, and one holder for each lease.

import Access
import Base
import Coordinator
import Query
import Ring
import Sessions
import TestStore
import TestWorld
import Testing
import World

@Suite struct StrongSessionTests {
  private let loop = TestLoop()
  private let bed = TestBed(
    "CREATE TABLE accounts (id text PRIMARY KEY, balance int)",
    "CREATE TABLE jobs (id text PRIMARY KEY, fence bigint, holder text, held_until timestamp, done int)")

  private var session: StrongSession {
    StrongSession(session: Session(runner: EngineRunner(engine: bed.engine, keyspace: "k"), principal: .anonymous))
  }

  private func change(_ text: String, _ values: [CQLValue] = []) throws -> String {
    let session = session
    return try loop.run {
      switch try await session.change(text, values) {
      case .applied: "applied"
      case .refused(let row): "refused, \((try? row.optional("balance") as Int?) ?? 0)"
      case .unknown: "unknown"
      }
    }
  }

  @Test func eachChangeHasOneOutcome() throws {
    let insert = "INSERT INTO accounts (id, balance) VALUES ('a', ?) IF NOT EXISTS"
    #expect(try change(insert, [5]) == "applied")
    #expect(try change(insert, [6]) == "refused, 5")
    #expect(try change("UPDATE accounts SET balance = 7 WHERE id = 'a' IF balance = 6") == "refused, 5")
    bed.replica.failure = .unknownOutcome(.serial, accepted: 1, required: 2)
    #expect(try change(insert, [6]) == "unknown")
    let failure = RequestFailure.unavailable(.serial, required: 2, alive: 1)
    bed.replica.failure = failure
    #expect(throws: QueryFailure.request(failure)) { try change(insert, [6]) }
    bed.replica.failure = nil
    #expect(throws: QueryFailure.self) { try change("UPDATE accounts SET balance = 1 WHERE id = 'a'") }
  }

  @Test func aBatchIsAllOrNothing() throws {
    let session = session
    let statements = [
      SimpleStatement("UPDATE accounts SET balance = ? WHERE id = 'a' IF balance = ?", [1, .null]),
      SimpleStatement("UPDATE accounts SET balance = ? WHERE id = 'a'", [2]),
    ]
    let areApplied = try loop.run {
      var applied: [Bool] = []
      for _ in 0..<2 { if case .applied = try await session.change(statements) { applied.append(true) } }
      return applied
    }
    #expect(areApplied == [true])
  }

  /// A holder that was paused is refused by its own write.
  @Test func aLeaseIsFenced() throws {
    let leases = Leases(session: session, clock: bed.clock, table: "k.jobs", key: "id")
    func acquire(_ holder: String) throws -> LeaseAnswer {
      try loop.run { try await leases.acquire("j", for: holder, .seconds(10)) }
    }
    func work(_ lease: Lease) throws -> String {
      try change("UPDATE jobs SET done = 1 WHERE id = 'j' IF fence = ?", [.int(lease.fence)])
    }
    guard case .granted(let first) = try acquire("ada") else {
      Issue.record("nobody had it")
      return
    }
    #expect(first.fence == 1)
    #expect(try acquire("bob") == .held(first))
    #expect(try work(first) == "applied")
    bed.clock.advance(.seconds(5))
    let renewed = try #require(try loop.run { try await leases.renew(first, of: "j", .seconds(10)) })
    bed.clock.advance(.seconds(9))
    #expect(try acquire("bob") == .held(renewed))
    bed.clock.advance(.seconds(1))
    guard case .granted(let second) = try acquire("bob") else {
      Issue.record("it is over")
      return
    }
    #expect(second.fence == 2)
    #expect(try work(renewed) == "refused, 0")
    #expect(try loop.run { try await leases.renew(renewed, of: "j", .seconds(10)) } == nil)
    #expect(try work(second) == "applied")
    try loop.run { try await leases.release(second, of: "j") }
    guard case .granted(let third) = try acquire("ada") else {
      Issue.record("it was given back")
      return
    }
    #expect(third.fence == 3)
  }
}
