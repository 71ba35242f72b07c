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

    public var rating: String? { ratings?.main }
    /// The fields of its own entry in the catalogue; empty if it is not rated.
    public var ratingMembers: [JSON.Member] { rating == nil ? [] : ratings?.members ?? [] }

    /// The title of an episode for which the library has none.
    static func placeholder(_ number: Int) -> String { "Episode \(number)" }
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

  /// By ID, the rating fields of the episodes that have their own.
  public var episodeRatings: [String: [JSON.Member]] {
    var ratings: [String: [JSON.Member]] = [:]
    for video in videos where video.episode?.rating != nil { ratings[id(of: video)] = video.episode?.ratingMembers }
    return ratings
  }

  /// What the catalogue is to hold.
  /// - Parameters:
  ///   - known: what it holds now; what the library does not say stays in any case.
  ///   - replaces: whether the library wins where both say something.
  public func merged(with known: JSON?, replaces: Bool) -> JSON {
    // An editor's rating is not overridden by the library's ratings by country.
    let isUnrated = known?["maturity_rating"] == nil
    let old = (known?.members ?? []).filter { member in
      member.key != "episodes" && member.value != .array([]) && !(isUnrated && member.value.members?.isEmpty == true)
    }
    let new = members + ratings.members(keeping: known?["ratings"]?.members ?? [])
    let episodes = mergedEpisodes(with: known?["episodes"]?.array ?? [], replaces: replaces)
    return .object(
      (replaces ? new.filled(from: old) : old.filled(from: new)) + [JSON.Member("episodes", .array(episodes))])
  }

  private func mergedEpisodes(with known: [JSON], replaces: Bool) -> [JSON] {
    func numbers(_ episode: JSON) -> [Int64] { ["season_number", "episode_number"].map { episode[$0]?.integer ?? 0 } }
    var episodes = Dictionary(known.map { (numbers($0), $0) }) { first, _ in first }
    for video in videos {
      guard let episode = video.episode, let new = json(ofEpisode: video) else { continue }
      guard let old = episodes[numbers(new)] else {
        episodes[numbers(new)] = new
        continue
      }
      guard replaces else { continue }
      let isNamed = episode.title != LibraryVideo.Episode.placeholder(episode.number)
      let given = (new.members ?? []).filter { isNamed || $0.key != "title" }
      // In the catalogue's order, so that an episode that stays the same compares equal.
      let updated = (old.members ?? []).map { member in given.first { $0.key == member.key } ?? member }
      episodes[numbers(new)] = .object(updated.filled(from: given))
    }
    return episodes.sorted { $0.key.lexicographicallyPrecedes($1.key) }.map(\.value)
  }
}

extension [JSON.Member] {
  /// These, and those of the others whose names they lack.
  func filled(from others: Self) -> Self { self + others.filter { other in !contains { $0.key == other.key } } }
}
