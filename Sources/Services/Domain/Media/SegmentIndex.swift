// Divides a published track's one file into small objects, by the index (sidx) that follows its initialization segment.

import Base

/// One object of a track. Each has exactly one name, so that a cache stores it once.
public enum TrackPart: Hashable, Sendable {
  case initialization
  /// The initialization segment with the index, from which the web app's player learns the segments' sizes.
  case index
  /// Counted from 1.
  case segment(Int)

  /// CDNs that cache by extension know `mp4`, but not all know `m4s`.
  static let suffix = ".mp4"
  /// A segment's name in DASH's notation.
  public static let template = "$Number$" + suffix

  public var name: String {
    switch self {
    case .initialization: "init" + Self.suffix
    case .index: "index" + Self.suffix
    case .segment(let number): "\(number)" + Self.suffix
    }
  }

  public init?(name: String) {
    let numbered = Int(name.dropLast(Self.suffix.count)).map(TrackPart.segment)
    guard let part = [.initialization, .index, numbered].first(where: { $0?.name == name }), let part else {
      return nil
    }
    self = part
  }
}

public struct SegmentIndex: Sendable {
  /// The index starts within so many bytes of the file.
  public static let searchBytes = 64 << 10
  /// An index counts its segments in 16 bits, and has 12 bytes for each.
  private static let maxIndexBytes: Int64 = 40 + 12 * 65_535

  let timescale: UInt32
  private let initialization: [UInt8]
  /// Where each segment starts, and where the last one ends.
  private let offsets: [Int64]
  /// The same in time.
  private let ticks: [Int64]

  /// Rounded up.
  public var seconds: Int64 { (ticks[ticks.count - 1] - ticks[0]) / Int64(timescale) + 1 }
  /// From the track's encryption box (ISO/IEC 23001-7, 8.2). Nil if it is clear.
  public var keyID: [UInt8]? {
    initialization.firstRange(of: Array("tenc".utf8)).map {
      Array(initialization[$0.upperBound...].dropFirst(8).prefix(16))
    }
  }
  /// For a cache of these.
  public var memoryBytes: Int { initialization.count + (offsets.count + ticks.count) * MemoryLayout<Int64>.size }

  /// - Parameter head: the file's first `searchBytes`, or more.
  public static func indexRange(in head: [UInt8]) throws(DecodeError) -> Range<Int64> {
    try head.withReader { (reader: inout ByteReader) throws(DecodeError) in
      var offset: Int64 = 0
      while true {
        let box = try BoxHeader(&reader)
        guard box.sizeBytes <= maxIndexBytes else { throw .badValue("a track without an index") }
        if box.type == BoxType("sidx") { return offset..<offset + box.sizeBytes }
        _ = try reader.slice(Int(box.sizeBytes) - box.headerBytes)
        offset += box.sizeBytes
      }
    }
  }

  /// - Parameter head: the file up to the end of its index, or more.
  public init(head: [UInt8], fileBytes: Int64) throws(DecodeError) {
    let range = try Self.indexRange(in: head)
    self = try head.withReader { (reader: inout ByteReader) throws(DecodeError) in
      _ = try reader.slice(Int(range.lowerBound))
      var box = ByteReader(try reader.slice(range.count))
      return try SegmentIndex(box: &box, at: range, after: Array(head.prefix(Int(range.lowerBound))))
    }
    guard offsets.last == fileBytes else { throw .badValue("an index that does not fit its file") }
  }

  @_lifetime(reader: copy reader)
  private init(box reader: inout ByteReader, at range: Range<Int64>, after initialization: [UInt8]) throws(DecodeError)
  {
    _ = try BoxHeader(&reader)
    guard try reader.versionAndFlags().version == 1 else { throw .badValue("the index's version") }
    _ = try reader.uint32()
    timescale = try reader.uint32()
    let startTicks = try reader.uint64()
    let gapBytes = try reader.uint64()
    _ = try reader.uint16()
    let count = try reader.uint16()
    guard timescale > 0, startTicks < 1 << 56, gapBytes == 0, count > 0 else { throw .badValue("the index's header") }
    var offsets = [Int64](repeating: range.upperBound, count: Int(count) + 1)
    var ticks = [Int64](repeating: Int64(startTicks), count: Int(count) + 1)
    for number in 0..<Int(count) {
      offsets[number + 1] = offsets[number] + Int64(try reader.uint32())
      ticks[number + 1] = ticks[number] + Int64(try reader.uint32())
      _ = try reader.uint32()
    }
    self.offsets = offsets
    self.ticks = ticks
    self.initialization = initialization
  }

  private static func differences(_ values: ArraySlice<Int64>) -> [Int64] { zip(values.dropFirst(), values).map(-) }

  /// The segments' times, as the `S` elements of an MPD.
  var timeline: String {
    let startTicks = ticks[0]
    var text = ""
    var rest = Self.differences(ticks[...])[...]
    while let ticks = rest.first {
      let count = rest.prefix { $0 == ticks }.count
      let start = text.isEmpty ? #"t="\#(startTicks)" "# : ""
      let repeats = count > 1 ? #" r="\#(count - 1)""# : ""
      text += #"<S \#(start)d="\#(ticks)"\#(repeats)/>"#
      rest = rest.dropFirst(count)
    }
    return text
  }

  /// Nil for a segment that the track does not have.
  public func range(of part: TrackPart) -> Range<Int64>? {
    switch part {
    case .initialization: 0..<Int64(initialization.count)
    case .index: 0..<offsets[0]
    case .segment(let number): (1..<offsets.count).contains(number) ? offsets[number - 1]..<offsets[number] : nil
    }
  }
}

extension SegmentIndex {
  /// A track's totals, and a few of its segments. Its size does not depend on the track's length.
  public struct Excerpt: Sendable {
    /// As far as a player looks ahead when it chooses a rendition, and a little more.
    static let seconds: Int64 = 24
    static let maxSegments = 16

    public let initialization: [UInt8]
    public let timescale: Int64
    public let segmentCount: Int
    public let totalTicks: Int64
    public let totalBytes: Int64
    /// Counted from 1.
    public let firstNumber: Int
    public let firstTicks: Int64
    public let firstOffset: Int64
    public let durations: [Int64]
    public let sizes: [Int64]

    /// The segments that start within so many seconds, but never the track's last.
    public func parts(inFirstSeconds seconds: Int64) -> [TrackPart] {
      var parts: [TrackPart] = []
      var elapsed: Int64 = 0
      for (number, duration) in zip(firstNumber..<segmentCount, durations) where elapsed < seconds * timescale {
        parts.append(.segment(number))
        elapsed += duration
      }
      return parts
    }
  }

  /// From the segment that has this moment; from the last one if it is after the end.
  public func excerpt(fromMilliseconds milliseconds: Int64) -> Excerpt {
    let count = ticks.count - 1
    let wanted = Double(milliseconds) * Double(timescale) / 1000
    var first = 0
    var after = count
    while after - first > 1 {
      let middle = (first + after) / 2
      if Double(ticks[middle]) <= wanted { first = middle } else { after = middle }
    }
    let limit = min(count, first + Excerpt.maxSegments)
    let end = (first + 1..<limit).first { ticks[$0] - ticks[first] >= Excerpt.seconds * Int64(timescale) } ?? limit
    return Excerpt(
      initialization: initialization, timescale: Int64(timescale), segmentCount: count, totalTicks: ticks[count],
      totalBytes: offsets[count] - offsets[0], firstNumber: first + 1, firstTicks: ticks[first],
      firstOffset: offsets[first], durations: Self.differences(ticks[first...end]),
      sizes: Self.differences(offsets[first...end]))
  }
}
