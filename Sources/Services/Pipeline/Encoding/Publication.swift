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

/// As `held_encodes` has it.
extension Publication: APIObject {
  static var blank: Self {
    Self(videoID: "", jobID: .blank, attemptID: .blank, segmentMilliseconds: 0, durationMilliseconds: 0)
  }

  mutating func list(_ field: inout APIFields) {
    field("video_id", &videoID)
    field("title", &title)
    field("attempt_id", &attemptID)
    field("dash", &dashPath)
    field("hls", &hlsPath)
    field("variants", &variants)
    field("audio", &audioTracks)
    field("subtitles", &subtitleTracks)
    field("segment_ms", &segmentMilliseconds)
    field("duration_ms", &durationMilliseconds)
    field("holders", &holders)
    field("trick_play", &trickPlayPath)
    field("chapters", &chapters)
    field("quality", &quality)
    field("profile", &profile)
    field("report", &report)
  }

  init?(_ row: ResultRow) throws(QueryFailure) {
    let text: String = try row.optional("publication") ?? ""
    guard let stored = (try? JSON(parsing: text)).flatMap(Self.storedValue), !stored.videoID.isEmpty else { return nil }
    self = stored
    jobID = try row.required("job_id")
  }
}

extension Publication {
  /// - Parameter documents: the report as JSON and as a page.
  mutating func describe(
    _ title: PublishedTitle, _ plan: EncodePlan, keySet: TitleKeySet?, manifests: WrittenManifests, report: Report,
    documents: [PublishedFile]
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
        rendition.keyGeneration = keySet?.hasTiers == true ? keySet?.generation : nil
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
