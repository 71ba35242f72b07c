// The OpenAPI 3.1 documents, derived from the route table and therefore true: they cannot show a route that is not
// served, nor hide one that is.

import Base
import HTTP

private struct OpenAPIDocument: APIObject {
  static var blank: Self { Self() }
  var version = "3.1.0"
  var info = JSON.null
  var paths = JSON.null
  var components = JSON.null

  mutating func list(_ field: inout APIFields) {
    field("openapi", &version)
    field("info", &info)
    field("paths", &paths)
    field("components", &components)
  }
}

/// The routes that a document shows.
public enum OpenAPIScope: Sendable {
  /// All of the API's listener.
  case api
  /// Those that a viewer's app calls.
  case viewer
  case admin

  fileprivate func shows(_ route: Route) -> Bool {
    route.listener == listener && (self != .viewer || route.isForViewers)
  }

  private var listener: RouteListener { self == .admin ? .admin : .api }

  fileprivate func route(_ handler: @escaping Route.Handler) -> Route {
    let (path, operation, summary) =
      switch self {
      case .api: ("/api/v1/openapi.json", "openAPI", "Returns this OpenAPI document.")
      case .viewer: ("/api/v1/openapi-viewer.json", "viewerOpenAPI", "Returns the OpenAPI document for viewers' apps.")
      case .admin: ("/openapi.json", "openAPI", "Returns this OpenAPI document.")
      }
    return Route(
      .get, path, access: .open, listener: listener, operation: operation, summary: summary,
      answers: [(200, "OpenAPI 3.1.")], result: .response(OpenAPIDocument.self), handler: handler)
  }
}

extension Service {
  /// Its routes, which OpenAPI groups under the name of the service's module.
  public var taggedRoutes: [Route] {
    let routes = routes
    for route in routes { route.service = Self.self }
    return routes
  }
}

extension RouteTable {
  /// Adds the routes that serve a listener's documents. A route that is added later is not shown.
  public mutating func addDocument(version: String, listener: RouteListener = .api) {
    let scopes: [OpenAPIScope] = listener == .api ? [.api, .viewer] : [.admin]
    // The documents show stand-ins for their own routes, since a handler that held its route would never be freed.
    let shown = routes + scopes.map { $0.route { _ in WebResponse(200) } }
    for scope in scopes {
      var text: [UInt8] = []
      add(
        scope.route { _ in
          if text.isEmpty { text = OpenAPIWriter().document(shown, version: version, scope: scope).utf8 }
          return WebResponse(200, contentType: "application/json", bytes: text)
        })
    }
  }

  /// The document for these routes.
  public func openAPI(version: String, scope: OpenAPIScope = .api) -> JSON {
    OpenAPIWriter().document(routes, version: version, scope: scope)
  }
}

/// Writes one document.
private struct OpenAPIWriter {
  private let schemas = OpenAPISchemas()

  func document(_ routes: [Route], version: String, scope: OpenAPIScope) -> JSON {
    var paths: [JSON.Member] = []
    for route in routes where scope.shows(route) {
      let path = Self.documentPath(route)
      let operation = JSON.Member(route.method.rawValue.lowercased(), operation(route))
      if let index = paths.firstIndex(where: { $0.key == path }), case .object(let members) = paths[index].value {
        paths[index].value = .object(members + [operation])
      } else {
        paths.append(JSON.Member(path, .object([operation])))
      }
    }
    let components = JSON.object([
      "securitySchemes": .object(["bearer": .object(["type": "http", "scheme": "bearer", "bearerFormat": "JWT"])]),
      "schemas": schemas.components,
    ])
    let info = JSON.object(["title": "Marquee", "version": .string(version)])
    return OpenAPIDocument(info: info, paths: .object(paths), components: components).json
  }

  /// OpenAPI has no parameter of several segments: `{path...}` is shown as `{path}`, and its note says so.
  private static func documentPath(_ route: Route) -> String {
    route.segments.map { segment in
      switch segment {
      case .literal(let text): "/" + text
      case .one(let name, _), .rest(let name): "/{\(name)}"
      }
    }.joined()
  }

  private func operation(_ route: Route) -> JSON {
    var members: [JSON.Member] = [
      JSON.Member("operationId", .string(route.operation)), JSON.Member("summary", .string(route.summary)),
      JSON.Member("tags", [Self.tag(route)].apiJSON),
    ]
    var parameters = route.segments.compactMap { segment -> JSON? in
      switch segment {
      case .literal: nil
      case .one(let name, let format): Self.parameter(name, format: format)
      case .rest(let name): Self.parameter(name, note: "Matches the rest of the path, including slashes.")
      }
    }
    parameters += route.query.map(queryParameter)
    if route.isRepeatable { parameters.append(Self.idempotencyKey) }
    if !parameters.isEmpty { members.append(JSON.Member("parameters", .array(parameters))) }
    if let content = content(route.body, isRequest: true) {
      members.append(
        JSON.Member("requestBody", .object(["required": .bool(!route.isBodyOptional), "content": content])))
    }
    members.append(JSON.Member("responses", responses(route)))
    switch route.access {
    case .open: members.append(JSON.Member("security", .array([])))
    case .user, .profile, .account, .node:
      members.append(JSON.Member("security", .array([.object(["bearer": .array([])])])))
    case .scope(let scope):
      members.append(JSON.Member("security", .array([.object(["bearer": .array([.string(scope)])])])))
    }
    return .object(members)
  }

  private static func tag(_ route: Route) -> String {
    route.service.map { String(String(reflecting: $0).prefix { $0 != "." }) } ?? "Node"
  }

  private static func parameter(_ name: String, format: String? = nil, note: String = "") -> JSON {
    // No control characters: HTTP refuses them before a route is looked for.
    let limit = format.map { JSON.Member("format", .string($0)) } ?? JSON.Member("pattern", #"^[^\x00-\x1f\x7f]+$"#)
    var members: [JSON.Member] = [
      JSON.Member("name", .string(name)), JSON.Member("in", "path"), JSON.Member("required", true),
      JSON.Member("schema", .object([JSON.Member("type", "string"), limit])),
    ]
    if !note.isEmpty { members.append(JSON.Member("description", .string(note))) }
    return .object(members)
  }

  private static let idempotencyKey = JSON.object([
    "name": "Idempotency-Key", "in": "header", "required": false,
    "schema": .object(["type": "string", "pattern": #"^[\x21-\x7e]{1,255}$"#]),
    "description": "A unique key, such as a UUID. A retry with the same key, on any node, takes effect only once.",
  ])

  private func queryParameter(_ field: RouteField) -> JSON {
    var schema = schemas.schema(field.kind, isRequest: true)
    if let format = field.format { schema.append(JSON.Member("format", .string(format))) }
    var members: [JSON.Member] = [
      JSON.Member("name", .string(field.name)), JSON.Member("in", "query"),
      JSON.Member("required", .bool(field.isRequired)), JSON.Member("schema", .object(schema)),
    ]
    if case .array = field.kind { members.append(JSON.Member("explode", false)) }
    if !field.note.isEmpty { members.append(JSON.Member("description", .string(field.note))) }
    return .object(members)
  }

  /// The body by its media type; nil where there is none.
  private func content(_ body: RouteBody, isRequest: Bool) -> JSON? {
    switch body {
    case .none: nil
    case .file(let types): .object(types.map { Self.media($0, fileSchema(type: $0)) })
    case .form(let body):
      // Like a response, a form may have unknown fields, and has no nulls. Generators make parameters of its fields.
      .object([Self.media(RouteBody.formType, schemas.schema(.object(body.fields), isRequest: false))])
    case .json(let body):
      .object([
        Self.media("application/json", schemas.schema(.object(body.fields, name: body.name), isRequest: isRequest))
      ])
    }
  }

  private static func media(_ type: String, _ schema: [JSON.Member]) -> JSON.Member {
    JSON.Member(type, .object(["schema": .object(schema)]))
  }

  private func fileSchema(type: String) -> [JSON.Member] {
    if type.hasSuffix("json") { return schemas.schema(.object([]), isRequest: false) }
    return [JSON.Member("type", "string")] + (type.hasPrefix("text/") ? [] : [JSON.Member("format", "binary")])
  }

  private func responses(_ route: Route) -> JSON {
    let problem = JSON.object([Self.media(Problem.contentType, schemas.schema(Problem.kind, isRequest: false))])
    var members = route.answers.map { answer in
      let body: JSON? =
        switch answer.status {
        case 204, 300..<400: nil
        case 400...: route.failure.map { content($0, isRequest: false) } ?? problem
        default: content(route.result, isRequest: false)
        }
      return JSON.Member(String(answer.status), .present(["description": .string(answer.meaning), "content": body]))
    }
    for (status, meaning) in Self.standardAnswers(of: route) where !members.contains(where: { $0.key == status }) {
      members.append(JSON.Member(status, .object(["description": .string(meaning), "content": problem])))
    }
    return .object(members)
  }

  /// Those that a route need not list. They are problem documents, whatever its `failure` is.
  private static func standardAnswers(of route: Route) -> [(status: String, meaning: String)] {
    let hasBody = if case .none = route.body { false } else { true }
    let hasInput = hasBody || !route.query.isEmpty || route.segments.contains { $0.parameter != nil }
    var answers: [(status: String, meaning: String)] = []
    if hasInput { answers.append(("400", "The request is malformed.")) }
    if route.access != .open { answers.append(("401", "The bearer token is missing or invalid.")) }
    return answers + [("503", "The node is busy, or too few nodes are up."), ("default", "Any other failure.")]
  }
}
