// A series has one bookmark, so playing a special overwrites the profile's position in the seasons. The viewing history
// still has that position.

import Base
import Sessions
import Web
import World

extension AvailableSession {
  /// Older viewings are not searched.
  private static let maxViewings = 5000

  /// - Parameter take: is given each page, the newest first, and says whether to go on.
  func scanHistory(of profileID: UUID, spawner: Spawner, take: ([ViewingRow]) throws -> Bool) async throws {
    try await scan(ViewingTable.history(of: profileID, limit: Self.maxViewings), pageRows: 250, spawner: spawner) {
      try take($0)
    }
  }

  /// A profile's latest viewing of a regular episode in each of these series that has one, by the series' ID.
  public func regularViewings(
    of series: [Title], profileID: UUID, spawner: Spawner
  ) async throws -> [String: Bookmark] {
    var wanted = Dictionary(series.map { ($0.id, $0) }) { first, _ in first }
    var found: [String: Bookmark] = [:]
    guard !wanted.isEmpty else { return found }
    try await scanHistory(of: profileID, spawner: spawner) { rows in
      for row in rows {
        guard let title = wanted[try row.videoID] else { continue }
        let viewing = try row.bookmark
        guard title.episode(viewing.episodeID)?.isSpecial == false else { continue }
        found[title.id] = viewing
        wanted[title.id] = nil
      }
      return !wanted.isEmpty
    }
    return found
  }
}
