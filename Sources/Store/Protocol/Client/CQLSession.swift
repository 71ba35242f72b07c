// Statements asked of one node until they are answered: for work that goes on for hours and should outlive a node's
// restart. Only what may be done twice is asked through it.

import Base
import Data
import Frames
import World

/// Why a statement was given up.
public enum SessionFailure: Error, Equatable, CustomStringConvertible {
  /// Asking again would not help.
  case refused(Endpoint, ErrorMessage)
  /// It was asked again and again, as long as `patience` allows.
  case unanswered(Endpoint, String, patience: Duration)

  public var description: String {
    switch self {
    case .refused(let node, let error): "\(node): \(error.message)"
    case .unanswered(let node, let reason, let patience):
      "\(node) has not answered for \(patience.components.seconds) s (\(reason))"
    }
  }
}

/// A statement that the node has prepared. Prepared again where the node has forgotten it.
public final class SessionStatement {
  public let text: String
  public fileprivate(set) var prepared: PreparedResponse

  init(_ text: String, _ prepared: PreparedResponse) {
    self.text = text
    self.prepared = prepared
  }
}

public final class CQLSession {
  private static let firstPause = Duration.milliseconds(100)
  private static let longestPause = Duration.seconds(2)
  /// The patience with a node that has never answered: its address may be wrong.
  private static let firstPatience = Duration.seconds(5)

  public let endpoint: Endpoint
  private let world: World
  private let client: CQLClient
  private let patience: Duration
  private var hasAnswered = false

  /// - Parameter patience: how long one statement is asked again before it is given up.
  public init(
    _ endpoint: Endpoint, world: World, credentials: PlainCredentials? = nil, patience: Duration = .seconds(60)
  ) {
    self.endpoint = endpoint
    self.world = world
    self.patience = patience
    client = CQLClient(world: world, version: .v5, credentials: credentials)
  }

  public func close() { client.close() }

  /// Asks until there is an answer that is no passing trouble.
  public func ask(_ request: Request) async throws(SessionFailure) -> Response {
    let patience = hasAnswered ? patience : min(patience, Self.firstPatience)
    let deadline = world.clock.now + patience
    var pause = Self.firstPause
    while true {
      let reason: String
      switch await suspend({ client.send(request, to: endpoint, completion: $0) }) {
      case .answered(.error(let error)):
        guard error.code.isPassing else { throw .refused(endpoint, error) }
        reason = error.message
      case .answered(let answer):
        hasAnswered = true
        return answer
      case .unknown: reason = client.failure.map { "\($0)" } ?? "the connection ended"
      }
      guard world.clock.now < deadline else { throw .unanswered(endpoint, reason, patience: patience) }
      try? await world.spawner.sleep(pause)
      pause = min(pause * 2, Self.longestPause)
    }
  }

  public func prepare(_ text: String) async throws(SessionFailure) -> SessionStatement {
    SessionStatement(text, try await prepared(text))
  }

  private func prepared(_ text: String) async throws(SessionFailure) -> PreparedResponse {
    guard case .prepared(let prepared) = try await ask(.prepare(text)) else {
      throw .refused(endpoint, ErrorMessage(.protocolError, "unexpected response to PREPARE"))
    }
    return prepared
  }

  /// The rows of a plain statement; none where it gives none.
  public func rows(_ text: String, _ parameters: QueryParameters) async throws(SessionFailure) -> [[[UInt8]?]] {
    guard case .rows(let answer) = try await ask(.query(text, parameters)) else { return [] }
    return answer.rows
  }

  public func execute(
    _ statement: SessionStatement, _ parameters: QueryParameters
  ) async throws(SessionFailure) -> Response {
    try await preparing([statement]) {
      .execute(
        id: statement.prepared.id, resultMetadataID: statement.prepared.resultMetadataID, parameters)
    }
  }

  /// - Parameters:
  ///   - statements: all that the batch is made of.
  ///   - batch: makes it, by the ids that they have then.
  public func execute(
    batchOf statements: [SessionStatement], _ batch: () -> BatchRequest
  ) async throws(SessionFailure) -> Response {
    try await preparing(statements) { .batch(batch()) }
  }

  /// A node that was restarted, or whose schema has changed, may not know what it has prepared.
  private func preparing(
    _ statements: [SessionStatement], _ request: () -> Request
  ) async throws(SessionFailure) -> Response {
    for _ in 0..<3 {
      do throws(SessionFailure) {
        return try await ask(request())
      } catch .refused(_, let error) where error.code == .unprepared {
        for statement in statements { statement.prepared = try await prepared(statement.text) }
      }
    }
    return try await ask(request())
  }
}

extension ErrorCode {
  /// Whether the same may be answered later.
  fileprivate var isPassing: Bool {
    switch self {
    case .unavailable, .overloaded, .isBootstrapping, .writeTimeout, .readTimeout, .readFailure, .writeFailure: true
    default: false
    }
  }
}
