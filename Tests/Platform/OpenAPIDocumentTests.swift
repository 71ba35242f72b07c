// The OpenAPI documents of the services' routes, as a client generator needs them.

import Base
import Billing
import Media
import Platform
import TestCompany
import TestWeb
import TestWorld
import Testing
import Web

@Suite struct OpenAPIDocumentTests {
  private let host: TestHost
  private let routes: [Route]

  init() throws {
    let loop = TestLoop()
    host = TestHost(loop, store: TableStore())
    host.settings[BillingSettings.self].provider = .test
    let tools = MediaTools(ffmpegPath: "/t/ffmpeg", ffprobePath: "/t/ffprobe")
    try host.load(Platform.modules(Platform.Outside(simulated: loop.world, tools: tools)))
    routes = host.services.flatMap(\.taggedRoutes)
  }

  private func document(_ scope: OpenAPIScope, adding more: [Route] = []) -> JSON {
    let listener: RouteListener = scope == .admin ? .admin : .api
    return RouteTable(routes.filter { $0.listener == listener } + more).openAPI(version: "1", scope: scope)
  }

  /// The names of the schemas that stayed inline because another one has their name.
  private func clashes(in part: JSON) -> [String] {
    let inner = (part.members?.map(\.value) ?? part.array ?? []).flatMap(clashes)
    guard part["type"] != nil, let name = part["title"]?.string else { return inner }
    return inner + [name]
  }

  @Test(arguments: [OpenAPIScope.api, .admin])
  func everySchemaHasANameOfItsOwn(scope: OpenAPIScope) throws {
    let document = document(scope)
    #expect(clashes(in: document) == [], "Give one of the types another schemaName.")
    for schema in try #require(document["components"]?["schemas"]?.members) {
      #expect(schema.key.allSatisfy { $0.isLetter || $0.isNumber }, "\(schema.key) needs a schemaName.")
    }
  }

  @Test func aClashIsFound() {
    struct Other: APIObject {
      static let schemaName = "Title"
      static var blank: Self { Self() }
      var name = ""

      mutating func list(_ field: inout APIFields) { field("name", &name) }
    }
    let route = Route(
      .get, "/other", access: .open, operation: "other", summary: "", answers: [(200, "")],
      result: .response(Other.self)
    ) { _ in WebResponse(Other()) }
    #expect(clashes(in: document(.api, adding: [route])) == ["Title"])
  }

  @Test func theViewersDocumentHasOnlyWhatAnAppCalls() throws {
    let document = document(.viewer)
    let paths = try #require(document["paths"]?.members)
    for path in paths {
      #expect(path.key.hasPrefix("/api/v1/"))
      #expect(!["browser", "staff", "edges", "webhooks", "catalog", "uploads"].contains { path.key.contains($0) })
    }
    #expect(document["paths"]?["/api/v1/titles/{video_id}/poster"]?["get"]?["tags"] == .array(["Artwork"]))
    #expect(try #require(document["components"]?["schemas"]?.members).count < 150)
  }
}
