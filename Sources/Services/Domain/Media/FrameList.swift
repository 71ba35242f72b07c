// The times of the video's frames in one span of a source. A span is listed in windows that fit the CPU limit of a run.
// Each window and each span repeats the end of the one before, which shows whether its seek was right.

import Base
import World

/// A part of a source, in microseconds. Without a bound it reaches to the source's start or end.
public struct SourceSpan: Equatable, Sendable {
  public let from: Int64?
  let to: Int64?

  public static let whole = SourceSpan(from: nil, to: nil)
}

public struct FrameList: Sendable {
  /// A window repeats so many frames of the one before.
  public static let overlapFrames = 6

  private(set) var times = FrameTimes()
  private(set) var durations = FrameTimes()
  private(set) var repeatedFields = 0
  /// The decoder's first error.
  public var complaint: String?
  /// False once a span has repeated no frame. The video may have a gap there, or the seek may have missed frames.
  private var isContinuous = true

  public var count: Int { times.count }
  public var lastTime: Int64? { times.last }

  public init() {}

  mutating func add(at time: Int64, lasting duration: Int64) {
    guard times.count < Survey.maxFrames else { return }
    times.append(time)
    durations.append(duration)
  }

  /// The run that lists the last known frames again, and at most so many more.
  public func command(
    _ tools: MediaTools, input: String, of source: SourceInfo, in span: SourceSpan, addingFrames count: Int
  ) -> ProcessCommand {
    let survey = Survey(source)
    let known = times.suffix(Self.overlapFrames)
    let outputs = ["-frames:v", "\(known.count + count)"] + survey.picture(until: span.to)
    // A little before the frame: a container rounds its times.
    return survey.command(tools, input, outputs, from: known.first.map { $0 - 1000 } ?? span.from)
  }

  /// Takes a line that `command` prints.
  public mutating func take(line: String) {
    if Survey.reportsRepeatedField(line) { repeatedFields += 1 }
    if let frame = Survey.frame(in: line), frame.track == 0 { add(at: frame.time, lasting: frame.duration) }
  }

  /// Adds the new frames of such a run.
  /// - Returns: false unless it continues the known frames, and in order.
  public mutating func append(window: FrameList) -> Bool { append(window, repeating: min(count, Self.overlapFrames)) }

  /// The same for the next span, which starts at a time rather than at a known frame.
  public mutating func append(span: FrameList) -> Bool {
    let first = span.times.first ?? .max
    let overlap = times.reversed().prefix { $0 >= first }.count
    if overlap == 0, count > 0 { isContinuous = false }
    return append(span, repeating: overlap)
  }

  private mutating func append(_ next: FrameList, repeating overlap: Int) -> Bool {
    guard next.times.starts(with: times.suffix(overlap)), next.isOrdered else { return false }
    for (time, duration) in zip(next.times, next.durations).dropFirst(overlap) { add(at: time, lasting: duration) }
    repeatedFields += next.repeatedFields * (next.count - overlap) / max(1, next.count)
    complaint = complaint ?? next.complaint
    return true
  }

  var isOrdered: Bool { zip(times, times.dropFirst()).allSatisfy(<) }

  /// Whether no part of the video was left out. QuickTime indexes every frame, and an edit list may hide some. In other
  /// formats a seek may land in the wrong part.
  public func isComplete(for source: SourceInfo) -> Bool {
    count > 0 && (count == source.video.packetCount || source.container == "mov" && isContinuous)
  }
}

extension FrameList: ByteCodable {
  public func encode(to writer: inout ByteWriter) {
    writer.count(count)
    for frame in times.indices {
      writer.signedVarint(times[frame] - (frame > 0 ? times[frame - 1] : 0))
      writer.count(Int(durations[frame]))
    }
    writer.count(repeatedFields)
    writer.list(complaint.map { [$0] } ?? []) { $0.lengthPrefixed($1) }
  }

  public init(from reader: inout ByteReader) throws(DecodeError) {
    for _ in 0..<(try reader.count(max: reader.remaining)) {
      let time = try (times.last ?? 0) &+ reader.signedVarint()
      guard time.magnitude < 1 << 48 else { throw .badValue("a frame's time") }
      add(at: time, lasting: Int64(try reader.count(max: 1 << 32)))
    }
    repeatedFields = try reader.count(max: 1 << 32)
    complaint = try reader.list { reader throws(DecodeError) in try reader.lengthPrefixedString() }.first
  }
}

/// How a source is divided for its analysis.
extension SourceInfo {
  /// Fewer would cost less than starting ffmpeg and seeking.
  private static let minWindowFrames = 48
  /// Each span is two rows of its job, which is read whole every second.
  private static let maxSpans = 64
  /// Decoding a chunk's worth takes a fraction of the time to encode it.
  private static let chunksPerSpan = 3
  /// A worker may have to copy its span.
  private static let spanBytes: Int64 = 256 << 20

  /// Whether its format has an index to seek by.
  public var isIndexed: Bool { ["mov", "mxf", "matroska", "imf"].contains(container) }

  /// How many frames a slow machine decodes within the CPU limit of one run.
  public func windowFrames(_ tools: MediaTools) -> Int {
    max(
      Self.minWindowFrames, tools.maxEncodeCPUSeconds * 1_000_000 / (video.storedSize.width * video.storedSize.height))
  }

  /// Whether one run could reach the CPU limit, and windows are possible.
  public func needsWindows(_ tools: MediaTools) -> Bool { isIndexed && video.packetCount > windowFrames(tools) }

  /// The spans that tasks analyse in parallel; one if the source is short or has no index.
  public func spans(chunkSeconds: Int) -> [SourceSpan] {
    guard isIndexed, let length = durationMicroseconds else { return [.whole] }
    let wanted = max(length / 1_000_000 / Int64(Self.chunksPerSpan * chunkSeconds), sizeBytes / Self.spanBytes)
    let count = min(wanted, Int64(min(Self.maxSpans, video.packetCount / Self.minWindowFrames)))
    guard count > 1, length > 0 else { return [.whole] }
    let overlap = length * Int64(FrameList.overlapFrames) / Int64(video.packetCount)
    return (0..<count).map {
      SourceSpan(
        from: $0 == 0 ? nil : length * $0 / count, to: $0 == count - 1 ? nil : length * ($0 + 1) / count + overlap)
    }
  }
}
