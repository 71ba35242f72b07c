// Sends a `CatalogRun`'s requests by operation ID, to one node after another, and knows which routes were never asked.

import Base
import Crypto
import World

final class CatalogClient {
  struct Answer {
    var status = 0
    var text = ""
    var json = JSON.null

    var isSuccess: Bool { (200..<300).contains(status) }
  }

  private struct Operation {
    let method: FetchMethod
    let path: String
    let namesTitles: Bool
  }

  private static let methods: [String: FetchMethod] = [
    "get": .get, "put": .put, "patch": .patch, "post": .post, "delete": .delete,
  ]
  /// In a route's path, request or response.
  private static let titleWords = ["video_id", "episode_id", "/titles", "/title/"]

  let site: OperatedCluster
  var node = 0
  private(set) var requestCount = 0
  private var operations: [String: Operation] = [:]
  private var asked: Set<String> = []

  init(_ site: OperatedCluster) { self.site = site }

  var now: Int64 { site.terminal.world.clock.wallMilliseconds }

  /// The routes for viewers that name a title, and that were never asked.
  var uncovered: [String] { operations.filter { $1.namesTitles && !asked.contains($0) }.keys.sorted() }

  func readRoutes() throws {
    let document = try send(request(.get, "/api/v1/openapi.json")).json
    for path in document["paths"]?.members ?? [] {
      for route in path.value.members ?? [] {
        guard let method = Self.methods[route.key], let id = route.value["operationId"]?.string else { continue }
        let scopes = route.value["security"]?[0]?.members?.first?.value.array ?? []
        let text = path.key + Self.text(of: route.value, in: document)
        let namesTitles = scopes.isEmpty && Self.titleWords.contains { text.contains($0) }
        operations[id] = Operation(method: method, path: path.key, namesTitles: namesTitles)
      }
    }
  }

  /// The keys and strings of a part of the OpenAPI document, and of the schemas that it refers to.
  private static func text(of part: JSON, in document: JSON) -> String {
    if let name = part["$ref"]?.string?.split(separator: "/").last {
      let schema = document["components"]?["schemas"]?[String(name)] ?? .null
      return text(of: schema, in: document) + " " + (part["description"]?.string ?? "")
    }
    let inner = part.members?.flatMap { [.string($0.key), $0.value] } ?? part.array
    return inner?.map { text(of: $0, in: document) }.joined(separator: " ") ?? part.string ?? ""
  }

  func token(of subject: String, scopes: [String] = []) -> String {
    let claims = BearerClaims(
      subject: subject, audience: BearerTokens.apiAudience, issuedAt: site.nowSeconds, expiresAt: site.nowSeconds + 600,
      scopes: scopes)
    let tokens: BearerTokens? = BearerTokens(secret: SimulatedCluster.tokenSecret)
    return tokens?.mint(claims) ?? ""
  }

  /// - Parameter parameters: of the path, in order.
  func call(_ id: String, _ parameters: [String] = [], query: String = "", body: JSON? = nil, token: String? = nil)
    throws
    -> Answer
  {
    try send(request(id, parameters, query: query, body: body, token: token))
  }

  /// What `call` would send.
  func request(_ id: String, _ parameters: [String] = [], query: String = "", body: JSON? = nil, token: String? = nil)
    throws -> FetchRequest
  {
    guard let operation = operations[id] else { throw OperatorFailure("there is no operation \(id)") }
    asked.insert(id)
    var values = parameters[...]
    let segments = operation.path.split(separator: "/").map { $0.hasPrefix("{") ? values.popFirst() ?? "" : String($0) }
    return request(operation.method, "/" + segments.joined(separator: "/") + query, body: body, token: token)
  }

  private func request(_ method: FetchMethod, _ path: String, body: JSON? = nil, token: String? = nil) -> FetchRequest {
    requestCount += 1
    var headers = [FetchHeader("Content-Type", "application/json")]
    if let token { headers.append(FetchHeader("Authorization", "Bearer \(token)")) }
    let host = site.cluster.hosts[node % site.cluster.hosts.count]
    return FetchRequest(
      method, "http://\(host.address):8080\(path)", headers: headers, body: .bytes(body?.utf8 ?? []),
      timeout: .seconds(20))
  }

  private func send(_ request: FetchRequest) throws -> Answer {
    let response = site.wait { try? await $0.fetch.send(request) }
    let text = String(decoding: response?.body ?? [], as: UTF8.self)
    // An offline viewing that the profile was not allowed is refused with 400.
    let isRefusal = text.contains("has not downloaded this title")
    guard let response, response.status < 500, isRefusal || ![400, 401].contains(response.status) else {
      throw OperatorFailure("\(request.url) has failed: \(text)")
    }
    return Answer(status: response.status, text: text, json: (try? JSON(parsing: response.body)) ?? .null)
  }
}
