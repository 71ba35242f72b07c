// Which background jobs operators have paused. A pause holds on every node, and through restarts.

import Base
import Sessions
import World

/// Loop-bound.
final class JobPauses {
  static let table = ServiceTable(
    "marquee.paused_jobs", "The background jobs that operators have paused, in one partition (scope is 'all').",
    "(scope TEXT, name TEXT, PRIMARY KEY ((scope), name))")
  /// A node reuses its own read for the first, and that read may be as old as the second.
  private static let maxAge = Duration.seconds(2)
  private static let maxSharedAge = Duration.seconds(1)

  private let session: AvailableSession?
  private let clock: any Clock
  private var known: (names: Set<String>, at: Instant)?

  init(session: AvailableSession?, clock: any Clock) {
    self.session = session
    self.clock = clock
  }

  /// As the last read found them.
  var lastKnown: Set<String> { known?.names ?? [] }

  func isPaused(_ name: String) async throws(QueryFailure) -> Bool {
    if let known, clock.now - known.at < Self.maxAge { return known.names.contains(name) }
    return try await read(maxAge: Self.maxSharedAge).contains(name)
  }

  func read(maxAge: Duration = .zero) async throws(QueryFailure) -> Set<String> {
    guard let session = session?.sharing(maxAge: maxAge) else { return [] }
    let began = clock.now
    var names: Set<String> = []
    do {
      let rows = try await session.execute("SELECT name FROM marquee.paused_jobs WHERE scope = 'all'")
      for row in rows { names.insert(try row.required("name")) }
    } catch {
      // During an upgrade the table may not exist yet.
      guard error.saysSchemaIsMissing else { throw error }
    }
    known = (names, began)
    return names
  }

  /// Needs a quorum, so that every quorum sees it afterwards.
  func set(_ name: String, isPaused: Bool) async throws(QueryFailure) {
    let text =
      isPaused
      ? "INSERT INTO marquee.paused_jobs (scope, name) VALUES ('all', ?) IF NOT EXISTS"
      : "DELETE FROM marquee.paused_jobs WHERE scope = 'all' AND name = ? IF EXISTS"
    _ = try await session?.strong.settle(text, [.text(name)])
    _ = try await read()
  }
}
