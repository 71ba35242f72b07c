// What a device is given to play a title: where its manifests are, where it left off, which tracks it may expect.

import AccountRecords
import Base
import Titles
import Web

struct Manifest: APIObject {
  static var blank: Self { Self() }
  var videoID = ""
  var sessionID = UUID.blank
  var attemptID: UUID?
  var urls = ManifestURLs.blank
  var otherOrigins: [String] = []
  var drm: DRMAccess?
  var bookmarks = Bookmarks()
  var trickPlay = TrickPlay()
  var tracks = Tracks()
  var selection = TrackSelection()
  var preferences: Preferences?
  var episode: Episode?
  var nextEpisode: Episode?
  var comingEpisode: ComingEpisode?
  var markers: [Marker]?
  var ending: Ending?
  var chapters: [APIVerbatim<ListedChapter>]?
  var edges: [Edge]?
  var budget: StreamBudget?
  var start: ManifestStart?

  mutating func list(_ field: inout APIFields) {
    field("video_id", &videoID)
    field("playback_session_id", &sessionID, "Send it with this playback's position reports.")
    field("attempt_id", &attemptID, "For a stream. Send it with the events, and with a retry of this request.")
    field("manifests", &urls)
    field("other_origins", &otherOrigins, "Other origins at which the same media URLs are valid.")
    field("drm", &drm, "Null if the title is not encrypted.", presence: .nullable)
    field("bookmarks", &bookmarks)
    field(
      "trick_play", &trickPlay, "Thumbnails for seeking: each cue of the index names a part of a sprite sheet (#xywh=)."
    )
    field("available_tracks", &tracks)
    field("selected_tracks", &selection, "The available tracks to start with, by the profile's preferences.")
    field("preferences", &preferences, "Those that the profile has set. Absent if they could not be read.")
    field("episode", &episode, "For a series: the episode to play.")
    field("next_episode", &nextEpisode, "The next episode, if there is one and it is playable.")
    field("coming_episode", &comingEpisode, "In its place, the next episode if that is announced for a later date.")
    field("markers", &markers, "Sections that a player can offer to skip.")
    field("ending", &ending, "Where the title counts as watched, and where the next episode may begin.")
    field("chapters", &chapters, ListedChapter.note)
    field(
      "edges", &edges,
      "Edge caches at which the same media URLs are valid, the best first. The manifests name them as pathways.")
    field("stream_limits", &budget, "Only for a stream that its media requests keep alive.")
    field("start", &start, "What the first segments need. Only on request, and only if it can be had quickly.")
  }

  /// - Parameter duration: the encode's, in milliseconds.
  mutating func describe(_ feature: Feature, chapters stored: Chapters, duration: Int64?) {
    func listed(_ episode: Title.Episode) -> Episode {
      Episode(id: episode.id, label: episode.label, title: episode.title)
    }
    bookmarks.resumeMilliseconds = feature.resumeMilliseconds
    episode = feature.episode.map(listed)
    nextEpisode = feature.next.map(listed)
    comingEpisode = feature.coming.map {
      ComingEpisode(episode: listed($0.episode), fromMilliseconds: $0.fromMilliseconds)
    }
    let found = feature.title.markers(of: feature.episode?.id).overriding(stored.markers)
    if !found.isEmpty { markers = found }
    ending = duration.map { Ending(markers: found, durationMilliseconds: $0) }
    if !stored.ofSource.isEmpty { chapters = stored.ofSource.map { APIVerbatim($0) } }
  }
}

extension Manifest {
  struct Bookmarks: APIObject {
    static var blank: Self { Self() }
    var resumeMilliseconds: Int64 = 0

    mutating func list(_ field: inout APIFields) {
      field("resume_position_ms", &resumeMilliseconds, "0 means from the beginning.")
    }
  }

  struct TrickPlay: APIObject {
    static var blank: Self { Self() }
    var url: String?

    mutating func list(_ field: inout APIFields) { field("webvtt", &url, format: "uri") }
  }

  struct Tracks: APIObject {
    static var blank: Self { Self() }
    var video: [VideoTrack] = []
    var audio: [ListedTrack] = []
    var subtitles: [ListedTrack] = []

    mutating func list(_ field: inout APIFields) {
      field("video", &video)
      field("audio", &audio)
      field("subtitles", &subtitles)
    }
  }

  struct VideoTrack: APIObject {
    static var blank: Self { Self() }
    var bitrate = 0
    var resolution = ""
    var hdr: String?

    mutating func list(_ field: inout APIFields) {
      field("bitrate", &bitrate, "In kbit/s.")
      field("resolution", &resolution)
      field("hdr", &hdr)
    }
  }

  struct Episode: APIObject {
    static var blank: Self { Self() }
    var id = ""
    var label = ""
    var title = ""

    mutating func list(_ field: inout APIFields) {
      field("episode_id", &id)
      field("episode", &label, "Such as S4:E5.")
      field("title", &title)
    }
  }

  struct ComingEpisode: APIObject {
    static var blank: Self { Self() }
    var episode = Episode()
    var fromMilliseconds: Int64 = 0

    mutating func list(_ field: inout APIFields) {
      episode.list(&field)
      field("available_from_ms", &fromMilliseconds)
    }
  }

  struct Edge: APIObject {
    static var blank: Self { Self() }
    var id = ""
    var origin = ""

    mutating func list(_ field: inout APIFields) {
      field("id", &id)
      field("origin", &origin)
    }
  }
}
