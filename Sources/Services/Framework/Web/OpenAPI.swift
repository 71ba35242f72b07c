// The OpenAPI 3.1 document, derived from the route table and therefore true: it cannot show a route that is not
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

extension RouteTable {
  /// Adds the route that serves the document, which shows this route too. No route may come behind it.
  public mutating func addDocument(version: String, listener: RouteListener = .api) {
    // The text is made of the whole table, so its route is made before it; it is made once.
    var text: [UInt8] = []
    add(
      Route(
        .get, listener == .api ? "/api/v1/openapi.json" : "/openapi.json", access: .open, listener: listener,
        operation: "openAPI", summary: "Returns this OpenAPI document.",
        answers: [(200, "OpenAPI 3.1.")],
        result: .response(OpenAPIDocument.self)
      ) { _ in WebResponse(200, contentType: "application/json", bytes: text) })
    text = openAPI(version: version, listener: listener).utf8
  }

  /// The document for these routes.
  public func openAPI(version: String, listener: RouteListener = .api) -> JSON {
    var paths: [JSON.Member] = []
    for route in routes where route.listener == listener {
      let path = Self.documentPath(route)
      let operation = JSON.Member(route.method.rawValue.lowercased(), Self.operation(route))
      if let index = paths.firstIndex(where: { $0.key == path }), case .object(let members) = paths[index].value {
        paths[index].value = .object(members + [operation])
      } else {
        paths.append(JSON.Member(path, .object([operation])))
      }
    }
    let components = JSON.object([
      "securitySchemes": .object(["bearer": .object(["type": "http", "scheme": "bearer", "bearerFormat": "JWT"])]),
      "schemas": .object(["Problem": Self.problemSchema]),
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

  private static func operation(_ route: Route) -> JSON {
    var members: [JSON.Member] = [
      JSON.Member("operationId", .string(route.operation)), JSON.Member("summary", .string(route.summary)),
    ]
    var parameters = route.segments.compactMap { segment -> JSON? in
      switch segment {
      case .literal: nil
      case .one(let name, let format): parameter(name, format: format)
      case .rest(let name): parameter(name, note: "Matches the rest of the path, including slashes.")
      }
    }
    parameters += route.query.map(queryParameter)
    if route.isRepeatable { parameters.append(idempotencyKey) }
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

  private static func queryParameter(_ field: RouteField) -> JSON {
    var schema = schema(field.kind, isRequest: true)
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
  private static func content(_ body: RouteBody, isRequest: Bool) -> JSON? {
    switch body {
    case .none: nil
    // Client generators leave out an operation whose request has no schema.
    case .binary where isRequest:
      .object(["application/octet-stream": .object(["schema": .object(["type": "string", "format": "binary"])])])
    case .binary: .object(["*/*": .object([])])
    case .form(let body):
      // Like a response, a form may have unknown fields, and has no nulls.
      .object([
        JSON.Member(RouteBody.formType, .object(["schema": .object(schema(.object(body.fields), isRequest: false))]))
      ])
    case .json(let body):
      .object([
        "application/json": .object(["schema": .object(schema(.object(body.fields), isRequest: isRequest))])
      ])
    }
  }

  /// JSON Schema's members for a value. What a request may not have besides is said; clients take more than an answer
  /// has today.
  private static func schema(_ kind: RouteField.Kind, isRequest: Bool) -> [JSON.Member] {
    switch kind {
    case .string: return [JSON.Member("type", "string")] + (isRequest ? [JSON.Member("minLength", 1)] : [])
    case .integer: return [JSON.Member("type", "integer")]
    case .boolean: return [JSON.Member("type", "boolean")]
    case .number: return [JSON.Member("type", "number")]
    case .nullable(let kind):
      let members = schema(kind, isRequest: isRequest)
      return [JSON.Member("type", .array([members[0].value, "null"]))] + members.dropFirst()
    case .oneOf(let texts):
      return [JSON.Member("type", "string"), JSON.Member("enum", .array(texts.map(JSON.string)))]
    case .array(let item):
      return [JSON.Member("type", "array"), JSON.Member("items", .object(schema(item, isRequest: isRequest)))]
    case .object(let fields):
      guard !fields.isEmpty else { return [JSON.Member("type", "object")] }
      var members: [JSON.Member] = [JSON.Member("type", "object")]
      if isRequest { members.append(JSON.Member("additionalProperties", false)) }
      members.append(JSON.Member("required", .array(fields.filter(\.isRequired).map { .string($0.name) })))
      let properties = fields.map { field in
        var members = schema(field.kind, isRequest: isRequest)
        if isRequest, !field.isRequired, case .string(let type) = members[0].value {
          // Null is as good as nothing.
          members[0].value = .array([.string(type), "null"])
        }
        if let format = field.format { members.append(JSON.Member("format", .string(format))) }
        if !field.note.isEmpty { members.append(JSON.Member("description", .string(field.note))) }
        return JSON.Member(field.name, .object(members))
      }
      members.append(JSON.Member("properties", .object(properties)))
      return members
    }
  }

  private static func responses(_ route: Route) -> JSON {
    var members: [JSON.Member] = []
    let result = content(route.result, isRequest: false)
    let failure = route.failure.map { content($0, isRequest: false) } ?? problemContent
    for answer in route.answers + standardAnswers(of: route) {
      var response = [JSON.Member("description", .string(answer.meaning))]
      let hasNone = answer.status == 204 || answer.status == 304
      if let content = answer.status >= 400 ? failure : hasNone ? nil : result {
        response.append(JSON.Member("content", content))
      }
      members.append(JSON.Member(String(answer.status), .object(response)))
    }
    if route.access != .open {
      members.append(
        JSON.Member(
          "401", .object(["description": "The bearer token is missing or invalid.", "content": problemContent])))
    }
    members.append(
      JSON.Member("default", .object(["description": "Any other failure.", "content": problemContent])))
    return .object(members)
  }

  /// Those that a route need not list.
  private static func standardAnswers(of route: Route) -> [(status: Int, meaning: String)] {
    var answers = [(status: 503, meaning: "The node is busy, or too few nodes are up.")]
    if route.members != nil || !route.query.isEmpty { answers.insert((400, "The request is malformed."), at: 0) }
    return answers.filter { answer in !route.answers.contains { $0.status == answer.status } }
  }

  private static let problemContent = JSON.object([
    "application/problem+json": .object(["schema": .object(["$ref": "#/components/schemas/Problem"])])
  ])

  private static let problemSchema = JSON.object([
    "type": "object", "required": .array(["type", "title", "status"]),
    "properties": .object([
      "type": .object(["type": "string", "format": "uri"]), "title": .object(["type": "string"]),
      "status": .object(["type": "integer"]), "detail": .object(["type": "string"]),
      "pointer": .object(["type": "string"]),
    ]),
  ])
}
