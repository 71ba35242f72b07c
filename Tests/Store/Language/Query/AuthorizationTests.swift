// Every way to the data asks whether it may be gone, for whom, and once for each statement that runs.

import Access
import Base
import Data
import Query
import Sessions
import TestStore
import Testing

/// Writes down what is asked, and says yes or no to all of it.
private final class Judge {
  var asked: [String] = []
  var refuses = false
  lazy var authorizer = Authorizer { [unowned self] principal, permission in
    asked.append("\(principal.name): \(permission.action.rawValue) \(permission.resource)")
    return !refuses
  }
}

@Suite struct AuthorizationTests {
  enum Way: CaseIterable {
    case text, prepared, held, traced, batch, batchText, page, session
  }

  private static let insert = "INSERT INTO t (p, c) VALUES (1, 9)"

  private static func bed(_ judge: Judge) -> TestBed {
    let bed = TestBed("CREATE TABLE t (p int, c int, PRIMARY KEY (p, c))", authorizer: judge.authorizer)
    for row in 0..<3 { _ = bed.rows("INSERT INTO t (p, c) VALUES (1, \(row))") }
    return bed
  }

  /// Goes one way as the role ada.
  private func go(_ way: Way, _ bed: TestBed, _ judge: Judge) throws -> QueryFailure? {
    let engine = bed.engine
    var options = QueryOptions(principal: .role("ada"), keyspace: "k")
    let insert = try engine.prepare(Self.insert, keyspace: "k")
    var answer: Result<QueryResult, QueryFailure>?
    if way == .page {
      options.pageSize = 1
      let refuses = judge.refuses
      judge.refuses = false
      engine.execute("SELECT c FROM t WHERE p = 1", options) {
        if case .success(let result) = $0, case .rows(let rows) = result.body { options.pagingState = rows.pagingState }
      }
      judge.refuses = refuses
      _ = try #require(options.pagingState)
    }
    judge.asked = []
    switch way {
    case .text: engine.execute(Self.insert, options) { answer = $0 }
    case .prepared: engine.execute(id: insert.id.bytes, options) { answer = $0 }
    case .held: engine.execute(insert, options) { answer = $0 }
    case .traced:
      options.isTraced = true
      engine.execute(id: insert.id.bytes, options) { answer = $0 }
    case .batch:
      engine.batch(
        .logged, [.text(Self.insert, .positional([])), .prepared(id: insert.id.bytes, .positional([]))], options
      ) { answer = $0 }
    case .batchText: engine.execute("BEGIN BATCH \(Self.insert); \(Self.insert); APPLY BATCH", options) { answer = $0 }
    case .page: engine.execute("SELECT c FROM t WHERE p = 1", options) { answer = $0 }
    case .session:
      let session = Session(runner: EngineRunner(engine: engine, keyspace: "k"), principal: .service("encoding"))
      session.acting(for: .role("ada")).execute(Self.insert, consistency: .one) { answer = $0.map { _ in .void } }
    }
    if case .failure(let failure) = try #require(answer) { return failure }
    return nil
  }

  @Test(arguments: Way.allCases)
  func eachWayAsksOnceForEachStatement(way: Way) throws {
    let judge = Judge()
    let bed = Self.bed(judge)
    #expect(try go(way, bed, judge) == nil)
    let asked = way == .page ? "ada: SELECT <table k.t>" : "ada: MODIFY <table k.t>"
    #expect(judge.asked == (way == .batch || way == .batchText ? [asked, asked] : [asked]))
  }

  @Test(arguments: Way.allCases)
  func whatIsRefusedChangesNothing(way: Way) throws {
    let judge = Judge()
    let bed = Self.bed(judge)
    judge.refuses = true
    let failure = try #require(try go(way, bed, judge))
    #expect(failure.code == 0x2100)
    let action = way == .page ? "SELECT" : "MODIFY"
    #expect(failure.message == "User ada has no \(action) permission on <table k.t> or any of its parents")
    judge.refuses = false
    #expect(bed.rows("SELECT c FROM t") == ["0", "1", "2"])
  }

  @Test(arguments: [
    ("SELECT * FROM system.local", "SELECT <table system.local>"), ("DELETE FROM t WHERE p = 1", "MODIFY <table k.t>"),
    ("TRUNCATE t", "MODIFY <table k.t>"), ("USE k", "DESCRIBE <keyspace k>"),
    ("DESCRIBE TABLES", "DESCRIBE <all keyspaces>"),
    (
      "CREATE KEYSPACE j WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 1}",
      "CREATE <all keyspaces>"
    ), ("ALTER KEYSPACE k WITH durable_writes = true", "ALTER <keyspace k>"), ("DROP KEYSPACE k", "DROP <keyspace k>"),
    ("CREATE TABLE u (a int PRIMARY KEY)", "CREATE <all tables in k>"),
    ("ALTER TABLE t ADD d int", "ALTER <table k.t>"),
    ("DROP TABLE k.t", "DROP <table k.t>"),
  ])
  func eachStatementAsksForWhatItDoes(statement: String, permission: String) {
    let judge = Judge()
    let bed = Self.bed(judge)
    judge.refuses = true
    judge.asked = []
    let epoch = bed.metadata.snapshot.epoch
    #expect(bed.error(statement).hasPrefix("unauthorized: User anonymous has no "))
    #expect(judge.asked == ["anonymous: \(permission)"])
    #expect(bed.metadata.snapshot.epoch == epoch)
  }
}
