// A manifest's `start`: how a player asks for it, and what it gets.

import Base
import Crypto
import Media
import Web

struct StartRequest: APIObject {
  static var blank: Self { Self() }
  var positionMilliseconds: Int64?
  var videoCodecs: [String] = []

  mutating func list(_ field: inout APIFields) {
    field("position_ms", &positionMilliseconds, "Where the player will start. Default: the resume position.") {
      try $0.integer(in: 0...(1 << 40))
    }
    field.videoCodecs(&videoCodecs)
  }

  func point(in manifest: Manifest) -> StartPoint {
    StartPoint(
      positionMilliseconds: positionMilliseconds ?? manifest.bookmarks.resumeMilliseconds,
      videoCodecs: videoCodecs.compactMap { VideoCodec(rawValue: $0) },
      audioLanguage: manifest.selection.audio?.language)
  }
}

extension APIFields {
  mutating func videoCodecs(_ codecs: inout [String]) {
    self(
      "video_codecs", &codecs,
      "From h264, hevc and av1, the best first. Only the first that the title has gets indexes. Default: all.",
      presence: .defaulted)
  }
}

struct ManifestStart: APIObject {
  static var blank: Self { Self() }
  var mpd = ""
  var tracks: [Track] = []

  mutating func list(_ field: inout APIFields) {
    field("mpd", &mpd, "The DASH manifest, with byte ranges. Its URLs are relative to manifests.dash.")
    field("tracks", &tracks)
  }

  struct Track: APIObject {
    static var blank: Self { Self() }
    var file = ""
    var cdnTemplate: String?
    var index: Index?

    mutating func list(_ field: inout APIFields) {
      field("file", &file, "The end of the track's BaseURL.")
      field("cdn_template", &cdnTemplate, "The URL of each segment at the CDN, with $Number$ for its number.")
      field("index", &index, "Only for the tracks that the player is likely to start with.")
    }
  }

  struct Index: APIObject {
    static var blank: Self { Self() }
    var initialization = ""
    var timescale: Int64 = 0
    var segmentCount = 0
    var totalTicks: Int64 = 0
    var totalBytes: Int64 = 0
    var firstNumber = 0
    var firstTicks: Int64 = 0
    var firstOffset: Int64 = 0
    var durations: [Int64] = []
    var sizes: [Int64] = []
    var urls: [String]?

    mutating func list(_ field: inout APIFields) {
      field("init", &initialization, "The initialization segment, in Base64URL.")
      field("timescale", &timescale, "Ticks a second.")
      field("segment_count", &segmentCount, "Of the whole track.")
      field("total_ticks", &totalTicks)
      field("total_bytes", &totalBytes)
      field("first_number", &firstNumber, "That of the first listed segment, counted from 1.")
      field("first_ticks", &firstTicks, "When it starts.")
      field("first_offset", &firstOffset, "Where it starts in the file. The others follow without gaps.")
      field("durations", &durations, "Of the listed segments, in ticks.")
      field("sizes", &sizes, "Of the listed segments, in bytes.")
      field("urls", &urls, "Only in a prepared episode: of the first few segments, each good for nothing else.")
    }
  }
}

extension ManifestStart {
  init(_ data: StartData) {
    mpd = data.mpd
    tracks = data.tracks.map {
      Track(file: $0.file.name, cdnTemplate: $0.cdnTemplate, index: $0.excerpt.map(Index.init))
    }
  }
}

extension ManifestStart.Index {
  init(_ excerpt: SegmentIndex.Excerpt) {
    self.init(
      initialization: Base64URL.encode(excerpt.initialization), timescale: excerpt.timescale,
      segmentCount: excerpt.segmentCount, totalTicks: excerpt.totalTicks, totalBytes: excerpt.totalBytes,
      firstNumber: excerpt.firstNumber, firstTicks: excerpt.firstTicks, firstOffset: excerpt.firstOffset,
      durations: excerpt.durations, sizes: excerpt.sizes)
  }
}

extension ManifestWriter {
  /// Returns the manifest unchanged if nothing was asked, or if the start data cannot be had quickly.
  func adding(_ request: StartRequest?, to manifest: Manifest) async -> Manifest {
    guard let point = request?.point(in: manifest) else { return manifest }
    var manifest = manifest
    manifest.start = await startData?.startData(of: manifest.urls.dash, at: point, admitsToTracks: true)
      .map(ManifestStart.init)
    return manifest
  }
}
