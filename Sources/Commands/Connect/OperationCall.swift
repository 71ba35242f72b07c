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
  /// Sends it again, with an Idempotency-Key, until a node can say what became of it.
  public var isOnce = false

  public var target: String {
    let pairs = operation.query.compactMap { field in
      (query[field.name] ?? nil).map { "\(field.name)=\($0.percentEncoded)" }
    }
    precondition(pairs.count == query.values.count { $0 != nil }, "\(operation.name) lacks one of \(query.keys)")
    return operation.path(parameters) + (pairs.isEmpty ? "" : "?" + pairs.joined(separator: "&"))
  }

  public func request(from client: APIClient, world: World) -> FetchRequest {
    guard let method = FetchMethod(rawValue: operation.method.rawValue) else {
      preconditionFailure("\(operation.name) has a method that no client sends")
    }
    var request = FetchRequest(method, client.url(target), headers: client.headers(world) + headers, body: body)
    if Input.self != NoContent.self { request.headers.append(FetchHeader("Content-Type", "application/json")) }
    if isOnce { request.headers.append(FetchHeader("Idempotency-Key", "\(world.entropy.uuid())")) }
    if let timeout { request.allow(timeout) }
    return request
  }

  /// - Parameter what: what a person is told that the node refused, such as "the filter".
  @discardableResult
  public func send(_ what: String, through client: APIClient, world: World) async throws -> Answer {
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

  /// The same on a loop of its own, to the node that the connection options name.
  @discardableResult
  public func send(_ what: String, _ arguments: Arguments) throws -> Answer {
    let client = try APIClient(arguments, for: operation)
    return try RealLoop.run { try await send(what, through: client, world: $0) }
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
    var scope = ""
    if case .scope(let needed) = operation.access { scope = needed }
    try self.init(arguments, scope: scope, listener: operation.listener == .admin ? .admin : .api)
  }
}
