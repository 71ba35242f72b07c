// Plain statements that any later one has to see, in whichever datacenter. Without a quorum they are refused.

import Query

/// Loop-bound.
public struct QuorumSession {
  private let session: Session
  private let isAlone: () -> Bool

  /// - Parameter isAlone: whether this node is the whole cluster, whose one replica then knows all that a quorum would.
  public init(session: Session, isAlone: @escaping () -> Bool = { false }) {
    (self.session, self.isAlone) = (session, isAlone)
  }

  var strong: StrongSession { StrongSession(session: session) }

  @discardableResult
  func execute(_ text: String, _ values: [CQLValue], options: SessionOptions = SessionOptions())
    async throws(QueryFailure) -> Rows
  {
    var options = options
    options.consistency = isAlone() ? .one : .quorum
    return try await session.execute(text, values, options: options)
  }
}
