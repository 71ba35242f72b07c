// What a DASH player needs for its first segments, so that it need not fetch the MPD and the indexes before them.

public struct StartData: Sendable {
  public struct Track: Sendable {
    public let file: PublishedFile
    /// With `$Number$` in place of a segment's number. Nil without a CDN.
    public let cdnTemplate: String?
    /// Nil for a track that the player is unlikely to start with.
    public let excerpt: SegmentIndex.Excerpt?

    public init(file: PublishedFile, cdnTemplate: String?, excerpt: SegmentIndex.Excerpt?) {
      self.file = file
      self.cdnTemplate = cdnTemplate
      self.excerpt = excerpt
    }
  }

  /// It has byte ranges, also with a CDN, because a list of segments would grow with the title's length.
  public let mpd: String
  public let tracks: [Track]

  public init(mpd: String, tracks: [Track]) {
    self.mpd = mpd
    self.tracks = tracks
  }
}

/// Where a playback starts, and with which tracks.
public struct StartPoint: Sendable {
  public var positionMilliseconds: Int64
  /// The best first. Empty for all.
  public var videoCodecs: [VideoCodec]
  public var audioLanguage: String?

  public init(positionMilliseconds: Int64, videoCodecs: [VideoCodec], audioLanguage: String?) {
    self.positionMilliseconds = positionMilliseconds
    self.videoCodecs = videoCodecs
    self.audioLanguage = audioLanguage
  }

  /// The renditions of the best codec that the title has, and the audio in the language.
  public func likelyTracks(among tracks: [MPDTrack]) -> [MPDTrack] {
    let best = videoCodecs.first { codec in tracks.contains { $0.videoCodec == codec } }
    return tracks.filter { track in
      if let codec = track.videoCodec { return best == nil || codec == best }
      return track.language == audioLanguage
    }
  }
}

/// A video or audio track, as an MPD lists it.
public struct MPDTrack: Equatable, Sendable {
  public let file: PublishedFile
  /// Nil for audio.
  let videoCodec: VideoCodec?
  let language: String?

  public static func all(in mpd: String) -> [MPDTrack] {
    var tracks: [MPDTrack] = []
    var language: String?
    var codec: VideoCodec?
    for line in ManifestLine.all(in: mpd) {
      if line.starts(with: "<AdaptationSet ") { language = line["lang"].map(String.init) }
      if line.starts(with: "<Representation ") { codec = VideoCodec(codecString: line["codecs"] ?? "") }
      if line.starts(with: "<BaseURL>"), let file = PublishedFile(name: line.content), file.type == "mp4" {
        tracks.append(MPDTrack(file: file, videoCodec: codec, language: language))
      }
    }
    return tracks
  }
}

public protocol StartDataSource: AnyObject {
  /// Nil if it cannot be had quickly.
  /// - Parameters:
  ///   - mpdURL: a signed one, whose plan and query decide which tracks there are.
  ///   - admitsToTracks: if not, it has no signature, and only describes them.
  func startData(of mpdURL: String, at point: StartPoint, admitsToTracks: Bool) async -> StartData?
}
