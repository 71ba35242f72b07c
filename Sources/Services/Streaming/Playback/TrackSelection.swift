// Chooses the tracks that a playback starts with, from the profile's preferences and the device's channels.

import Base
import Media
import Titles
import Web

struct TrackSelection: APIObject {
  static var blank: Self { Self() }
  var audio: ListedTrack?
  var subtitles: ListedTrack?

  mutating func list(_ field: inout APIFields) {
    field("audio", &audio, "Surround sound only if the device states max_channels of 6 or more.")
    field("subtitles", &subtitles, "Absent if none are to be shown.")
  }
}

extension TrackSelection {
  /// - Parameter tracks: those that the device can play. A programme's surround tracks follow its stereo track.
  init(from tracks: Manifest.Tracks, _ preferences: Preferences, _ device: DeviceCapabilities) {
    self.init()
    if let index = Self.programme(in: tracks.audio, preferences) {
      let stereo = tracks.audio[index]
      let surround = tracks.audio[(index + 1)...].prefix { $0.isSurround }.last
      audio = (device.maxChannels ?? 2) >= 6 ? (surround ?? stereo) : stereo
    }
    let spoken = audio?.language
    subtitles =
      Self.subtitles(in: tracks.subtitles, preferences)
      ?? tracks.subtitles.first { $0.isForced && $0.language == spoken }
  }

  /// What the published manifests do not say already.
  var defaults: DefaultTracks {
    var defaults = DefaultTracks()
    if let audio, audio.isDefault != true, let kind = audio.kind {
      defaults.audio = AudioTrackName(name: "\(audio.language).\(kind)")
      defaults.isSurround = audio.isSurround
    }
    if let subtitles, !subtitles.isForced {
      defaults.subtitles = SubtitleTrack(name: "\(subtitles.language).\(subtitles.kind ?? "full")")
    }
    return defaults
  }

  /// The language counts before the kind, but a commentary or description never stands in for the dialogue.
  private static func programme(in tracks: [ListedTrack], _ wanted: Preferences) -> Int? {
    let usual = tracks.firstIndex { $0.isDefault == true } ?? 0
    let nearest = wanted.audioLanguage.flatMap { LanguageTag($0).closest(among: tracks.map(\.language)) }
    return best(of: Array(tracks.indices)) { index in
      let track = tracks[index]
      let isWantedKind = track.kind == wanted.audioKind
      let isDialogue = track.kind != "commentary" && track.kind != "description"
      return [
        isWantedKind || isDialogue || index == usual, track.sharesLanguage(with: wanted.audioLanguage),
        track.language == nearest, isWantedKind && track.kind == "original",
        track.language == tracks[usual].language, isWantedKind, index == usual,
      ]
    }
  }

  private static func subtitles(in tracks: [ListedTrack], _ wanted: Preferences) -> ListedTrack? {
    let readable = tracks.filter { !$0.isForced && $0.sharesLanguage(with: wanted.subtitleLanguage) }
    let kind = wanted.subtitleKind ?? "full"
    let nearest = wanted.subtitleLanguage.flatMap { LanguageTag($0).closest(among: readable.map(\.language)) }
    return best(of: readable) { [$0.language == nearest, $0.kind == kind] }
  }

  /// The first of the best. `merits` lists the most important first.
  private static func best<Item>(of items: [Item], merits: (Item) -> [Bool]) -> Item? {
    items.max { left, right in merits(left).lexicographicallyPrecedes(merits(right)) { !$0 && $1 } }
  }
}

extension ListedTrack {
  fileprivate var isForced: Bool { kind == SubtitleTrack.Kind.forced.rawValue }
  fileprivate var isSurround: Bool { (AudioPlan.Format(rawValue: format) ?? .stereo) != .stereo }

  /// Ignores regions and scripts.
  fileprivate func sharesLanguage(with tag: String?) -> Bool {
    tag.map { LanguageTag($0).sharesLanguage(with: language) } ?? false
  }
}
