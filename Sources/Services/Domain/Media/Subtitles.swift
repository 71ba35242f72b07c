// Subtitles are published as one WebVTT file a track, which both manifests name.

/// What tells a title's subtitles apart.
public struct SubtitleTrack: Hashable, Sendable {
  public enum Kind: String, CaseIterable, Sendable {
    /// All that is said.
    case full
    /// Only what is said or written in another language.
    case forced
    /// For the deaf and hard of hearing: sounds and speakers too.
    case sdh
  }

  /// The limit for a file as it is sent, and as WebVTT.
  public static let maxBytes = 2 << 20

  /// BCP 47, in lower case.
  public let language: String
  public let kind: Kind

  /// `en`, `en.forced`, `pt-br.sdh`.
  public var name: String { kind == .full ? language : "\(language).\(kind.rawValue)" }

  /// nil where `language` has not the shape of a language tag.
  public init?(language: String, kind: Kind) {
    let tag = language.lowercased()
    guard tag.utf8.count <= 16, tag.allSatisfy(\.isASCII), tag.wholeMatch(of: /[a-z]{2,3}(-[a-z0-9]{2,8})*/) != nil
    else { return nil }
    self.language = Language.tag(tag)
    self.kind = kind
  }

  public init?(name: String) {
    let parts = name.split(separator: ".", maxSplits: 1, omittingEmptySubsequences: false).map(String.init)
    guard let kind = parts.count == 2 ? Kind(rawValue: parts[1]) : .full else { return nil }
    self.init(language: parts[0], kind: kind)
  }
}

public struct PublishedSubtitles: Sendable {
  /// File name, relative to the manifest.
  public var name: String
  public var track: SubtitleTrack

  public init(name: String, track: SubtitleTrack) {
    self.name = name
    self.track = track
  }
}
