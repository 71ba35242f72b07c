// A finished encode. It becomes its title's row at once or, where it is held, waits 30 days for an editor.

import Base
import Media
import Report
import Sessions
import Titles
import Web

/// What becomes the `encodes` row.
struct Publication: Sendable {
  var videoID: String
  var title: String?
  var jobID: UUID
  var attemptID: UUID
  var dashPath = ""
  var hlsPath = ""
  var variants = JSON.array([])
  var audioTracks = JSON.array([])
  var subtitleTracks = JSON.array([])
  var segmentMilliseconds: Int64
  var durationMilliseconds: Int64
  var holders: [String] = []
  /// The index of its thumbnails.
  var trickPlayPath: String?
  var chapters = JSON.array([])
  /// `verdict`, `remarks`, and `overruled` once it is.
  var quality = JSON.object([])
  var profile = Recipe.Profile.fixed.rawValue
  /// `page` and `shots`, which are files, `summary`, the source's `timecode_ms`, and `uploaded_subtitles`.
  var report = JSON.object([])

  /// The `profile` of a quick encode.
  static let quickProfile = "quick"

  /// The files that name all others.
  var roots: [PublishedFile] { Self.roots([dashPath, hlsPath, trickPlayPath], report: report) }

  static func roots(_ names: [String?], report: JSON?) -> [PublishedFile] {
    (names + [report?["page"]?.string, report?["shots"]?.string]).compactMap { PublishedFile(name: $0 ?? "") }
  }

  /// Those of its subtitles that did not come from its source.
  var uploadedSubtitles: [SubtitleTrack] {
    get { report["uploaded_subtitles"]?.array?.compactMap { SubtitleTrack(name: $0.string ?? "") } ?? [] }
    set { report = report.adding([JSON.Member("uploaded_subtitles", .array(newValue.map { .string($0.name) }))]) }
  }

  var isHeld: Bool { quality["verdict"]?.string == Verdict.hold.rawValue }
}

extension Publication {
  /// As `held_encodes` has it.
  var json: JSON {
    .present([
      "video_id": .string(videoID), "title": title.map(JSON.string),
      "attempt_id": .string("\(attemptID)"), "dash": .string(dashPath), "hls": .string(hlsPath), "variants": variants,
      "audio": audioTracks, "subtitles": subtitleTracks, "segment_ms": .integer(segmentMilliseconds),
      "duration_ms": .integer(durationMilliseconds), "holders": .array(holders.map(JSON.string)),
      "trick_play": trickPlayPath.map(JSON.string), "chapters": chapters, "quality": quality,
      "profile": .string(profile), "report": report,
    ])
  }

  init?(_ row: ResultRow) throws(QueryFailure) {
    let text: String = try row.optional("publication") ?? ""
    guard let json = try? JSON(parsing: text), let videoID = json["video_id"]?.string,
      let attempt = UUID(json["attempt_id"]?.string ?? ""), let dash = json["dash"]?.string,
      let hls = json["hls"]?.string, let variants = json["variants"], let audio = json["audio"],
      let subtitles = json["subtitles"], let segment = json["segment_ms"]?.integer,
      let duration = json["duration_ms"]?.integer, let holders = json["holders"]?.array,
      let chapters = json["chapters"], let quality = json["quality"]
    else { return nil }
    self.init(
      videoID: videoID, title: json["title"]?.string, jobID: try row.required("job_id"), attemptID: attempt,
      dashPath: dash, hlsPath: hls,
      variants: variants, audioTracks: audio, subtitleTracks: subtitles, segmentMilliseconds: segment,
      durationMilliseconds: duration, holders: holders.compactMap(\.string), trickPlayPath: json["trick_play"]?.string,
      chapters: chapters, quality: quality)
    (profile, report) = (json["profile"]?.string ?? profile, json["report"] ?? report)
  }
}

extension Publication {
  /// - Parameter documents: the report as JSON and as a page.
  mutating func describe(
    _ title: PublishedTitle, _ plan: EncodePlan, manifests: WrittenManifests, report: Report, documents: [PublishedFile]
  ) {
    let recipe = plan.recipe
    dashPath = manifests.dash.name
    hlsPath = manifests.hls.name
    profile = recipe.isQuick ? Self.quickProfile : recipe.profile.rawValue
    self.report = .object([
      "shots": .string(documents[0].name), "page": .string(documents[1].name), "summary": .string(report.summary),
      "timecode_ms": .integer(Int64(plan.source.startTimecodeMilliseconds)),
    ])
    variants = .array(
      title.videos.enumerated().map { number, video in
        var rendition = VideoRendition.blank
        rendition.bitrate = (video.track.averageBitrate + 500) / 1000
        rendition.resolution = video.rung.label
        rendition.codec = video.coding.codec.rawValue
        rendition.codecString = video.track.header.codec
        rendition.hdr = plan.hdrFormat(of: video.coding)?.rawValue
        rendition.manifestURL = MediaPath.published(manifests.videoPlaylists[number].name).text
        rendition.segmentMilliseconds = segmentMilliseconds
        rendition.width = video.rung.size.width
        rendition.height = video.rung.size.height
        rendition.inPlaceOf = video.twinOf?.label
        rendition.peakBitrate = (video.track.peakBitrate + 999) / 1000
        rendition.vmaf = report.vmaf(ofRung: number).map { APIVerbatim($0) }
        rendition.protection = recipe.protection?.rawValue
        rendition.drmSystems = recipe.licensers.isEmpty ? nil : recipe.licensers.map(\.rawValue)
        return rendition.json
      })
    audioTracks = title.audioTracksJSON
    subtitleTracks = title.subtitleTracksJSON
  }
}

/// The tracks as the API shows them.
extension PublishedTitle {
  var audioTracksJSON: JSON {
    .array(
      audios.map { audio in
        JSON.present([
          "language": .string(audio.plan.source.language), "format": .string(audio.plan.format.rawValue),
          "codec": .string(audio.plan.isAAC ? "aac" : "eac3"), "kind": .string(audio.plan.source.kind.rawValue),
          "label": audio.plan.source.label.map(JSON.string), "is_default": audio.plan.isDefault ? true : nil,
          "bitrate": .integer((audio.track.averageBitrate + 999) / 1000),
        ])
      })
  }

  var subtitleTracksJSON: JSON {
    .array(
      subtitles.map(\.track).map {
        .object(["language": .string($0.language), "format": "webvtt", "kind": .string($0.kind.rawValue)])
      })
  }
}
