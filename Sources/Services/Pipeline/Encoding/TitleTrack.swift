// Names one of the tracks that can change after a title is published.

import Base
import Media
import Titles
import Web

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

  /// An audio programme or subtitles as the API lists them.
  public init?(type: String, _ listed: ListedTrack) {
    self.init(type: type, name: listed.language + (listed.kind.map { "." + $0 } ?? ""))
  }

  /// The tracks of a title's row. An audio programme is one track, whatever its formats.
  static func listed(audio: [JSON], subtitles: [JSON]) -> [TitleTrack] {
    var tracks: [TitleTrack] = []
    for (type, items) in [("audio", audio), ("subtitles", subtitles)] {
      for track in items.compactMap({ TitleTrack(type: type, ListedTrack(response: $0)) })
      where !tracks.contains(track) { tracks.append(track) }
    }
    return tracks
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

  /// The QC finding of an encode whose source has this track.
  var removalFinding: Remark {
    Remark(.leftOut, .pass, "\(type) \(name) left out, because an editor removed the track")
  }
}
