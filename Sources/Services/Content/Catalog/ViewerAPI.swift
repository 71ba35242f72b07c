// The JSON of the viewers' catalogue routes.

import Branding
import Search
import Titles
import Web

struct SearchPage: APIObject {
  /// For speed, `SearchRequests` writes these straight from the titles' cards.
  struct Hit: APIObject {
    static var blank: Self { Self() }
    var videoID = ""
    var title = ""
    var type = ""
    var localTitle: String?
    var year: Int?
    var poster = ""
    var isAvailable = false
    var hasNewEpisode: Bool?
    var matchedEpisode: MatchedEpisode?
    var highlights: [Highlight] = []

    mutating func list(_ field: inout APIFields) {
      field("video_id", &videoID)
      field("id", &videoID, "The same, as in other lists.")
      field("title", &title, "In the request's language.")
      field("type", &type, kind: .oneOf(Title.types))
      field("local_title", &localTitle, "The same, if that is a translation.")
      field("release_year", &year)
      field("poster", &poster, "The poster's URL.")
      field("artwork", &poster, "The same, as in other lists.")
      field("is_available", &isAvailable, "Whether the title can be played yet.")
      field(Shelf.newEpisodeKey, &hasNewEpisode, Shelf.newEpisodeNote)
      field("matched_episode", &matchedEpisode, "Set if the series was found by this episode's name.")
      field("highlights", &highlights, "The parts of the title that match the query, as UTF-8 byte offsets.")
    }
  }

  struct MatchedEpisode: APIObject {
    static var blank: Self { Self() }
    var episode = Title.Episode.blank
    var isAvailable = false

    mutating func list(_ field: inout APIFields) {
      episode.list(&field)
      field("is_available", &isAvailable, "Whether this profile may play it now.")
    }
  }

  struct Highlight: APIObject {
    static var blank: Self { Self() }
    var start = 0
    var end = 0

    mutating func list(_ field: inout APIFields) {
      field("start", &start)
      field("end", &end)
    }
  }

  static var blank: Self { Self() }
  var titles: [Hit] = []
  var facets: Facets?
  var correction: String?
  var isPartial: Bool?
  var nextCursor: String?

  mutating func list(_ field: inout APIFields) {
    field("titles", &titles)
    listAfterTitles(&field)
  }

  mutating func listAfterTitles(_ field: inout APIFields) {
    field("facets", &facets)
    field("did_you_mean", &correction)
    field(
      "is_partial", &isPartial, "The search reached a limit and may have missed better matches. Simplify the query.")
    field.nextCursor(&nextCursor)
  }
}

struct Facets: APIObject {
  struct Count: APIObject {
    static var blank: Self { Self() }
    var name = ""
    var localName: String?
    var count = 0

    mutating func list(_ field: inout APIFields) {
      field("name", &name)
      field("local_name", &localName, "A genre's name in the request's language, if it differs.")
      field("count", &count)
    }
  }

  static var blank: Self { Self() }
  var total = 0
  var genres: [Count] = []
  var decades: [Count] = []
  var types: [Count] = []

  mutating func list(_ field: inout APIFields) {
    field("total", &total)
    field("genres", &genres)
    field("decades", &decades)
    field("types", &types)
  }
}

extension Facets {
  init(_ found: SearchFacets, _ t: Translator) {
    func mostFrequentFirst(_ counts: [Count]) -> [Count] { counts.sorted { ($1.count, $0.name) < ($0.count, $1.name) } }
    total = found.total
    genres = mostFrequentFirst(
      found.genres.map { Count(name: $0, localName: t.genre($0) == $0 ? nil : t.genre($0), count: $1) })
    decades = mostFrequentFirst(found.decades.filter { $0.key > 0 }.map { Count(name: "\($0)", count: $1) })
    types = mostFrequentFirst(found.kinds.map { Count(name: $0 == .series ? "series" : "movie", count: $1) })
  }
}

struct Suggestions: APIObject {
  static var blank: Self { Self() }
  var suggestions: [String] = []

  mutating func list(_ field: inout APIFields) { field("suggestions", &suggestions) }
}

/// A request can choose among the fields, so only the ID is required.
struct TitlePage: APIObject {
  struct Episode: APIObject {
    static var blank: Self { Self() }
    var episode = Title.Episode.blank
    var isAvailable = false
    var availableFromMilliseconds: Int64?
    var rating: String?
    var thumbnail: String?
    var positionMilliseconds: Int64?
    var isWatched: Bool?
    var isNew: Bool?

    mutating func list(_ field: inout APIFields) {
      episode.list(&field)
      field("is_available", &isAvailable, "Whether this profile may play it now.")
      field("available_from_ms", &availableFromMilliseconds, "The release date of an announced episode.")
      field("maturity_rating", &rating, "Its own, if it has one.")
      field("thumbnail", &thumbnail, "The URL of its image.")
      field("position_ms", &positionMilliseconds, "Where it resumes.")
      field("is_watched", &isWatched)
      field("is_new", &isNew, "True if it came out in the last 14 days, and the profile has not begun it.")
    }
  }

  static let fieldNames = fields.map(\.name)
  static var blank: Self { Self() }
  var title = Title.blank
  var localGenres: [String] = []
  var episodes: [Episode] = []
  var season: Int64?
  var seasons: [Int64]?
  var isAvailable: Bool?
  var isOnMyList: Bool?
  var thumb: Thumb?
  var playEpisodeID: String?
  var audioLanguages: Set<String>?
  var subtitleLanguages: Set<String>?

  mutating func list(_ field: inout APIFields) {
    field("video_id", &title.id)
    field("title", &title.title, presence: .defaulted)
    title.listShown(&field)
    field("local_genres", &localGenres, "The names of genres in the request's language.", presence: .defaulted)
    field("episodes", &episodes, presence: .defaulted)
    field("season_number", &season, "The season of `episodes`, if the request has `season`.")
    field(
      "seasons", &seasons, "All seasons that the profile may see, if the request has `season`. Specials (0) are last.")
    field("is_available", &isAvailable, "Whether the title can be played yet.")
    field("is_on_my_list", &isOnMyList)
    field("thumb", &thumb)
    field("play_episode_id", &playEpisodeID, "The episode that a manifest request for the series would start.")
    field("audio_languages", &audioLanguages, "Of the film, or of that episode.")
    field("subtitle_languages", &subtitleLanguages)
  }
}
