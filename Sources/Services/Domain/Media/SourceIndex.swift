// Which bytes of a source ffmpeg reads to decode a span: the start and the end of the file, where the container
// describes itself, and the packets around the span. A worker copies only these, into a sparse file.

import Base

public struct SourceIndex: Sendable {
  struct Entry {
    let time: Int64
    let offset: Int64
  }

  /// The least distance between two entries.
  static let stepMicroseconds: Int64 = 250_000
  /// ffmpeg seeks a little early for reordered frames, and its queues read ahead.
  private static let leadMicroseconds: Int64 = 500_000
  private static let lookaheadMicroseconds: Int64 = 1_500_000
  /// ffmpeg probes the first 5 MB of packets.
  private static let probedBytes: Int64 = 8 << 20
  /// A seek lands before the packet: at the start of a cluster of up to 5 MB, or of a content package.
  private static let slackByContainer: [String: Int64] = ["matroska": 6 << 20, "mxf": 1 << 20]

  /// Key frames, in the order of both time and offset. At least one.
  private let entries: [Entry]
  private let slackBytes: Int64
  private let sizeBytes: Int64

  init(_ entries: [Entry], of source: SourceInfo) {
    self.entries = entries
    slackBytes = Self.slackByContainer[source.container] ?? 0
    sizeBytes = source.sizeBytes
  }

  /// In order and apart, with the file's last byte among them. Nil if they would be more than half of the file.
  public func ranges(for span: SourceSpan) -> [FileRange]? {
    let first = span.from.flatMap { from in entries.last { $0.time <= from - Self.leadMicroseconds } }
    let after = span.to.flatMap { to in entries.first { $0.time >= to + Self.lookaheadMicroseconds } }
    let probed = max(entries[0].offset + Self.probedBytes, entries[min(2, entries.count - 1)].offset)
    let wanted = [
      (0, probed), ((first?.offset ?? 0) - slackBytes, after?.offset ?? sizeBytes),
      (entries[entries.count - 1].offset, sizeBytes),
    ]
    let ranges = FileRange.merging(wanted.map { FileRange(offset: $0, count: $1 - $0) }, within: sizeBytes)
    return ranges.reduce(0) { $0 + $1.count } <= sizeBytes / 2 ? ranges : nil
  }
}

extension FileRange {
  /// The same bytes of a file, in order and apart.
  static func merging(_ wanted: [FileRange], within sizeBytes: Int64) -> [FileRange] {
    var ranges: [FileRange] = []
    for range in wanted.sorted(by: { $0.offset < $1.offset }) {
      let start = max(range.offset, ranges.last?.end ?? 0)
      let count = min(range.end, sizeBytes) - start
      guard count > 0 else { continue }
      if ranges.last?.end == start {
        ranges[ranges.count - 1].count += count
      } else {
        ranges.append(FileRange(offset: start, count: count))
      }
    }
    return ranges
  }
}

extension SourceIndex: ByteCodable {
  public func encode(to writer: inout ByteWriter) {
    writer.list(entries) { writer, entry in
      writer.signedVarint(entry.time)
      writer.count(Int(entry.offset))
    }
    writer.count(Int(slackBytes))
    writer.count(Int(sizeBytes))
  }

  public init(from reader: inout ByteReader) throws(DecodeError) {
    entries = try reader.list { reader throws(DecodeError) in
      try Entry(time: reader.signedVarint(), offset: Int64(reader.number()))
    }
    guard !entries.isEmpty else { throw .badValue("a source's index") }
    slackBytes = Int64(try reader.number())
    sizeBytes = Int64(try reader.number())
  }
}
