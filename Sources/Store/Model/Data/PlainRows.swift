// Stored rows without tombstones or times to live, which most rows are. They can be compared and shown where they lie,
// without being decoded into cells.

import Base

/// Walks over the cells of a stored row.
struct PlainCells: ~Escapable {
  private var reader: ByteReader
  private let base: Int64
  private var left: Int
  /// The timestamp of the INSERT that made the row; nil if only UPDATEs did.
  let livenessMicroseconds: Int64?
  private(set) var column: UInt16 = 0
  private(set) var timestampMicroseconds: Int64 = 0
  /// The place of the cell's value among the row's bytes.
  private(set) var value = 0..<0

  /// Nil if the row has a deletion or expires.
  @_lifetime(copy row)
  init?(_ row: RawSpan) throws(DecodeError) {
    var reader = ByteReader(row)
    let flags = try reader.uint8()
    guard flags & ~EntryCodec.RowFlag.liveness == 0 else { return nil }
    let base = try reader.int64()
    left = try reader.count(max: EntryCodec.maxCells)
    livenessMicroseconds = flags == 0 ? nil : base
    self.base = base
    self.reader = reader
  }

  var isAtEnd: Bool { left == 0 }
  var isWhollyRead: Bool { left == 0 && reader.isAtEnd }

  /// - Returns: false if the next cell is a tombstone, expires or is an element of a collection.
  @_lifetime(self: copy self)
  mutating func advance() throws(DecodeError) -> Bool {
    left -= 1
    column = UInt16(try reader.count(max: Int(UInt16.max)))
    let flags = try reader.uint8()
    guard flags & ~EntryCodec.CellFlag.baseTimestamp == 0 else { return false }
    timestampMicroseconds = flags == 0 ? base &+ (try reader.signedVarint()) : base
    let count = try reader.count(max: EntryCodec.maxValueBytes)
    try reader.skip(count)
    value = (reader.offset - count)..<reader.offset
    return true
  }
}

/// A row whose parts all have one timestamp. A later one with the same columns replaces it whole.
public struct UniformWrite: Equatable, Sendable {
  /// A bit for each column ID, and the highest for an INSERT's liveness.
  public var columns: UInt64
  public var timestampMicroseconds: Int64
}

extension EntryCodec {
  /// Nil also for a row with a deletion, a collection's element or a column ID above 62.
  public static func uniformWrite(_ row: [UInt8]) -> UniformWrite? {
    try? row.withReader { (reader: inout ByteReader) throws(DecodeError) -> UniformWrite? in
      let flags = try reader.uint8()
      guard flags & (RowFlag.deletion | RowFlag.collectionDeletions) == 0 else { return nil }
      var write = UniformWrite(
        columns: flags & RowFlag.liveness == 0 ? 0 : 1 << 63, timestampMicroseconds: try reader.int64())
      if flags & RowFlag.expiringLiveness != 0 { for _ in 0..<2 { _ = try reader.varint() } }
      for _ in 0..<(try reader.count(max: maxCells)) {
        let column = try reader.varint()
        let cell = try reader.uint8()
        guard column < 63, cell & CellFlag.baseTimestamp != 0, cell & CellFlag.path == 0 else { return nil }
        write.columns |= 1 << column
        if cell & CellFlag.expiring != 0 { _ = try reader.varint() }
        if cell & (CellFlag.expiring | CellFlag.tombstone) != 0 { _ = try reader.varint() }
        if cell & CellFlag.tombstone == 0 { try reader.skip(try reader.count(max: maxValueBytes)) }
      }
      return write
    }
  }

  /// Whether merging two versions of a row gives exactly `newer`. False says nothing.
  public static func supersedes(_ newer: [UInt8], _ older: [UInt8]) -> Bool {
    (try? unsafe supersedes(newer.span.bytes, older.span.bytes)) ?? false
  }

  private static func supersedes(_ newer: RawSpan, _ older: RawSpan) throws(DecodeError) -> Bool {
    guard var new = try PlainCells(newer), var old = try PlainCells(older) else { return false }
    if let liveness = old.livenessMicroseconds, (new.livenessMicroseconds ?? .min) <= liveness { return false }
    while !old.isAtEnd {
      guard try old.advance() else { return false }
      repeat {
        guard !new.isAtEnd, try new.advance() else { return false }
      } while new.column < old.column
      guard new.column == old.column, new.timestampMicroseconds > old.timestampMicroseconds else { return false }
    }
    while !new.isAtEnd {
      guard try new.advance() else { return false }
    }
    return new.isWhollyRead && old.isWhollyRead
  }

  /// Finds the values of a live row that has no tombstone, time to live or collection element.
  /// - Parameters:
  ///   - slots: by column ID, an index into `values`; negative for a column that is not wanted.
  ///   - values: gets their places among the row's bytes. The others are left alone.
  /// - Returns: false for any other row.
  public static func locateValues(
    in row: [UInt8], slots: [Int32], _ values: inout [Range<Int>?]
  ) throws(DecodeError) -> Bool {
    let bytes = unsafe row.span.bytes
    guard var cells = try PlainCells(bytes), cells.livenessMicroseconds != nil || !cells.isAtEnd else { return false }
    while !cells.isAtEnd {
      guard try cells.advance() else { return false }
      let column = Int(cells.column)
      if column < slots.count, slots[column] >= 0 { values[Int(slots[column])] = cells.value }
    }
    return cells.isWhollyRead
  }
}

extension ClusteringCodec {
  /// Writes one column of a clustering in native-protocol form, after its length.
  public static func write(
    _ position: Int, of bytes: [UInt8], columns: [Column], to writer: inout ByteWriter
  ) throws(DecodeError) {
    var at = 0
    for index in 0..<position {
      _ = try decodeComponent(bytes, &at, type: columns[index].type, mask: columns[index].isDescending ? 0xFF : 0)
    }
    let mask: UInt8 = columns[position].isDescending ? 0xFF : 0
    switch columns[position].type {
    case .bigint, .timestamp, .time:
      guard at + 9 <= bytes.count, bytes[at] ^ mask == valueMarker else { break }
      let stored = bytes[(at + 1)..<(at + 9)].reduce(UInt64(0)) { $0 << 8 | UInt64($1 ^ mask) }
      writer.int32(8)
      return writer.uint64(stored ^ (1 << 63))
    default: break
    }
    let value = try decodeComponent(bytes, &at, type: columns[position].type, mask: mask)
    writer.int32(Int32(clamping: value.count))
    writer.append(value)
  }
}
