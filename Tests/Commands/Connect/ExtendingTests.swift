// The example of Cluster/docs/extending.md, which `NoticeService.swift` has word for word.

import Access
import Base
import CLI
import Connect
import Crypto
import Data
import HTTP
import LocalSystem
import Sessions
import Testing
import Web
import World

/// The example's table.
private final class NoticeTable: StatementRunner {
  private var rows: [[CQLValue]] = []

  func run(
    _ cql: String, _ values: [CQLValue], _ options: SessionOptions, for principal: Principal,
    completion: @escaping (Result<Rows, QueryFailure>) -> Void
  ) {
    if cql.hasPrefix("INSERT") { rows.append(values) }
    let column = ResultColumn(keyspace: "marquee", table: "notices", name: "text", type: .text)
    completion(Result { () throws(QueryFailure) in try Rows(columns: [column], rows: rows) })
  }
}

@Suite struct ExtendingTests {
  @Test func thePageShowsTheFileThatIsCompiled() throws {
    let source = try Files.text("Tests/Commands/Connect/NoticeService.swift")
    #expect(try Files.text("Cluster/docs/extending.md").contains("```swift\n\(source)```\n"))
  }

  @Test func theCommandComesFromTheDeclaration() throws {
    let command = try #require(NoticeService.commands.first).defaultCommand
    #expect(command.synopsis == "marquee notice add --text TEXT [--json] [connection options]")
    #expect(command.usage.contains("Adds a notice.") && command.usage.contains("What viewers read."))
  }

  @Test func viewersSeeWhatAnOperatorAdds() throws {
    try RealLoop.run { world in
      let session = Session(runner: NoticeTable(), principal: .service("notices"))
      let service = NoticeService(session: AvailableSession(session: session, clock: world.clock), settings: Settings())
      let add = NoticeService.add.call(input: Notice(text: "Back at noon"))
      let refused = try await ask(service, add, scope: "support", world)
      let added = try await ask(service, add, scope: "operations", world)
      #expect(refused.head.status == 403 && added.head.status == 204)
      try await JobRound(spawner: world.spawner) { _ in true }.run(service.jobs[0])
      let list = Operation<NoContent, NoContent>(
        .get, "/api/v1/notices", access: .open, name: "notices", summary: "", answers: [])
      let shown = try await ask(service, list.call(), scope: "", world)
      guard case .bytes(let body)? = shown.parts.first else { throw CommandFailure("the list has no body") }
      #expect(String(decoding: body, as: UTF8.self) == #"{"notices":[{"text":"Back at noon"}]}"#)
    }
  }

  /// Serves the request that a command would send, without a connection.
  private func ask(
    _ service: NoticeService, _ call: OperationCall<some APIObject, NoContent>, scope: String, _ world: World
  )
    async throws -> WebResponse
  {
    let tokens = try #require(BearerTokens(secret: [UInt8](repeating: 7, count: 32)))
    let node = Endpoint("127.0.0.1", 10_000)
    let client = APIClient(Connection(endpoint: node, listener: .admin), .secret(tokens), scope: scope)
    let request = call.request(from: client, world: world)
    let body: [UInt8] = if case .bytes(let bytes) = request.body { bytes } else { [] }
    let headers = request.headers.map { "\($0.name): \($0.value)\r\n" }.joined()
    let text =
      "\(request.method.rawValue) \(call.target) HTTP/1.1\r\nHost: \(node)\r\n\(headers)"
      + "Content-Length: \(body.count)\r\n\r\n"
    var parser = RequestParser()
    parser.feed([UInt8](text.utf8).span.bytes)
    guard case .head(let head)? = try parser.next() else { throw CommandFailure("the head is incomplete") }
    let dispatcher = Dispatcher(
      table: RouteTable(service.routes), authorization: Authorization(bearerTokens: tokens), world: world)
    switch dispatcher.decide(head) {
    case .answer(let response): return response
    case .serve(let admitted):
      return await suspend {
        dispatcher.serve(admitted, head, body: RequestBody(body), local: node, peer: node, answer: $0)
      }
    }
  }
}
