// Tells the nodes that remember an account's streams and plan when those change (`RenewalCore`).
//
// A node has the stream's row name it before it reads the account. So a change either finds the node there and leaves a
// notice in its inbox, or the node reads the change.

import Base
import Sessions
import Web
import World

/// Loop-bound.
public struct AccountWatchers {
  /// How long a node trusts a read of the account. Notices are kept for twice as long.
  public static let maxWatch = Duration.seconds(300)
  private static let maxNotices = 2_000

  private let session: StrongSession
  private let clock: any Clock
  private let featureLevel: () -> FeatureLevel

  public init(session: StrongSession, clock: any Clock, featureLevel: @escaping () -> FeatureLevel) {
    self.session = session
    self.clock = clock
    self.featureLevel = featureLevel
  }

  /// Nodes of the last release do not notify the watchers that a stream names.
  public var isEnabled: Bool { featureLevel().allows(.heartbeatJournals) }

  /// For a change of plan.
  /// - Throws: unless every watcher has its notice.
  public func notifyAll(of userID: UUID) async throws(QueryFailure) {
    try await notify(try await session.readCommitted(AccountStore.watchers(of: userID)), of: userID)
  }

  /// Nodes of the last release register in a table of their own.
  private func lastReleaseWatchers(of userID: UUID) async throws(QueryFailure) -> [UUID] {
    guard !isEnabled else { return [] }
    let select = "SELECT watcher FROM marquee_strong.account_watchers WHERE user_id = ?"
    let rows = try await session.readCommitted(SimpleStatement(select, [.uuid(userID)]))
    return try rows.map { row throws(QueryFailure) in try row.required("watcher") }
  }

  func notify(_ watchers: [UUID], of userID: UUID) async throws(QueryFailure) {
    for watcher in Set(try await watchers + lastReleaseWatchers(of: userID)).sorted() {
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
      "The nodes of release 0.5.0 that renew an account's streams from memory. It is unused from feature level 6 on.",
      """
      (user_id UUID, watcher UUID, PRIMARY KEY ((user_id), watcher)) WITH default_time_to_live = 600 AND
      gc_grace_seconds = 10800
      """),
    ServiceTable(
      "marquee_strong.account_notices",
      "For each node that renews streams from memory, the accounts whose streams or plan have changed.",
      """
      (watcher UUID, at TIMESTAMP, user_id UUID, PRIMARY KEY ((watcher), at, user_id)) WITH default_time_to_live = 600
      AND gc_grace_seconds = 10800
      """),
  ]
}
