// A running stream ends when its title is taken down, but not when a licence window closes.

import Query
import Web

/// Loop-bound.
public struct TakeDowns {
  private let session: StrongSession
  private let shelf: Shelf

  public init(session: StrongSession, shelf: Shelf) {
    self.session = session
    self.shelf = shelf
  }

  /// - Throws: `LicenceRefusal.takenDown` if the title or its series was taken down.
  public func check(_ videoID: String) async throws {
    for id in [videoID, shelf.series(of: videoID)].compactMap(\.self) {
      let rights = try await session.readCommitted(LicenceTable.rights(of: id))
      if rights.takeDown != nil { throw LicenceRefusal.takenDown }
    }
  }
}
