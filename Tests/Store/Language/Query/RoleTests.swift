// Roles and what they may do, held against Cassandra's own answers; every way to a statement asks alike.

import Access
import Base
import Crypto
import Data
import Metadata
import Query
import TestStore
import Testing

@Suite struct RoleTests {
  private let bed: TestBed

  init() throws {
    let cheap = try #require(ScryptParameters(cost: 2, blockSize: 1, parallelism: 1))
    let stored = try #require(StoredPassword(password: [1], salt: Array(1...16), parameters: cheap))
    var cluster: () -> ClusterMetadata = { .empty }
    bed = TestBed(keyspace: nil, authorizer: .byRoles { cluster() }, owner: .standalone { $1(.success(stored)) })
    cluster = { [metadata = bed.metadata] in metadata.snapshot.cluster }
    // He is there from the beginning; from the first change on he stands in the schema.
    #expect(ask("cassandra", "ALTER ROLE cassandra WITH LOGIN = true") == "ok")
  }

  private func ask(_ who: String, _ statement: String) -> String {
    bed.keyspace = nil
    switch bed.result(statement, { $0.principal = .role(who) }) {
    case .failure: return bed.error(statement) { $0.principal = .role(who) }
    case .success(let result):
      if case .rows = result.body { return "rows " + TestBed.lines(result).sorted().joined(separator: "; ") }
      return (["ok"] + result.warnings).joined(separator: " ! ")
    }
  }

  /// Prepared by somebody who may everything.
  private func isAllowedPrepared(_ text: String) -> Bool {
    guard let statement = try? bed.engine.prepare(text, keyspace: nil) else { return true }
    var isAllowed = true
    bed.engine.execute(statement, QueryOptions(principal: .role("m"))) {
      if case .failure(.unauthorized) = $0 { isAllowed = false }
    }
    return isAllowed
  }

  /// Permissions are looked up for each page, and in each batch.
  @Test func whoMayNoMoreGetsNoNextPage() {
    for statement in [
      "CREATE KEYSPACE ks WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 1}",
      "CREATE TABLE ks.t (k int, c int, PRIMARY KEY (k, c))", "CREATE ROLE m", "GRANT SELECT ON ks.t TO m",
      "INSERT INTO ks.t (k, c) VALUES (1, 1)", "INSERT INTO ks.t (k, c) VALUES (1, 2)",
    ] { #expect(ask("cassandra", statement) == "ok", "\(statement)") }
    let select = "SELECT c FROM ks.t WHERE k = 1"
    guard case .success(let first) = bed.result(select, { ($0.principal, $0.pageSize) = (.role("m"), 1) }),
      case .rows(let page) = first.body
    else { return #expect(Bool(false), "no first page") }
    #expect(ask("cassandra", "REVOKE SELECT ON ks.t FROM m") == "ok")
    let next = bed.error(select) { ($0.principal, $0.pageSize, $0.pagingState) = (.role("m"), 1, page.pagingState) }
    #expect(next.hasPrefix("unauthorized"))
    #expect(ask("cassandra", "GRANT MODIFY ON ks.t TO m") == "ok")
    #expect(ask("cassandra", "CREATE TABLE ks.other (k int PRIMARY KEY)") == "ok")
    let batch = "BEGIN BATCH INSERT INTO ks.t (k, c) VALUES (1, 3); INSERT INTO ks.other (k) VALUES (1) APPLY BATCH"
    #expect(ask("m", batch).contains("no MODIFY permission on <table ks.other>"))
    #expect(ask("cassandra", select) == "rows 1; 2")
  }

  /// What is there already is nobody's for having asked for it, and the first administrator's name is taken.
  @Test func whoMayMakeRolesDoesNotWidenHisOwn() {
    for statement in [
      "CREATE ROLE boss WITH SUPERUSER = true AND LOGIN = true", "CREATE ROLE maker WITH LOGIN = true",
      "GRANT CREATE ON ALL ROLES TO maker",
    ] { #expect(ask("cassandra", statement) == "ok", "\(statement)") }
    #expect(ask("maker", "CREATE ROLE IF NOT EXISTS boss") == "ok")
    #expect(ask("maker", "LIST ALL PERMISSIONS OF maker") == "rows maker|maker|<all roles>|CREATE")
    #expect(ask("maker", "ALTER ROLE boss WITH PASSWORD = 'taken over now'").hasPrefix("unauthorized"))
    #expect(ask("maker", "CREATE ROLE cassandra WITH LOGIN = true") == "invalid: cassandra already exists")
    // Once there is another one, who has dropped the first is not let in by that name any more.
    #expect(ask("boss", "DROP ROLE cassandra") == "ok")
    #expect(ask("cassandra", "CREATE ROLE other").hasPrefix("unauthorized"))
    let hashed = "ALTER ROLE maker WITH HASHED PASSWORD = 'N=2,r=1,p=1:AAAAAAAAAAA:AAAAAAAAAAAAAAAAAAAAAA'"
    #expect(ask("maker", hashed) == "unauthorized: Only superusers can set a hashed password")
  }

  @Test(arguments: ["PASSWORD", "PASWORD"]) func aPasswordIsInNoTrace(word: String) {
    let text = "CREATE ROLE x WITH \(word) = 'open sesame' AND LOGIN = true"
    _ = bed.error(text) { ($0.principal, $0.isTraced) = (.role("cassandra"), true) }
    let traces = ["sessions", "events"].flatMap {
      bed.rows("SELECT * FROM system_traces.\($0)") { $0.principal = .role("cassandra") }
    }
    #expect(!traces.isEmpty && !traces.contains { $0.contains("sesame") })
  }

  @Test func answersAreCassandras() {
    for (who, statement, answer) in CassandraRoles.dialogue {
      let rows = ask(who, statement).split(separator: "; ", omittingEmptySubsequences: false)
      let recorded = rows.filter { !$0.hasSuffix("|UNMASK") && !$0.hasSuffix("|SELECT_MASKED") }.joined(separator: "; ")
      #expect(recorded.replacing(", UNMASK, SELECT_MASKED on", with: " on") == answer, "\(who): \(statement)")
    }
    #expect(
      ask("cassandra", "LIST UNMASK ON KEYSPACE ks OF cassandra") == "rows cassandra|cassandra|<keyspace ks>|UNMASK")
  }

  @Test func eachPermissionAllowsWhatItAllowsInCassandra() {
    func prepare() {
      for statement in [
        "CREATE KEYSPACE IF NOT EXISTS ks WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 1}",
        "CREATE KEYSPACE IF NOT EXISTS gone WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 1}",
        "CREATE TABLE IF NOT EXISTS ks.t (k int PRIMARY KEY, v int)",
        "CREATE TABLE IF NOT EXISTS ks.victim (k int PRIMARY KEY)", "CREATE ROLE IF NOT EXISTS other",
        "CREATE ROLE IF NOT EXISTS victim", "CREATE ROLE IF NOT EXISTS m WITH LOGIN = true",
        "DROP KEYSPACE IF EXISTS new", "DROP TABLE IF EXISTS ks.new", "DROP ROLE IF EXISTS new",
      ] { #expect(ask("cassandra", statement) == "ok", "\(statement)") }
    }
    prepare()
    for (permission, resource, statements) in CassandraRoles.allowed {
      let granted = ask("cassandra", "GRANT \(permission) ON \(resource) TO m")
      guard granted == "ok" else {
        #expect(granted == statements, "GRANT \(permission) ON \(resource)")
        continue
      }
      var allowed: [String] = []
      for (name, text) in CassandraRoles.statements {
        let isAllowed = !ask("m", text).hasPrefix("unauthorized")
        if isAllowed { allowed.append(name) }
        prepare()
        #expect(isAllowedPrepared(text) == isAllowed, "\(permission) ON \(resource): \(text), prepared")
        prepare()
        let traced = bed.error(text) { ($0.principal, $0.isTraced) = (.role("m"), true) }
        #expect(traced.hasPrefix("unauthorized") != isAllowed, "\(permission) ON \(resource): \(text), traced")
        prepare()
      }
      let expected = CassandraRoles.everybodys + statements.split(separator: ", ").map(String.init)
      #expect(Set(allowed) == Set(expected), "\(permission) ON \(resource)")
      #expect(ask("cassandra", "REVOKE \(permission) ON \(resource) FROM m") == "ok")
    }
  }
}
