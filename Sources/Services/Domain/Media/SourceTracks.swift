// What a clip has besides its picture, as ffprobe tells it: sound, subtitles, chapters.

import Base

/// One of the source's audio streams, or a programme that `AudioLayout` has made of their channels.
public struct AudioSource: Hashable, Sendable {
  /// The raw values are shown by the API.
  public enum Kind: String, Sendable {
    case main, original, commentary
    /// Says what is seen, for who cannot see it.
    case description
  }

  /// For a programme, that of its first stream.
  public let index: Int
  public let codec: String
  public internal(set) var channels: Int
  let sampleRate: Int
  /// BCP 47; `und` where the clip does not say.
  public internal(set) var language: String
  public internal(set) var kind: Kind
  public internal(set) var label: String?
  var isDefault: Bool
  let isAtmos: Bool
  /// ffprobe's, such as `5.1` or `1 channels (FL)`.
  let layout: String
  /// The number of its first channel, counting those of all streams from 1.
  var firstChannel = 1
  /// Empty for a stream that is used as it is.
  var mix: [AudioChannel] = []

  /// Nil for a track without channels, which no decoder makes sound of.
  init?(ffprobe stream: JSON) {
    guard let index = VideoSource.int(stream["index"]), let codec = stream["codec_name"]?.string,
      let channels = VideoSource.int(stream["channels"]), (1...64).contains(channels),
      let rate = VideoSource.int(stream["sample_rate"]), (1000...768_000).contains(rate)
    else { return nil }
    (self.index, self.codec, self.channels, sampleRate) = (index, codec, channels, rate)
    language = Language.tag(stream["tags"]?["language"]?.string)
    label = stream.label
    layout = stream["channel_layout"]?.string ?? "unknown"
    isDefault = stream.has(disposition: "default")
    isAtmos = stream["profile"]?.string?.contains("Atmos") ?? false
    if stream.has(disposition: "comment", orName: "commentary") {
      kind = .commentary
    } else if stream.has(disposition: "visual_impaired", orName: "audio description") {
      kind = .description
    } else {
      kind = stream.has(disposition: "original") ? .original : .main
    }
  }
}

extension AudioSource {
  /// A programme of a published title.
  init(published name: AudioTrackName, number: Int, channels: Int, label: String?) {
    index = number
    codec = ""
    self.channels = channels
    sampleRate = AudioPlan.sampleRate
    language = name.language
    kind = name.kind
    self.label = label
    isDefault = false
    isAtmos = false
    layout = "unknown"
  }
}

extension [AudioSource] {
  /// The one that a player starts with if it knows no better.
  var preferred: AudioSource? { first(where: \.isDefault) ?? first { [.main, .original].contains($0.kind) } ?? first }
}

/// Subtitles within the clip.
public struct SubtitleSource: Hashable, Sendable {
  private static let codecs = ["subrip", "ass", "ssa", "webvtt", "mov_text", "text", "eia_608"]
  static let bitmapCodecs = ["hdmv_pgs_subtitle", "dvd_subtitle", "dvb_subtitle", "xsub"]

  public let index: Int
  public let track: SubtitleTrack
  /// Whether they are CEA-608 captions within the video's frames.
  public private(set) var isInVideo = false
  /// Into which `EncodePlan.subtitlesCommand` writes them.
  public var file: String { "s\(index).txt" }
  /// The format that they are copied in. Nil for those that are converted.
  private let ownFormat: String?
  /// Closed captions keep their positions only as ASS.
  private let convertedFormat: String
  /// ffmpeg's WebVTT encoder does not escape text, so `SubtitleFile` does that conversion.
  var outputOptions: [String] {
    ["-c:s", ownFormat == nil ? convertedFormat : "copy", "-f", ownFormat ?? convertedFormat]
  }

  init?(captionsIn video: Int, language: String) {
    guard let track = SubtitleTrack(language: language, kind: .sdh) ?? SubtitleTrack(language: "und", kind: .sdh)
    else { return nil }
    index = video
    self.track = track
    isInVideo = true
    ownFormat = nil
    convertedFormat = "ass"
  }

  /// Nil where they are no text.
  init?(ffprobe stream: JSON) {
    let isSDH = stream.has(disposition: "hearing_impaired", orName: "sdh") || stream["codec_name"] == "eia_608"
    let kind: SubtitleTrack.Kind = stream.has(disposition: "forced", orName: "forced") ? .forced : isSDH ? .sdh : .full
    guard let index = VideoSource.int(stream["index"]), Self.codecs.contains(stream["codec_name"]?.string ?? ""),
      let track = SubtitleTrack(language: stream["tags"]?["language"]?.string ?? "", kind: kind)
        ?? SubtitleTrack(language: "und", kind: kind)
    else { return nil }
    self.index = index
    self.track = track
    convertedFormat = stream["codec_name"] == "eia_608" ? "ass" : "srt"
    ownFormat = ["subrip": "srt", "ass": "ass", "webvtt": "webvtt"][stream["codec_name"]?.string ?? ""]
  }
}

public struct Chapter: Hashable, Sendable {
  static let maxCount = 256

  private let title: String
  private let milliseconds: Range<Int64>

  init?(ffprobe chapter: JSON) {
    guard let start = SourceInfo.microseconds(chapter["start_time"]),
      let end = SourceInfo.microseconds(chapter["end_time"]), start < end
    else { return nil }
    title = chapter.label ?? ""
    milliseconds = start / 1000..<end / 1000
  }

  /// `title`, `from_ms`, `to_ms`; nil where a title of this length has nothing of it.
  public func json(withinMilliseconds length: Int64) -> JSON? {
    let part = milliseconds.clamped(to: 0..<length)
    guard !part.isEmpty else { return nil }
    return .object(["title": .string(title), "from_ms": .integer(part.lowerBound), "to_ms": .integer(part.upperBound)])
  }
}

extension JSON {
  /// Many say in a track's name what its flags are for.
  func has(disposition: String, orName word: String? = nil) -> Bool {
    if self["disposition"]?[disposition]?.integer == 1 { return true }
    return word.flatMap { label?.lowercased().contains($0) } ?? false
  }

  /// A stream's or a chapter's name. It goes into manifests: so it has nothing that ends a string there, and is too
  /// short to name a published file.
  fileprivate var label: String? {
    let name = self["tags"]?["title"]?.string ?? self["tags"]?["name"]?.string ?? ""
    let kept = name.unicodeScalars.prefix(60).filter {
      $0 == " " || $0.properties.isGraphemeExtend
        || $0.properties.isGraphemeBase && !#""<>&{}\"#.unicodeScalars.contains($0)
    }
    return kept.isEmpty ? nil : String(String.UnicodeScalarView(kept))
  }
}

/// Language tags for manifests.
enum Language {
  /// The languages whose two letters are not the first two of their three (ISO 639-2 to 639-1), and some that are.
  private static let short: [String: String] = [
    "eng": "en", "spa": "es", "fra": "fr", "fre": "fr", "deu": "de", "ger": "de", "ita": "it", "por": "pt", "jpn": "ja",
    "kor": "ko", "zho": "zh", "chi": "zh", "rus": "ru", "ukr": "uk", "pol": "pl", "nld": "nl", "dut": "nl", "swe": "sv",
    "dan": "da", "nor": "no", "fin": "fi", "tur": "tr", "ara": "ar", "heb": "he", "hin": "hi", "tha": "th", "vie": "vi",
    "ind": "id", "ces": "cs", "cze": "cs", "ell": "el", "gre": "el", "hun": "hu", "ron": "ro", "rum": "ro",
  ]

  /// BCP 47 of what a container says: letters, digits and hyphens only, since it goes into manifests.
  static func tag(_ text: String?) -> String {
    guard let text = text?.lowercased(), (2...16).contains(text.utf8.count),
      text.utf8.allSatisfy({ ($0 >= 0x61 && $0 <= 0x7A) || ($0 >= 0x30 && $0 <= 0x39) || $0 == 0x2D })
    else { return "und" }
    return short[text] ?? text
  }
}
