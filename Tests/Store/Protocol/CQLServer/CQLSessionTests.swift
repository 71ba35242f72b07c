// A connection's service level, its open requests and its load.

import Access
import Base
import Coordinator
import Data
import Frames
import Query
import TestWorld
import Testing

@testable import CQLServer

private final class TrustingAuthenticator: Authenticator {
  let className = "test"

  func authenticate(
    name: String, password: [UInt8], from place: String,
    completion: @escaping (Result<Principal, AuthenticationFailure>) -> Void
  ) { completion(.success(.role(name))) }
}

@Suite struct CQLSessionTests {
  private let bed: CQLBed
  private let admin: CQLClient
  private let app: CQLClient
  private let insert = "INSERT INTO k.t (a, b) VALUES (1, 'private')"

  init() throws {
    bed = try CQLBed(authenticator: TrustingAuthenticator())
    admin = bed.client()
    app = bed.client()
    for (client, name) in [(admin, "cassandra"), (app, "app")] {
      _ = try client.start()
      try client.ask(.authResponse(PlainCredentials(name: name, password: [1]).token))
    }
    for text in [
      "CREATE KEYSPACE k WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 1}",
      "CREATE TABLE k.t (a int PRIMARY KEY, b text)", "CREATE ROLE app",
      "CREATE SERVICE LEVEL short WITH timeout = 50ms AND shares = 250", "ATTACH SERVICE LEVEL short TO app",
    ] { try admin.query(text) }
  }

  private func send(_ text: String) {
    app.send(CQLClient.frame(.query(text, QueryParameters(consistency: 1)), stream: 9))
  }

  /// Nil for a success.
  private func answers() throws -> [ErrorCode?] {
    bed.net.pump()
    return try app.frames().map { frame -> ErrorCode? in
      guard case .error(let error) = frame.body.response else { return nil }
      return error.code
    }
  }

  private func cells(_ text: String) throws -> [[UInt8]?] {
    guard case .rows(let result) = try admin.query(text) else { return [nil] }
    return Array(result.rows.joined())
  }

  @Test func aWriteTimesOutOnceUntilTheLevelIsDetached() throws {
    send(insert)
    bed.net.pass(.milliseconds(60))
    #expect(try answers() == [.writeTimeout])
    bed.data.answerWrites()
    #expect(try answers().isEmpty)

    send(insert)
    bed.data.answerWrites()
    bed.net.pass(.milliseconds(60))
    #expect(try answers() == [nil])

    try admin.query("DETACH SERVICE LEVEL FROM app")
    send(insert)
    bed.net.pass(.seconds(1))
    bed.data.answerWrites()
    #expect(try answers() == [nil])
  }

  @Test func aReadGetsTheLevelsDeadlineUnlessItHasItsOwn() {
    let now = bed.net.clock.now
    send("SELECT b FROM k.t WHERE a = 1")
    send("SELECT b FROM k.t WHERE a = 1 USING TIMEOUT 1s")
    let expected: [Instant?] = [now + .milliseconds(50), now + .seconds(1)]
    #expect(bed.data.deadlines == expected)
  }

  @Test func aSessionHasItsRolesShares() {
    let workloads = ["app", "cassandra"].map {
      ClientSession(.role($0), at: CQLBed.endpoint, engine: bed.listener.engine, timers: bed.listener.world.timers)
        .workload
    }
    #expect(workloads == [Workload(serviceLevel: "short", shares: 250), .outside])
  }

  @Test func aRequestIsShownWithItsRoleAndAddress() throws {
    let tasks = "SELECT task FROM system_views.queries WHERE username = 'app' ALLOW FILTERING"
    send(insert)
    bed.net.pass(.milliseconds(20))
    #expect(try cells(tasks) == [Values.text("INSERT INTO k.t (a, b) VALUES (?, ?)")])
    bed.data.answerWrites()
    #expect(try cells(tasks).isEmpty)
    let count = "SELECT request_count FROM system_views.clients WHERE username = 'app' ALLOW FILTERING"
    #expect(try cells(count) == [Values.bigint(1)])

    let meter = bed.listener.engine.meter
    meter.endTurn()
    let total = meter.clients.first { $0.client.role == "app" }
    #expect(total?.requests == 1)
    #expect(total?.microseconds == 20_000)
    let slow = String(decoding: meter.slowRequests.utf8, as: UTF8.self)
    #expect(slow.contains(#""role":"app","address":"127.0.0.9""#))
  }
}
