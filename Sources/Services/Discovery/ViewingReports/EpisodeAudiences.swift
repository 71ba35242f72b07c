// Counts how far profiles got in each episode, from the viewing history.

import Base
import Sessions
import Titles
import Web
import World

struct EpisodeAudiences {
  struct Counts {
    var completions = 0
    /// Those that also began the next episode.
    var continued = 0
    /// By step, the profiles that got no further and did not finish.
    var left = [Int](repeating: 0, count: EpisodeAudiences.steps)

    var viewers: Int { left.reduce(completions, +) }
  }

  /// The equal parts of an episode.
  static let steps = 20

  private(set) var episodes: [String: Counts] = [:]
  /// By series, the profiles that began any episode.
  private(set) var viewers: [String: Int] = [:]

  static func count(_ session: AvailableSession, _ shelf: Shelf, spawner: Spawner, progress: (Int) -> Void)
    async throws -> EpisodeAudiences
  {
    guard shelf.isWhole else { throw Shelf.notReady }
    var audiences = EpisodeAudiences()
    // A profile's rows are adjacent.
    var profileID: UUID?
    var furthest: [String: Bookmark] = [:]
    try await session.needingQuorum.scan(ViewingTable.allHistory, pageRows: 200, spawner: spawner) { rows in
      for row in rows {
        if try row.profileID != profileID {
          audiences.add(furthest, shelf)
          furthest = [:]
          profileID = try row.profileID
        }
        var viewing = try row.bookmark
        let id = try viewing.episodeID ?? row.videoID
        // Autoplay leaves a row at the start of an episode.
        guard viewing.isCompleted || viewing.positionMilliseconds > 0, shelf.series(of: id) != nil else { continue }
        viewing.episodeID = id
        viewing.isCompleted = viewing.isCompleted || furthest[id]?.isCompleted == true
        viewing.positionMilliseconds = max(viewing.positionMilliseconds, furthest[id]?.positionMilliseconds ?? 0)
        furthest[id] = viewing
      }
      progress(rows.count)
      return true
    }
    audiences.add(furthest, shelf)
    return audiences
  }

  /// - Parameter furthest: one profile's, by episode.
  private mutating func add(_ furthest: [String: Bookmark], _ shelf: Shelf) {
    for seriesID in Set(furthest.keys.compactMap(shelf.series(of:))) {
      guard let series = shelf[seriesID]?.card?.title else { continue }
      viewers[seriesID, default: 0] += 1
      for (index, episode) in series.episodes.enumerated() {
        guard let viewing = furthest[episode.id] else { continue }
        if let progress = series.progress(at: viewing, shelf) {
          episodes[episode.id, default: Counts()].left[min(Int(progress * Double(Self.steps)), Self.steps - 1)] += 1
        } else {
          episodes[episode.id, default: Counts()].completions += 1
        }
        if let next = series.episodes[(index + 1)...].first, furthest[next.id] != nil {
          episodes[episode.id, default: Counts()].continued += 1
        }
      }
    }
  }
}
