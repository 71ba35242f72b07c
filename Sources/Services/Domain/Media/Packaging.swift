// From the encoder's files to the files that are published: one file a track (CMAF), an index (sidx) right
// behind the initialisation segment, segments cut at the same times in every track.
//
// Byte ranges of one file rather than thousands of small files: a title is a handful of content-named
// objects to copy and to cache, and all players and ffmpeg read it (DASH on-demand profile, HLS
// EXT-X-BYTERANGE).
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
  static let maxSegmentBytes = Int64(0x7FFF_FFFF)

  /// Holds a shot against the plan.
  /// - Returns: the bytes of its segment.
  /// - Throws: `badOutput` where it is not one closed GOP of so many frames.
  @discardableResult
  public func check(_ plan: EncodePlan, rung: Rung, frames: Int) throws(MediaFailure) -> Int64 {
    guard case .video(let size) = header.kind, size == rung.size, Int64(header.timescale) == plan.timescale else {
      throw MediaFailure(.badOutput, "expected \(rung.size) video with a timescale of \(plan.timescale)")
    }
    let contents = fragments[0].contents
    let frames = frames * rung.rateFactor
    let frameTicks = plan.frameTicks / Int64(rung.rateFactor)
    guard fragments.count == 1, sampleCount == frames, contents.startsWithSync, contents.syncCount == 1,
      contents.dataBytes < Self.maxSegmentBytes
    else {
      throw MediaFailure(
        .badOutput, "expected one closed GOP of \(frames) frames, found \(sampleCount) in \(fragments.count) fragments")
    }
    guard contents.samples.allSatisfy({ $0.durationTicks == frameTicks && $0.compositionTicks >= 0 }),
      contents.samples[0].compositionTicks == header.skippedTicks
    else { throw MediaFailure(.badOutput, "the frames have the wrong timestamps") }
    let head = FragmentWriter.head(
      sequence: 1, trackID: header.trackID, decodeTime: 0, samples: contents.samples, dataBytes: contents.dataBytes,
      isGroup: true)
    return Int64(FragmentWriter.segmentType.count + head.count) + contents.dataBytes
  }

  /// The file of what was made by encrypting a track: its fragments as they are.
  /// - Throws: `badOutput` where it has other frames.
  public func packed(asEncrypted clear: PackedTrack) throws(MediaFailure) -> PackedTrack {
    guard sampleCount == clear.frameCount, header.timescale == clear.header.timescale else {
      throw MediaFailure(.badOutput, "expected \(clear.frameCount) encrypted frames, found \(sampleCount)")
    }
    return try packedAsItIs()
  }

  /// The same for what was made by decrypting a published track.
  /// - Throws: `badOutput` where it has another length.
  public func packed(asDecrypted published: PackedTrack) throws(MediaFailure) -> PackedTrack {
    let packed = try packedAsItIs()
    // A playlist rounds each segment's duration.
    guard abs(packed.durationTicks - published.durationTicks) <= Int64(header.timescale) / 10 else {
      throw MediaFailure(.badOutput, "a decrypted track has another length")
    }
    return packed
  }

  private func packedAsItIs() throws(MediaFailure) -> PackedTrack {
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

  /// A segment before it has its place.
  struct Cut {
    var media: [PackPiece]
    var startTicks: Int64
    var durationTicks: Int64
    var keyFrameBytes: Int64 = 0
  }

  /// Puts a styp before each segment, and the initialisation segment and the index in front of all.
  func assembled(_ cuts: [Cut], frameCount: Int) throws(MediaFailure) -> PackedTrack {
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
