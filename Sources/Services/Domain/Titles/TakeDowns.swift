// A running stream ends when its title is taken down, but not when a licence window closes.
//
// A node remembers which titles are not taken down, for as long as one shared version stays the same. It trusts a read
// of that version for a second. A take-down changes the version and outwaits that second before it is acknowledged.

import Base
import Sessions
import Web
import World

/// Loop-bound.
public final class TakeDowns {
  public static let table = ServiceTable(
    "marquee_strong.take_down_version",
    "One row, which changes after each take-down. Nodes then read the licences of running streams again.",
    "(id INT PRIMARY KEY, version BIGINT)")

  private static let maxVersionAge = Duration.seconds(1)
  private static let maxSharedAge = Duration.milliseconds(300)
  /// For a take-down that was interrupted or written by CQL, and that the shelf has missed too.
  private static let maxTitleAge = Duration.seconds(60)

  private struct Reading {
    var version: Int64
    var beganAt: Instant
  }

  private let session: StrongSession
  private let shelf: Shelf
  private let clock: any Clock
  private let isVersioned: () -> Bool
  private var latest: Reading?
  private var nextReadAt: Instant
  /// Each with the version that was known before its licence was read.
  private var allowed = BoundedCache<String, Reading>(capacity: 32_768)

  /// - Parameter isVersioned: whether every member changes the version at a take-down.
  public init(session: StrongSession, shelf: Shelf, clock: any Clock, isVersioned: @escaping () -> Bool) {
    self.session = session
    self.shelf = shelf
    self.clock = clock
    self.isVersioned = isVersioned
    nextReadAt = clock.now
  }

  /// Call it once a take-down is stored. When it returns, every node's `check` sees that.
  public static func announce(in session: StrongSession, world: World) async throws {
    let version = CQLValue.bigint(Int64(bitPattern: world.entropy.next()))
    do throws(QueryFailure) {
      _ = try await session.settle(
        "UPDATE marquee_strong.take_down_version SET version = ? WHERE id = 0 IF version != ?", [version, version])
    } catch  where error.saysSchemaIsMissing {
      // Until an upgrade has added the table, no node remembers anything.
      return
    }
    try await world.spawner.sleep(maxVersionAge * 1.1)
  }

  /// - Throws: `LicenceRefusal.takenDown` if the title or its series was taken down.
  public func check(_ videoID: String) async throws {
    let now = clock.exactNow
    if now >= nextReadAt { try await readVersion(at: now) }
    let version = latest.flatMap { now - $0.beganAt < Self.maxVersionAge ? $0.version : nil }
    for case let id? in [videoID, shelf.series(of: videoID)] {
      if let known = allowed.get(id), known.version == version, now - known.beganAt < Self.maxTitleAge,
        !shelf.isTakenDown(id)
      {
        continue
      }
      guard try await session.sharing(maxAge: .zero).readCommitted(LicenceTable.rights(of: id)).takeDown == nil else {
        allowed.remove(id)
        throw LicenceRefusal.takenDown
      }
      if let version { allowed.set(id, Reading(version: version, beganAt: now)) }
    }
  }

  /// The same by what this node and one replica know.
  public func checkLastKnown(_ videoID: String) async throws {
    for case let id? in [videoID, shelf.series(of: videoID)] {
      let rights = LicenceTable.rights(of: id)
      let stored = try rights.decode(await session.atOneReplica(rights.statement))
      if shelf.isTakenDown(id) || stored.takeDown != nil { throw LicenceRefusal.takenDown }
    }
  }

  /// Early enough for the other requests to go on with the last reading.
  private func readVersion(at now: Instant) async throws(QueryFailure) {
    let began = now - Self.maxSharedAge
    nextReadAt = began + Self.maxVersionAge * 0.8
    guard isVersioned() else { return }
    let select = SimpleStatement("SELECT version FROM marquee_strong.take_down_version WHERE id = 0")
    guard let rows = try await session.sharing(maxAge: Self.maxSharedAge).readCommittedIfCreated(select) else { return }
    latest = Reading(version: try rows.first?.optional("version") ?? 0, beganAt: began)
  }
}
