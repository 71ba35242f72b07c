// What is asked of a replica: partitions of one table, by key or by range of tokens, and which rows of them.

import Base

/// Clusterings in `start..<end`, compared as bytes; an empty `end` is "to the last".
public struct ClusteringRange: Hashable, Sendable {
  public var start: [UInt8]
  public var end: [UInt8]

  public init(start: [UInt8], end: [UInt8]) {
    self.start = start
    self.end = end
  }

  /// Only the row with this clustering.
  public init(row clustering: [UInt8]) { self.init(start: clustering, end: clustering + [ClusteringCodec.afterPrefix]) }

  public static let all = ClusteringRange(start: [], end: [])
  /// One array for most commands and cached answers, which so stays in the processor's cache.
  public static let whole = [all]

  var byteCount: Int { MemoryLayout<Self>.size + start.count + end.count }

  public func contains(_ clustering: [UInt8]) -> Bool {
    !clustering.lexicographicallyPrecedes(start) && (end.isEmpty || clustering.lexicographicallyPrecedes(end))
  }

  /// What is left of `ranges` behind a row, in the direction of reading.
  public static func rest(of ranges: [ClusteringRange], behind clustering: [UInt8], isReversed: Bool) -> [Self] {
    let after = clustering + [ClusteringCodec.afterPrefix]
    return ranges.compactMap { range in
      var left = range
      if isReversed {
        if range.end.isEmpty || clustering.lexicographicallyPrecedes(range.end) { left.end = clustering }
        return left.start.lexicographicallyPrecedes(left.end) ? left : nil
      }
      if range.start.lexicographicallyPrecedes(after) { left.start = after }
      return left.end.isEmpty || left.start.lexicographicallyPrecedes(left.end) ? left : nil
    }
  }

  /// What `rest` leaves out: the parts of `ranges` up to and including a row, in the direction of reading.
  public static func parts(of ranges: [ClusteringRange], through clustering: [UInt8], isReversed: Bool) -> [Self] {
    let after = clustering + [ClusteringCodec.afterPrefix]
    return ranges.compactMap { range in
      var part = range
      if isReversed {
        if range.start.lexicographicallyPrecedes(clustering) { part.start = clustering }
      } else if range.end.isEmpty || after.lexicographicallyPrecedes(range.end) {
        part.end = after
      }
      return part.end.isEmpty || part.start.lexicographicallyPrecedes(part.end) ? part : nil
    }
  }
}

/// Where a page ended: behind this row of this partition, or (no clustering) behind the whole partition.
public struct ReadCursor: Hashable, Sendable {
  public var key: PartitionKey
  public var clustering: [UInt8]?

  public init(key: PartitionKey, clustering: [UInt8]?) {
    self.key = key
    self.clustering = clustering
  }
}

/// What is asked of one replica at a time. Its answer may end before the command does, by rows or by bytes; the next
/// command goes on behind it.
public struct ReadCommand: ByteCodable, Equatable, Sendable {
  public enum Scope: Equatable, Sendable {
    case partition(PartitionKey)
    /// All partitions of the range, in order of token, behind the cursor where there is one.
    case range(TokenRange, after: ReadCursor?)
  }

  static let maxRanges = 65_535

  public var table: UUID
  public var incarnation: UInt32
  public var scope: Scope
  /// Sorted and disjoint, in the order of the bytes whatever the direction. Empty: no row (statics alone).
  public var ranges: [ClusteringRange]
  /// From the last clustering to the first.
  public var isReversed: Bool
  public var wantsStatics: Bool
  /// Live rows in the whole answer; a partition that has only live statics counts as one.
  public var rowLimit: Int
  public var rowLimitPerPartition: Int
  /// Storage ids of the columns that are wanted: long rows come without the values of others (`Row.projected`), and can
  /// be compared then, but neither merged nor repaired from. Nil: whole rows.
  public var columns: [UInt16]?
  /// The coordinator's clock in seconds since 1970: what has expired is judged by it alone, or replicas would differ.
  public var nowInSeconds: Int64
  /// Whether most replicas are read, so that the result must include every acknowledged lightweight transaction.
  /// Nodes before 0.5.0 ignore it.
  public var isMajorityRead = false
  /// Sent last, where older nodes ignore it. So it stays nil in a command that is part of another message.
  public var workload: Workload?
}

extension ReadCommand {
  // The struct's own initialiser makes it in place. One that assigns each property makes a copy.
  public init(
    table: UUID, incarnation: UInt32, scope: Scope, ranges: [ClusteringRange] = ClusteringRange.whole,
    isReversed: Bool = false, wantsStatics: Bool = true, rowLimit: Int = .max, rowLimitPerPartition: Int = .max,
    columns: [UInt16]? = nil, nowInSeconds: Int64, workload: Workload? = nil
  ) {
    self.init(
      table: table, incarnation: incarnation, scope: scope, ranges: ranges, isReversed: isReversed,
      wantsStatics: wantsStatics, rowLimit: rowLimit, rowLimitPerPartition: rowLimitPerPartition, columns: columns,
      nowInSeconds: nowInSeconds, isMajorityRead: false, workload: workload)
  }

  /// What is left of it behind the end of an answer that has more.
  public func rest(behind end: ReadCursor) -> ReadCommand {
    var rest = self
    switch scope {
    case .partition:
      rest.ranges = end.clustering.map { ClusteringRange.rest(of: ranges, behind: $0, isReversed: isReversed) } ?? []
    case .range(let range, _): rest.scope = .range(range, after: end)
    }
    return rest
  }

  /// The size of its keys and ranges.
  public var byteCount: Int {
    let keyBytes =
      switch scope {
      case .partition(let key): key.bytes.count
      case .range(_, let cursor): (cursor?.key.bytes.count ?? 0) + (cursor?.clustering?.count ?? 0)
      }
    return ranges.reduce(keyBytes) { $0 + $1.byteCount }
  }

  /// The same rows with all their columns.
  public var forWholeRows: ReadCommand {
    var command = self
    command.columns = nil
    return command
  }
}

extension ReadCommand {
  public func encode(to writer: inout ByteWriter) {
    writer.uuid(table)
    writer.uint32(incarnation)
    switch scope {
    case .partition(let key):
      writer.uint8(0)
      key.encode(to: &writer)
    case .range(let range, let cursor):
      writer.uint8(cursor == nil ? 1 : cursor?.clustering == nil ? 2 : 3)
      range.encode(to: &writer)
      if let cursor {
        cursor.key.encode(to: &writer)
        if let clustering = cursor.clustering { writer.lengthPrefixed(clustering) }
      }
    }
    writer.list(ranges) { writer, range in
      writer.lengthPrefixed(range.start)
      writer.lengthPrefixed(range.end)
    }
    let majority: UInt8 = isMajorityRead ? 8 : 0
    let hasWorkload: UInt8 = workload != nil ? 16 : 0
    let shape: UInt8 = (isReversed ? 1 : 0) | (wantsStatics ? 2 : 0) | (columns != nil ? 4 : 0)
    writer.uint8(shape | majority | hasWorkload)
    writer.varint(UInt64(rowLimit))
    writer.varint(UInt64(rowLimitPerPartition))
    writer.int64(nowInSeconds)
    if let columns { writer.list(columns) { $0.varint(UInt64($1)) } }
    workload?.encode(to: &writer)
  }

  public init(from reader: inout ByteReader) throws(DecodeError) {
    let table = try reader.uuid()
    let incarnation = try reader.uint32()
    let kind = try reader.uint8()
    let scope: Scope
    switch kind {
    case 0: scope = .partition(try PartitionKey(from: &reader))
    case 1, 2, 3:
      let range = try TokenRange(from: &reader)
      var cursor: ReadCursor?
      if kind > 1 {
        let key = try PartitionKey(from: &reader)
        cursor = ReadCursor(
          key: key, clustering: kind == 3 ? try reader.lengthPrefixed(max: 4 * Partition.maxKeyBytes) : nil)
      }
      scope = .range(range, after: cursor)
    default: throw .badValue("read scope")
    }
    var ranges: [ClusteringRange] = []
    for _ in 0..<(try reader.count(max: Self.maxRanges)) {
      let start = try reader.lengthPrefixed(max: 4 * Partition.maxKeyBytes)
      ranges.append(ClusteringRange(start: start, end: try reader.lengthPrefixed(max: 4 * Partition.maxKeyBytes)))
    }
    let flags = try reader.uint8()
    let rowLimit = Int(clamping: try reader.varint())
    let perPartition = Int(clamping: try reader.varint())
    let now = try reader.int64()
    self.init(
      table: table, incarnation: incarnation, scope: scope, ranges: ranges, isReversed: flags & 1 != 0,
      wantsStatics: flags & 2 != 0, rowLimit: rowLimit, rowLimitPerPartition: perPartition,
      columns: flags & 4 != 0 ? try Self.decodeColumns(from: &reader) : nil, nowInSeconds: now)
    isMajorityRead = flags & 8 != 0
    if flags & 16 != 0 { workload = try Workload(from: &reader) }
  }

  private static func decodeColumns(from reader: inout ByteReader) throws(DecodeError) -> [UInt16] {
    try reader.list(max: Int(UInt16.max) + 1) { (reader: inout ByteReader) throws(DecodeError) in
      guard let column = UInt16(exactly: try reader.varint()) else { throw .badValue("column id") }
      return column
    }
  }
}

/// A replica's answer: what it has within the command, deletions included, so that answers can be merged.
public struct ReadResponse: ByteCodable, Equatable, Sendable {
  static let maxPartitions = 1_000_000
  /// An answer ends behind the row with which it reaches so many bytes (`cost`): few enough that nobody else waits long
  /// while it is made, sent and shown.
  public static let portionBytes = 1 << 20

  /// In order of token and key.
  public var partitions: [Partition]
  /// True when a limit ended the answer and there may be more behind it.
  public var hasMore: Bool
  /// Where an answer that has more ends, if that is not behind its last row: a merge ends where the first replica
  /// stopped, whose last row another one's deletion may hide; a replica may have stopped among rows that are hidden.
  public var statedEnd: ReadCursor?

  public init(partitions: [Partition], hasMore: Bool, statedEnd: ReadCursor? = nil) {
    self.partitions = partitions
    self.hasMore = hasMore
    self.statedEnd = statedEnd
  }

  public func encode(to writer: inout ByteWriter) {
    writer.uint8(hasMore ? (statedEnd == nil ? 1 : 2) : 0)
    writer.list(partitions)
    if hasMore { statedEnd?.encode(to: &writer) }
  }

  public init(from reader: inout ByteReader) throws(DecodeError) {
    let more = try reader.uint8()
    hasMore = more != 0
    partitions = try reader.list(max: Self.maxPartitions)
    if more == 2 { statedEnd = try ReadCursor(from: &reader) }
  }
}

extension Partition {
  /// Rows that a reader sees; a partition with live statics and no live row counts as one. Entries that cannot be
  /// decoded count as none: whoever shows them finds out.
  public func liveRows(nowInSeconds: Int64) -> Int {
    let rows = liveRowsProper(nowInSeconds: nowInSeconds)
    guard rows == 0, let statics = entries.first(where: { $0.kind == .staticRow }) else { return rows }
    return statics.isLive(nowInSeconds: nowInSeconds) ? 1 : 0
  }

  /// As `liveRows`, but statics alone are none.
  func liveRowsProper(nowInSeconds: Int64) -> Int {
    entries.count { $0.kind == .row && $0.isLive(nowInSeconds: nowInSeconds) }
  }
}

extension Entry {
  fileprivate func isLive(nowInSeconds: Int64) -> Bool {
    nowInSeconds < EntryCodec.liveUntil(value) || (try? row())?.isLive(nowInSeconds: nowInSeconds) ?? false
  }
}

extension ReadCursor: ByteCodable {
  public func encode(to writer: inout ByteWriter) {
    key.encode(to: &writer)
    writer.flag(clustering != nil)
    if let clustering { writer.lengthPrefixed(clustering) }
  }

  public init(from reader: inout ByteReader) throws(DecodeError) {
    key = try PartitionKey(from: &reader)
    clustering = try reader.flag() ? try reader.lengthPrefixed(max: 4 * Partition.maxKeyBytes) : nil
  }
}
