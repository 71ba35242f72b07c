// Cuts an audio track into segments where the video's segments start, and ends it with the video.
//
// An AAC frame lasts 21.3 ms, so a muxer that cuts after two seconds drifts from the video by 5 ms a segment. Here each
// segment starts with the frame that plays when the video's segment starts. It takes one file at a time, and keeps only
// the segments' headers.

public struct AudioPacker: Sendable {
  private let track: AudioPlan
  /// Where each of the video's segments ends, in samples.
  private let ends: [Int64]
  /// Without its fragments.
  private var first: TrackFile?
  private var fileCount = 0
  private var cuts: [TrackFile.Cut] = []
  private var frameCount = 0
  /// The next frame's decode time.
  private var time: Int64 = 0
  /// The open segment: its number in `ends`, its frames, and their bytes in the files.
  private var segment = 0
  private var samples: [Sample] = []
  private var data: [PackPiece] = []

  /// - Parameter starts: the starts of the video's segments, and its end, in ticks of `timescale`.
  public init(_ track: AudioPlan, starts: [Int64], timescale: Int64) {
    self.track = track
    ends = starts.dropFirst().map { scaled($0, by: Int64(AudioPlan.sampleRate), over: timescale) }
  }

  /// - Parameter kept: for one span of a track, the frames that belong to the track.
  /// - Throws: `badOutput` if the file is not the planned audio.
  public mutating func add(_ file: TrackFile, frames kept: Range<Int>? = nil) throws(MediaFailure) {
    let header = file.header
    guard case .audio(let channels, let rate) = header.kind, rate == AudioPlan.sampleRate,
      !track.isAAC || channels == track.channels, Int64(header.timescale) == Int64(AudioPlan.sampleRate)
    else {
      throw MediaFailure(.badOutput, "expected \(track.channels)-channel audio at \(AudioPlan.sampleRate) Hz")
    }
    first = first ?? TrackFile(header: header, initialisation: file.initialisation, fragments: [])
    let kept = kept ?? 0..<file.sampleCount
    guard header == first?.header, kept.upperBound <= file.sampleCount else {
      throw MediaFailure(.badOutput, "audio span \(fileCount) is too short, or has other codec parameters")
    }
    var number = 0
    for fragment in file.fragments {
      var offset = fragment.data.offset
      for sample in fragment.contents.samples {
        if kept.contains(number) { try add(sample, at: offset, header) }
        offset += Int64(sample.sizeBytes)
        number += 1
      }
    }
    fileCount += 1
  }

  /// A piece's file is its number in the order of `add`.
  public mutating func finish() throws(MediaFailure) -> PackedTrack {
    if let first { try closeSegment(first.header) }
    guard let first, !cuts.isEmpty, cuts.allSatisfy({ $0.durationTicks > 0 }) else {
      throw MediaFailure(.badOutput, "the audio track is empty")
    }
    return try first.assembled(cuts, frameCount: frameCount)
  }

  private mutating func add(_ sample: Sample, at offset: Int64, _ header: TrackHeader) throws(MediaFailure) {
    let duration = Int64(sample.durationTicks)
    guard duration > 0, duration <= Int64(AudioPlan.frameSamples) * (track.isAAC ? 1 : 2) else {
      throw MediaFailure(.badOutput, "an audio frame has an invalid duration")
    }
    let start = time - header.skippedTicks
    // A frame across a border belongs to the later segment, and the frame across the end to the last one.
    while segment < ends.count, (segment == ends.count - 1 ? start + 1 : start + duration) > ends[segment] {
      try closeSegment(header)
    }
    guard segment < ends.count else { return }
    samples.append(Sample(sizeBytes: sample.sizeBytes, durationTicks: sample.durationTicks))
    var range = FileRange(offset: offset, count: Int64(sample.sizeBytes))
    if case .source(let last, file: fileCount) = data.last, last.end == offset {
      range = FileRange(offset: last.offset, count: last.count + range.count)
      data.removeLast()
    }
    data.append(.source(range, file: fileCount))
    time += duration
  }

  private mutating func closeSegment(_ header: TrackHeader) throws(MediaFailure) {
    segment += 1
    guard !samples.isEmpty else { return }
    let bytes = data.reduce(0) { $0 + $1.count }
    guard bytes < TrackFile.maxSegmentBytes else {
      throw MediaFailure(.badOutput, "a segment is too large (\(bytes) bytes)")
    }
    let decodeTime = time - samples.reduce(0) { $0 + Int64($1.durationTicks) }
    let head = FragmentWriter.head(
      sequence: UInt32(clamping: segment), trackID: header.trackID, decodeTime: decodeTime, samples: samples,
      dataBytes: bytes)
    let start = max(0, decodeTime - header.skippedTicks)
    cuts.append(
      TrackFile.Cut(media: [.bytes(head)] + data, startTicks: start, durationTicks: time - header.skippedTicks - start))
    frameCount += samples.count
    samples = []
    data = []
  }
}
