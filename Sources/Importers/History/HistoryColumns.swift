// Which column of a file holds which field of a viewing.

import Records

enum HistoryField: String, CaseIterable {
  case account, profile, title, series, year, season, episode, position, percent, completed, rating, ignore
  case videoID = "video_id"
  case watchedAt = "watched_at"
  /// Netflix's: 1 is down, 2 and 3 are up.
  case thumbsValue = "thumbs_value"
  /// Not empty for a trailer.
  case extra

  /// Without spaces and punctuation. Where a file has several, the first of them counts.
  fileprivate var headers: [String] {
    switch self {
    case .account:
      ["email", "emailaddress", "useremail", "customeremail", "account", "accountid", "userid", "user", "customer"]
    case .profile: ["profileid", "profilename", "profile"]
    case .videoID: ["videoid", "titleid", "contentid", "movieid", "itemid"]
    case .title: ["title", "videotitle", "titlename", "contenttitle", "movietitle", "movie", "film", "video", "name"]
    case .series: ["series", "seriestitle", "seriesname", "show", "showtitle", "showname"]
    case .year: ["year", "releaseyear"]
    case .season: ["season", "seasonnumber"]
    case .episode: ["episodenumber", "episode"]
    case .watchedAt:
      [
        "watchedat", "watchedatms", "watcheddate", "datewatched", "viewedat", "playedat", "startedat", "starttime",
        "lastwatched", "lastwatchedat", "lastviewed", "timestamp", "date", "daterated", "createdat",
      ]
    case .position:
      [
        "positionms", "progressms", "position", "positionseconds", "bookmark", "watchtime", "timewatched",
        "secondswatched", "watchedseconds", "minuteswatched", "watchedminutes",
      ]
    case .percent: ["percent", "percentwatched", "watchedpercent", "percentcomplete", "completion", "progress"]
    case .completed: ["completed", "iscompleted", "finished", "watched"]
    case .rating: ["yourrating", "userrating", "rating", "stars", "starvalue", "score", "thumb", "thumbs", "liked"]
    case .thumbsValue: ["thumbsvalue"]
    case .extra: ["supplementalvideotype"]
    case .ignore: []
    }
  }
}

struct HistoryColumns {
  private var given: [String: HistoryField] = [:]

  /// - Parameter mapping: as in `Mail=account,Notes=ignore`.
  init(_ mapping: String) throws(RecordFailure) {
    for pair in mapping.split(separator: ",") {
      let sides = pair.split(separator: "=").map(\.withoutPadding)
      guard sides.count == 2, let field = HistoryField(rawValue: sides[1].lowercased()) else {
        let names = HistoryField.allCases.map(\.rawValue).joined(separator: ", ")
        throw RecordFailure("--columns takes pairs such as Mail=account. The fields are \(names).")
      }
      given[Self.key(sides[0])] = field
    }
  }

  /// Each field's place among the names.
  func places(among names: [String]) -> [HistoryField: Int] {
    let keys = names.map(Self.key)
    var places: [HistoryField: Int] = [:]
    for field in HistoryField.allCases where field != .ignore {
      places[field] =
        keys.firstIndex { given[$0] == field }
        ?? field.headers.lazy.filter { given[$0] == nil }.compactMap(keys.firstIndex).first
    }
    return places
  }

  static func key(_ header: String) -> String { header.shortened.lowercased().filter { $0.isLetter || $0.isNumber } }
}
