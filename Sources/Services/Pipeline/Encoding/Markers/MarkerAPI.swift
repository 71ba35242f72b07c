// Markers as editors see them: where each comes from, and whether viewers get it.

import Base
import Titles
import Web

public struct ListedMarker: APIObject {
  public enum State: String, CaseIterable, Sendable, APIValue {
    case editor, chapter, detected, proposed, accepted, dismissed
  }

  public static var blank: Self { Self() }
  public var marker = Marker.blank
  public var state = State.proposed
  /// The encode in which it was detected.
  var jobID: UUID?

  var isPublished: Bool { state != .proposed && state != .dismissed }

  public mutating func list(_ field: inout APIFields) {
    marker.list(&field)
    field("state", &state, "Viewers get all but the proposed and the dismissed ones.")
    field("job_id", &jobID, "The encode in which it was detected.")
  }
}

public struct VideoMarkers: APIListItem {
  public static let listName = "videos"
  public static var blank: Self { Self() }
  public var videoID = ""
  public var episode: String?
  public var isQueued = false
  public var problem: String?
  public var markers: [ListedMarker] = []
  var seriesID: String?
  var seriesTitle: String?

  public mutating func list(_ field: inout APIFields) {
    field("video_id", &videoID)
    field("episode", &episode, "Such as S4:E5.")
    field("is_queued", &isQueued, "Whether it waits for detection.")
    field("problem", &problem, "Why the last detection failed.")
    field("markers", &markers)
    field("series_id", &seriesID, "Only in the list of proposals.")
    field("series_title", &seriesTitle)
  }
}

public struct MarkerDecision: APIObject {
  public static var blank: Self { Self(isAccepted: false) }
  var isAccepted: Bool
  var fromMilliseconds: Int64?
  var toMilliseconds: Int64?

  public init(isAccepted: Bool) { self.isAccepted = isAccepted }

  public mutating func list(_ field: inout APIFields) {
    field("is_accepted", &isAccepted, "False dismisses the marker.")
    field("from_ms", &fromMilliseconds, "Moves its start.") { try $0.integer(in: 0...1_000_000_000) }
    field("to_ms", &toMilliseconds, "Moves its end.") { try $0.integer(in: 0...1_000_000_000) }
  }
}
