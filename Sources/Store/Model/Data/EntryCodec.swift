// One mutation's share of one row as bytes: the same in LevelDB, on the internode wire and in a hint, so that a
// replica's write is nearly a copy. Equal rows give equal bytes (cells in order, one way to write each), so replicas'
// answers are compared without decoding.
//
// Row: flags, base timestamp (8), [ttl, expiry of the liveness], [deletion], [collection deletions], cells.
// A cell: column, flags, [timestamp - base], [ttl], [local deletion time], [path], [value]. Integers are varints.

import Base

/// What an entry is about; also its order within a partition.
public enum EntryKind: UInt8, Sendable {
  case partitionDeletion = 1
  case rangeDeletion = 2
  case staticRow = 3
  case row = 4
}

/// A deletion of all rows whose clustering lies in `start..<end`.
public struct RangeDeletion: Equatable, Sendable {
  public var start: [UInt8]
  public var end: [UInt8]
  public var deletion: Deletion

  public init(start: [UInt8], end: [UInt8], deletion: Deletion) {
    self.start = start
    self.end = end
    self.deletion = deletion
  }
}

public enum EntryCodec {
  /// A row grows by updates, which no single one of them sees: these bound what may travel, far above what is written
  /// at a time.
  static let maxCells = 1 << 26
  public static let maxValueBytes = 512 << 20

  enum RowFlag {
    static let liveness: UInt8 = 1
    static let expiringLiveness: UInt8 = 2
    static let deletion: UInt8 = 4
    static let collectionDeletions: UInt8 = 8
    static let known: UInt8 = 15
  }

  enum CellFlag {
    static let tombstone: UInt8 = 1
    static let expiring: UInt8 = 2
    static let path: UInt8 = 4
    static let baseTimestamp: UInt8 = 8
    static let known: UInt8 = 15
  }

  // MARK: Rows

  public static func encode(_ row: Row) -> [UInt8] {
    var writer = ByteWriter(reserving: row.estimatedEncodedBytes)
    let base = row.liveness?.timestampMicroseconds ?? row.spans.first?.timestampMicroseconds ?? 0
    encodeHead(row.liveness, row.deletion, row.collectionDeletions, base: base, to: &writer)
    writer.count(row.spans.count)
    for cell in row.spans { encode(cell, in: row.bytes, base: base, to: &writer) }
    return writer.take()
  }

  @inline(__always)
  static func encodeHead(
    _ liveness: Liveness?, _ deletion: Deletion?, _ collectionDeletions: [CollectionDeletion], base: Int64,
    to writer: inout ByteWriter
  ) {
    var flags: UInt8 = 0
    if liveness != nil { flags |= RowFlag.liveness }
    if let liveness, liveness.ttlSeconds > 0 { flags |= RowFlag.expiringLiveness }
    if deletion != nil { flags |= RowFlag.deletion }
    if !collectionDeletions.isEmpty { flags |= RowFlag.collectionDeletions }
    writer.uint8(flags)
    writer.int64(base)
    if let liveness, liveness.ttlSeconds > 0 {
      writer.varint(UInt64(liveness.ttlSeconds))
      writer.signedVarint(liveness.expirySeconds)
    }
    if let deletion { encode(deletion, to: &writer) }
    if !collectionDeletions.isEmpty {
      writer.count(collectionDeletions.count)
      for part in collectionDeletions {
        writer.varint(UInt64(part.column))
        encode(part.deletion, to: &writer)
      }
    }
  }

  static func encode(_ cell: CellSpan, in bytes: [UInt8], base: Int64, to writer: inout ByteWriter) {
    var flags: UInt8 = 0
    if cell.isTombstone { flags |= CellFlag.tombstone }
    if cell.isExpiring { flags |= CellFlag.expiring }
    if cell.path != nil { flags |= CellFlag.path }
    if cell.timestampMicroseconds == base { flags |= CellFlag.baseTimestamp }
    writer.varint(UInt64(cell.column))
    writer.uint8(flags)
    if cell.timestampMicroseconds != base { writer.signedVarint(cell.timestampMicroseconds &- base) }
    if cell.isExpiring { writer.varint(UInt64(cell.ttlSeconds)) }
    if cell.isTombstone || cell.isExpiring { writer.signedVarint(cell.localDeletionSeconds) }
    if let path = cell.path {
      writer.count(path.count)
      writer.append(bytes, path)
    }
    if let value = cell.value {
      writer.count(value.count)
      writer.append(bytes, value)
    }
  }

  public static func decodeRow(_ bytes: [UInt8]) throws(DecodeError) -> Row {
    var row = Row()
    try decode(bytes, into: &row)
    return row
  }

  /// Reuses the row's memory.
  public static func decode(_ bytes: [UInt8], into row: inout Row) throws(DecodeError) {
    if !row.spans.isEmpty { row.spans.removeAll(keepingCapacity: true) }
    row.bytes = bytes
    var cells = try unsafe CellReader(bytes.span.bytes)
    row.liveness = cells.liveness
    row.deletion = cells.deletion
    if !row.collectionDeletions.isEmpty { row.collectionDeletions = [] }
    try cells.forEachCollectionDeletion { row.collectionDeletions.append($0) }
    if row.spans.capacity < cells.expectedCount { row.spans.reserveCapacity(cells.expectedCount) }
    while let cell = try cells.next() { row.spans.append(cell) }
  }

  /// - Throws: where `decodeRow` would, or where a value is none of its column's type.
  static func checkRow(_ bytes: [UInt8], _ table: Table) throws(DecodeError) {
    var cells = try unsafe CellReader(bytes.span.bytes)
    while let cell = try cells.next() {
      if let value = cell.value { try table.cellType(cell.column)?.check(bytes[value]) }
    }
  }

  // MARK: Deletions

  public static func encode(_ deletion: Deletion, to writer: inout ByteWriter) {
    writer.int64(deletion.timestampMicroseconds)
    writer.signedVarint(deletion.localDeletionSeconds)
  }

  static func decodeDeletion(from reader: inout ByteReader) throws(DecodeError) -> Deletion {
    let timestamp = try reader.int64()
    return Deletion(timestampMicroseconds: timestamp, localDeletionSeconds: try reader.signedVarint())
  }
}
