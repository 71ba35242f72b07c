// From the encoder's files to the files that are published: one file a track (CMAF), an index (sidx) right
// behind the initialisation segment, segments cut at the same times in every track.
//
// Byte ranges of one file rather than thousands of small files: a title is a handful of content-named
// objects to copy and to cache, and all players and ffmpeg read it (DASH on-demand profile, HLS
// EXT-X-BYTERANGE).
//
// Shots keep their frames to the byte, each behind a head that says where in the title it stands.
// Sound is cut anew: an AAC frame lasts 21.3 ms, so a
// muxer that cuts after two seconds drifts from the picture by 5 ms a segment; here each sound segment
// starts with the frame that plays when the picture's segment starts.
//
// Nothing is copied here: the plan is a list of pieces, literal bytes and ranges of the encoder's file, that
// whoever has the files carries out, hashing as it goes.

import Base

/// A piece of a published file.
public enum PackPiece: Hashable, Sendable {
  case bytes([UInt8])
  /// A range of one of the encoder's files, by its place among them.
  case source(FileRange, file: Int = 0)

  var count: Int64 {
    switch self {
    case .bytes(let bytes): Int64(bytes.count)
    case .source(let range, _): range.count
    }
  }
}

/// A segment of a published file.
public struct Segment: Hashable, Sendable {
  /// With the segment type box (styp) that it begins with.
  public var range: FileRange
  /// Bytes of that box.
  var typeBytes: Int64
  /// When it is shown, ticks of the track.
  public var startTicks: Int64
  public var durationTicks: Int64
  /// Bytes of `fragment` up to the end of its first frame.
  var keyFrameBytes: Int64 = 0

  /// Its fragment alone, as HLS names it. A styp is not needed there, and ranges that do not touch keep ffmpeg 9.0
  /// from joining them into one request, in which it loses its place after the first segment.
  public var fragment: FileRange {
    FileRange(offset: range.offset + typeBytes, count: range.count - typeBytes)
  }
}

/// A track ready to be written.
public struct PackedTrack: Sendable {
  public var header: TrackHeader
  public var pieces: [PackPiece]
  /// ftyp and moov.
  public var initialisation: FileRange
  /// The sidx.
  public var index: FileRange
  public var segments: [Segment]
  public var frameCount: Int

  public var timescale: Int64 { Int64(header.timescale) }
  public var sizeBytes: Int64 { pieces.reduce(0) { $0 + $1.count } }
  public var durationTicks: Int64 { segments.reduce(0) { $0 + $1.durationTicks } }

  /// Bits a second over the whole track.
  public var averageBitrate: Int64 {
    Self.bitrate(segments.reduce(0) { $0 + $1.range.count }, durationTicks, timescale)
  }

  /// Bits a second of the heaviest segment (one shorter than half a second says nothing of the rate), and never
  /// less than the average.
  public var peakBitrate: Int64 {
    let least = timescale / 2
    return segments.filter { $0.durationTicks >= least }
      .map { Self.bitrate($0.range.count, $0.durationTicks, timescale) }.reduce(averageBitrate, max)
  }

  static func bitrate(_ bytes: Int64, _ ticks: Int64, _ timescale: Int64) -> Int64 {
    ticks > 0 ? scaled(bytes * 8, by: timescale, over: ticks) : 0
  }
}

extension TrackFile {
  /// Bytes a sidx reference can count.
  private static let maxSegmentBytes = Int64(0x7FFF_FFFF)

  /// Holds a shot against the plan.
  /// - Returns: the bytes of its segment.
  /// - Throws: `badOutput` where it is not one closed GOP of so many frames.
  @discardableResult
  public func check(_ plan: EncodePlan, rung: Rung, frames: Int) throws(MediaFailure) -> Int64 {
    guard case .video(let size) = header.kind, size == rung.size, Int64(header.timescale) == plan.timescale else {
      throw MediaFailure(.badOutput, "expected \(rung.size) video with a timescale of \(plan.timescale)")
    }
    let contents = fragments[0].contents
    guard fragments.count == 1, sampleCount == frames, contents.startsWithSync, contents.syncCount == 1,
      contents.dataBytes < Self.maxSegmentBytes
    else {
      throw MediaFailure(
        .badOutput, "expected one closed GOP of \(frames) frames, found \(sampleCount) in \(fragments.count) fragments")
    }
    guard contents.samples.allSatisfy({ $0.durationTicks == plan.frameTicks && $0.compositionTicks >= 0 }),
      contents.samples[0].compositionTicks == header.skippedTicks
    else { throw MediaFailure(.badOutput, "the frames have the wrong timestamps") }
    let head = FragmentWriter.head(
      sequence: 1, trackID: header.trackID, decodeTime: 0, samples: contents.samples, dataBytes: contents.dataBytes,
      isGroup: true)
    return Int64(FragmentWriter.segmentType.count + head.count) + contents.dataBytes
  }

  /// The picture's file of shots that were checked, at least one. A piece's file is its shot's number.
  /// - Throws: `badOutput` where the first one's initialisation segment will not do for all.
  public static func joined(_ shots: [TrackFile]) throws(MediaFailure) -> PackedTrack {
    var (cuts, time): ([Cut], Int64) = ([], 0)
    for (number, shot) in shots.enumerated() {
      let isSelfContained =
        shot.header.codec.hasPrefix("avc3") && shot.header.skippedTicks == shots[0].header.skippedTicks
      guard shot.initialisation == shots[0].initialisation || isSelfContained else {
        throw MediaFailure(
          .badOutput, "shot \(number) has different codec parameters from the first; use the same ffmpeg on all nodes")
      }
      let (contents, data) = (shot.fragments[0].contents, shot.fragments[0].data)
      let head = FragmentWriter.head(
        sequence: UInt32(clamping: number + 1), trackID: shot.header.trackID, decodeTime: time,
        samples: contents.samples, dataBytes: data.count, isGroup: true)
      cuts.append(
        Cut(
          media: [.bytes(head), .source(data, file: number)], startTicks: time, durationTicks: contents.durationTicks,
          keyFrameBytes: Int64(head.count) + Int64(contents.samples[0].sizeBytes)))
      time += contents.durationTicks
    }
    return try shots[0].assembled(cuts, frameCount: shots.reduce(0) { $0 + $1.sampleCount })
  }

  /// The file of what was made by encrypting a track: its fragments as they are.
  /// - Throws: `badOutput` where it has other frames.
  public func packed(asEncrypted clear: PackedTrack) throws(MediaFailure) -> PackedTrack {
    guard sampleCount == clear.frameCount, header.timescale == clear.header.timescale else {
      throw MediaFailure(.badOutput, "expected \(clear.frameCount) encrypted frames, found \(sampleCount)")
    }
    // A picture's edit moves when frames are shown, and a sound's cuts its beginning off.
    let skipped: Int64 = if case .audio = header.kind { header.skippedTicks } else { 0 }
    let cuts = fragments.map { fragment in
      let (contents, start) = (fragment.contents, max(0, fragment.contents.decodeTime - skipped))
      return Cut(
        media: [.source(fragment.range)], startTicks: start,
        durationTicks: max(1, contents.decodeTime + contents.durationTicks - skipped - start),
        keyFrameBytes: contents.dataOffset + Int64(contents.samples[0].sizeBytes))
    }
    return try assembled(cuts, frameCount: sampleCount)
  }

  /// The sound's file: fragments cut where the picture's segments start, and ended where the picture ends.
  /// - Parameters:
  ///   - starts: the picture's segments' starts, and its end, in ticks of `timescale`.
  ///   - spans: for a track that was encoded in spans, each one's file and its frames. The first is this file.
  /// - Throws: `badOutput` where the sound does not reach a cut.
  public func packedAudio(
    _ track: AudioPlan, starts: [Int64], timescale: Int64, spans: [(file: TrackFile, frames: Range<Int>)] = []
  ) throws(MediaFailure) -> PackedTrack {
    guard case .audio(let channels, let rate) = header.kind, rate == AudioPlan.sampleRate,
      track.isCopied || channels == track.channels,
      Int64(header.timescale) == Int64(AudioPlan.sampleRate)
    else {
      throw MediaFailure(.badOutput, "expected \(track.channels)-channel audio at \(AudioPlan.sampleRate) Hz")
    }
    let samples = spans.isEmpty ? flattened() : try joinedFrames(of: spans)
    let longest = Int64(AudioPlan.frameSamples) * (track.isCopied ? 2 : 1)
    guard samples.allSatisfy({ $0.duration > 0 && $0.duration <= longest }) else {
      throw MediaFailure(.badOutput, "an audio frame has an invalid duration")
    }
    let cuts = cuts(samples, starts.map { scaled($0, by: Int64(header.timescale), over: timescale) })
    var segments: [Cut] = []
    for (number, bounds) in zip(cuts, cuts.dropFirst()).enumerated() where bounds.0 < bounds.1 {
      let run = samples[bounds.0..<bounds.1]
      let data = Self.merged(run)
      let bytes = data.reduce(0) { $0 + $1.range.count }
      guard bytes < Self.maxSegmentBytes else {
        throw MediaFailure(.badOutput, "a segment is too large (\(bytes) bytes)")
      }
      let head = FragmentWriter.head(
        sequence: UInt32(clamping: number + 1), trackID: header.trackID, decodeTime: run[run.startIndex].time,
        samples: run.map { Sample(sizeBytes: $0.size, durationTicks: UInt32(clamping: $0.duration)) }, dataBytes: bytes)
      let start = max(0, run[run.startIndex].time - header.skippedTicks)
      let end = run[run.endIndex - 1].time + run[run.endIndex - 1].duration - header.skippedTicks
      segments.append(
        Cut(
          media: [.bytes(head)] + data.map { .source($0.range, file: $0.file) }, startTicks: start,
          durationTicks: end - start))
    }
    guard !segments.isEmpty, segments.allSatisfy({ $0.durationTicks > 0 }) else {
      throw MediaFailure(.badOutput, "the audio track is empty")
    }
    return try assembled(segments, frameCount: cuts.last ?? 0)
  }

  /// One sound frame: its decode time and its bytes in the encoder's file.
  private struct Frame {
    var time: Int64
    var duration: Int64
    var offset: Int64
    var size: UInt32
    var file = 0
  }

  private func joinedFrames(of spans: [(file: TrackFile, frames: Range<Int>)]) throws(MediaFailure) -> [Frame] {
    var frames: [Frame] = []
    for (number, span) in spans.enumerated() {
      guard span.file.header == header, span.frames.upperBound <= span.file.sampleCount else {
        throw MediaFailure(.badOutput, "audio span \(number) is too short, or has other codec parameters")
      }
      for var frame in span.file.flattened()[span.frames] {
        frame.time = frames.last.map { $0.time + $0.duration } ?? frame.time
        frame.file = number
        frames.append(frame)
      }
    }
    return frames
  }

  private func flattened() -> [Frame] {
    var frames: [Frame] = []
    frames.reserveCapacity(sampleCount)
    for fragment in fragments {
      var time = fragment.contents.decodeTime
      var offset = fragment.data.offset
      for sample in fragment.contents.samples {
        frames.append(
          Frame(time: time, duration: Int64(sample.durationTicks), offset: offset, size: sample.sizeBytes))
        time += Int64(sample.durationTicks)
        offset += Int64(sample.sizeBytes)
      }
    }
    return frames
  }

  /// For each start, the frame that plays then; for the last (the end), the frames before it.
  private func cuts(_ frames: [Frame], _ starts: [Int64]) -> [Int] {
    var cuts = [0]
    var at = 0
    for (number, start) in starts.enumerated().dropFirst() {
      let media = start + header.skippedTicks
      let isEnd = number == starts.count - 1
      while at < frames.count, isEnd ? frames[at].time < media : frames[at].time + frames[at].duration <= media {
        at += 1
      }
      cuts.append(at)
    }
    return cuts
  }

  /// Ranges of the files that hold the frames, neighbours as one.
  private static func merged(_ frames: ArraySlice<Frame>) -> [(range: FileRange, file: Int)] {
    var ranges: [(range: FileRange, file: Int)] = []
    for frame in frames {
      if let last = ranges.last, last.file == frame.file, last.range.end == frame.offset {
        ranges[ranges.count - 1].range.count += Int64(frame.size)
      } else {
        ranges.append((FileRange(offset: frame.offset, count: Int64(frame.size)), frame.file))
      }
    }
    return ranges
  }

  /// A segment before it has its place.
  private struct Cut {
    var media: [PackPiece]
    var startTicks: Int64
    var durationTicks: Int64
    var keyFrameBytes: Int64 = 0
  }

  /// Puts a styp before each segment, and the initialisation segment and the index in front of all.
  private func assembled(_ cuts: [Cut], frameCount: Int) throws(MediaFailure) -> PackedTrack {
    let styp = FragmentWriter.segmentType
    var segments: [Segment] = []
    var offset: Int64 = 0
    for cut in cuts {
      let count = Int64(styp.count) + cut.media.reduce(0) { $0 + $1.count }
      segments.append(
        Segment(
          range: FileRange(offset: offset, count: count), typeBytes: Int64(styp.count), startTicks: cut.startTicks,
          durationTicks: cut.durationTicks, keyFrameBytes: cut.keyFrameBytes))
      offset += count
    }
    guard segments.count <= 65_535, segments.allSatisfy({ $0.range.count <= Self.maxSegmentBytes }) else {
      throw MediaFailure(.badOutput, "the segments are too many or too large to index")
    }
    let index = FragmentWriter.index(trackID: header.trackID, timescale: header.timescale, segments: segments)
    for number in segments.indices { segments[number].range.offset += Int64(initialisation.count + index.count) }
    return PackedTrack(
      header: header, pieces: [.bytes(initialisation + index)] + cuts.flatMap { [.bytes(styp)] + $0.media },
      initialisation: FileRange(offset: 0, count: Int64(initialisation.count)),
      index: FileRange(offset: Int64(initialisation.count), count: Int64(index.count)), segments: segments,
      frameCount: frameCount)
  }
}
