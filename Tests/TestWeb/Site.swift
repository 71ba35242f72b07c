// The web without a wire, for tests of services: heads go in, answers come out.

import Base
import Crypto
import HTTP
import Sessions
import TestWorld
import Viewers
import Web
import World

/// Routes with everything around them.
public struct Site {
  public static let secret = [UInt8]("0123456789abcdef0123456789abcdef".utf8)
  public static let userID = "8a6ff4c2-3a5e-4b8f-9d34-0f5a2f6d1c11"

  public let loop: TestLoop
  public let dispatcher: Dispatcher
  private let check: AnswerCheck

  /// - Parameter store: what profiles are looked up in.
  public init(
    _ table: RouteTable, loop: TestLoop = TestLoop(), store: any StatementRunner = TableStore(),
    isSecretSet: Bool = true, options: DispatcherOptions = .init(),
    isSignedIn: @escaping Authorization.IsSignedIn = { _, _ in true },
    hasEnded: @escaping Authorization.HasEnded = { _, _ in false },
    isCurrentStaff: @escaping Authorization.IsCurrentStaff = { _, _, _ in false }
  ) {
    self.loop = loop
    check = AnswerCheck(table)
    dispatcher = Dispatcher(
      table: table,
      authorization: Authorization(
        bearerTokens: isSecretSet ? BearerTokens(secret: Self.secret) : nil,
        profiles: ProfileReader(
          session: AvailableSession(session: Session(runner: store, principal: .anonymous), clock: loop.clock)),
        isSignedIn: isSignedIn, hasEnded: hasEnded, isCurrentStaff: isCurrentStaff),
      options: options, world: loop.world)
  }

  public func token(
    subject: String = userID, scopes: [String] = [], lastsSeconds: Int64 = 60, audience: String = "marquee",
    secret: [UInt8] = secret
  ) -> String {
    let now = loop.clock.wallSeconds
    return BearerTokens(secret: secret)?.mint(
      BearerClaims(subject: subject, audience: audience, issuedAt: now, expiresAt: now + lastsSeconds, scopes: scopes))
      ?? ""
  }

  public static func head(_ text: String) throws -> RequestHead {
    var parser = RequestParser()
    unsafe parser.feed([UInt8]((text.contains("\r\n\r\n") ? text : text + "\r\n\r\n").utf8).span.bytes)
    guard case .head(let head)? = try parser.next() else { throw NeverEnded() }
    return head
  }

  /// - Parameter text: a request's head, with or without the empty line behind it.
  /// - Throws: `UntrueDocument` where the answer is not one that the OpenAPI document shows.
  public func ask(_ text: String, body: RequestBody = .empty) throws -> SiteAnswer {
    let head = try Self.head(text)
    switch dispatcher.decide(head) {
    case .answer(let answer): return try SiteAnswer(answer)
    case .serve(let admitted):
      let outcome: Outcome<WebResponse> = loop.world.start {
        await suspend { resume in
          self.dispatcher.serve(
            admitted, head, body: body, local: Endpoint("127.0.0.1", 8080), peer: Endpoint("10.0.0.9", 4000),
            answer: resume)
        }
      }
      loop.drain()
      // An edit waits until other nodes have noticed it.
      if case .scope = admitted.route.access, outcome.result == nil { loop.pass(.milliseconds(1100)) }
      // A heartbeat may wait for others.
      if admitted.route.operation == "playbackHeartbeat", outcome.result == nil { loop.pass(.milliseconds(340)) }
      return try read(outcome.get(), of: admitted.route)
    }
  }

  /// What a route's handler answered.
  /// - Throws: `UntrueDocument` where it is not an answer that the OpenAPI document shows.
  public func read(_ response: WebResponse, of route: Route) throws -> SiteAnswer {
    let answer = try SiteAnswer(response)
    try check.check(answer, of: route)
    return answer
  }

  public func get(_ path: String, _ fields: String = "") throws -> SiteAnswer {
    try ask("GET \(path) HTTP/1.1\r\nHost: a:1\r\n\(fields.isEmpty ? "" : fields + "\r\n")\r\n")
  }

  /// With a token, and a body of JSON.
  /// - Parameter key: the request's Idempotency-Key.
  public func ask(
    _ method: HTTPMethod, _ path: String, token: String, json: String, key: String? = nil
  ) throws -> SiteAnswer {
    let key = key.map { "\r\nIdempotency-Key: \($0)" } ?? ""
    let fields = "Host: node:8080\r\nAuthorization: Bearer \(token)\r\nContent-Length: 1\(key)"
    return try ask(
      "\(method.rawValue) \(path) HTTP/1.1\r\n\(fields)",
      body: RequestBody([UInt8](json.utf8)))
  }
}

/// An answer, read.
public struct SiteAnswer {
  public var status: Int
  public var head: ResponseHead
  public var text: String
  public var json: JSON? { try? JSON(parsing: text) }
  /// The last part of a problem's type.
  public var problem: String? { json?["type"]?.string.map { String($0.dropFirst("urn:marquee:problem:".count)) } }
  public func header(_ name: String) -> String? { head.value(of: name) }

  /// - Throws: `NeverEnded` where the length is not what the parts have.
  public init(_ response: WebResponse) throws {
    var bytes: [UInt8] = []
    for part in response.parts {
      switch part {
      case .bytes(let more): bytes += more
      case .later: preconditionFailure("so long a body needs a connection")
      case .file(let file, let offset, let count):
        guard let memory = file as? MemoryFile else { throw NeverEnded() }
        bytes += memory.contents.bytes[Int(offset)..<Int(offset + count)]
      }
    }
    guard UInt64(bytes.count) == response.lengthBytes else { throw NeverEnded() }
    status = response.head.status
    head = response.head
    text = String(decoding: bytes, as: UTF8.self)
  }
}

extension BackgroundJob {
  /// One round, on a node that owns every partition.
  public func runOnce(in world: World) async throws {
    try await JobRound(spawner: world.spawner) { _ in true }.run(self)
  }
}
