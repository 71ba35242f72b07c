// Names one of the tracks that can change after a title is published.

import Media

public enum TitleTrack: Hashable {
  case audio(AudioTrackName)
  case subtitles(SubtitleTrack)

  public init?(type: String, name: String) {
    if type == "audio", let name = AudioTrackName(name: name) {
      self = .audio(name)
    } else if type == "subtitles", let track = SubtitleTrack(name: name) {
      self = .subtitles(track)
    } else {
      return nil
    }
  }

  public var type: String { if case .audio = self { "audio" } else { "subtitles" } }

  public var name: String {
    switch self {
    case .audio(let name): name.name
    case .subtitles(let track): track.name
    }
  }

  /// How the QC findings about an uploaded track begin.
  public var findingPrefix: String { if case .audio = self { "dub \(name): " } else { "subtitles \(name) " } }
}
