// Stored rows without deletions or collections, which most rows are. They can be compared and shown where they lie,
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

  /// A time, in seconds since 1970, before which a reader sees the row. From then on it says nothing.
  public static func liveUntil(_ row: [UInt8]) -> Int64 { (try? unsafe liveUntil(row.span.bytes)) ?? .min }

  private static func liveUntil(_ row: RawSpan) throws(DecodeError) -> Int64 {
    var reader = ByteReader(row)
    if let expiry = try livenessExpiry(flags: try reader.uint8(), from: &reader) { return expiry }
    guard var cells = try PlainCells(row), !cells.isAtEnd, try cells.advance() else { return .min }
    return .max
  }

  /// Reads a row's head from behind its flags up to its deletions. Nil if only UPDATEs made the row.
  private static func livenessExpiry(flags: UInt8, from reader: inout ByteReader) throws(DecodeError) -> Int64? {
    _ = try reader.int64()
    guard flags & RowFlag.liveness != 0 else { return nil }
    guard flags & RowFlag.expiringLiveness != 0 else { return .max }
    _ = try reader.varint()
    return try reader.signedVarint()
  }

  /// Finds the live values of a live row that has no deletion and no collection element.
  /// - Parameters:
  ///   - slots: by column ID, an index into `values`; negative for a column that is not wanted.
  ///   - values: gets their places among the row's bytes. The others are left alone.
  /// - Returns: how many of its cells are tombstones or have expired; nil for any other row.
  public static func locateValues(
    in row: [UInt8], slots: [Int32], nowInSeconds: Int64, _ values: inout [Range<Int>?]
  ) throws(DecodeError) -> Int? {
    var reader = unsafe ByteReader(row.span.bytes)
    let rowFlags = try reader.uint8()
    guard rowFlags == 0 || rowFlags & ~RowFlag.expiringLiveness == RowFlag.liveness else { return nil }
    var isLive = try nowInSeconds < (livenessExpiry(flags: rowFlags, from: &reader) ?? .min)
    var deadCells = 0
    for _ in 0..<(try reader.count(max: maxCells)) {
      let column = try reader.count(max: Int(UInt16.max))
      let flags = try reader.uint8()
      guard flags & ~(CellFlag.baseTimestamp | CellFlag.expiring | CellFlag.tombstone) == 0 else { return nil }
      if flags & CellFlag.baseTimestamp == 0 { _ = try reader.varint() }
      if flags & CellFlag.expiring != 0 { _ = try reader.varint() }
      let deathSeconds = flags & (CellFlag.expiring | CellFlag.tombstone) == 0 ? .max : try reader.signedVarint()
      let hasValue = flags & CellFlag.tombstone == 0
      let count = hasValue ? try reader.count(max: maxValueBytes) : 0
      try reader.skip(count)
      guard hasValue, nowInSeconds < deathSeconds else {
        deadCells += 1
        continue
      }
      isLive = true
      guard column < slots.count, slots[column] >= 0 else { continue }
      values[Int(slots[column])] = (reader.offset - count)..<reader.offset
    }
    return isLive && reader.isAtEnd ? deadCells : nil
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
