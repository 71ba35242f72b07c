// The HTTP APIs as content teams and operators use them, with a token of its own.

import Base
import CLI
import LocalSystem
import Web
import World

public struct APIClient {
  /// Tells a refusal that asking again will not change from a node that is away.
  public static let finalStatus: Int32 = 2
  /// No retry is planned beyond this total of waits.
  private static let patience = Duration.seconds(10)

  public let connection: Connection
  public let identity: Identity
  private let scope: String

  /// - Parameters:
  ///   - arguments: with the connection options.
  ///   - scope: what its token is good for.
  ///   - listener: the one that has the routes.
  public init(_ arguments: Arguments, scope: String = "content", listener: NodeListener = .api) throws {
    let settings = try ConnectionSettings(arguments)
    self.init(try settings.connection(to: listener), try settings.identity(), scope: scope)
  }

  public init(_ connection: Connection, _ identity: Identity, scope: String) {
    self.connection = connection
    self.identity = identity
    self.scope = scope
  }

  public var node: Endpoint { connection.endpoint }

  public func url(_ path: String) -> String { connection.url(path) }

  public func headers(_ world: World) -> [FetchHeader] { identity.headers(scope: scope, world) }

  /// - Parameter what: what a person is told that the node refused.
  public func send(
    _ request: FetchRequest, _ what: String, world: World, progress: ((FetchProgress) -> Void)? = nil
  ) async throws -> JSON {
    let response = try await connection.send(request, world: world, progress: progress)
    let json = try? JSON(parsing: response.body)
    guard !response.isSuccess else { return json ?? .null }
    // A problem document's words where there is one.
    let parts = ["title", "pointer", "detail"].compactMap { json?[$0]?.string }
    var words = parts.filter { !$0.isEmpty }.joined(separator: ": ")
    if words.isEmpty, response.status == 413 {
      words =
        "a proxy refused it as too large. Raise its body limit (client_max_body_size in nginx), or ask a node directly"
    }
    let advice = self.advice(status: response.status).map { " (\($0))" } ?? ""
    let isFinal = (400..<500).contains(response.status) && response.status != 429
    throw CommandFailure(
      "\(node) rejected the request for \(what) with HTTP"
        + " \(response.status)\(words.isEmpty ? "" : ": \(words)")\(advice)",
      status: isFinal ? Self.finalStatus : 1,
      problem: json?["type"]?.string?.split(separator: ":").last.map(String.init), retryAfter: response.retryAfter)
  }

  func advice(status: Int) -> String? {
    if status == 401, !scope.isEmpty { return identity.advice }
    if status == 405 {
      return connection.portAdvice ?? "during an upgrade, give --node a node of this command's release"
    }
    return status == 404 ? connection.portAdvice : nil
  }

  /// The same for a request that does no harm twice: it is sent again while its node is away or busy.
  /// - Parameter lasting: a problem that waiting would not solve.
  func sendRetrying(
    _ request: FetchRequest, _ what: String, world: World, except lasting: String? = nil,
    progress: ((FetchProgress) -> Void)? = nil
  ) async throws -> JSON {
    var delay = RetryDelay()
    var waited = Duration.zero
    while true {
      do {
        return try await send(request, what, world: world, progress: progress)
      } catch let failure as CommandFailure where failure.status != Self.finalStatus {
        if let lasting, failure.problem == lasting { throw failure }
        guard waited + (failure.retryAfter ?? .zero) <= Self.patience else { throw failure }
        let wait = delay.next(world.entropy, retryAfter: failure.retryAfter)
        waited += wait
        try await world.spawner.sleep(wait)
      }
    }
  }
}

extension FetchBody {
  public static func request(_ object: (any APIObject)?) -> FetchBody {
    object.map { .bytes($0.requestJSON.utf8) } ?? .none
  }
}
