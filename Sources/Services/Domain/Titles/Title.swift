// A film or a series.

import Base
import HTTP
import Viewers

/// What a title is to viewers. A schedule is no event that somebody must bring about: it is live from its time on.
public enum PublicationState: String, CaseIterable, Sendable {
  case draft, live, withdrawn
}

public struct Title: Hashable, Sendable {
  public struct Translation: Hashable, Sendable {
    public var title: String
    public var synopsis: String?

    public init(title: String, synopsis: String?) {
      self.title = title
      self.synopsis = synopsis
    }
  }

  public struct Episode: Hashable, Sendable {
    public var season: Int64
    public var number: Int64
    /// What is played.
    public var id: String
    public var title: String
    public var synopsis: String?
    public var durationMilliseconds: Int64?

    public init(season: Int64, number: Int64, id: String, title: String) {
      (self.season, self.number, self.id, self.title) = (season, number, id, title)
    }

    /// Such as `S4:E5`.
    public var label: String { "S\(season):E\(number)" }
    public var isSpecial: Bool { season == 0 }
  }

  public static let types = ["movie", "series"]
  public static let maxIDBytes = 128

  public var id: String
  public var title: String
  public var type = "movie"
  public var year: Int64?
  /// Where no territory has another.
  public var rating: String?
  /// In order, as the store's set has them.
  public var genres: [String] = []
  public var cast: [String] = []
  public var directors: [String] = []
  /// The video ID of another encode.
  public var trailerID: String?
  /// Where none of `otherLicensors` applies.
  public var licensor: String?
  public var otherLicensors: [LicensorTerm] = []
  public var synopsis: String?
  public var durationMilliseconds: Int64?
  /// Addresses by kind, such as `poster`.
  public var artwork: [String: String] = [:]
  /// How much it is watched, beside the most watched title, as editors say: 0 to 1000.
  public var popularity: Int64 = 0
  public var state = PublicationState.live
  /// Since 1970; nil: at once.
  public var liveFromMilliseconds: Int64?
  /// By language (BCP 47).
  public var translations: [String: Translation] = [:]
  /// By territory (ISO 3166).
  public var ratings: [String: String] = [:]
  public var markers: [Marker] = []
  /// A series' alone, in order.
  public var episodes: [Episode] = []

  public init(id: String, title: String) {
    self.id = id
    self.title = title
  }

  public var isSeries: Bool { type == "series" }

  /// The cast, then the directors who are not in it.
  public var people: [String] { cast + directors.filter { !cast.contains($0) } }

  /// Its address: the editors', or the one at which nodes have a poster for every title.
  public var poster: String { artwork["poster"] ?? "/api/v1/titles/\(id.percentEncoded)/poster" }

  public func isLive(atMilliseconds now: Int64) -> Bool { state == .live && (liveFromMilliseconds ?? .min) <= now }

  /// Whether somebody may be playing it: what is withdrawn may be seen to its end.
  public func hasBeenLive(atMilliseconds now: Int64) -> Bool { state == .withdrawn || isLive(atMilliseconds: now) }

  /// Whether its rating admits the viewer in each country in which he may be.
  public func suits(_ viewer: Viewer) -> Bool {
    guard !viewer.countries.isEmpty else { return Maturity(rating: rating) <= viewer.maturity }
    return viewer.countries.allSatisfy { country in
      guard let own = ratings[country], !own.allSatisfy(\.isWhitespace) else {
        return Maturity(rating: rating) <= viewer.maturity
      }
      return Maturity(rating: own, country: country) <= viewer.maturity
    }
  }

  /// In a language that it has, else as it is.
  public func text(in language: String?) -> Translation {
    let found = language.flatMap { translations[$0] ?? translations[String($0.prefix { $0 != "-" })] }
    return Translation(title: found?.title ?? title, synopsis: found?.synopsis ?? synopsis)
  }

  /// Season 0 has the specials, with which nobody begins.
  public var firstEpisode: Episode? { episodes.first { $0.season > 0 } ?? episodes.first }

  public func episode(_ id: String?) -> Episode? { episodes.first { $0.id == id } }

  /// The next special after a special, the next regular episode after a regular one; nil after the last.
  func episode(after episode: Episode) -> Episode? {
    let next = episodes.drop { $0.id != episode.id }.dropFirst().first
    return next.flatMap { $0.isSpecial == episode.isSpecial ? $0 : nil }
  }

  /// An episode's own, and of the other kinds the whole title's.
  public func markers(of episodeID: String?) -> [Marker] {
    let own = markers.filter { $0.episodeID == episodeID }
    return own + markers.filter { marker in marker.episodeID == nil && !own.contains { $0.kind == marker.kind } }
  }
}

/// Asks the store what an id belongs to: an episode's series, else the title itself; nil where there is none. `Node`
/// knows who answers.
public protocol TitleSource: AnyObject {
  func title(holding id: String) async throws -> Title?
}
