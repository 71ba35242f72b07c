// Single requests to a node's admin listener.

import Base
import CLI
import LocalSystem
import World

extension Command {
  /// What a node's admin endpoint has at a path.
  /// - Parameter missing: what to say of a node that has nothing there.
  public static func read<Report: Sendable>(
    _ path: String, _ arguments: Arguments, missing: String? = nil, _ report: @escaping (JSON) -> Report?
  ) throws -> Report {
    let settings = try ConnectionSettings(arguments)
    let connection = try settings.connection(to: .admin)
    let client = APIClient(connection, try settings.readingIdentity(for: connection), scope: "operations")
    return try RealLoop.run { world in
      let request = FetchRequest(.get, client.url(path), headers: client.headers(world))
      let response = try await connection.send(request, world: world)
      if response.status == 404, let missing {
        throw CommandFailure("\(client.node) \(connection.portAdvice.map { "has no \(path); \($0)" } ?? missing)")
      }
      let json = try? JSON(parsing: response.body)
      guard response.isSuccess, let report = json.flatMap(report) else {
        let advice = client.advice(status: response.status) ?? json?["detail"]?.string
        throw CommandFailure(
          "\(client.node) returned HTTP \(response.status) for \(path);"
            + " \(advice ?? "check that this is a node's admin listener")"
        )
      }
      return report
    }
  }

  /// Asks a node's operators' listener.
  /// - Parameter isOnce: it is asked until somebody can say what became of it, and done once.
  public static func operate(
    _ method: FetchMethod, _ path: String, _ arguments: Arguments, _ what: String, scope: String = "operations",
    body: FetchBody = .none, isOnce: Bool = false, timeout: Duration? = nil
  ) throws -> JSON {
    let client = try APIClient(arguments, scope: scope, listener: .admin)
    return try RealLoop.run { world in
      var request = FetchRequest(method, client.url(path), headers: client.headers(world), body: body)
      if let timeout { request.allow(timeout) }
      guard isOnce else { return try await client.send(request, what, world: world) }
      request.headers.append(FetchHeader("Idempotency-Key", "\(world.entropy.uuid())"))
      return try await client.sendRetrying(request, what, world: world)
    }
  }

  /// A word as it stands in a path (RFC 3986).
  public static func inPath(_ word: String) -> String {
    word.utf8.map { byte in
      let character = Character(UnicodeScalar(byte))
      return character.isASCII && (character.isLetter || character.isNumber || "@.-_".contains(character))
        ? String(character) : "%\(Hex.encode([byte]))"
    }.joined()
  }
}

extension FetchRequest {
  /// For a request during which nothing is received for long.
  public mutating func allow(_ time: Duration) {
    timeout = time
    idleTimeout = time
  }
}
