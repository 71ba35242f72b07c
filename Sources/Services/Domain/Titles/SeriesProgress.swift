// One profile's position and watched mark in each episode of a series.

public struct SeriesProgress: Sendable {
  public struct Entry: Equatable, Sendable {
    /// 0 once the episode is finished.
    public var resumeMilliseconds: Int64 = 0
    /// It stays set while the episode is watched again.
    public var isWatched = false
    /// Microseconds since 1970.
    var timestamp = Int64.min
    /// When `isWatched` was last set or cleared.
    var markTimestamp = Int64.min
  }

  /// The series' bookmark, which is in the episode that was played last.
  public var bookmark: Bookmark?
  /// Microseconds since 1970.
  var bookmarkTimestamp: Int64 = 0
  var entries: [String: Entry] = [:]
  /// The episodes that were read; nil for all.
  var known: [String]?

  public init() {}

  public func covers(_ episodeID: String) -> Bool { known?.contains(episodeID) ?? true }

  public subscript(episodeID: String) -> Entry { entries[episodeID] ?? Entry() }

  /// Nil if the profile has not begun the seasons.
  public func latestRegular(in series: Title) -> Bookmark? {
    let begun = series.episodes.lazy.filter { !$0.isSpecial && entries[$0.id] != nil }
    return begun.max { self[$0.id].timestamp < self[$1.id].timestamp }.map { viewing(of: $0.id) }
  }

  /// The bookmark's episode may have been played on while it was in another series.
  mutating func updateBookmark() {
    if let id = bookmark?.episodeID, self[id].timestamp > bookmarkTimestamp { bookmark = viewing(of: id) }
  }

  private func viewing(of id: String) -> Bookmark {
    let position = self[id].resumeMilliseconds
    return Bookmark(episodeID: id, positionMilliseconds: position, isCompleted: position == 0 && self[id].isWatched)
  }

  mutating func add(_ viewing: Bookmark, isFinished: Bool, timestamp: Int64) {
    guard let id = viewing.episodeID else { return }
    let entry = Entry(
      resumeMilliseconds: isFinished ? 0 : viewing.positionMilliseconds, isWatched: isFinished, timestamp: timestamp,
      markTimestamp: isFinished ? timestamp : .min)
    merge(entry, as: id)
  }

  /// The newer position wins, and so does the newer mark.
  mutating func merge(_ other: Entry, as episodeID: String) {
    var entry = self[episodeID]
    if other.timestamp > entry.timestamp {
      entry.resumeMilliseconds = other.resumeMilliseconds
      entry.timestamp = other.timestamp
    }
    if other.markTimestamp > entry.markTimestamp {
      entry.isWatched = other.isWatched
      entry.markTimestamp = other.markTimestamp
    }
    entries[episodeID] = entry
  }
}
