// One channel of a source's audio, and the loudspeaker that it is for. Loudspeakers have ffmpeg's names.

struct AudioChannel: Hashable, Sendable {
  /// The orders that are assumed without labels, by the number of channels.
  static let usualOrders: [Int: [String]] = [
    1: ["FC"], 2: ["FL", "FR"], 6: ["FL", "FR", "FC", "LFE", "BL", "BR"],
    8: ["FL", "FR", "FC", "LFE", "SL", "SR", "BL", "BR"],
  ]
  /// In ffmpeg's order. DL and DR are a stereo downmix (Lt/Rt).
  static let speakers = [
    "FL", "FR", "FC", "LFE", "BL", "BR", "FLC", "FRC", "BC", "SL", "SR", "TFL", "TFR", "TBL", "TBR", "DL", "DR",
  ]
  /// What people call a mono track, in lower case.
  fileprivate static let trackNames = [
    "l": "FL", "left": "FL", "r": "FR", "right": "FR", "c": "FC", "center": "FC", "centre": "FC", "lfe": "LFE",
    "ls": "BL", "left surround": "BL", "rs": "BR", "right surround": "BR", "lt": "DL", "left total": "DL", "rt": "DR",
    "right total": "DR",
  ]

  /// The stream's index, and the channel's place in it from 0.
  let stream: Int
  let place: Int
  /// Counting the channels of all streams from 1.
  let number: Int
  /// Nil without a label.
  var speaker: String?
}

extension AudioSource {
  /// Whether ffprobe lists its channels one by one, because they form no standard layout.
  var hasOwnLabels: Bool { layout.contains(" channels (") }

  var labelledChannels: [AudioChannel] {
    var names = layout.drop { $0 != "(" }.split { "(+)".contains($0) }.map(String.init)
    if !hasOwnLabels {
      let named = AudioChannel.trackNames[label?.lowercased() ?? ""] ?? (layout == "mono" ? "FC" : nil)
      names = named.map { [$0] } ?? []
    }
    let isKnown = names.count == channels && names.allSatisfy(AudioChannel.speakers.contains)
    return (0..<channels).map {
      AudioChannel(stream: index, place: $0, number: firstChannel + $0, speaker: isKnown ? names[$0] : nil)
    }
  }

  /// The filter that puts one stream's channels in their places of the mix, and leaves the others silent.
  func routing(of stream: Int) -> String {
    let speakers = AudioChannel.speakers.filter { speaker in mix.contains { $0.speaker == speaker } }
    let routes = mix.filter { $0.stream == stream }.map { "|\($0.speaker ?? "")=c\($0.place)" }
    return "pan=" + speakers.joined(separator: "+") + routes.joined()
  }

  /// `stream 2`, or `channels 1-6`.
  public var origin: String { mix.isEmpty ? "stream \(index)" : mix.text }
}

extension [AudioChannel] {
  /// `channel 3`, `channels 1-6` or `channels 2,1`.
  var text: String {
    let numbers = map(\.number)
    guard numbers.count > 1 else { return "channel \(numbers.first ?? 0)" }
    let isRun = zip(numbers, numbers.dropFirst()).allSatisfy { $0 + 1 == $1 }
    return "channels "
      + (isRun ? "\(numbers[0])-\(numbers[count - 1])" : numbers.map(String.init).joined(separator: ","))
  }

  /// With the loudspeakers of `AudioChannel.usualOrders`; empty if there is none for so many.
  var inUsualOrder: [AudioChannel] {
    zip(self, AudioChannel.usualOrders[count] ?? []).map {
      AudioChannel(stream: $0.stream, place: $0.place, number: $0.number, speaker: $1)
    }
  }
}
