// The one decoder of a row's bytes (`EntryCodec`). It checks every length, and copies nothing.

import Base

struct CellReader: ~Escapable {
  private typealias RowFlag = EntryCodec.RowFlag
  private typealias CellFlag = EntryCodec.CellFlag

  private var reader: ByteReader
  private var cellsLeft = 0
  /// What the cells' timestamps are counted from.
  private(set) var baseMicroseconds: Int64 = 0
  private(set) var liveness: Liveness?
  private(set) var deletion: Deletion?
  /// Where they are among the bytes, which are read again when they are asked for.
  private var collectionDeletionBytes: RawSpan

  /// Reads all that precedes the cells.
  @inline(always) @_lifetime(copy row)
  init(_ row: RawSpan) throws(DecodeError) {
    reader = ByteReader(row)
    collectionDeletionBytes = row.extracting(0..<0)
    let flags = try reader.uint8()
    guard flags & ~RowFlag.known == 0 else { throw .badValue("row flags") }
    baseMicroseconds = try reader.int64()
    if flags & RowFlag.liveness != 0 { liveness = Liveness(timestampMicroseconds: baseMicroseconds) }
    if flags & RowFlag.expiringLiveness != 0 {
      guard liveness != nil else { throw .badValue("row flags") }
      liveness = Liveness(
        timestampMicroseconds: baseMicroseconds, ttlSeconds: try ttl(), expirySeconds: try reader.signedVarint())
    }
    if flags & RowFlag.deletion != 0 { deletion = try EntryCodec.decodeDeletion(from: &reader) }
    if flags & RowFlag.collectionDeletions != 0 {
      let count = try reader.count(max: EntryCodec.maxCells)
      let start = reader.offset
      for _ in 0..<count { _ = try Self.collectionDeletion(&reader) }
      collectionDeletionBytes = row.extracting(start..<reader.offset)
    }
    cellsLeft = try reader.count(max: EntryCodec.maxCells)
  }

  /// A cell takes at least three bytes, so a wrong count reserves little memory.
  var expectedCount: Int { min(cellsLeft, reader.remaining / 3) }

  /// Whether the row, or one of its collections, was deleted.
  var hasDeletions: Bool { deletion != nil || !collectionDeletionBytes.isEmpty }

  @inline(always)
  func forEachCollectionDeletion(_ body: (CollectionDeletion) -> Void) throws(DecodeError) {
    var parts = ByteReader(collectionDeletionBytes)
    while !parts.isAtEnd { body(try Self.collectionDeletion(&parts)) }
  }

  /// Nil after the last cell, where the bytes must end.
  @inline(always) @_lifetime(self: copy self)
  mutating func next() throws(DecodeError) -> CellSpan? {
    guard cellsLeft > 0 else {
      try reader.expectEnd()
      return nil
    }
    cellsLeft -= 1
    var cell = CellSpan(column: try Self.columnID(&reader), timestampMicroseconds: baseMicroseconds, value: nil)
    let flags = try reader.uint8()
    let isTombstone = flags & CellFlag.tombstone != 0
    let isExpiring = flags & CellFlag.expiring != 0
    guard flags & ~CellFlag.known == 0, !(isTombstone && isExpiring) else { throw .badValue("cell flags") }
    if flags & CellFlag.baseTimestamp == 0 { cell.timestampMicroseconds &+= try reader.signedVarint() }
    if isExpiring { cell.ttlSeconds = try ttl() }
    if isExpiring || isTombstone { cell.localDeletionSeconds = try reader.signedVarint() }
    if flags & CellFlag.path != 0 { cell.path = try span() }
    if !isTombstone { cell.value = try span() }
    return cell
  }

  @inline(always) @_lifetime(self: copy self)
  private mutating func span() throws(DecodeError) -> Range<Int> {
    let count = try reader.count(max: EntryCodec.maxValueBytes)
    try reader.skip(count)
    return (reader.offset - count)..<reader.offset
  }

  @inline(always) @_lifetime(self: copy self)
  private mutating func ttl() throws(DecodeError) -> Int32 {
    guard let value = Int32(exactly: try reader.varint()), value > 0 else { throw .badValue("time to live") }
    return value
  }

  private static func collectionDeletion(_ reader: inout ByteReader) throws(DecodeError) -> CollectionDeletion {
    CollectionDeletion(column: try columnID(&reader), deletion: try EntryCodec.decodeDeletion(from: &reader))
  }

  @inline(always)
  private static func columnID(_ reader: inout ByteReader) throws(DecodeError) -> UInt16 {
    guard let value = UInt16(exactly: try reader.varint()) else { throw .badValue("column id") }
    return value
  }
}
