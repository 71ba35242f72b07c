// What tells a title's audio programmes apart.

public struct AudioTrackName: Hashable, Sendable {
  public static let rule =
    "a language tag, optionally with .original, .commentary or .description, such as de or en.commentary"

  /// BCP 47, in lower case.
  public let language: String
  public let kind: AudioSource.Kind

  /// `de`, `en.commentary`.
  public var name: String { kind == .main ? language : "\(language).\(kind.rawValue)" }

  public init(language: String, kind: AudioSource.Kind) {
    self.language = language
    self.kind = kind
  }

  public init?(name: String) {
    let parts = name.split(separator: ".", maxSplits: 1, omittingEmptySubsequences: false).map(String.init)
    guard let language = SubtitleTrack(language: parts[0], kind: .full)?.language,
      let kind = parts.count == 2 ? AudioSource.Kind(rawValue: parts[1]) : .main
    else { return nil }
    self.init(language: language, kind: kind)
  }
}

extension AudioSource {
  public var trackName: AudioTrackName { AudioTrackName(language: language, kind: kind) }
}
