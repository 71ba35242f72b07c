// A profile's playback preferences.

import Base
import Media
import Web

/// Nil means never set or, in a change, unchanged.
struct Preferences: APIObject, Equatable {
  /// In place of a language: the title's default audio, or no subtitles.
  private static let noLanguage = "none"

  static var blank: Self { Self() }
  var audioLanguage: String?
  var audioKind: String?
  var subtitleLanguage: String?
  var subtitleKind: String?
  var subtitleSize: String?
  var subtitleStyle: String?
  var autoplay: Bool?

  mutating func list(_ field: inout APIFields) {
    func choice(_ name: String, _ value: inout String?, _ options: [String]) {
      field(name, &value, "Default: \(options[0]).", kind: .oneOf(options)) { try $0.oneOf(options) }
    }
    field("audio_language", &audioLanguage, "A BCP 47 tag, or none for each title's own. Default: the profile's.") {
      try Self.language($0)
    }
    choice("audio_kind", &audioKind, ["main", "original", "commentary", "description"])
    field("subtitle_language", &subtitleLanguage, "A BCP 47 tag, or none (the default) for forced subtitles only.") {
      try Self.language($0)
    }
    choice("subtitle_kind", &subtitleKind, ["full", "sdh"])
    choice("subtitle_size", &subtitleSize, ["medium", "small", "large"])
    choice("subtitle_style", &subtitleStyle, ["shadow", "box", "yellow"])
    field("autoplay", &autoplay, "Whether the next episode starts by itself. Default: true.")
  }

  private static func language(_ value: RequestValue) throws(Problem) -> String {
    let text = try value.text()
    if text == noLanguage { return text }
    guard let track = SubtitleTrack(language: text, kind: .full) else {
      throw value.refused("Expected a language tag such as en or pt-BR, or \(noLanguage).")
    }
    return track.language
  }
}
