// MXF and fragmented MP4 describe their packets all over the file, and ffmpeg reads those places before it seeks. This
// finds them, so that a worker's partial copy can include them.

import Base

public enum ContainerStructure {
  /// Returns fewer bytes at the file's end.
  public typealias Read = (FileRange) async throws -> [UInt8]

  /// Twelve hours with a fragment each second.
  static let maxRanges = 43_200
  private static let maxBytes: Int64 = 64 << 20
  /// The start of the key of every partition pack, and of the random index pack (SMPTE ST 377-1).
  private static let packKey: [UInt8] = [0x06, 0x0E, 0x2B, 0x34, 0x02, 0x05, 0x01, 0x01, 0x0D, 0x01, 0x02, 0x01, 0x01]
  /// A key, the longest length, and a partition pack's fields up to its index's size.
  private static let packBytes: Int64 = 16 + 9 + 48
  /// An entry of the random index pack.
  private static let entryBytes = 12
  /// ffmpeg reads a partition up to the key of its first essence.
  private static let essenceSlackBytes: Int64 = 1024

  /// - Parameter source: `hasScatteredStructure`.
  /// - Returns: ranges in order and apart; nil if the container is damaged, has no index, or has too large a one.
  public static func ranges(of source: SourceInfo, read: Read) async throws -> [FileRange]? {
    do {
      let find = source.container == "mxf" ? partitions : boxes
      let ranges = FileRange.merging(try await find(source.sizeBytes, read), within: source.sizeBytes)
      return ranges.count <= maxRanges && ranges.reduce(0, { $0 + $1.count }) <= maxBytes ? ranges : nil
    } catch is DecodeError {
      return nil
    }
  }

  /// Everything but the contents of `mdat`.
  private static func boxes(_ sizeBytes: Int64, read: Read) async throws -> [FileRange] {
    var ranges: [FileRange] = []
    var offset: Int64 = 0
    while offset < sizeBytes {
      let bytes = try await read(FileRange(offset: offset, count: Int64(BoxHeader.maxHeaderBytes)))
      let box = try bytes.withReader { reader throws(DecodeError) in try BoxHeader(&reader) }
      guard box.sizeBytes <= sizeBytes - offset, ranges.count < 4 * maxRanges else { throw DecodeError.badValue("box") }
      let count = box.type == BoxType("mdat") ? Int64(box.headerBytes) : box.sizeBytes
      ranges.append(FileRange(offset: offset, count: count))
      offset += box.sizeBytes
    }
    return ranges
  }

  /// Each partition's pack, header metadata and index. The random index pack at the file's end lists the partitions.
  private static func partitions(_ sizeBytes: Int64, read: Read) async throws -> [FileRange] {
    let end = try await read(FileRange(offset: max(0, sizeBytes - 4), count: 4))
    let length = Int64(try end.withReader { reader throws(DecodeError) in try reader.uint32() })
    guard length <= min(sizeBytes, Int64(maxRanges * entryBytes)) else { throw DecodeError.badValue("index pack") }
    let list = try await read(FileRange(offset: sizeBytes - length, count: length))
    let offsets = try list.withReader { reader throws(DecodeError) in
      _ = try packLength(&reader)
      var offsets: [Int64] = []
      while reader.remaining >= entryBytes {
        try reader.skip(4)
        offsets.append(try size(&reader, atMost: sizeBytes))
      }
      return offsets
    }
    var ranges: [FileRange] = []
    for offset in offsets {
      let pack = try await read(FileRange(offset: offset, count: packBytes))
      let count = try pack.withReader { reader throws(DecodeError) in
        let length = try packLength(&reader)
        try reader.skip(4)
        let alignment = Int64(try reader.uint32())
        try reader.skip(24)
        return try length + alignment + size(&reader, atMost: sizeBytes) + size(&reader, atMost: sizeBytes)
      }
      ranges.append(FileRange(offset: offset, count: count + essenceSlackBytes))
    }
    return ranges
  }

  /// Reads a pack's key and its length in BER.
  @_lifetime(reader: copy reader)
  private static func packLength(_ reader: inout ByteReader) throws(DecodeError) -> Int64 {
    for byte in packKey where try reader.uint8() != byte { throw .badValue("a pack's key") }
    try reader.skip(16 - packKey.count)
    let first = Int64(try reader.uint8())
    guard first >= 0x80 else { return first }
    var length: Int64 = 0
    for _ in 0..<first - 0x80 {
      length = length << 8 | Int64(try reader.uint8())
      guard length <= maxBytes else { throw .badValue("a pack's length") }
    }
    return length
  }

  @_lifetime(reader: copy reader)
  private static func size(_ reader: inout ByteReader, atMost limit: Int64) throws(DecodeError) -> Int64 {
    guard let size = Int64(exactly: try reader.uint64()), size <= limit else { throw .badValue("a size") }
    return size
  }
}
