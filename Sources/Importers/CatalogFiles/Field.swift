// The fields of a title that a column can fill, and the names that catalogues commonly give them.

enum Field: String, CaseIterable {
  case id = "video_id"
  case title, type
  case originalTitle = "original_title"
  case aliases
  case year = "release_year"
  case rating = "maturity_rating"
  case genres, cast, synopsis
  case milliseconds = "duration_ms"
  case seconds = "duration_seconds"
  case minutes = "duration_minutes"
  case popularity, state
  case liveFrom = "live_from_ms"
  case artwork, ratings, translations, markers, episodes, directors
  case trailer = "trailer_id"
  case licensor
  case otherLicensors = "other_licensors"
  case isAnnounced = "is_announced"
  case episodeOf = "episode_of"
  case listedAs = "listed_as"
  /// A flag, which becomes a maturity rating.
  case adult

  /// The title's JSON field.
  var member: String { self == .seconds || self == .minutes ? Field.milliseconds.rawValue : rawValue }

  var isList: Bool { self == .genres || self == .cast || self == .directors || self == .aliases }

  /// Other names, best first, as `Field.key` writes them.
  fileprivate var otherNames: String {
    switch self {
    case .id:
      "id titleid movieid filmid showid contentid assetid catalogid catalogueid identifier uid uuid sku slug imdbid"
        + " tconst const tmdbid"
    case .title:
      "movietitle filmtitle primarytitle titlename showtitle seriestitle name moviename filmname movie film titel"
        + " titre título titulo titolo"
    case .originalTitle: "originalname originaltitel titreoriginal títulooriginal titolooriginale nativetitle"
    case .aliases:
      "alias aka akas alsoknownas alternativetitle alternativetitles alternatetitle alternatetitles othertitles"
    case .type: "titletype contenttype mediatype typ tipo"
    case .year:
      "year yearreleased yearofrelease productionyear startyear jahr erscheinungsjahr année annee año ano anno jaar"
        + " releasedate released premiered premieredate firstairdate"
    case .rating:
      "agerating contentrating certification certificate mpaa mpaarating officialrating parentalrating"
        + " agecertification rated maturity fsk altersfreigabe"
    case .genres: "genre listedin género genero géneros generos genere generi categories"
    case .cast: "actors actor starring stars castmembers darsteller besetzung acteurs reparto elenco"
    case .synopsis:
      "description overview plot summary plotsummary longdescription shortdescription logline extract beschreibung"
        + " handlung inhalt résumé sinopsis sinopse descripción trama"
    case .milliseconds: "durationmilliseconds runtimems lengthms"
    case .seconds: "durations durationsec durationsecs runtimeseconds runtimesec runtimes lengthseconds seconds"
    case .minutes:
      "durationmin durationmins runtimeminutes runtimemin runtimemins runningtimemin runningtimeminutes lengthmin"
        + " lengthminutes minutes"
    case .liveFrom: "livefrom"
    case .directors: "director directedby regie regisseur réalisateur realisateur réalisation dirección diretor regia"
    case .licensor: "licenser licencor rightsholder rightsowner lizenzgeber"
    case .adult: "isadult adultonly adultsonly adultcontent"
    case .popularity, .state, .artwork, .ratings, .translations, .markers, .episodes, .trailer, .otherLicensors,
      .isAnnounced, .episodeOf, .listedAs:
      ""
    }
  }

  /// Names that mean something else in some catalogues: "rating" may be a score, and "duration" has no unit.
  fileprivate var vagueAliases: String {
    switch self {
    case .type: "kind"
    case .rating: "rating"
    case .minutes: "runtime runningtime duration length laufzeit dauer durée duración durata"
    case .state: "status"
    default: ""
    }
  }

  /// A column's name without case, spaces and punctuation.
  static func key(_ name: String) -> String { name.lowercased().filter { $0.isLetter || $0.isNumber } }
}

/// Where a column's values go.
struct Target: Equatable {
  var field: Field
  /// The place inside the field, such as `["poster"]` in `artwork`.
  var path: [String] = []
  /// Among columns with the same target, the lowest is read. A column that the user has mapped has 0.
  var rank = 0
  /// Whether a value that does not fit is left out with a warning, instead of refusing the title.
  var isVague = false
  /// Whether the column's name says that it holds dates.
  var isDate = false

  private static let images = [
    ("poster", "poster posterurl posterlink cover coverurl image imageurl"),
    ("thumbnail", "thumbnail thumbnailurl thumb"), ("backdrop", "backdrop backdropurl fanart"),
    ("logo", "logo logourl"),
  ]

  private static let known: [String: Target] = {
    var targets: [String: Target] = [:]
    func add(_ names: String, _ target: Target) {
      for name in names.split(separator: " ") {
        var target = target
        target.rank = targets.count + 1
        target.isDate = name.hasSuffix("date") || name == "released" || name == "premiered"
        targets[String(name)] = target
      }
    }
    for field in Field.allCases { add("\(Field.key(field.rawValue)) \(field.otherNames)", Target(field: field)) }
    for field in Field.allCases { add(field.vagueAliases, Target(field: field, isVague: true)) }
    for (kind, names) in images { add(names, Target(field: .artwork, path: [kind])) }
    return targets
  }()

  /// Such as `artwork.poster`.
  var name: String { ([field.rawValue] + path).joined(separator: ".") }
  /// Columns with the same one compete.
  var slot: [String] { [field.member] + path }

  /// The target with exactly this `name`.
  static func named(_ name: String) -> Target? {
    let steps = name.split(separator: ".").map(String.init)
    guard let field = steps.first.flatMap({ Field(rawValue: $0.lowercased()) }) else { return nil }
    let path = Array(steps.dropFirst())
    switch (field, path.count) {
    case (_, 0), (.artwork, 1): return Target(field: field, path: path)
    case (.ratings, 1): return Target(field: field, path: [path[0].uppercased()])
    case (.translations, 2) where ["title", "synopsis"].contains(path[1]): return Target(field: field, path: path)
    case (.translations, 3) where path[1] == "artwork": return Target(field: field, path: path)
    default: return nil
    }
  }

  /// What a column of this name usually holds.
  static func guessed(from name: String) -> Target? {
    guard name.utf8.count <= 256 else { return nil }
    if var target = named(name) {
      target.rank = 1
      return target
    }
    let key = Field.key(name)
    if let target = known[key] { return target }
    // Lists also come as "Genre 1", "Genre 2".
    let numbered = known[key.filter { !$0.isNumber }]
    return numbered?.field.isList == true ? numbered : nil
  }
}
