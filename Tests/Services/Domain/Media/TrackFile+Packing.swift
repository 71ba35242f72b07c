import Media

extension TrackFile {
  static func joined(_ shots: [TrackFile]) throws(MediaFailure) -> PackedTrack {
    var packer = VideoPacker()
    for shot in shots { try packer.add(shot) }
    return try packer.finish()
  }

  func packedAudio(
    _ track: AudioPlan, starts: [Int64], timescale: Int64, spans: [(file: TrackFile, frames: Range<Int>)] = []
  ) throws(MediaFailure) -> PackedTrack {
    var packer = AudioPacker(track, starts: starts, timescale: timescale)
    if spans.isEmpty { try packer.add(self) }
    for span in spans { try packer.add(span.file, frames: span.frames) }
    return try packer.finish()
  }
}
