// A film or a series as it was found in a library, in the catalogue's terms.

import Base

/// A film or an episode.
public struct LibraryVideo {
  public struct Episode {
    public let season: Int
    public let number: Int
    public let title: String
    let synopsis: String?
    let ratings: NFORatings?
    /// The path of its image.
    public let thumbnail: String?
  }

  public let path: String
  public let subtitles: [LibrarySubtitles]
  /// Nil for a film.
  public let episode: Episode?
}

public struct LibraryTitle {
  public var id: String
  /// The file or folder that its problems are reported for.
  public let path: String
  /// Paths by kind.
  public let artwork: [String: String]
  public var videos: [LibraryVideo] = []
  var ratings: NFORatings
  private let type: String
  /// The file or folder name that the id is made from.
  private let name: String
  private let members: [JSON.Member]

  init(_ name: TitleName, type: String, path: String, nfo: NFO?, artwork: [String: String]) {
    id = name.id(type: type)
    self.path = path
    self.artwork = artwork
    ratings = nfo?.ratings ?? NFORatings()
    self.type = type
    self.name = name.source
    members = (nfo ?? NFO()).members(or: name) + [JSON.Member("type", .string(type))]
  }

  /// The id that an earlier release gave it, if that was another.
  var formerID: String? { TitleName.formerID(of: name, type: type).flatMap { $0 == id ? nil : $0 } }

  public func id(of video: LibraryVideo) -> String { video.episode.map { "\(id)-s\($0.season)e\($0.number)" } ?? id }

  private func json(ofEpisode video: LibraryVideo) -> JSON? {
    guard let episode = video.episode else { return nil }
    return .present([
      "season_number": .integer(Int64(episode.season)), "episode_number": .integer(Int64(episode.number)),
      "episode_id": .string(id(of: video)), "title": .string(episode.title),
      "synopsis": episode.synopsis.map(JSON.string),
    ])
  }

  /// What the catalogue is to hold.
  /// - Parameters:
  ///   - known: what it holds now; what the library does not say stays in any case.
  ///   - replaces: whether the library wins where both say something.
  public func merged(with known: JSON?, replaces: Bool) -> JSON {
    func union<Item, Key: Hashable>(_ old: [Item], _ new: [Item], by key: (Item) -> Key) -> [Item] {
      var seen: Set<Key> = []
      return (replaces ? new + old : old + new).filter { seen.insert(key($0)).inserted }
    }
    func numbers(_ episode: JSON) -> [Int64] { ["season_number", "episode_number"].map { episode[$0]?.integer ?? 0 } }
    let episodes = union(known?["episodes"]?.array ?? [], videos.compactMap(json(ofEpisode:)), by: numbers)
      .sorted { numbers($0).lexicographicallyPrecedes(numbers($1)) }
    // An editor's rating is not overridden by the library's ratings by country.
    let isUnrated = known?["maturity_rating"] == nil
    let old = (known?.members ?? []).filter { member in
      member.key != "episodes" && member.value != .array([]) && !(isUnrated && member.value.members?.isEmpty == true)
    }
    let merged = JSON.object(union(old, members + ratings.members, by: \.key))
    let raised = ratings(of: merged, raisedByEpisodesNotIn: known)
    let kept = (merged.members ?? []).filter { member in !raised.contains { $0.key == member.key } }
    return .object(kept + raised + [JSON.Member("episodes", .array(episodes))])
  }

  /// A new episode must not reach profiles that its own rating excludes. Empty if no rating changes.
  private func ratings(of title: JSON, raisedByEpisodesNotIn known: JSON?) -> [JSON.Member] {
    guard let knownEpisodes = known?["episodes"]?.array else { return [] }
    let knownIDs = Set(knownEpisodes.compactMap { $0["episode_id"]?.string })
    let before = NFORatings(title: title)
    var raised = before
    for video in videos where !knownIDs.contains(id(of: video)) {
      if let own = video.episode?.ratings { _ = raised.raise(to: own) }
    }
    guard raised != before else { return [] }
    return raised.members + (raised.byCountry.isEmpty ? [JSON.Member("ratings", .object([]))] : [])
  }
}
