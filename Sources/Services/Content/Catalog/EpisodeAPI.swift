// The JSON with which editors list, add and release episodes.

import Base
import Titles
import Web

public enum TitleStatus: String, CaseIterable, APIValue, Sendable {
  case draft, scheduled, live, withdrawn, deleted

  init(_ title: Title, nowMilliseconds: Int64) {
    switch title.state {
    case _ where title.deletedAtMilliseconds != nil: self = .deleted
    case .draft: self = .draft
    case .withdrawn: self = .withdrawn
    case .live: self = title.isLive(atMilliseconds: nowMilliseconds) ? .live : .scheduled
    }
  }
}

public struct EpisodeRelease: APIListItem {
  public static let listName = "episodes"
  public static var blank: Self { Self() }

  public var episode = Title.Episode.blank
  public var state: PublicationState?
  public var liveFromMilliseconds: Int64?
  public var isAnnounced = false
  public var status = TitleStatus.live
  public var hasVideo = false
  public var isTakenDown = false
  public var rating: String?
  public var licensor: String?
  var subtitles: [String]?

  public mutating func list(_ field: inout APIFields) {
    episode.list(&field)
    field("state", &state, "If it is left out, a listed episode keeps its release, and a new one is a draft.")
    field("live_from_ms", &liveFromMilliseconds, "The release date. Default: at once.") {
      try $0.integer(in: 0...Title.maxMilliseconds)
    }
    field("is_announced", &isAnnounced, "Whether viewers see its name and date before then.", presence: .defaulted)
    field("status", &status, presence: .responseOnly)
    field("has_video", &hasVideo, presence: .responseOnly)
    field("is_taken_down", &isTakenDown, "Itself, or with its series.", presence: .responseOnly)
    field("maturity_rating", &rating, "Its own, which applies besides the series'.", presence: .responseOnly)
    field("licensor", &licensor, "Its own, in place of the series'.", presence: .responseOnly)
    field("subtitle_languages", &subtitles, "Absent without a video.", presence: .responseOnly)
  }

  public func validate(_ request: RequestValue) throws(Problem) {
    if liveFromMilliseconds != nil, state != .live {
      throw request["live_from_ms"].refused("A release date needs the state live.")
    }
    if isAnnounced, liveFromMilliseconds == nil {
      throw request["is_announced"].refused("An announcement needs a date in live_from_ms.")
    }
  }
}

public struct EpisodeChanges: APIObject {
  public static var blank: Self { Self() }

  /// Each is read as an `EpisodeRelease`, once its series has supplied the fields that it lacks.
  var episodes: [JSON] = []
  var skipsWithdrawn = false

  /// Changes only states and dates, and not those of withdrawn or deleted episodes.
  public static func releasing(_ releases: [EpisodeRelease]) -> Self {
    let names = ["episode_id", "state", "live_from_ms", "is_announced"]
    let episodes = releases.map { JSON.object($0.apiMembers.filter { names.contains($0.key) }) }
    return Self(episodes: episodes, skipsWithdrawn: true)
  }

  public mutating func list(_ field: inout APIFields) {
    field(
      "episodes", &episodes, "A listed episode needs only its episode_id, and keeps the fields that are left out.",
      kind: .array(of: Self.episodeKind)
    ) { try $0.items(max: Title.maxEpisodes).map(\.json) }
    field(
      "skip_withdrawn", &skipsWithdrawn, "Leaves withdrawn and deleted episodes as they are.", presence: .defaulted)
  }

  private static var episodeKind: RouteField.Kind {
    guard case .object(var fields, _) = EpisodeRelease.apiKind(isRequest: true) else { return .object([]) }
    for index in fields.indices { fields[index].isRequired = fields[index].name == "episode_id" }
    return .object(fields, name: { "EpisodeChange" })
  }

  func releases(in series: Title) throws -> [EpisodeRelease] {
    let completed = RequestValue(.object(["episodes": .array(series.completing(episodes))]))
    return try completed["episodes"].items(max: Title.maxEpisodes).map { try EpisodeRelease(request: $0) }
  }
}
