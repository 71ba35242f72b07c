// An operation of the API, declared once. The node makes its route and its OpenAPI entry from the declaration. The
// command line makes its client call, its options and its default output (`Connect/OperationCommand.swift`).
//
//   static let setNote = Operation<Note, NoContent>(
//     .put, "/notes/{name}", access: .support, listener: .admin, name: "setNote", summary: "Stores a note.",
//     command: ["note", "set"], answers: [(204, "The note is stored.")])
//
//   Self.setNote.route { request, note in try await notes.put(note, as: request.parameter("name").text()) }

import Base
import HTTP

/// The input or the output of an operation that has no JSON body there.
public struct NoContent: APIObject, Sendable {
  public static var blank: Self { Self() }

  public init() {}

  public func list(_ field: inout APIFields) {}
}

/// An operation without its types.
public struct OperationDeclaration: Sendable {
  public let method: HTTPMethod
  /// As `Route.pattern`.
  public let pattern: String
  public let access: RouteAccess
  public let listener: RouteListener
  /// OpenAPI's `operationId`.
  public let name: String
  public let summary: String
  /// The words of its command, if it has one.
  public let command: [String]
  public let query: [RouteField]
  let answers: [(status: Int, meaning: String)]
  let whenSignedOut: Problem?
  let maxBodyBytes: UInt64
  let priority: Priority
  let body: RouteBody?
  let result: RouteBody?

  /// The names in the pattern's braces, in order.
  public var parameters: [String] { Route.Segment.all(of: pattern).compactMap(\.parameter) }

  /// - Parameter values: one for each of `parameters`.
  public func path(_ values: [String]) -> String {
    precondition(values.count == parameters.count, "\(name) takes the parameters \(parameters)")
    var rest = values[...]
    return Route.Segment.all(of: pattern).map { segment in
      switch segment {
      case .literal(let text): "/" + text
      case .one: "/" + rest.removeFirst().percentEncoded
      case .rest: rest.removeFirst().split(separator: "/").map { "/" + String($0).percentEncoded }.joined()
      }
    }.joined()
  }
}

public protocol DeclaredOperation: Sendable {
  associatedtype Input: APIObject
  associatedtype Output: APIResponse
  var declaration: OperationDeclaration { get }
}

public struct Operation<Input: APIObject, Output: APIResponse>: DeclaredOperation {
  public let declaration: OperationDeclaration

  /// - Parameters:
  ///   - answers: the status of success first. OpenAPI adds 400, 401 and 503 where they are not listed.
  ///   - body: only for a body that is not JSON, as for `result`.
  public init(
    _ method: HTTPMethod, _ pattern: String, access: RouteAccess, listener: RouteListener = .api, name: String,
    summary: String, command: [String] = [], query: [RouteField] = [], answers: [(status: Int, meaning: String)],
    maxBodyBytes: UInt64 = UInt64(WebRequest.maxJSONBytes), priority: Priority = .starting, body: RouteBody? = nil,
    result: RouteBody? = nil, whenSignedOut: Problem? = nil
  ) {
    declaration = OperationDeclaration(
      method: method, pattern: pattern, access: access, listener: listener, name: name, summary: summary,
      command: command, query: query, answers: answers, whenSignedOut: whenSignedOut, maxBodyBytes: maxBodyBytes,
      priority: priority, body: body,
      result: result)
  }

  /// For a handler that reads the request or builds the response itself, as for headers or a second status.
  /// - Parameters:
  ///   - access: if the node's settings change it.
  ///   - failure: as `Route.failure`.
  public func rawRoute(access: RouteAccess? = nil, failure: RouteBody? = nil, _ handler: @escaping Route.Handler)
    -> Route
  {
    let one = declaration
    return Route(
      one.method, one.pattern, access: access ?? one.access, whenSignedOut: one.whenSignedOut, listener: one.listener,
      maxBodyBytes: one.maxBodyBytes,
      priority: one.priority, operation: one.name, summary: one.summary,
      body: one.body ?? (Input.self == NoContent.self ? .none : .request(Input.self)), query: one.query,
      answers: one.answers, result: one.result ?? (Output.self == NoContent.self ? .none : .response(Output.self)),
      failure: failure, handler: handler)
  }

  public func route(access: RouteAccess? = nil, _ handler: @escaping (WebRequest, Input) async throws -> Output)
    -> Route
  {
    let status = declaration.answers[0].status
    return rawRoute(access: access) { request in
      let input = Input.self == NoContent.self ? Input.blank : try Input(request: request.json)
      let output = try await handler(request, input)
      return Output.self == NoContent.self ? WebResponse(status) : WebResponse(output, status: status)
    }
  }
}

extension Operation where Output == NoContent {
  /// For an operation that answers with a status alone.
  public func perform(access: RouteAccess? = nil, _ handler: @escaping (WebRequest, Input) async throws -> Void)
    -> Route
  {
    route(access: access) { request, input in
      try await handler(request, input)
      return NoContent()
    }
  }
}

/// How a command takes a field of its operation's request or query.
public enum FieldOption: Sendable {
  /// `max_age` is `--max-age`.
  case derived
  /// Such as `--ms` with the value `N`. A Boolean field is a flag, and takes no value.
  case named(String, value: String? = nil)
  /// A word after the path's parameters, under this name in the usage.
  case position(String)
  /// The command does not offer the field, or sets it itself.
  case omitted
}
