import Access
import Base
import Data
import Query
import Sessions
import TestStore
import Testing

@Suite struct TracingTests {
  private func traced(_ bed: TestBed, _ statement: String, for principal: Principal = .anonymous) -> UUID? {
    let result = bed.result(statement) {
      $0.principal = principal
      $0.isTraced = true
      $0.client = "127.0.0.9:4242"
    }
    guard case .success(let result) = result else { return nil }
    return result.traceID
  }

  @Test func aTracedStatementLeavesASessionAndItsEvents() throws {
    let bed = TestBed("CREATE TABLE t (p int PRIMARY KEY, v text)")
    let id = try #require(traced(bed, "INSERT INTO t (p, v) VALUES (1, 'a')"))
    let session = bed.rows(
      "SELECT client, command, coordinator, duration, request, started_at FROM system_traces.sessions"
        + " WHERE session_id = \(id)")
    #expect(session == ["127.0.0.9|QUERY|127.0.0.1|0|Execute CQL3 query|2023-11-14 22:13:20.000Z"])
    let parameters = bed.rows("SELECT parameters FROM system_traces.sessions WHERE session_id = \(id)")[0]
    #expect(parameters.contains("'query': 'INSERT INTO t (p, v) VALUES (1, ''a'')'"), "\(parameters)")
    #expect(parameters.contains("'consistency_level': 'ONE'"))
    let events = bed.rows(
      "SELECT activity, source, source_elapsed, thread FROM system_traces.events WHERE session_id = \(id)")
    #expect(events.first == "Parsing INSERT INTO t (p, v) VALUES (1, 'a')|127.0.0.1|0|loop-1")
    #expect(events.last == "Request complete|127.0.0.1|0|loop-1")
    #expect(events.count == 5, "\(events)")
    // A day to live.
    #expect(bed.rows("SELECT TTL(duration) FROM system_traces.sessions WHERE session_id = \(id)") == ["86400"])
  }

  @Test func preparedStatementsAndBatchesAreTracedToo() throws {
    let bed = TestBed("CREATE TABLE t (p int PRIMARY KEY, v text)")
    let statement = try bed.engine.prepare("SELECT v FROM t WHERE p = ?", keyspace: "k")
    let options = QueryOptions(
      principal: .anonymous, values: .positional([.bytes([0, 0, 0, 7])]), keyspace: "k", isTraced: true)
    var id: UUID?
    bed.engine.execute(id: statement.id.bytes, options) { id = try? $0.get().traceID }
    let parameters = bed.rows("SELECT parameters FROM system_traces.sessions WHERE session_id = \(try #require(id))")[0]
    #expect(parameters.contains("'bound_var_0_p': '7'"), "\(parameters)")
    bed.engine.batch(
      .unlogged, [.text("INSERT INTO t (p) VALUES (1)", .positional([]))],
      QueryOptions(principal: .anonymous, keyspace: "k", isTraced: true)
    ) { id = try? $0.get().traceID }
    #expect(
      bed.rows("SELECT request FROM system_traces.sessions WHERE session_id = \(try #require(id))")
        == ["Execute batch of CQL3 queries"])
  }

  @Test func whatFailsIsTracedAndWhatIsNotTracedWritesNothing() {
    let bed = TestBed("CREATE TABLE t (p int PRIMARY KEY, v text)")
    _ = bed.rows("INSERT INTO t (p) VALUES (1)")
    #expect(bed.replica.writes.count == 1)
    #expect(bed.error("SELECT * FROM missing", { $0.isTraced = true }) == "invalid: table missing does not exist")
    #expect(
      bed.rows("SELECT activity FROM system_traces.events").last == "Request failed: table missing does not exist")
  }

  /// They hold what others write, in words.
  @Test func aTraceIsReadByWhoAskedForItAndByAdministrators() throws {
    let bed = TestBed("CREATE TABLE t (p int PRIMARY KEY, v text)")
    let (ada, eve) = (Principal.role("ada"), Principal.role("eve"))
    var ids: [Principal: Set<String>] = [:]
    for number in 0..<40 {
      let asker = number % 4 == 0 ? eve : ada
      let id = try #require(traced(bed, "INSERT INTO t (p, v) VALUES (\(number), 'private')", for: asker))
      ids[asker, default: []].insert("\(id)")
    }
    let (adas, eves) = (try #require(ids[ada]), try #require(ids[eve]))
    let sessions = "SELECT session_id FROM system_traces.sessions"
    #expect(Set(bed.rows(sessions) { $0.principal = eve }) == eves)
    #expect(Set(bed.rows(sessions) { $0.principal = ada }) == adas)
    #expect(bed.rows("SELECT count(*) FROM system_traces.sessions") { $0.principal = eve } == ["10"])
    #expect(bed.rows("\(sessions) LIMIT 3") { $0.principal = eve }.count == 3)
    #expect(bed.rows("SELECT DISTINCT session_id FROM system_traces.events") { $0.principal = eve }.count == 10)
    for size in [1, 3, 100] {
      #expect(Set(bed.pages(sessions, size: size) { $0.principal = eve }.joined()) == eves, "pages of \(size)")
    }
    for table in ["sessions", "events"] {
      let one = "SELECT * FROM system_traces.\(table) WHERE session_id"
      #expect(bed.rows("\(one) = \(adas.sorted()[0])") { $0.principal = eve } == [])
      #expect(bed.rows("\(one) IN (\(adas.sorted().joined(separator: ", ")))") { $0.principal = eve } == [])
      #expect(!bed.rows("\(one) = \(eves.sorted()[0])") { $0.principal = eve }.isEmpty)
    }
    // Where nobody is asked for a password, there is nobody to keep apart.
    for reader in [Principal.role("cassandra"), .anonymous, .service("playback")] {
      #expect(Set(bed.rows(sessions) { $0.principal = reader }) == adas.union(eves))
    }
    let viewer = Principal.user(UUID(random: 1, 2))
    #expect(bed.rows(sessions) { $0.principal = viewer } == [])
  }

  /// A conditional write would answer with the row that stands against it.
  @Test(arguments: [
    "INSERT INTO system_traces.sessions (session_id, request) VALUES (%, 'x') IF NOT EXISTS",
    "UPDATE system_traces.sessions SET request = 'x' WHERE session_id = % IF parameters = {}",
    "DELETE FROM system_traces.sessions WHERE session_id = %",
    "BEGIN BATCH DELETE FROM system_traces.sessions WHERE session_id = %; APPLY BATCH",
  ]) func aTraceIsNotWrittenByOthers(text: String) throws {
    let bed = TestBed("CREATE TABLE t (k int PRIMARY KEY)")
    let session = try #require(traced(bed, "INSERT INTO t (k) VALUES (1)", for: .role("ada")))
    let statement = text.replacing("%", with: "\(session)")
    var answers: [QueryFailure?] = []
    for name in ["bob", "cassandra"] {
      bed.engine.execute(statement, QueryOptions(principal: .role(name), keyspace: "k")) {
        if case .failure(let failure) = $0 { answers.append(failure) } else { answers.append(nil) }
      }
    }
    #expect(answers == [.unauthorized("Only superusers can modify traces"), nil])
  }

  @Test func tracesCanBeAlteredAsAKeyspaceAlone() {
    let bed = TestBed()
    let change = "ALTER KEYSPACE system_traces WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 3}"
    #expect(bed.rows(change) == ["UPDATED KEYSPACE system_traces "])
    #expect(
      bed.rows("SELECT replication FROM system_schema.keyspaces WHERE keyspace_name = 'system_traces'")[0]
        .contains("'replication_factor': '3'"))
    #expect(bed.error("DROP KEYSPACE system_traces") == "unauthorized: Cannot DROP <keyspace system_traces>")
    #expect(bed.error("TRUNCATE system_traces.events") == "invalid: Cannot truncate system tables")
    #expect(bed.error("CREATE TABLE system_traces.x (k int PRIMARY KEY)").hasPrefix("unauthorized: "))
    // A schema that carries it reads as it was written.
    let schema = bed.metadata.snapshot.cluster
    let again = try? ClusterMetadata(encoded: schema.encoded)
    #expect(again?.encoded == schema.encoded)
    #expect(again?.secret == schema.secret && schema.secret.bytes.count == 32)
  }
}
