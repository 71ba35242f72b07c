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
    let audio = EncodeFields.track + [RouteField("codec", .string), RouteField("bitrate", .integer, "In kbit/s.")]
    field("video_id", &videoID)
    field("job_id", &jobID, "The job that made it.")
    field("encoding_profile", &profile)
    field("manifests", &manifests)
    field("variants", &variants)
    field("audio_tracks", &audioTracks, kind: .array(of: .object(audio)))
    field("subtitle_tracks", &subtitleTracks, kind: .array(of: .object(EncodeFields.track)))
    field("chapters", &chapters, EncodeFields.chapters.note, kind: EncodeFields.chapters.kind)
    field("quality", &quality, QualityReport.note)
    field("drm", &drm, kind: EncodeFields.drm)
    field("report", &report)
  }
}

/// What a viewer's manifest shares with `TitleEncoding`.
public enum EncodeFields {
  public static let chapters = RouteField(
    "chapters",
    .array(
      of: .object([RouteField("title", .string), RouteField("from_ms", .integer), RouteField("to_ms", .integer)])),
    isRequired: false, "The chapters of the source file.")

  public static let drm = RouteField.Kind.object([
    RouteField("type", .oneOf(["clearkey"] + DRMSystem.allCases.map(\.rawValue))),
    RouteField("scheme", .oneOf(["cenc", "cbcs"])),
    RouteField("license_url", .string, format: "uri", "A media URL: update it with each new media_pass."),
    RouteField("certificate_url", .string, format: "uri", isRequired: false, "The FairPlay certificate."),
    RouteField(
      "hls_eme", .string, format: "uri", "HLS playlist for players that use the browser's EME, such as hls.js."),
  ])
  public static let track = [
    RouteField("language", .string), RouteField("format", .string),
    RouteField(
      "kind", .string, isRequired: false,
      "For subtitles: full, forced or sdh. For audio: main, original, commentary or description."),
    RouteField("label", .string, isRequired: false), RouteField("is_default", .boolean, isRequired: false),
  ]
}
