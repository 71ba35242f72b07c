// The client's side of an `Operation`.

import Base
import CLI
import HTTP
import LocalSystem
import Web
import World

public struct OperationCall<Input: APIObject, Output: APIResponse> {
  /// The response, both typed and as the node sent it, with the fields that this release does not know.
  public struct Answer {
    public let value: Output
    public let json: JSON
  }

  public let operation: OperationDeclaration
  /// One for each of the path's parameters.
  public var parameters: [String]
  /// Those without a value are left out.
  public var query: [String: String?]
  public var body: FetchBody
  public var headers: [FetchHeader] = []
  public var timeout: Duration?
  /// For a transfer of any length: it fails only after so long without progress.
  public var idleTimeout: Duration?
  public var maxResponseBytes: Int64?
  /// Sends it again, with an Idempotency-Key, until a node can say what became of it.
  public var isOnce = false

  public var target: String {
    let pairs = operation.query.compactMap { field in
      (query[field.name] ?? nil).map { "\(field.name)=\($0.percentEncoded)" }
    }
    precondition(pairs.count == query.values.count { $0 != nil }, "\(operation.name) lacks one of \(query.keys)")
    return operation.path(parameters) + (pairs.isEmpty ? "" : "?" + pairs.joined(separator: "&"))
  }

  /// The same call, for a response that takes more or less time than usual.
  public func allowing(_ time: Duration) -> Self {
    var call = self
    call.timeout = time
    return call
  }

  /// The same call with a body that is not its `Input`, such as a file.
  /// - Parameter type: nil for JSON.
  public func with(_ body: FetchBody, type: String? = nil) -> Self {
    var call = self
    call.body = body
    if let type { call.headers.append(FetchHeader("Content-Type", type)) }
    return call
  }

  public func request(from client: APIClient, world: World) -> FetchRequest {
    guard let method = FetchMethod(rawValue: operation.method.rawValue) else {
      preconditionFailure("\(operation.name) has a method that no client sends")
    }
    var request = FetchRequest(method, client.url(target), headers: client.headers(world) + headers, body: body)
    if Input.self != NoContent.self { request.headers.append(FetchHeader("Content-Type", "application/json")) }
    if isOnce { request.headers.append(FetchHeader("Idempotency-Key", "\(world.entropy.uuid())")) }
    if let timeout {
      request.timeout = timeout
      request.idleTimeout = timeout
    }
    if let idleTimeout {
      request.timeout = nil
      request.idleTimeout = idleTimeout
    }
    request.maxBodyBytes = maxResponseBytes ?? request.maxBodyBytes
    return request
  }

  /// - Parameter what: what a person is told that the node refused, such as "the filter".
  @discardableResult
  public func send(_ what: String, through client: APIClient, world: World) async throws -> Answer {
    // An HTTP client would resolve such a path to another route.
    if let dots = parameters.first(where: { $0 == "." || $0 == ".." }) {
      throw UsageFailure(message: "\"\(dots)\" is not a valid name for \(what)")
    }
    let request = request(from: client, world: world)
    let json =
      isOnce
      ? try await client.sendRetrying(request, what, world: world) : try await client.send(request, what, world: world)
    guard let value = Output.apiValue(Output.self == NoContent.self ? .object([]) : json) else {
      throw CommandFailure(
        "\(client.node) returned an invalid response; check that this is a node's \(client.connection.listener.name)")
    }
    return Answer(value: value, json: json)
  }

  /// For a call that does no harm twice: it is sent again while its node is down or busy. A 204 gives a blank.
  /// - Parameter lasting: a problem that waiting would not solve.
  @discardableResult
  public func sendRetrying(
    _ what: String, through client: APIClient, world: World, except lasting: String? = nil,
    progress: ((FetchProgress) -> Void)? = nil
  ) async throws -> Answer where Output: APIObject {
    let json = try await client.sendRetrying(
      request(from: client, world: world), what, world: world, except: lasting, progress: progress)
    return Answer(value: Output(response: json), json: json)
  }

  /// Sends it on a loop of its own, to the node that the connection options name.
  @discardableResult
  public func send(_ what: String, _ arguments: Arguments) throws -> Answer {
    let client = try APIClient(arguments, for: operation)
    return try RealLoop.run { try await send(what, through: client, world: $0) }
  }

  /// Reads a node's state, for which a node on loopback needs no token. Every failure has the exit status 1.
  /// - Parameter missing: what to say of a node that answers 404, such as "has no canary".
  public func read(_ arguments: Arguments, missing: String? = nil) throws -> Answer {
    let settings = try ConnectionSettings(arguments)
    let connection = try settings.connection(to: operation.nodeListener)
    let client = APIClient(connection, try settings.readingIdentity(for: connection), scope: operation.scope)
    return try RealLoop.run { try await read(through: client, missing: missing, world: $0) }
  }

  func read(through client: APIClient, missing: String?, world: World) async throws -> Answer {
    let connection = client.connection
    let response = try await connection.send(request(from: client, world: world), world: world)
    if response.status == 404, let missing {
      throw CommandFailure("\(client.node) \(connection.portAdvice.map { "has no \(target); \($0)" } ?? missing)")
    }
    let json = try? JSON(parsing: response.body)
    guard response.isSuccess, let json, let value = Output.apiValue(json) else {
      let advice = client.advice(status: response.status) ?? json?["detail"]?.string
      throw CommandFailure(
        "\(client.node) returned HTTP \(response.status) for \(target);"
          + " \(advice ?? "check that this is a node's \(connection.listener.name)")")
    }
    return Answer(value: value, json: json)
  }
}

extension DeclaredOperation {
  public func call(_ parameters: String..., query: [String: String?] = [:], input: Input? = nil)
    -> OperationCall<Input, Output>
  {
    OperationCall(operation: declaration, parameters: parameters, query: query, body: .request(input))
  }
}

extension APIClient {
  /// With the listener and the scope that the operation needs.
  public init(_ arguments: Arguments, for operation: OperationDeclaration) throws {
    try self.init(arguments, scope: operation.scope, listener: operation.nodeListener)
  }
}

extension OperationDeclaration {
  /// Empty if it needs none.
  fileprivate var scope: String { if case .scope(let scope) = access { scope } else { "" } }
  fileprivate var nodeListener: NodeListener { listener == .admin ? .admin : .api }
}
