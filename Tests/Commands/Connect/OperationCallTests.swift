// The requests of an operation's call, and what it makes of the responses.

import Base
import CLI
import LocalSystem
import Testing
import Web
import World

@testable import Connect

/// Gives its responses in order, and opens no connection.
private final class ScriptedNode: Fetch, FetchTransfer {
  private(set) var requests: [FetchRequest] = []
  private var responses: [(status: Int, body: String)]
  private var timers: (any Timers)?

  init(_ responses: (status: Int, body: String)...) { self.responses = responses }

  func start(
    _ request: FetchRequest, progress: ((FetchProgress) -> Void)?,
    completion: @escaping (Result<FetchResponse, FetchFailure>) -> Void
  ) -> any FetchTransfer {
    requests.append(request)
    let (status, body) = responses.removeFirst()
    let response = FetchResponse(status: status, headers: [], body: Array(body.utf8), bodyBytes: 0)
    timers?.schedule(after: .zero) { completion(.success(response)) }
    return self
  }

  func cancel() {}

  @discardableResult
  func run<Value>(port: UInt16 = 10_000, _ body: @escaping (APIClient, World) async throws -> Value) throws -> Value {
    try RealLoop.run { real in
      self.timers = real.timers
      let world = World(
        clock: real.clock, timers: real.timers, entropy: real.entropy, wire: real.wire, disk: real.disk,
        processes: real.processes, workers: real.workers, fetch: self, tick: real.tick, spawner: real.spawner)
      let connection = Connection(endpoint: Endpoint("node.test", port), listener: .admin)
      return try await body(APIClient(connection, .token("t"), scope: "support"), world)
    }
  }

  @discardableResult
  func send<Input, Output>(_ call: OperationCall<Input, Output>) throws -> OperationCall<Input, Output>.Answer {
    try run { try await call.send("the note", through: $0, world: $1) }
  }
}

@Suite struct OperationCallTests {
  @Test func aCallIsTypedBothWaysAndKeepsUnknownFields() throws {
    let node = ScriptedNode((200, #"{"text": "b", "newer": 1}"#))
    let answer = try node.send(Notes.set.call("a", input: Note(text: "b")).allowing(.seconds(90)))
    #expect(answer.value.text == "b" && answer.json["newer"]?.integer == 1)
    let request = try #require(node.requests.first)
    #expect(request.method == .put && request.url == "http://node.test:10000/notes/a")
    #expect(request.body == .bytes(Array(#"{"text":"b","pinned":false,"tags":[]}"#.utf8)))
    #expect(request.headers == [.init("Authorization", "Bearer t"), .init("Content-Type", "application/json")])
    #expect(request.timeout == .seconds(90) && request.idleTimeout == .seconds(90))
  }

  @Test func noContentHasNoBodyEitherWay() throws {
    let node = ScriptedNode((204, ""))
    try node.send(Notes.remove.call("a"))
    #expect(node.requests.map(\.body) == [.none] && node.requests.map(\.headers.count) == [1])
  }

  @Test func aUsersTextStaysInItsPartOfTheTarget() {
    #expect(Notes.remove.call("../a b?c#é").target == "/notes/..%2Fa%20b%3Fc%23%C3%A9")
    #expect(Notes.list.call(query: ["about": "a&local=1+", "local": nil]).target == "/notes?about=a%26local%3D1%2B")
    #expect(Notes.list.call(query: ["local": "true", "about": ""]).target == "/notes?about=&local=true")
  }

  @Test(arguments: [".", ".."]) func aNameThatWouldReachAnotherRouteIsNotSent(name: String) {
    let node = ScriptedNode((204, ""))
    #expect(throws: UsageFailure.self) { try node.send(Notes.remove.call(name)) }
    #expect(node.requests.isEmpty)
  }

  @Test func aRefusalHasTheNodesWords() {
    let node = ScriptedNode((404, #"{"type": "urn:marquee:problem:no-note", "title": "No such note"}"#))
    let failure = #expect(throws: CommandFailure.self) { try node.send(Notes.remove.call("a")) }
    #expect(failure?.message == "node.test:10000 rejected the request for the note with HTTP 404: No such note")
    #expect(failure?.status == APIClient.finalStatus && failure?.problem == "no-note")
  }

  @Test(arguments: ["<html>", "[]", ""]) func aResponseOfAnotherServerIsRefused(body: String) {
    let failure = #expect(throws: CommandFailure.self) { try ScriptedNode((200, body)).send(Notes.list.call()) }
    #expect(failure?.message.contains("invalid response") == true)
  }

  @Test func aCallThatIsOnceIsRepeatedWithOneKey() throws {
    let node = ScriptedNode((503, ""), (204, ""))
    var call = Notes.remove.call("a")
    call.isOnce = true
    try node.send(call)
    #expect(node.requests.count == 2 && node.requests.first == node.requests.last)
    #expect(node.requests.first?.headers.last?.name == "Idempotency-Key")
  }

  @Test func readingSaysWhatIsMissingOrWrong() throws {
    func read(_ status: Int, _ body: String = "", port: UInt16 = 10_000) -> String {
      do {
        return try ScriptedNode((status, body)).run(port: port) {
          try await Notes.list.call().read(through: $0, missing: "has no notes", world: $1).value.items[0].text
        }
      } catch {
        #expect((error as? CommandFailure)?.status == 1)
        return "\(error)"
      }
    }
    #expect(read(200, #"{"notes": [{"text": "b"}]}"#) == "b")
    #expect(read(404) == "node.test:10000 has no notes")
    #expect(read(404, port: 8080).hasPrefix("node.test:8080 has no /notes; 8080 is the default port"))
    #expect(read(401).hasPrefix("node.test:10000 returned HTTP 401 for /notes; get a new MARQUEE_TOKEN"))
    #expect(read(503, #"{"detail": "Retry."}"#).hasSuffix("HTTP 503 for /notes; Retry."))
    #expect(read(200, "<html>").hasSuffix("check that this is a node's admin listener"))
  }
}
