// Reads a published title back from its manifests, so that they can be written again with other tracks. No media file
// is opened. The MPD says what each track is, and the media playlists list its segments.

import Base

public struct StoredManifests: Sendable {
  private typealias Lines = [ManifestLine]

  private let sets: [Lines]
  /// By the name of their track's file.
  private var playlists: [Substring: Lines] = [:]
  private var keyFramePlaylists: [Substring: Lines] = [:]

  /// - Parameter mediaPlaylists: all that the multivariant playlist names.
  public init(mpd: String, mediaPlaylists: [String]) {
    let lines = ManifestLine.all(in: mpd)
    sets = lines.elements("AdaptationSet").map { Array(lines[$0]) }
    for playlist in mediaPlaylists.map(ManifestLine.all) {
      guard let file = playlist.first("#EXT-X-MAP:")?["URI"] else { continue }
      let isOfKeyFrames = playlist.prefix(8).contains { $0.starts(with: "#EXT-X-I-FRAMES-ONLY") }
      if isOfKeyFrames { keyFramePlaylists[file] = playlist } else { playlists[file] = playlist }
    }
  }

  /// - Parameter audioTracks: the title's, as the API shows them. They tell what the MPD does not.
  public func title(audioTracks: [JSON]) throws(DecodeError) -> PublishedTitle {
    let videoSets = sets(of: "video")
    let rates = videoSets.joined().compactMap { $0["frameRate"].flatMap { Rational(parsing: String($0)) } }
    var videos: [PublishedVideo] = []
    guard let rate = rates.min(by: { $0.double < $1.double }) else { throw .badValue("the MPD's frame rate") }
    for set in videoSets {
      for place in set.elements("Representation") {
        videos.append(try video(Array(set[place]), hdr: set.highRange, titleRate: rate))
      }
    }
    guard !videos.isEmpty else { throw .badValue("the MPD's video") }
    var title = PublishedTitle(rate: rate, videos: videos, audios: try audios(audioTracks))
    title.subtitles = try sets(of: "text").map(subtitles)
    for video in videos where title.keySignals[video.keyTier] == nil {
      title.keySignals[video.keyTier] = keySignals(ofTrack: video.name)
    }
    // A dub of a title without audio has the video's key, unless it brings its own.
    title.keySignals[.audio] = keySignals(ofTrack: title.audios.first?.name ?? videos[0].name)
    return title
  }

  /// Nil if it is clear.
  private func keySignals(ofTrack name: String) -> KeySignals? {
    func lines(_ tag: String, in all: Lines?) -> [String] {
      (all ?? []).filter { $0.starts(with: tag) }.map { String($0.text) }
    }
    let set = sets.first { $0.contains { $0.starts(with: "<BaseURL>\(name)<") } }
    let signals = KeySignals(
      dashDescriptors: lines("<ContentProtection ", in: set), hlsTags: lines("#EXT-X-KEY:", in: playlists[name[...]]))
    return signals == KeySignals() ? nil : signals
  }

  private func sets(of type: Substring) -> [Lines] { sets.filter { $0[0]["contentType"] == type } }

  private func video(_ lines: Lines, hdr: Coding.HighRange?, titleRate: Rational) throws(DecodeError) -> PublishedVideo
  {
    let head = lines[0]
    guard let width = head.number("width"), let height = head.number("height"),
      let codec = VideoCodec(codecString: head["codecs"] ?? "")
    else { throw .badValue("a rendition in the MPD") }
    let size = PixelSize(width, height)
    let rateFactor = head["frameRate"] == "\(titleRate)"[...] ? 1 : 2
    let rung = Rung(size: size, label: "", maxBitrateKbps: 0, fixedKbps: 0, rateFactor: rateFactor)
    let rendition = Rendition(
      coding: Coding(codec: codec, hdr: hdr), rung: rung, twinOf: lines.contains(where: \.isTwinMark) ? rung : nil)
    let (name, track) = try track(lines, kind: .video(size))
    return PublishedVideo(name: name, rendition, track: track)
  }

  /// A programme's stereo track comes first, and its other formats follow.
  private func audios(_ described: [JSON]) throws(DecodeError) -> [PublishedAudio] {
    let sets = sets(of: "audio")
    guard sets.count == described.count else { throw .badValue("the number of audio tracks") }
    var programmes: [[(json: JSON, audio: StoredAudio)]] = []
    for (set, json) in zip(sets, described) {
      guard let place = set.elements("Representation").first,
        let channels = set.first("<AudioChannelConfiguration ")?.number("value")
      else { throw .badValue("an audio track in the MPD") }
      let format = json["format"]?.string.flatMap(AudioPlan.Format.init) ?? (channels > 2 ? .surround : .stereo)
      let (name, track) = try track(
        Array(set[place]), kind: .audio(channels: channels, sampleRate: AudioPlan.sampleRate))
      if format == .stereo || programmes.isEmpty { programmes.append([]) }
      programmes[programmes.count - 1].append((json, StoredAudio(file: name, format, channels: channels, track: track)))
    }
    let preferred = programmes.firstIndex { $0[0].json["is_default"] == true } ?? 0
    return programmes.enumerated().flatMap { number, tracks in
      let json = tracks[0].json
      let name = AudioTrackName(
        language: json["language"]?.string ?? "und", kind: json["kind"]?.string.flatMap(AudioSource.Kind.init) ?? .main)
      var audios = tracks.map(\.audio).published(as: name, number: number, label: json["label"]?.string)
      audios[0].plan.isDefault = number == preferred
      return audios
    }
  }

  private func subtitles(_ set: Lines) throws(DecodeError) -> PublishedSubtitles {
    let kind = SubtitleTrack.Kind.allCases.first { $0.dashRole[...] == set.first("<Role ")?["value"] } ?? .full
    guard let track = SubtitleTrack(language: String(set[0]["lang"] ?? ""), kind: kind),
      let file = set.first("<BaseURL>")?.content
    else { throw .badValue("subtitles in the MPD") }
    return PublishedSubtitles(name: String(file), track: track)
  }

  private func track(_ representation: Lines, kind: TrackKind) throws(DecodeError) -> (name: String, PackedTrack) {
    guard let file = representation.first("<BaseURL>")?.content, let playlist = playlists[file],
      let base = representation.first("<SegmentBase "), let index = Self.range(base["indexRange"]),
      let timescale = base["timescale"].flatMap({ UInt32($0) }), timescale > 0,
      let initialisation = Self.range(representation.first("<Initialization ")?["range"])
    else { throw .badValue("a track in the MPD") }
    let keyFrames = try Self.entries(keyFramePlaylists[file] ?? [])
    var segments: [Segment] = []
    for (number, entry) in try Self.entries(playlist).enumerated() {
      // A playlist leaves out the box with which each segment starts.
      let start = segments.last?.range.end ?? index.end
      guard entry.range.offset >= start else { throw .badValue("the order of a playlist's segments") }
      segments.append(
        Segment(
          range: FileRange(offset: start, count: entry.range.end - start), typeBytes: entry.range.offset - start,
          startTicks: segments.last.map { $0.startTicks + $0.durationTicks } ?? 0,
          durationTicks: Int64((entry.seconds * Double(timescale)).rounded()),
          keyFrameBytes: number < keyFrames.count ? keyFrames[number].range.count : 0))
    }
    guard let last = segments.last else { throw .badValue("a playlist without segments") }
    var header = TrackHeader(
      trackID: 1, timescale: timescale, kind: kind, codec: String(representation[0]["codecs"] ?? ""), skippedTicks: 0,
      defaults: SampleDefaults(duration: 0, size: 0, flags: 0))
    header.dolbyVision = representation[0]["scte214:supplementalCodecs"].map(String.init)
    let whole = PackPiece.source(FileRange(offset: 0, count: last.range.end))
    return (
      String(file),
      PackedTrack(
        header: header, pieces: [whole], initialisation: initialisation, index: index, segments: segments, frameCount: 0
      )
    )
  }

  private static func entries(_ playlist: Lines) throws(DecodeError) -> [(seconds: Double, range: FileRange)] {
    func values(_ tag: String) -> [Substring] {
      playlist.filter { $0.starts(with: tag) }.map { $0.text.dropFirst(tag.count) }
    }
    return try zip(values("#EXTINF:"), values("#EXT-X-BYTERANGE:")).map { duration, bytes throws(DecodeError) in
      let numbers = Self.numbers(bytes, separator: "@")
      guard let seconds = Double(duration.dropLast()), (0...86_400).contains(seconds), numbers.count == 2 else {
        throw .badValue("a playlist's segment")
      }
      return (seconds, FileRange(offset: numbers[1], count: numbers[0]))
    }
  }

  /// Reads `FIRST-LAST`.
  private static func range(_ text: Substring?) -> FileRange? {
    let ends = numbers(text ?? "", separator: "-")
    return ends.count == 2 ? FileRange(offset: ends[0], count: ends[1] - ends[0] + 1) : nil
  }

  private static func numbers(_ text: Substring, separator: Character) -> [Int64] {
    text.split(separator: separator).compactMap { Int64($0) }.filter { (0..<1 << 48).contains($0) }
  }
}
