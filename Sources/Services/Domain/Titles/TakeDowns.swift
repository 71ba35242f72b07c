// A running stream ends when its title is taken down, but not when a licence window closes.

import Base
import Sessions
import Web
import World

/// Loop-bound.
public final class TakeDowns {
  private static let maxCacheBytes: Int64 = 8 << 20
  private static let entryBytes = 256

  private let session: StrongSession
  private let shelf: Shelf
  /// Whether a title is taken down. Only those that are not are cached.
  private let cache: VersionedCache<Bool>

  public init(session: StrongSession, shelf: Shelf, version: CatalogVersion, world: World) {
    self.session = session
    self.shelf = shelf
    cache = VersionedCache(version: version, maxBytes: Self.maxCacheBytes, world: world)
  }

  /// - Throws: `LicenceRefusal.takenDown` if the title or its series was taken down.
  public func check(_ videoID: String) async throws {
    for case let id? in [videoID, shelf.series(of: videoID)] {
      let isTakenDown = try await cache.value(of: id) {
        let isTakenDown =
          try await self.session.sharing(maxAge: .zero).readCommitted(LicenceTable.rights(of: id)).takeDown != nil
        return (isTakenDown, isTakenDown ? nil : Self.entryBytes)
      }
      if isTakenDown { throw LicenceRefusal.takenDown }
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
}
