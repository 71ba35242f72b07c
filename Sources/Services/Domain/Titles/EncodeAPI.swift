// A published title as editors see it: `GET /api/v1/videos` and `GET /api/v1/videos/{video_id}/encoding`.

import Base
import Media
import Web

public struct ManifestURLs: APIObject {
  public static var blank: ManifestURLs { ManifestURLs(dash: "", hls: "") }

  public var dash: String
  public var hls: String

  public init(dash: String, hls: String) {
    self.dash = dash
    self.hls = hls
  }

  public mutating func list(_ field: inout APIFields) {
    field("dash", &dash, format: "uri")
    field("hls", &hls, format: "uri")
  }
}

public struct EncodedTitle: APIListItem {
  public static let listName = "titles"
  public static var blank: EncodedTitle { EncodedTitle() }

  public var videoID = ""
  public var title = ""
  public var durationMilliseconds: Int64 = 0
  public var manifests: ManifestURLs?

  public mutating func list(_ field: inout APIFields) {
    field("video_id", &videoID)
    field("title", &title, "Empty if the title is not in the catalogue.")
    field("duration_ms", &durationMilliseconds)
    field("manifests", &manifests, "Absent while all nodes that store the title are down.")
  }
}

/// The parts that the encoder has stored as JSON are passed on unchanged.
public struct TitleEncoding: APIObject {
  public struct Report: APIObject {
    public static var blank: Report { Report() }

    public var summary = ""
    public var pageURL = ""
    public var shotsURL = ""

    public mutating func list(_ field: inout APIFields) {
      field("summary", &summary)
      field("page_url", &pageURL, "The report as one HTML file.", format: "uri")
      field("shots_url", &shotsURL, "JSON: each shot's bitrate, VMAF, bytes and CPU seconds.", format: "uri")
    }
  }

  public static var blank: TitleEncoding { TitleEncoding() }

  public var videoID = ""
  public var jobID: UUID?
  public var profile = ""
  public var manifests = ManifestURLs.blank
  public var variants: [APIVerbatim<VideoRendition>] = []
  public var audioTracks: [JSON] = []
  public var subtitleTracks: [JSON] = []
  public var chapters: JSON?
  public var quality: APIVerbatim<QualityReport>?
  public var drm: JSON?
  public var report: Report?

  public mutating func list(_ field: inout APIFields) {
    field("video_id", &videoID)
    field("job_id", &jobID, "The job that made it.")
    field("encoding_profile", &profile)
    field("manifests", &manifests)
    field("variants", &variants)
    field("audio_tracks", &audioTracks, kind: [EncodedAudioTrack].apiKind(isRequest: false))
    field("subtitle_tracks", &subtitleTracks, kind: [ListedTrack].apiKind(isRequest: false))
    field("chapters", &chapters, ListedChapter.note, kind: [ListedChapter].apiKind(isRequest: false))
    field("quality", &quality, QualityReport.note)
    field("drm", &drm, kind: DRMAccess.apiKind(isRequest: false))
    field("report", &report)
  }
}

/// An audio or subtitle track, as a viewer's manifest lists it.
public struct ListedTrack: APIObject {
  public static var blank: ListedTrack { ListedTrack() }

  public var language = ""
  public var format = ""
  public var kind: String?
  public var label: String?
  public var isDefault: Bool?

  public mutating func list(_ field: inout APIFields) {
    field("language", &language)
    field("format", &format)
    field("kind", &kind, "For subtitles: full, forced or sdh. For audio: main, original, commentary or description.")
    field("label", &label)
    field("is_default", &isDefault)
  }
}

private struct EncodedAudioTrack: APIObject {
  static var blank: Self { Self() }
  var track = ListedTrack()
  var codec = ""
  var bitrate = 0

  mutating func list(_ field: inout APIFields) {
    track.list(&field)
    field("codec", &codec)
    field("bitrate", &bitrate, "In kbit/s.")
  }
}

public struct ListedChapter: APIObject {
  public static let note = "The chapters of the source file."
  public static var blank: ListedChapter { ListedChapter() }

  public var title = ""
  public var fromMilliseconds = 0
  public var toMilliseconds = 0

  public mutating func list(_ field: inout APIFields) {
    field("title", &title)
    field("from_ms", &fromMilliseconds)
    field("to_ms", &toMilliseconds)
  }
}

/// How a player gets the keys of an encrypted title.
public struct DRMAccess: APIObject {
  public static var blank: DRMAccess { DRMAccess() }

  public var type = ""
  public var scheme = ""
  public var licenseURL = ""
  public var certificateURL: String?
  public var hlsEME = ""

  public mutating func list(_ field: inout APIFields) {
    field("type", &type, kind: .oneOf(["clearkey"] + DRMSystem.allCases.map(\.rawValue)))
    field("scheme", &scheme, kind: .oneOf(["cenc", "cbcs"]))
    field("license_url", &licenseURL, "A media URL: update it with each new media_pass.", format: "uri")
    field("certificate_url", &certificateURL, "The FairPlay certificate.", format: "uri")
    field("hls_eme", &hlsEME, "HLS playlist for players that use the browser's EME, such as hls.js.", format: "uri")
  }
}
