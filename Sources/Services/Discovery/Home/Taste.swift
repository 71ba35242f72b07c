// What the store has of a profile. Its two halves are read side by side, each within a deadline: one that fails is
// taken as it was known, and where it was not, the page has popular titles in its rows' place. After a change,
// only the titles that `ProfileChanges` names are read again.

import Base
import Sessions
import Titles
import Viewers
import Web
import World

struct Taste: Equatable {
  struct Watched: Equatable {
    var videoID: String
    var bookmark: Bookmark
    /// Since 1970.
    var atMilliseconds: Int64
    /// On the shelf; nil if it was not there when this was read.
    var number: Int?
    /// The title under which its rows in the history are stored, if that is another.
    var formerID: String?

    /// Nothing on the shelf can put it into Continue Watching.
    var isFinishedFilm: Bool { bookmark.isCompleted && bookmark.episodeID == nil }

    init(_ viewing: Viewing, _ shelf: Shelf) {
      videoID = viewing.videoID
      bookmark = viewing.bookmark
      atMilliseconds = viewing.atMilliseconds
      number = shelf.number(of: videoID)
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
  private static let earliestRows = 2
  private static let maxBookmarks = 5000
  /// For more, reading everything is as cheap.
  private static let maxUpdatedTitles = 16

  /// The latest first, each title once.
  private(set) var watched: [Watched] = []
  private(set) var marks = Marks()
  var passed = PassedTitles()
  /// By video ID.
  private(set) var detours: [String: Detour] = [:]

  /// The latest first.
  private var bookmarks: [Watched] = []
  /// The latest row of each title that the history has without a bookmark, the latest first.
  private var unbookmarked: [Watched] = []
  /// Where each title's rows among the latest of the history ended.
  private var history: [String: [Bookmark]] = [:]
  /// The start of the oldest of those rows; nil if they are the whole history.
  private var historyStartMilliseconds: Int64?

  /// About.
  var byteCount: Int {
    128 * (watched.count + bookmarks.count + unbookmarked.count + history.count + detours.count) + marks.byteCount
      + passed.byteCount
  }

  // MARK: Reading

  /// - Returns: whether both halves were read.
  mutating func read(_ profileID: UUID, _ session: AvailableSession, _ shelf: Shelf) async -> Bool {
    let list = ListRows.all(of: profileID)
    let marked = Marks.all(of: profileID)
    let impressions = ImpressionTable.latest(of: profileID)
    let reads = [
      ViewingTable.bookmarks(of: profileID, limit: Self.maxBookmarks).statement, Self.latestHistory(of: profileID),
      list.statement, marked.statement, ViewingTable.earliestHistory(of: profileID, limit: Self.earliestRows).statement,
      impressions.statement,
    ]
    let found = await session.attempt(reads, within: Self.patience)
    var hasHistory = false
    if let all = try? found[0].map(Viewing.all), let latest = try? found[1].map(Viewing.all) {
      bookmarks = Self.latestFirst(all).map { Watched(all[$0], shelf) }
      if let earliest = try? found[4].map(Viewing.all) {
        let ends = latest.count < Self.historyRows ? [] : latest + earliest
        hasHistory = await readUnbookmarked(ifAmong: ends, of: profileID, session, shelf)
      }
      combineBookmarks(with: latest, shelf)
    }
    if let rows = try? found[2].map(list.decode), let all = try? found[3].map(marked.decode) {
      marks = Marks(rows, all)
    }
    // A page does without them.
    if let reports = try? found[5].map(impressions.decode) { passed = PassedTitles(reports, shelf) }
    return hasHistory && found[2] != nil && found[3] != nil
  }

  /// Another system's rows have no bookmarks. They are the newest of the history or, after a move, its oldest. Only if
  /// one of those lacks a bookmark is the whole history worth reading.
  /// - Returns: false if that read failed.
  private mutating func readUnbookmarked(
    ifAmong ends: [Viewing], of profileID: UUID, _ session: AvailableSession, _ shelf: Shelf
  ) async -> Bool {
    guard !lackingBookmarks(among: ends).isEmpty else {
      unbookmarked = []
      return true
    }
    let read = ViewingTable.history(of: profileID, limit: Self.maxBookmarks).statement
    guard let rows = try? await session.attempt([read], within: Self.patience)[0].map(Viewing.all) else { return false }
    var lacking = lackingBookmarks(among: rows)
    unbookmarked = rows.filter { lacking.remove($0.videoID) != nil }.map { Watched($0, shelf) }
    return true
  }

  private func lackingBookmarks(among viewings: [Viewing]) -> Set<String> {
    var lacking = Set(viewings.map(\.videoID))
    // From both ends, where most of them are.
    for index in 0..<(bookmarks.count + 1) / 2 {
      if lacking.isEmpty { break }
      lacking.remove(bookmarks[index].videoID)
      lacking.remove(bookmarks[bookmarks.count - 1 - index].videoID)
    }
    return lacking
  }

  /// Rereads what has changed since an epoch, at which this was complete.
  /// - Returns: false if the profile must be read whole.
  mutating func update(_ profile: Profile, since epoch: ProfileEpoch, _ session: AvailableSession, _ shelf: Shelf) async
    -> Bool
  {
    let changes = await ProfileChanges.read(
      from: epoch, to: profile.epoch, of: profile.id, session, within: Self.patience)
    guard let changes, changes.count <= Self.maxUpdatedTitles else { return false }
    let viewed = changes.filter { $0.kind == .viewing }.map(\.videoID)
    let marked = changes.filter { $0.kind != .viewing }.map { Marks.mark(of: $0.videoID, profileID: profile.id) }
    let list = changes.contains { $0.kind == .list } ? ListRows.newest(of: profile.id) : nil
    var reads = marked.map(\.statement)
    if let list { reads.append(list.statement) }
    if !viewed.isEmpty {
      reads += [ViewingTable.bookmarks(of: profile.id, in: viewed).statement, Self.latestHistory(of: profile.id)]
    }
    let found = await session.attempt(reads, within: Self.patience).compactMap(\.self)
    guard found.count == reads.count else { return false }
    do {
      let newest = try list?.decode(found[marked.count])
      guard let updated = marks.updated(with: try zip(marked, found).map { try $0.decode($1) }, newest: newest) else {
        return false
      }
      marks = updated
      if !viewed.isEmpty {
        replaceBookmarks(of: viewed, with: try Viewing.all(in: found[found.count - 2]), shelf)
        combineBookmarks(with: try Viewing.all(in: found[found.count - 1]), shelf)
      }
      return true
    } catch { return false }
  }

  /// Other systems write only this table (Cluster/docs/cql.md, "Core tables").
  private static func latestHistory(of profileID: UUID) -> SimpleStatement {
    ViewingTable.history(of: profileID, limit: historyRows).statement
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

  // MARK: Looking

  /// As `Title.liking`; nil if it is no viewing. Only what the profile could play is in the history.
  func liking(of one: Watched, in title: Title, _ shelf: Shelf) -> Float? {
    let rows = history[one.formerID ?? one.videoID] ?? []
    let isBeforeHistory = rows.isEmpty && isOld(one)
    let bookmark = one.bookmark
    let isMarkedWatched = bookmark.episodeID != nil && bookmark.isCompleted && bookmark.positionMilliseconds == 0
    guard !rows.isEmpty || isBeforeHistory || isMarkedWatched else { return nil }
    // Autoplay leaves the bookmark at the start of the episode after the one that was watched.
    if isBeforeHistory, title.episode(bookmark.episodeID)?.id != title.firstEpisode?.id { return 1 }
    return rows.reduce(title.liking(by: bookmark, shelf)) { $0 ?? title.liking(by: $1, shelf) }
  }

  /// Whether it has a `liking` whatever its title says.
  func isCertainViewing(_ one: Watched) -> Bool { isOld(one) && ViewingRule.isRealPart(one.bookmark, of: nil) }

  /// Whether its rows in the history may be older than those that were read.
  private func isOld(_ one: Watched) -> Bool { historyStartMilliseconds.map { one.atMilliseconds <= $0 } ?? false }

  /// Nil for a finished title, and for a special whose detour has not been read.
  func resumption(of one: Watched, in title: Title, _ shelf: Shelf, for viewer: Viewer) -> Resumption? {
    let detour = detours[one.videoID]
    let resumption = ViewingOrder(of: title, shelf, for: viewer).resumption(
      after: one.bookmark, regular: detour?.regular)
    let isGuess = detour == nil && title.isInSpecial(one.bookmark) && resumption?.episode?.isSpecial == false
    return isGuess ? nil : resumption
  }

  // MARK: Combining

  /// The indices, which are cheaper to move than the viewings.
  private static func latestFirst(_ viewings: [Viewing]) -> [Int] {
    let times = viewings.map(\.atMilliseconds)
    return times.indices.sorted { times[$0] > times[$1] }
  }

  private static func insert(_ one: Watched, into all: inout [Watched]) {
    all.insert(one, at: all.firstIndex { $0.atMilliseconds < one.atMilliseconds } ?? all.count)
  }

  private mutating func replaceBookmarks(of videoIDs: [String], with current: [Viewing], _ shelf: Shelf) {
    for id in videoIDs {
      if let index = bookmarks.firstIndex(where: { $0.videoID == id }) { bookmarks.remove(at: index) }
    }
    unbookmarked.removeAll { videoIDs.contains($0.videoID) }
    for viewing in current { Self.insert(Watched(viewing, shelf), into: &bookmarks) }
  }

  /// - Parameter latest: the newest rows of the history. They replace missing bookmarks.
  private mutating func combineBookmarks(with latest: [Viewing], _ shelf: Shelf) {
    history = Dictionary(grouping: latest, by: \.videoID).mapValues { $0.map(\.bookmark) }
    historyStartMilliseconds = latest.count < Self.historyRows ? nil : latest.last?.atMilliseconds
    var lacking = lackingBookmarks(among: latest)
    watched = bookmarks
    if !unbookmarked.isEmpty {
      watched += unbookmarked.filter { history[$0.videoID] == nil }
      watched.sort { $0.atMilliseconds > $1.atMilliseconds }
    }
    for viewing in latest where lacking.remove(viewing.videoID) != nil {
      Self.insert(Watched(viewing, shelf), into: &watched)
    }
    followMovedEpisodes(shelf)
  }

  /// A bookmark in an episode that has moved also counts for its present series, unless that has a newer one.
  private mutating func followMovedEpisodes(_ shelf: Shelf) {
    let storedCount = watched.count
    for index in watched.indices.reversed() {
      var played = watched[index].number
      if let id = watched[index].bookmark.episodeID { played = id.isEmpty ? nil : shelf.number(of: id) }
      guard let number = played, let series = shelf.series(ofSlot: number),
        series != watched[index].number
      else { continue }
      var moved = watched[index]
      moved.formerID = moved.videoID
      moved.bookmark.episodeID = shelf.slots[number].id
      moved.videoID = shelf.slots[series].id
      moved.number = series
      watched.insert(moved, at: index)
    }
    guard watched.count > storedCount else { return }
    var known: Set<String> = []
    watched = watched.filter { known.insert($0.videoID).inserted }
  }
}
