// Routes as one list: method, path, who may, how large, what for, and what is done. The router, the middleware
// that authenticates, the OpenAPI document and the test that walks every route with every kind of token are all
// derived from it, so none of them can know of a route that the others do not.

import Base
import HTTP

/// Who may use a route.
public enum RouteAccess: Equatable, Sendable {
  /// Anybody, without a token.
  case open
  /// The bearer of a valid token whose subject is a user: `WebRequest.account`. After a sign-out it is refused within
  /// two seconds, and at once for `Route.changesUserData`. Without a quorum it may pass until it expires.
  case user
  /// The same, for a profile of this account: `profile_id` of the body, or of the query where there is none. The
  /// handler gets it as `WebRequest.profile`.
  case profile
  /// The same as `user`, and its session still stands, as a quorum says: without one nobody may.
  case account
  /// The bearer of a valid token with this scope; and a node, as for `node`.
  case scope(String)
  /// Nodes among each other: the bearer of a token that names this request (`BearerTokens.audience`).
  case node

  /// Content teams.
  public static let content = scope("content")
  /// Editors who may also change licences.
  public static let licensing = scope("licensing")
  /// Those who help customers with their accounts.
  public static let support = scope("support")
  /// Operators who change the cluster.
  public static let operations = scope("operations")

  /// The scope that permits only the GET routes of another.
  public static func readOnlyScope(of scope: String) -> String { "\(scope):read" }
}

/// Where a route is served.
public enum RouteListener: Equatable, Sendable {
  /// The API's listener, to which clients come.
  case api
  /// The operator's listener alone, which must not be reachable by clients.
  case admin
}

/// A member of a JSON object, as the OpenAPI document shows it; others are refused in requests and not sent in answers.
public struct RouteField: Sendable {
  /// Gives the name in OpenAPI's `components/schemas`. It is only called when a document is written.
  public typealias SchemaName = @Sendable () -> String

  public indirect enum Kind: Sendable {
    case string, integer, number, boolean
    /// One of these texts.
    case oneOf([String], name: SchemaName? = nil)
    /// Without fields it may have any.
    case object([RouteField], name: SchemaName? = nil)
    /// An object with any keys.
    case map(of: Kind)
    case array(of: Kind)
    /// Or null.
    case nullable(Kind)
  }
  public var name: String
  public var kind: Kind
  /// Such as `uuid` or `int64`.
  public var format: String?
  public var isRequired: Bool
  public var note: String
  public var option: FieldOption

  public init(
    _ name: String, _ kind: Kind, format: String? = nil, isRequired: Bool = true, _ note: String = "",
    option: FieldOption = .derived
  ) {
    self.name = name
    self.kind = kind
    self.format = format
    self.isRequired = isRequired
    self.note = note
    self.option = option
  }
}

/// What a request's body is, or an answer's.
public enum RouteBody: Sendable {
  /// Other modules get one only from a declared type, by `request` or `response`.
  public struct Schema: Sendable {
    let fields: [RouteField]
    var name: RouteField.SchemaName?
  }

  case none
  case json(Schema)
  case form(Schema)
  /// Bytes of one of these media types.
  case file([String])

  public static let binary = file(["application/octet-stream"])
  public static let html = file(["text/html"])

  /// The members of a JSON body; nil for others.
  var members: [String]? { if case .json(let schema) = self { schema.fields.map(\.name) } else { nil } }
}

/// One route. A class, since each request carries it along.
public final class Route {
  public typealias Handler = (WebRequest) async throws -> WebResponse

  public let method: HTTPMethod
  /// Segments; `{name}` takes one, `{name...}`, which comes last, all that are left.
  public let pattern: String
  public let access: RouteAccess
  /// What is read of the profile, where the access is `profile`.
  let lookup: ProfileLookup
  /// The answer to a token whose session has ended, on routes that were released with one other than 401.
  let whenSignedOut: Problem?
  public let listener: RouteListener
  public let maxBodyBytes: UInt64
  public let priority: Priority
  /// What OpenAPI calls it; unique.
  public let operation: String
  public let summary: String
  public let body: RouteBody
  /// What may stand in the query: texts, numbers, flags and lists, whose items have commas between.
  public let query: [RouteField]
  /// Statuses it answers with, and what each means; 2xx first.
  public let answers: [(status: Int, meaning: String)]
  /// What good answers have as their body, but for 204.
  public let result: RouteBody
  /// What answers from 400 on have; nil: a problem document.
  public let failure: RouteBody?
  public let handler: Handler
  /// For an open route that is not rate-limited or filtered: answers at once from the head and the path's parameters,
  /// which saves a task. Where it returns nil, `handler` runs.
  public var shortcut: ((RequestHead, [String: String]) -> WebResponse?)? {
    didSet { precondition(access == .open, "\(operation) would skip its access check") }
  }

  let segments: [Segment]
  let literalCount: Int
  /// Those of a JSON body; nil for others.
  let members: [String]?

  enum Segment: Equatable {
    case literal(String)
    /// `{name}`, or `{name:uuid}` for what is a UUID.
    case one(String, format: String?)
    case rest(String)

    static func all(of pattern: String) -> [Segment] {
      pattern.dropFirst().split(separator: "/", omittingEmptySubsequences: false).map { text in
        guard text.hasPrefix("{"), text.hasSuffix("}") else { return .literal(String(text)) }
        let name = text.dropFirst().dropLast()
        if name.hasSuffix("...") { return .rest(String(name.dropLast(3))) }
        let parts = name.split(separator: ":").map(String.init)
        return .one(parts[0], format: parts.count > 1 ? parts[1] : nil)
      }
    }

    var parameter: String? {
      switch self {
      case .literal: nil
      case .one(let name, _), .rest(let name): name
      }
    }
  }

  public init(
    _ method: HTTPMethod, _ pattern: String, access: RouteAccess, lookup: ProfileLookup = .alone,
    whenSignedOut: Problem? = nil, listener: RouteListener = .api,
    maxBodyBytes: UInt64 = UInt64(WebRequest.maxJSONBytes), priority: Priority = .starting, operation: String,
    summary: String,
    body: RouteBody = .none, query: [RouteField] = [], answers: [(status: Int, meaning: String)],
    result: RouteBody = .none,
    failure: RouteBody? = nil, handler: @escaping Handler
  ) {
    self.method = method
    self.pattern = pattern
    self.access = access
    self.lookup = lookup
    self.whenSignedOut = whenSignedOut
    members = body.members
    self.listener = listener
    self.maxBodyBytes = maxBodyBytes
    self.priority = listener == .admin ? .cluster : priority
    self.operation = operation
    self.summary = summary
    self.body = body
    self.query = query
    self.answers = answers
    self.result = result
    self.failure = failure
    self.handler = handler
    segments = Segment.all(of: pattern)
    literalCount = segments.count { if case .literal = $0 { true } else { false } }
    precondition(pattern.hasPrefix("/"), "a route's path \(pattern)")
    let names = body.members ?? query.map(\.name)
    precondition(access != .profile || names.contains("profile_id"), "\(operation) names no profile")
  }

  /// Many clients send a DELETE without a body, which then counts as an empty object.
  var isBodyOptional: Bool { method == .delete }

  /// Whether it may come again with an Idempotency-Key: what its body asks is known before it is served.
  var isRepeatable: Bool {
    switch body {
    case .file, .form: false
    case .none, .json: method == .post
    }
  }

  /// Whether it writes or deletes, apart from what a player sends while it plays.
  var changesUserData: Bool {
    method == .delete || (method != .get && priority != .streaming && lookup != .remembered && !startsStream)
  }

  /// Marks a route that begins a stream, or begins or renews a download.
  /// - Parameter needsQuorum: if not, it takes limited tokens too, and must check their sessions itself.
  public func grantingTitle(needsQuorum: Bool = true) -> Route {
    refusesLimitedTokens = needsQuorum
    return self
  }

  private(set) var refusesLimitedTokens = false

  /// Marks the route that begins a stream, which checks the session itself as it takes the slot.
  public func startingStream() -> Route {
    startsStream = true
    return self
  }

  private var startsStream = false

  /// Lets the route take a session's access token for a while after it has expired, with another proof in the body.
  /// Nothing is known of such a token's session, so the handler must check it before it does anything else.
  public func takingExpiredTokens(forSeconds seconds: Int64, if hasProof: @escaping (WebRequest) -> Bool) -> Route {
    expiredTokens = (seconds, hasProof)
    return self
  }

  private(set) var expiredTokens: (seconds: Int64, hasProof: (WebRequest) -> Bool)?

  /// Lets the body name a node that answers for less than this one. Both may end up serving the request.
  public func preferringNode(_ hostID: @escaping (WebRequest) -> UUID?) -> Route {
    preferredNode = hostID
    return self
  }

  public private(set) var preferredNode: ((WebRequest) -> UUID?)?

  /// Marks a route that no viewer waits for, so that a busy node starts its requests together.
  public func gathering() -> Route {
    isGathered = true
    return self
  }

  private(set) var isGathered = false

  /// Marks an open route that viewers' apps call. Those that take a viewer's token need no mark.
  public func forViewers() -> Route {
    isMarkedForViewers = true
    return self
  }

  private var isMarkedForViewers = false

  /// Whether the viewer's OpenAPI document shows it.
  var isForViewers: Bool { isMarkedForViewers || [.user, .profile, .account].contains(access) }

  /// Nil for the node's own routes.
  var service: (any Service.Type)?

  /// Whether it answers with a file.
  var isBinary: Bool { if case .file = result { true } else { false } }

  /// How long a handler may ask the store, seconds; nil: a file takes as long as it takes.
  var maxWaitSeconds: Int? {
    if case .file = body { return nil }
    return isBinary ? nil : 15
  }

  /// A request's path for who reads it later: without addresses, since no person is to outlast himself there.
  func path(with parameters: [String: String]) -> String {
    segments.map { segment in
      switch segment {
      case .literal(let text): "/" + text
      case .one("email", _): "/{email}"
      case .one(let name, _), .rest(let name): "/" + (parameters[name] ?? "")
      }
    }.joined()
  }

  /// Looks at a path from its end, where routes differ.
  private func fits(_ path: [String]) -> Bool {
    if segments.count != path.count {
      guard segments.count < path.count, case .rest? = segments.last else { return false }
    }
    return segments.indices.reversed().allSatisfy { index in
      if case .literal(let text) = segments[index] { path[index] == text } else { !path[index].isEmpty }
    }
  }

  /// The parameters if the path is this route's.
  func match(_ path: [String]) -> [String: String]? {
    guard fits(path) else { return nil }
    var parameters: [String: String] = [:]
    for (index, segment) in segments.enumerated() {
      switch segment {
      case .rest(let name): parameters[name] = path[index...].joined(separator: "/")
      case .one(let name, _): parameters[name] = path[index]
      case .literal: break
      }
    }
    return parameters
  }
}

/// All routes of one listener.
public struct RouteTable {
  public private(set) var routes: [Route] = []
  /// The same by their last literal segments, where routes differ, and at which place of a path those stand.
  private var byLiteral: [[String: [Route]]] = []

  public init(_ routes: [Route]) {
    for route in routes { add(route) }
  }

  /// Adds a route; two that the same request could mean, or two operations of one name, are a bug.
  public mutating func add(_ route: Route) {
    for other in routes {
      precondition(other.operation != route.operation, "two routes are called \(route.operation)")
      precondition(
        other.method != route.method || other.pattern != route.pattern,
        "two routes for \(route.method) \(route.pattern)")
    }
    routes.append(route)
    for case (let place, .literal(let text)) in route.segments.enumerated().reversed() {
      while byLiteral.count <= place { byLiteral.append([:]) }
      return byLiteral[place][text, default: []].append(route)
    }
    preconditionFailure("\(route.pattern) is all parameters")
  }

  enum Found {
    case route(Route, [String: String])
    /// The path is known, the method is not among these.
    case methods([HTTPMethod])
    case nothing
  }

  func find(_ method: HTTPMethod, _ path: [String]) -> Found {
    // HEAD is GET without a body.
    let wanted = method == .head ? .get : method
    var methods: [HTTPMethod] = []
    var found: Found?
    // Who names more of the path is meant: `/sessions/refresh` is no session.
    var literalCount = 0
    for place in (0..<min(path.count, byLiteral.count)).reversed() where place + 1 >= literalCount {
      for route in byLiteral[place][path[place]] ?? [] where route.literalCount >= literalCount {
        guard let parameters = route.match(path) else { continue }
        if route.literalCount > literalCount { (literalCount, methods, found) = (route.literalCount, [], nil) }
        if route.method == wanted { found = .route(route, parameters) }
        if found == nil { methods += route.method == .get ? [.get, .head] : [route.method] }
      }
    }
    return found ?? (methods.isEmpty ? .nothing : .methods(methods))
  }
}
