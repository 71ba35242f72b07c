// What both manifests are written from: the packed tracks under the names they are published by.

import Base

/// A published picture track.
public struct PublishedVideo: Sendable {
  /// File name, relative to the manifest.
  public var name: String
  public var coding: Coding
  public var rung: Rung
  public var twinOf: Rung?
  public var track: PackedTrack

  public init(name: String, _ rendition: Rendition, track: PackedTrack) {
    self.name = name
    (coding, rung, twinOf) = (rendition.coding, rendition.rung, rendition.twinOf)
    self.track = track
  }

  public var keyTier: KeyTier { KeyTier(video: rung.size) }
}

/// A published sound track.
public struct PublishedAudio: Sendable {
  public var name: String
  public var plan: AudioPlan
  public var track: PackedTrack

  public init(name: String, plan: AudioPlan, track: PackedTrack) {
    self.name = name
    self.plan = plan
    self.track = track
  }
}

/// The lines with which manifests tell how a track is encrypted.
public struct KeySignals: Equatable, Sendable {
  var dashDescriptors: [String] = []
  var hlsTags: [String] = []
}

extension KeySignals: ByteCodable {
  public func encode(to writer: inout ByteWriter) {
    for lines in [dashDescriptors, hlsTags] { writer.list(lines) { $0.lengthPrefixed($1) } }
  }

  public init(from reader: inout ByteReader) throws(DecodeError) {
    dashDescriptors = try reader.list { reader throws(DecodeError) in try reader.lengthPrefixedString() }
    hlsTags = try reader.list { reader throws(DecodeError) in try reader.lengthPrefixedString() }
  }
}

/// A title's tracks; at least one video.
public struct PublishedTitle: Sendable {
  public var rate: Rational
  /// Ladder by ladder, the largest first.
  public var videos: [PublishedVideo]
  public var audios: [PublishedAudio]
  public var subtitles: [PublishedSubtitles] = []
  /// Empty where it is clear.
  public var keySignals: [KeyTier: KeySignals] = [:]

  /// - Precondition: there is a video.
  public init(rate: Rational, videos: [PublishedVideo], audios: [PublishedAudio]) {
    precondition(!videos.isEmpty, "a title has a picture")
    self.rate = rate
    self.videos = videos
    self.audios = audios
  }

  /// The places in `videos` of each ladder.
  var ladders: [[Int]] {
    videos.indices.filter { $0 == 0 || videos[$0].coding != videos[$0 - 1].coding }.map { first in
      videos.indices.filter { videos[$0].coding == videos[first].coding }
    }
  }

  func rate(of video: PublishedVideo) -> Rational { rate.times(video.rung.rateFactor) }

  /// The smallest of each ladder: its key frames are what a player shows while it winds. Titles of format 1 have no
  /// list of them.
  public var keyFrameVideos: [PublishedVideo] {
    ladders.compactMap(\.last).map { videos[$0] }.filter { $0.track.segments.contains { $0.keyFrameBytes > 0 } }
  }

  /// Adds a programme, or replaces those of its name. Without tracks, it removes them.
  public mutating func setAudio(_ name: AudioTrackName, to tracks: [PublishedAudio]) {
    let place = audios.firstIndex { $0.plan.source.trackName == name } ?? audios.count
    audios.removeAll { $0.plan.source.trackName == name }
    audios.insert(contentsOf: tracks, at: place)
    // A commentary is the default only while there is nothing else.
    let main = audios.indices.filter { [.main, .original].contains(audios[$0].plan.source.kind) }
    guard !main.contains(where: { audios[$0].plan.isDefault }) else { return }
    let chosen = main.first { $0 == place && !tracks.isEmpty } ?? main.first ?? 0
    for index in audios.indices { audios[index].plan.isDefault = index == chosen }
  }

  /// Adds or replaces a track. Without a file, it removes it.
  public mutating func setSubtitles(_ track: SubtitleTrack, to file: String?) {
    let place = subtitles.firstIndex { $0.track == track } ?? subtitles.count
    subtitles.removeAll { $0.track == track }
    if let file { subtitles.insert(PublishedSubtitles(name: file, track: track), at: place) }
  }

  /// The picture's length.
  public var durationMicroseconds: Int64 {
    scaled(videos[0].track.durationTicks, by: 1_000_000, over: videos[0].track.timescale)
  }

  /// The longest segment, microseconds.
  public var segmentMicroseconds: Int64 {
    let track = videos[0].track
    return scaled(track.segments.map(\.durationTicks).max() ?? 0, by: 1_000_000, over: track.timescale)
  }
}

/// Seconds with six decimals, exactly: Double's text would be neither bounded nor the same everywhere.
func decimalSeconds(microseconds: Int64) -> String {
  decimal(microseconds, unit: 1_000_000)
}

/// `value / unit` with as many decimals as `unit`, a power of ten, has zeros. `value` is not negative.
func decimal(_ value: Int64, unit: Int64) -> String {
  "\(value / unit).\(String(unit + value % unit).dropFirst())"
}
