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
  private let follower: TableFollower<Int64>
  /// Each with the version that was known before its licence was read.
  private var allowed = BoundedCache<String, Reading>(capacity: 32_768)

  /// - Parameter isVersioned: whether the version may be trusted, which it is not while this node's clock is wrong.
  public init(session: StrongSession, shelf: Shelf, clock: any Clock, isVersioned: @escaping () -> Bool) {
    self.session = session
    self.shelf = shelf
    self.clock = clock
    self.isVersioned = isVersioned
    follower = TableFollower(maxAge: Self.maxVersionAge, clock: clock)
  }

  /// Call it once a take-down is stored. When it returns, every node's `check` sees that.
  public static func announce(in session: StrongSession, world: World) async throws {
    let version = CQLValue.bigint(Int64(bitPattern: world.entropy.next()))
    _ = try await session.settle(
      "UPDATE marquee_strong.take_down_version SET version = ? WHERE id = 0 IF version != ?", [version, version])
    try await world.spawner.sleep(maxVersionAge * 1.1)
  }

  /// - Throws: `LicenceRefusal.takenDown` if the title or its series was taken down.
  public func check(_ videoID: String) async throws {
    let now = clock.now
    if follower.isDue { try await follower.refresh(sharedAge: Self.maxSharedAge, readVersion) }
    let version = follower.current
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

  private func readVersion(sharedAge: Duration) async throws -> Int64? {
    let select = SimpleStatement("SELECT version FROM marquee_strong.take_down_version WHERE id = 0")
    guard isVersioned() else { return nil }
    return try await session.sharing(maxAge: sharedAge).readCommitted(select).first?.optional("version") ?? 0
  }
}
