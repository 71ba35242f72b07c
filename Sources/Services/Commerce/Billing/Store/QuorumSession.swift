// Plain statements that any later one has to see, in whichever datacenter. Without a quorum they are refused.

import Sessions
import Web

/// Loop-bound.
public struct QuorumSession {
  private let session: Session

  public init(session: Session) { self.session = session }

  var strong: StrongSession { StrongSession(session: session) }

  @discardableResult
  func execute(_ text: String, _ values: [CQLValue], options: SessionOptions = SessionOptions())
    async throws(QueryFailure) -> Rows
  {
    var options = options
    options.consistency = .quorum
    return try await session.execute(text, values, options: options)
  }

  func scan<Page>(_ read: TableRead<Page>, pageRows: Int, take: (Page) async throws -> Void) async throws {
    let options = SessionOptions(consistency: .quorum)
    try await session.scan(read.statement.text, read.statement.values, options: options, pageRows: pageRows) {
      try await take(read.decode($0))
    }
  }
}
