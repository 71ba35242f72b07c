// Who is let in, and what may be said before that.

import Access
import Base
import Data
import Frames
import Sessions
import Testing
import World

@testable import CQLServer

/// Knows one name and password; answers when told to, unless it is prompt.
private final class TestAuthenticator: Authenticator {
  let className = "org.apache.cassandra.auth.PasswordAuthenticator"
  var isPrompt = true
  var isOverloaded = false
  var waiting: [() -> Void] = []
  var asked = 0
  var place = ""

  func authenticate(
    name: String, password: [UInt8], from place: String,
    completion: @escaping (Result<Principal, AuthenticationFailure>) -> Void
  ) {
    asked += 1
    self.place = place
    let result: Result<Principal, AuthenticationFailure> =
      if isOverloaded {
        .failure(AuthenticationFailure(.overloaded, "too many"))
      } else if name == "user" && password == Array("pass".utf8) {
        .success(.role(name))
      } else {
        .failure(
          AuthenticationFailure(
            .badCredentials, "Provided username \(name) and/or password are incorrect"))
      }
    if isPrompt { completion(result) } else { waiting.append { completion(result) } }
  }
}

@Suite struct CQLAuthenticationTests {
  private let good = Request.authResponse(PlainCredentials(name: "user", password: Array("pass".utf8)).token)
  private let bad = Request.authResponse(PlainCredentials(name: "user", password: Array("x".utf8)).token)
  private let query = Request.query("SELECT key FROM system.local", QueryParameters(consistency: 1))

  private func start(
    _ bed: CQLBed, _ version: ProtocolVersion = .v4, _ compression: FrameCompression? = nil
  ) throws -> CQLClient {
    let client = bed.client(version)
    #expect(
      try client.start(compression) == .authenticate("org.apache.cassandra.auth.PasswordAuthenticator"))
    return client
  }

  @Test(arguments: ProtocolVersion.allCases, [nil, FrameCompression.lz4])
  func letsInWhoKnowsThePassword(version: ProtocolVersion, compression: FrameCompression?) throws {
    let bed = try CQLBed(authenticator: TestAuthenticator())
    let client = try start(bed, version, compression)
    guard case .supported = try client.ask(.options) else {
      Issue.record("not supported")
      return
    }
    #expect(try client.ask(good) == .authSuccess(nil))
    guard case .rows = try client.ask(query) else {
      Issue.record("no rows")
      return
    }
    bed.net.pass(.seconds(61))
    #expect(!client.isClosed)
  }

  /// Many addresses of one IPv6 network are one place.
  @Test func whereAClientComesFromIsToldToo() throws {
    let authenticator = TestAuthenticator()
    let bed = try CQLBed(authenticator: authenticator)
    try start(bed).ask(good)
    #expect(authenticator.place == "127.0.0.9")
    #expect(InternetAddress.place(ofHost: "::ffff:10.0.0.1") == "::ffff:10.0.0.1")
    let places = ["2001:db8:1:2::1", "2001:db8:1:2:3:4:5:6", "2001:db8:1:3::1"].map(InternetAddress.place)
    #expect(places == ["2001:db8:1:2", "2001:db8:1:2", "2001:db8:1:3"])
  }

  @Test func aWrongPasswordIsRefusedAndCounted() throws {
    let bed = try CQLBed(authenticator: TestAuthenticator())
    let client = try start(bed)
    let text = "Provided username user and/or password are incorrect"
    #expect(try client.ask(bad) == .error(ErrorMessage(.authenticationError, text)))
    #expect(!client.isClosed)
    guard case .error(let error) = try client.ask(.authResponse([0, 1])) else {
      Issue.record("let in")
      return
    }
    #expect(error.code == .authenticationError)
    #expect(try client.ask(bad) == .error(ErrorMessage(.authenticationError, text)))
    #expect(client.isClosed)
    #expect(bed.listener.counters.authenticationFailures == 3)
    // One more try than none may succeed.
    let other = try start(bed)
    try other.ask(bad)
    #expect(try other.ask(good) == .authSuccess(nil))
  }

  @Test func nothingElseMayBeSaidBefore() throws {
    let requests: [Request] = [
      query, .prepare("SELECT key FROM system.local"), .register(eventTypes: ["STATUS_CHANGE"]),
      .execute(id: [1], QueryParameters(consistency: 1)),
      .batch(BatchRequest(kind: .logged, statements: [], consistency: 1)), .startup(options: ["CQL_VERSION": "3.0.0"]),
    ]
    for request in requests {
      let bed = try CQLBed(authenticator: TestAuthenticator())
      let client = try start(bed)
      let text = "Unexpected message \(request.opcode.name), expecting SASL_RESPONSE"
      #expect(try client.ask(request) == .error(ErrorMessage(.protocolError, text)))
      #expect(client.isClosed)
    }
    let bed = try CQLBed(authenticator: TestAuthenticator())
    let client = bed.client()
    guard case .error = try client.ask(good) else {
      Issue.record("let in before STARTUP")
      return
    }
    #expect(client.isClosed)
  }

  @Test func oneCheckAtATime() throws {
    let authenticator = TestAuthenticator()
    authenticator.isPrompt = false
    let bed = try CQLBed(authenticator: authenticator)
    let client = try start(bed)
    client.send(client.frame(good, stream: 1) + client.frame(good, stream: 2))
    #expect(authenticator.asked == 1)
    #expect(try client.frames().map(\.header.stream) == [2])
    // What was asked is not answered any more with success: the connection is ending.
    authenticator.waiting[0]()
    bed.net.pump()
    #expect(try client.frames().isEmpty)
    #expect(client.isClosed)
  }

  @Test func aConnectionThatEndsDuringTheCheckIsForgotten() throws {
    let authenticator = TestAuthenticator()
    authenticator.isPrompt = false
    let bed = try CQLBed(authenticator: authenticator)
    let client = try start(bed)
    client.send(client.frame(good, stream: 1))
    client.stream?.close()
    bed.net.pump()
    #expect(bed.listener.counters.connectionsNow == 0)
    authenticator.waiting[0]()
    bed.net.pump()
  }

  @Test func whoNeverAnswersIsClosed() throws {
    let bed = try CQLBed(authenticator: TestAuthenticator())
    let client = try start(bed)
    bed.net.pass(.seconds(61))
    #expect(client.isClosed)
  }

  @Test func anOverloadedCheckMayBeTriedAgain() throws {
    let authenticator = TestAuthenticator()
    authenticator.isOverloaded = true
    let bed = try CQLBed(authenticator: authenticator)
    let client = try start(bed)
    for _ in 0..<2 { #expect(try client.ask(good) == .error(ErrorMessage(.overloaded, "too many"))) }
    authenticator.isOverloaded = false
    #expect(try client.ask(good) == .authSuccess(nil))
  }

  /// 256 MiB are announced before anybody is known.
  @Test func aLongTokenIsNotRead() throws {
    let bed = try CQLBed(authenticator: TestAuthenticator())
    let client = try start(bed)
    var writer = ByteWriter()
    FrameHeader(isResponse: false, stream: 3, opcode: .authResponse, bodyBytes: 256 << 20).encode(to: &writer)
    client.send(writer.bytes)
    guard case .error(let error) = try client.frames().first?.body.response else {
      Issue.record("no answer")
      return
    }
    #expect(error.code == .protocolError)
    #expect(client.isClosed)
  }

  /// Whatever a driver asks runs for the role whose password it knew.
  @Test func requestsRunForWhoWasLetIn() throws {
    var asked: [String] = []
    let authorizer = Authorizer { principal, permission in
      asked.append("\(principal.name) \(permission.action.rawValue)")
      return false
    }
    let bed = try CQLBed(authenticator: TestAuthenticator(), authorizer: authorizer)
    let client = try start(bed)
    #expect(try client.ask(good) == .authSuccess(nil))
    let text = "SELECT key FROM system.local"
    let prepared = try client.prepare(text)
    let insert = BatchRequest.Statement(.text("INSERT INTO system_traces.sessions (session_id) VALUES (uuid())"))
    let requests: [Request] = [
      query, .execute(id: prepared.id, QueryParameters(consistency: 1)),
      .batch(BatchRequest(kind: .unlogged, statements: [insert], consistency: 1)),
    ]
    for flags in [FrameFlags(), .tracing] {
      for request in requests {
        guard case .error(let error) = try client.asked(request, flags: flags).response else {
          Issue.record("\(request.opcode.name) ran")
          continue
        }
        #expect(error.code == .unauthorized)
      }
    }
    #expect(asked == ["user SELECT", "user SELECT", "user MODIFY", "user SELECT", "user SELECT", "user MODIFY"])
  }

  @Test func noEventsReachWhoIsNotKnown() throws {
    let bed = try CQLBed(authenticator: TestAuthenticator())
    let client = try start(bed)
    bed.listener.publish(.statusChange(.up, bed.member))
    bed.net.pump()
    #expect(try client.frames().isEmpty)
  }

  /// What the check takes is not the client's time.
  @Test func whoFallsSilentUnknownIsEnded() throws {
    let authenticator = TestAuthenticator()
    let bed = try CQLBed(authenticator: authenticator)
    let client = try start(bed)
    bed.net.pass(.seconds(9))
    authenticator.isPrompt = false
    client.send(CQLClient.frame(bad, stream: 1))
    bed.net.pass(.seconds(30))
    authenticator.waiting.removeFirst()()
    bed.net.pass(.milliseconds(900))
    #expect(!client.isClosed)
    bed.net.pass(.milliseconds(200))
    #expect(client.isClosed)
  }
}
