// A title as editors send it, and as it stands in the store: the columns of `videos` and `episodes`
// (Cluster/docs/cql.md, "Core tables"), the rest as JSON in `publications`.

import Base
import Titles
import Web

extension Title {
  private static let maxNames = 100
  static let maxEpisodes = 2000
  private static let maxSynopsisBytes = 16_384
  /// The year 9999's end.
  private static let maxMilliseconds: Int64 = 253_402_300_799_999

  /// - Parameter id: nil: the value's `video_id`.
  init(_ json: RequestValue, id: String? = nil) throws(Problem) {
    self.init(id: id ?? "", title: "")
    if id == nil { self.id = try json["video_id"].identifier(maxBytes: Self.maxIDBytes) }
    title = try json["title"].text(maxBytes: 512)
    type = try json.optional("type")?.oneOf(Self.types) ?? "movie"
    year = try json.optional("release_year")?.integer(in: 1800...2200)
    rating = try json.optional("maturity_rating")?.text(maxBytes: 32)
    genres = Set(try json.optional("genres")?.texts(max: Self.maxNames) ?? []).sorted()
    cast = try json.optional("cast")?.texts(max: Self.maxNames) ?? []
    synopsis = try json.optional("synopsis")?.prose(maxBytes: Self.maxSynopsisBytes)
    durationMilliseconds = try json.optional("duration_ms")?.integer(in: 1...1_000_000_000)
    artwork = try json.optional("artwork")?.textsByName() ?? [:]
    popularity = try json.optional("popularity")?.integer(in: 0...1000) ?? 0
    let named = try json.optional("state")?.oneOf(PublicationState.allCases.map(\.rawValue))
    state = named.flatMap(PublicationState.init) ?? .live
    liveFromMilliseconds = try json.optional("live_from_ms")?.integer(in: 0...Self.maxMilliseconds)
    ratings = try json.optional("ratings")?.textsByName() ?? [:]
    for (language, text) in try json.optional("translations")?.members() ?? [] {
      let text = try text.object(of: ["title", "synopsis"])
      translations[language] = Translation(
        title: try text["title"].text(maxBytes: 512),
        synopsis: try text.optional("synopsis")?.prose(maxBytes: Self.maxSynopsisBytes))
    }
    for marker in try json.optional("markers")?.items(max: 3 * Self.maxEpisodes) ?? [] {
      markers.append(try Marker(marker))
    }
    for episode in try json.optional("episodes")?.items(max: Self.maxEpisodes) ?? [] {
      episodes.append(try Episode(episode))
    }
    episodes.sort { ($0.season, $0.number) < ($1.season, $1.number) }
    if Set(episodes.map(\.id)).count < episodes.count {
      throw json["episodes"].refused("Two episodes have the same episode_id.")
    }
    if !isSeries, !episodes.isEmpty {
      throw json["episodes"].refused("Only a series can have episodes. Set type to series.")
    }
    if Set(episodes.map { [$0.season, $0.number] }).count < episodes.count {
      throw json["episodes"].refused("Two episodes have the same season_number and episode_number.")
    }
    if episodes.contains(where: { $0.id == self.id }) {
      throw json["episodes"].refused("A series cannot be an episode of itself.")
    }
  }

  /// A line of an import. Unknown fields are refused.
  public init(importing json: JSON) throws(Problem) {
    try self.init(RequestValue(json).object(of: Self.fields.map(\.name)))
  }

  /// What is asked of new titles besides. Those in the store are read without it.
  public func checkNames() throws(Problem) {
    // Swift takes two spellings of é for one text, the store does not; and paths have words of their own.
    for id in [id] + episodes.map(\.id)
    where !id.allSatisfy({ $0.isASCII && $0 != "/" && $0 != "\\" }) || [".", "..", "changes", "import"].contains(id) {
      throw .badRequest(
        "\(id) is not a valid ID. Use ASCII without slashes. The IDs '.', '..', 'changes' and 'import' are reserved.",
        pointer: id == self.id ? "/video_id" : "/episodes")
    }
    guard ratings.keys.allSatisfy(Countries.codes.contains) else {
      throw .badRequest("Use ISO 3166 country codes of two capital letters, such as DE.", pointer: "/ratings")
    }
    guard
      artwork.values.allSatisfy({ !$0.contains(":") || ["https://", "http://", "/"].contains(where: $0.hasPrefix) })
    else {
      throw .badRequest("An artwork URL must be a path or start with https:// or http://.", pointer: "/artwork")
    }
  }

  static let fields =
    [RouteField("video_id", .string, isRequired: false, "Required if the path has no video_id.")] + editableFields

  static let editableFields = [
    RouteField("title", .string),
    RouteField("type", .oneOf(types), isRequired: false, "Default: movie."),
    RouteField("release_year", .integer, isRequired: false),
    RouteField("maturity_rating", .string, isRequired: false, "Such as PG-13 or FSK 12."),
    RouteField("genres", .array(of: .string), isRequired: false),
    RouteField("cast", .array(of: .string), isRequired: false),
    RouteField("synopsis", .string, isRequired: false), RouteField("duration_ms", .integer, isRequired: false),
    RouteField("artwork", .object([]), isRequired: false, "Image URLs by kind, such as poster."),
    RouteField("popularity", .integer, isRequired: false, "0 to 1000, relative to the most watched title."),
    RouteField(
      "state", .oneOf(PublicationState.allCases.map(\.rawValue)), isRequired: false,
      "Default: the current state, or live for a new title."),
    RouteField(
      "live_from_ms", .integer, format: "int64", isRequired: false,
      "When the title goes live, in milliseconds since the Unix epoch."),
    RouteField("translations", .object([]), isRequired: false, "The title and synopsis, by language."),
    RouteField(
      "ratings", .object([]), isRequired: false, "Maturity ratings by country; they override maturity_rating."),
    RouteField("markers", .array(of: .object(Marker.fields)), isRequired: false),
    RouteField("episodes", .array(of: .object(Episode.fields)), isRequired: false),
  ]
}

extension Title.Episode {
  static let fields = [
    RouteField("season_number", .integer), RouteField("episode_number", .integer),
    RouteField("episode_id", .string, "The video_id used to play the episode."), RouteField("title", .string),
    RouteField("synopsis", .string, isRequired: false), RouteField("duration_ms", .integer, isRequired: false),
  ]

  fileprivate init(_ json: RequestValue) throws(Problem) {
    let json = try json.object(of: Self.fields.map(\.name))
    self.init(
      season: try json["season_number"].integer(in: 0...10_000),
      number: try json["episode_number"].integer(in: 0...100_000),
      id: try json["episode_id"].identifier(maxBytes: Title.maxIDBytes), title: try json["title"].text(maxBytes: 512))
    synopsis = try json.optional("synopsis")?.prose(maxBytes: 16_384)
    durationMilliseconds = try json.optional("duration_ms")?.integer(in: 1...1_000_000_000)
  }

  var json: JSON {
    var members = [
      JSON.Member("season_number", .integer(season)), JSON.Member("episode_number", .integer(number)),
      JSON.Member("episode_id", .string(id)), JSON.Member("title", .string(title)),
    ]
    if let synopsis { members.append(JSON.Member("synopsis", .string(synopsis))) }
    if let durationMilliseconds { members.append(JSON.Member("duration_ms", .integer(durationMilliseconds))) }
    return .object(members)
  }
}

extension Title {
  /// As editors send it.
  var json: JSON {
    .object(
      [JSON.Member("video_id", .string(id)), JSON.Member("title", .string(title))] + shownMembers
        + [JSON.Member("episodes", .array(episodes.map(\.json)))] + publication)
  }

  /// The names of the members in which it differs from what it was.
  func changedMembers(since old: Title) -> [String] {
    let (before, after) = (old.json, json)
    return Self.editableFields.map(\.name).filter { before[$0] != after[$0] }
  }

  /// What viewers see, too, besides the episodes.
  var shownMembers: [JSON.Member] {
    var members = [JSON.Member("type", .string(type))]
    if let year { members.append(JSON.Member("release_year", .integer(year))) }
    if let rating { members.append(JSON.Member("maturity_rating", .string(rating))) }
    members += [
      JSON.Member("genres", .array(genres.map(JSON.string))), JSON.Member("cast", .array(cast.map(JSON.string))),
    ]
    if let synopsis { members.append(JSON.Member("synopsis", .string(synopsis))) }
    if let durationMilliseconds { members.append(JSON.Member("duration_ms", .integer(durationMilliseconds))) }
    members += [
      JSON.Member("artwork", .of(artwork)), JSON.Member("markers", .array(markers.map(\.json))),
    ]
    return members
  }

  /// What `publications` keeps as JSON, besides the markers.
  private var publication: [JSON.Member] {
    var members = [
      JSON.Member("popularity", .integer(popularity)), JSON.Member("state", .string(state.rawValue)),
    ]
    if let liveFromMilliseconds { members.append(JSON.Member("live_from_ms", .integer(liveFromMilliseconds))) }
    members.append(JSON.Member("ratings", .of(ratings)))
    let texts = translations.sorted { $0.key < $1.key }.map { language, text in
      let synopsis = text.synopsis.map { [JSON.Member("synopsis", .string($0))] } ?? []
      return JSON.Member(language, .object([JSON.Member("title", .string(text.title))] + synopsis))
    }
    members.append(JSON.Member("translations", .object(texts)))
    return members
  }

  var publicationText: String {
    JSON.object(publication + [JSON.Member("markers", .array(markers.map(\.json)))]).text
  }

  /// Names a title's content, which is also its ETag: written again as it is, it is no new version.
  /// - Parameter text: its `json`.
  static func version(_ text: String) -> String { WebResponse.digest(Array(text.utf8)) }

  /// Takes what `publicationText` says. A title without one was written by plain CQL: it is live. One that cannot be
  /// read is a draft.
  mutating func take(publication text: String?) {
    guard let text else { return }
    state = .draft
    // It is read as it was sent: there is one reader.
    guard let members = (try? JSON(parsing: text))?.members,
      let known = try? Title(RequestValue(.object([JSON.Member("title", "x")] + members)), id: id)
    else { return }
    (popularity, state, liveFromMilliseconds) = (known.popularity, known.state, known.liveFromMilliseconds)
    (translations, ratings, markers) = (known.translations, known.ratings, known.markers)
  }
}

extension JSON {
  static func of(_ texts: [String: String]) -> JSON {
    .object(texts.sorted { $0.key < $1.key }.map { Member($0.key, .string($0.value)) })
  }
}
