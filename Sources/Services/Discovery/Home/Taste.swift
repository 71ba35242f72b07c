// What the store has of a profile. Its two halves are read side by side, each within a deadline: one that fails is
// taken as it was known, and where it was not, the page has popular titles in its rows' place.

import Base
import Sessions
import Titles
import Web
import World

struct Taste: Equatable {
  struct Watched: Equatable {
    var videoID: String
    var bookmark: Bookmark
    /// Since 1970.
    var atMilliseconds: Int64
    /// Where its latest rows in the history ended.
    var history: [Bookmark] = []
    /// Whether its rows in the history, if it has any, are older than those that were read.
    var isBeforeHistory = false

    /// As `Title.liking`; nil if it is no viewing. Only what the profile could play is in the history.
    func liking(of title: Title, _ shelf: Shelf) -> Float? {
      let isMarkedWatched = bookmark.episodeID != nil && bookmark.isCompleted && bookmark.positionMilliseconds == 0
      guard !history.isEmpty || isBeforeHistory || isMarkedWatched else { return nil }
      // Autoplay leaves the bookmark at the start of the episode after the one that was watched.
      if isBeforeHistory, title.episode(bookmark.episodeID)?.id != title.firstEpisode?.id { return 1 }
      return history.reduce(title.liking(by: bookmark, shelf)) { $0 ?? title.liking(by: $1, shelf) }
    }
  }

  /// Where a profile left the seasons of a series whose bookmark is in a special.
  struct Detour: Equatable {
    /// The bookmark's time. The history is searched again when it changes.
    var atMilliseconds: Int64
    /// Nil if the profile has not begun the seasons.
    var regular: Bookmark?
  }

  /// Half of it for a quorum, the rest for any replica.
  private static let patience = Duration.seconds(1)
  private static let historyRows = 20

  /// The latest first, each title once.
  private(set) var watched: [Watched] = []
  private(set) var marks = Marks()
  /// By video ID.
  private(set) var detours: [String: Detour] = [:]

  /// About.
  var byteCount: Int {
    watched.reduce(0) { $0 + 80 + $1.videoID.utf8.count + 32 * $1.history.count } + 128
      * (marks.list.count + marks.surplus.count + marks.markedCount + detours.count)
  }

  /// - Returns: whether both halves were read.
  mutating func read(_ profileID: UUID, _ session: AvailableSession, _ shelf: Shelf) async -> Bool {
    let bookmarks = ViewingTable.bookmarks(of: profileID, limit: 5000)
    // Other systems write only this table (Cluster/docs/cql.md, "Core tables").
    let history = ViewingTable.history(of: profileID, limit: Self.historyRows)
    let reads = [bookmarks.statement, history.statement] + Marks.reads(profileID)
    let found = await session.attempt(reads, within: Self.patience)
    if let first = found[0], let second = found[1],
      let read = try? Self.watched(bookmarks.decode(first), history: history.decode(second))
    {
      watched = Self.followingMovedEpisodes(read, shelf)
    }
    if let list = found[2], let rows = found[3], let read = try? Marks(list: list, marks: rows) { marks = read }
    return found.allSatisfy { $0 != nil }
  }

  /// Call it after `read`. It reads nothing unless a bookmark in a special has changed.
  /// - Returns: whether all that was needed was read.
  mutating func readDetours(_ profileID: UUID, _ session: AvailableSession, _ shelf: Shelf, spawner: Spawner) async
    -> Bool
  {
    var current: [String: Detour] = [:]
    var changed: [Title] = []
    for one in watched where one.bookmark.episodeID != nil {
      guard let title = shelf[one.videoID]?.card?.title, title.isInSpecial(one.bookmark) else { continue }
      let known = detours[one.videoID]
      current[one.videoID] = Detour(atMilliseconds: one.atMilliseconds, regular: known?.regular)
      if known?.atMilliseconds != one.atMilliseconds { changed.append(title) }
    }
    guard let found = try? await session.regularViewings(of: changed, profileID: profileID, spawner: spawner) else {
      return false
    }
    for title in changed { current[title.id]?.regular = found[title.id] }
    detours = current
    return true
  }

  /// Nil for a finished title, and for a special whose detour has not been read.
  func resumption(of one: Watched, in title: Title, _ shelf: Shelf, for viewer: Viewer) -> Resumption? {
    let detour = detours[one.videoID]
    let resumption = ViewingOrder(of: title, shelf, for: viewer).resumption(
      after: one.bookmark, regular: detour?.regular)
    let isGuess = detour == nil && title.isInSpecial(one.bookmark) && resumption?.episode?.isSpecial == false
    return isGuess ? nil : resumption
  }

  /// A bookmark in an episode that has moved also counts for its present series, unless that has a newer one.
  private static func followingMovedEpisodes(_ watched: [Watched], _ shelf: Shelf) -> [Watched] {
    var known: Set<String> = []
    return watched.flatMap { one -> [Watched] in
      let episodeID = one.bookmark.episodeID ?? one.videoID
      guard !episodeID.isEmpty, let seriesID = shelf.series(of: episodeID), seriesID != one.videoID else {
        return [one]
      }
      var moved = one
      moved.videoID = seriesID
      moved.bookmark.episodeID = episodeID
      return [moved, one]
    }.filter { known.insert($0.videoID).inserted }
  }

  private static func watched(_ bookmarks: [ViewingRow], history: [ViewingRow]) throws -> [Watched] {
    let rowsByTitle = try Dictionary(grouping: history) { try $0.videoID }
    let oldest = history.count < historyRows ? nil : try history.last?.atMilliseconds
    var (all, known): ([Watched], Set<String>) = ([], [])
    for row in bookmarks + history {
      let id = try row.videoID
      guard known.insert(id).inserted else { continue }
      var one = Watched(videoID: id, bookmark: try row.bookmark, atMilliseconds: try row.atMilliseconds)
      one.history = try rowsByTitle[id, default: []].map { try $0.bookmark }
      if let oldest { one.isBeforeHistory = one.history.isEmpty && one.atMilliseconds <= oldest }
      all.append(one)
    }
    return all.sorted { $0.atMilliseconds > $1.atMilliseconds }
  }
}
