// A film, a series, or an episode's own entry.

import Base
import HTTP
import Sessions
import Viewers
import Web

/// What a title is to viewers. A schedule is no event that somebody must bring about: it is live from its time on.
public enum PublicationState: String, CaseIterable, Sendable {
  case draft, live, withdrawn
}

public struct Title: Hashable, Sendable {
  public struct Translation: Hashable, Sendable {
    public var title: String
    public var synopsis: String?
    /// As the title's.
    public var artwork: [String: String] = [:]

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
  public var originalTitle: String?
  /// Further names that search finds it by.
  public var aliases: [String] = []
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
  /// For a scheduled episode: whether viewers see its name and date before then.
  public var isAnnounced = false
  /// An episode's state. Its `state` is then never live, so that it cannot pass for a film without its series'
  /// restrictions: not after it has left the series, and not on a node that has yet to learn of the series.
  public var episodeState: PublicationState?
  /// The series that lists it, or that did so last. Earlier releases and plain CQL do not set it.
  public var seriesID: String?
  /// When it was added as live, or last ceased to be a draft; since 1970.
  public var publishedAtMilliseconds: Int64?
  /// Set while its deletion can be undone; since 1970.
  public var deletedAtMilliseconds: Int64?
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

  public func isLive(atMilliseconds now: Int64) -> Bool {
    state == .live && (liveFromMilliseconds ?? .min) <= now && deletedAtMilliseconds == nil
  }

  /// Whether a viewer may still be playing it: a title that is withdrawn or deleted may be watched to its end.
  public func hasBeenLive(atMilliseconds now: Int64) -> Bool {
    state == .withdrawn || (state == .live && (liveFromMilliseconds ?? .min) <= now)
  }

  /// Since 1970; nil if it is not known.
  public var releaseMilliseconds: Int64? { liveFromMilliseconds ?? publishedAtMilliseconds }

  /// With the state that it has in a series.
  public var asEpisode: Title {
    var episode = self
    episode.state = episodeState ?? state
    episode.episodeState = nil
    return episode
  }

  /// In a language that it has, else as it is.
  public func text(in language: String?) -> Translation {
    let found = translations[language: language]
    var text = Translation(title: found?.title ?? title, synopsis: found?.synopsis ?? synopsis)
    text.artwork = found?.artwork.merging(artwork) { own, _ in own } ?? artwork
    return text
  }

  /// With the name, the synopsis and the artwork's URLs of a language.
  public func translated(into language: String?) -> Title {
    let text = text(in: language)
    var translated = self
    translated.title = text.title
    translated.synopsis = text.synopsis
    translated.artwork = text.artwork
    return translated
  }

  /// In the order in which a new viewer meets them: the specials of season 0 come last.
  var episodesFromStart: some Sequence<Episode> {
    [episodes.drop(while: \.isSpecial), episodes.prefix(while: \.isSpecial)].joined()
  }

  public var firstEpisode: Episode? { episodes.first { $0.season > 0 } ?? episodes.first }

  public func episode(_ id: String?) -> Episode? { episodes.first { $0.id == id } }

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
  /// The entry with exactly this ID. An episode has one only once editors have given it settings of its own.
  func entry(_ id: String) async throws -> Title?
  /// What is stored under exactly this ID, in one round trip.
  func stored(_ id: String, through session: AvailableSession) async throws -> StoredTitle
}
