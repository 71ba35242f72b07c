// Tells the nodes that remember an account's streams and plan when those change (`WatchedStreams`).
//
// A node registers before it reads the account, and a change looks for registrations after it is stored. All of that is
// at QUORUM, so either the node reads the change, or the change finds the node and leaves a notice in its inbox.

import Base
import Sessions
import Web
import World

/// Loop-bound.
public struct AccountWatchers {
  /// Registrations and notices are kept for twice as long.
  public static let maxWatch = Duration.seconds(300)
  private static let maxNotices = 2_000

  private let session: StrongSession
  private let clock: any Clock

  public init(session: StrongSession, clock: any Clock) {
    self.session = session
    self.clock = clock
  }

  /// - Returns: false if too few replicas are up.
  public func register(_ watcher: UUID, for userID: UUID) async throws(QueryFailure) -> Bool {
    let insert = "INSERT INTO marquee_strong.account_watchers (user_id, watcher) VALUES (?, ?)"
    return try await session.writeAtQuorum(SimpleStatement(insert, [.uuid(userID), .uuid(watcher)]))
  }

  func all(of userID: UUID) async throws(QueryFailure) -> [UUID] {
    let select = "SELECT watcher FROM marquee_strong.account_watchers WHERE user_id = ?"
    let rows = try await session.readCommitted(SimpleStatement(select, [.uuid(userID)]))
    return try rows.map { row throws(QueryFailure) in try row.required("watcher") }
  }

  /// - Throws: unless every watcher has its notice.
  public func notify(of userID: UUID) async throws(QueryFailure) {
    try await notify(try await all(of: userID), of: userID)
  }

  func notify(_ watchers: [UUID], of userID: UUID) async throws(QueryFailure) {
    for watcher in watchers {
      let notice = SimpleStatement(
        "INSERT INTO marquee_strong.account_notices (watcher, at, user_id) VALUES (?, ?, ?)",
        [.uuid(watcher), .timestamp(clock.wallSeconds * 1000), .uuid(userID)])
      try await session.write(notice, or: SimpleStatement(notice.text + " IF NOT EXISTS", notice.values))
    }
  }

  /// - Returns: nil if there are too many.
  public func changedAccounts(for watcher: UUID, sinceSeconds: Int64) async throws(QueryFailure) -> [UUID]? {
    let select = SimpleStatement(
      "SELECT user_id FROM marquee_strong.account_notices WHERE watcher = ? AND at >= ? LIMIT \(Self.maxNotices)",
      [.uuid(watcher), .timestamp(sinceSeconds * 1000)])
    let rows = try await session.readCommitted(select)
    guard rows.count < Self.maxNotices, rows.pagingState == nil else { return nil }
    return try rows.map { row throws(QueryFailure) in try row.required("user_id") }
  }

  public static let tables = [
    ServiceTable(
      "marquee_strong.account_watchers",
      "The nodes that renew an account's streams from memory. A node has a new ID here after each start.",
      """
      (user_id UUID, watcher UUID, PRIMARY KEY ((user_id), watcher)) WITH default_time_to_live = 600 AND
      gc_grace_seconds = 10800
      """),
    ServiceTable(
      "marquee_strong.account_notices",
      "For each of those nodes, the accounts whose streams or plan have changed.",
      """
      (watcher UUID, at TIMESTAMP, user_id UUID, PRIMARY KEY ((watcher), at, user_id)) WITH default_time_to_live = 600
      AND gc_grace_seconds = 10800
      """),
  ]
}
