// The size of a title, which every edit and import is checked against.

import Base
import Titles
import Web

public enum TitleLimits {
  /// The limit for a title's `size`.
  public static let maxBytes = 1 << 20
  /// The limit for a request or an import's line. A series that release 0.5.0 stored can be this large.
  public static let maxTextBytes = 16 << 20

  /// The bytes of its JSON, without the short fields that say who may watch it and when. So a title at the limit can
  /// always be rated, scheduled, withdrawn and encoded.
  public static func size(of title: Title) -> Int {
    var measured = title
    measured.rating = nil
    measured.state = .live
    measured.liveFromMilliseconds = nil
    measured.isAnnounced = false
    measured.seriesID = nil
    measured.durationMilliseconds = nil
    measured.popularity = 0
    return measured.json.utf8.count
  }

  /// The same, but it skips the episodes that are as in `old`. An import may change a series once for each episode.
  static func size(of title: Title, replacing old: Title, ofSize oldSize: Int) -> Int {
    guard title.episodes.count == old.episodes.count else { return size(of: title) }
    var before = old
    var after = title
    let changed = title.episodes.indices.filter { title.episodes[$0] != old.episodes[$0] }
    before.episodes = changed.map { old.episodes[$0] }
    after.episodes = changed.map { title.episodes[$0] }
    return oldSize + size(of: after) - size(of: before)
  }

  /// A title that is already over the limit may stay as large as it is.
  static func check(_ title: Title, size: Int, oldSize: Int) throws(Problem) {
    guard title.episodes.count <= Title.maxEpisodes else {
      throw .badRequest("A series can have at most \(Title.maxEpisodes) episodes.", pointer: "/episodes")
    }
    guard size > max(maxBytes, oldSize) else { return }
    throw Problem(
      413, "title-too-large", "The title is too large",
      "With its episodes, translations and markers, \(title.id) would have \(size) bytes as JSON. The limit is 1 MiB"
        + " (\(maxBytes) bytes). Shorten its synopses, or continue in another series.")
  }
}
