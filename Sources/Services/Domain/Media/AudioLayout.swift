// Which programmes a source's audio has. A master may have each channel of a mix in a stream of its own, or several
// mixes in one stream. An editor's map decides; then the channels' labels; then the usual order, with a finding.

public struct AudioLayout: Sendable {
  private static let pairs = [
    ["FL", "FR"], ["BL", "BR"], ["SL", "SR"], ["FLC", "FRC"], ["TFL", "TFR"], ["TBL", "TBR"],
  ]
  private static let downmix = ["DL": "FL", "DR": "FR"]
  private static let remedy = "if that is wrong, encode it with an audio map"

  public private(set) var programmes: [AudioSource] = []
  private(set) var remarks: [Remark] = []
  private let streams: [AudioSource]

  /// - Throws: `audioMap` if the recipe's map names a channel that the source lacks.
  public init(_ source: SourceInfo, _ recipe: Recipe) throws(MediaFailure) {
    streams = source.audio
    if let map = recipe.audioMap {
      try follow(map)
    } else {
      for run in runs { add(run) }
    }
    if let name = recipe.dub { keepOne(as: name) }
  }

  /// A dub is the programme that is named like it, or else the one with the most channels.
  private mutating func keepOne(as name: AudioTrackName) {
    let named = programmes.filter { $0.trackName == name }
    guard var kept = (named.isEmpty ? programmes : named).max(by: { $0.channels < $1.channels }) else { return }
    for other in programmes where other != kept {
      remarks.append(Remark(.leftOut, .look, "a dub has one programme, so it leaves out audio \(other.origin)"))
    }
    kept.language = name.language
    kept.kind = name.kind
    kept.label = nil
    programmes = [kept]
  }

  private mutating func follow(_ map: AudioMap) throws(MediaFailure) {
    let all = streams.flatMap(\.labelledChannels)
    for wanted in map.programmes {
      let channels = try wanted.channels.map { number throws(MediaFailure) in
        if let channel = all.first(where: { $0.number == number }) { return channel }
        throw MediaFailure(.audioMap, "it names channel \(number), but \(all.count) channels can be decoded")
      }
      var programme = programme(channels.inUsualOrder)
      programme.language = wanted.name.language
      programme.kind = wanted.name.kind
      programme.isDefault = programmes.isEmpty
      programmes.append(programme)
    }
    let used = Set(map.programmes.flatMap(\.channels))
    let unused = all.filter { !used.contains($0.number) }
    if !unused.isEmpty { remarks.append(Remark(.leftOut, .pass, "the audio map leaves out \(unused.text)")) }
  }

  /// Neighbouring streams that may be parts of one mix.
  private var runs: [[AudioSource]] {
    var runs: [[AudioSource]] = []
    for stream in streams {
      guard let run = runs.last, let last = run.last, stream.kind == last.kind,
        run.allSatisfy({ [$0.language, "und"].contains(stream.language) || $0.language == "und" }),
        stream.isPart && last.isPart || stream.isUnlabelledPair && last.isUnlabelledPair
      else {
        runs.append([stream])
        continue
      }
      runs[runs.count - 1].append(stream)
    }
    return runs
  }

  private mutating func add(_ run: [AudioSource]) {
    let channels = run.flatMap(\.labelledChannels)
    let speakers = Set(channels.map(\.speaker))
    if channels.count == 1 || run.count == 1 && !run[0].hasOwnLabels && !run[0].isUnlabelledPCM {
      programmes += run
    } else if !speakers.contains(nil), speakers != ["FC"] {
      for mix in Self.mixes(in: channels) { add(labelled: mix) }
    } else if run[0].channels == 2, run.count < 3 || !run[0].isUnlabelledPair {
      programmes += run
    } else if run[0].channels == 1, run.count < 6, !run.allSatisfy(\.isPCM) {
      // Masters are not compressed, so these are mono programmes.
      programmes += run
    } else {
      add(unlabelled: channels, isInPairs: run[0].channels == 2)
    }
  }

  /// A mix ends where a loudspeaker comes again, and a downmix is one of its own.
  private static func mixes(in channels: [AudioChannel]) -> [[AudioChannel]] {
    var mixes: [[AudioChannel]] = []
    var wasDownmix = false
    for var channel in channels {
      let plain = downmix[channel.speaker ?? ""]
      channel.speaker = plain ?? channel.speaker
      if mixes.last?.contains(where: { $0.speaker == channel.speaker }) != false || wasDownmix != (plain != nil) {
        mixes.append([])
      }
      mixes[mixes.count - 1].append(channel)
      wasDownmix = plain != nil
    }
    return mixes
  }

  private mutating func add(labelled mix: [AudioChannel]) {
    let speakers = mix.compactMap(\.speaker)
    let isBalanced = Self.pairs.allSatisfy { speakers.contains($0[0]) == speakers.contains($0[1]) }
    guard speakers == ["FC"] || speakers.contains("FL") && isBalanced else {
      let labels = speakers.joined(separator: " ")
      let text = "audio \(mix.text) (\(labels)) was left out: it is not a whole mix; encode it with an audio map"
      return remarks.append(Remark(.leftOut, .hold, text))
    }
    programmes.append(programme(mix))
  }

  /// Two or six channels have one usual meaning. More may be 5.1 and stereo in either order, 7.1, or several pairs.
  private mutating func add(unlabelled channels: [AudioChannel], isInPairs: Bool) {
    var rest = channels[...]
    var assumed: [String] = []
    while !rest.isEmpty, programmes.count < SourceInfo.maxTracks {
      let mix = Array(rest.prefix(assumed.isEmpty && rest.count >= 6 && !isInPairs ? 6 : 2))
      rest = rest.dropFirst(mix.count)
      programmes.append(programme(mix.inUsualOrder))
      assumed.append("\(mix.text) as \([1: "mono", 2: "stereo (L R)"][mix.count] ?? "5.1 (L R C LFE Ls Rs)")")
    }
    let text =
      "the audio channels have no labels, so the encode took \(assumed.joined(separator: ", ")); \(Self.remedy)"
    remarks.append(Remark(.converted, assumed.count == 1 && rest.isEmpty ? .look : .hold, text))
  }

  /// - Parameter mix: at least one channel, each with a loudspeaker of its own.
  private func programme(_ mix: [AudioChannel]) -> AudioSource {
    let used = streams.filter { stream in mix.contains { $0.stream == stream.index } }
    var programme = used[0]
    programme.mix = mix
    programme.channels = mix.count
    programme.language = used.map(\.language).first { $0 != "und" } ?? "und"
    programme.isDefault = used.contains(where: \.isDefault)
    if used.count > 1 || mix.count != used[0].channels { programme.label = nil }
    return programme
  }
}

extension AudioSource {
  fileprivate var isPCM: Bool { codec.hasPrefix("pcm_") }
  fileprivate var isUnlabelledPCM: Bool { isPCM && layout == "unknown" }
  fileprivate var isUnlabelledPair: Bool { isUnlabelledPCM && channels == 2 }
  fileprivate var isPart: Bool { channels == 1 || hasOwnLabels }
}
