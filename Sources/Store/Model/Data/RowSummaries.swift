// What storage asks about a row's bytes. None of it allocates for a cell.

import Base

/// A row whose parts all have one timestamp. A later one with the same columns replaces it whole.
public struct UniformWrite: Equatable, Sendable {
  /// A bit for each column ID, and the highest for an INSERT's liveness.
  public var columns: UInt64
  public var timestampMicroseconds: Int64
}

extension CellSpan {
  /// A value that does not expire, and is no element of a collection.
  fileprivate var isPlain: Bool { value != nil && ttlSeconds == 0 && path == nil }
}

extension EntryCodec {
  /// Nil also for a row with a deletion, a collection's element or a column ID above 62.
  public static func uniformWrite(_ row: [UInt8]) -> UniformWrite? { try? unsafe uniformWrite(row.span.bytes) }

  private static func uniformWrite(_ row: RawSpan) throws(DecodeError) -> UniformWrite? {
    var cells = try CellReader(row)
    guard !cells.hasDeletions else { return nil }
    let base = cells.baseMicroseconds
    var write = UniformWrite(columns: cells.liveness == nil ? 0 : 1 << 63, timestampMicroseconds: base)
    while let cell = try cells.next() {
      guard cell.column < 63, cell.timestampMicroseconds == base, cell.path == nil else { return nil }
      write.columns |= 1 << cell.column
    }
    return write
  }

  /// Whether merging two versions of a row gives exactly `newer`. False says nothing.
  public static func supersedes(_ newer: [UInt8], _ older: [UInt8]) -> Bool {
    (try? unsafe supersedes(newer.span.bytes, older.span.bytes)) ?? false
  }

  private static func supersedes(_ newer: RawSpan, _ older: RawSpan) throws(DecodeError) -> Bool {
    var new = try CellReader(newer)
    var old = try CellReader(older)
    guard !new.hasDeletions, !old.hasDeletions, (new.liveness?.ttlSeconds ?? 0) == 0 else { return false }
    if let liveness = old.liveness, (new.liveness?.timestampMicroseconds ?? .min) <= liveness.timestampMicroseconds {
      return false
    }
    var stale = try old.next()
    while let cell = try new.next() {
      guard cell.isPlain else { return false }
      guard let replaced = stale, replaced.column == cell.column else { continue }
      guard replaced.isPlain, cell.timestampMicroseconds > replaced.timestampMicroseconds else { return false }
      stale = try old.next()
    }
    return stale == nil
  }

  /// True where the bytes alone say that a reader sees the row: an INSERT without a time to live and nothing deleted.
  /// False says nothing.
  public static func isPlainlyLive(_ row: [UInt8]) -> Bool {
    guard let flags = row.first else { return false }
    return flags & RowFlag.liveness != 0 && flags & RowFlag.expiringLiveness == 0
  }

  /// A time, in seconds since 1970, before which a reader sees the row. From then on it says nothing.
  public static func liveUntil(_ row: [UInt8]) -> Int64 {
    isPlainlyLive(row) ? .max : (try? unsafe liveUntil(row.span.bytes)) ?? .min
  }

  private static func liveUntil(_ row: RawSpan) throws(DecodeError) -> Int64 {
    var cells = try CellReader(row)
    if let liveness = cells.liveness { return liveness.expirySeconds }
    guard !cells.hasDeletions, let first = try cells.next(), first.isPlain else { return .min }
    return .max
  }

  /// A row that cannot be decoded has no times: its reader reports it.
  public static func deletionTimes(_ row: [UInt8], overdueBefore: Int64 = 0) -> DeletionTimes {
    (try? unsafe deletionTimes(row.span.bytes, overdueBefore: overdueBefore)) ?? DeletionTimes()
  }

  private static func deletionTimes(_ row: RawSpan, overdueBefore: Int64) throws(DecodeError) -> DeletionTimes {
    var cells = try CellReader(row)
    var times = DeletionTimes()
    if let liveness = cells.liveness, liveness.ttlSeconds > 0 {
      times.earliest = liveness.expirySeconds
      times.livenessExpiry = liveness.expirySeconds
    }
    if let deletion = cells.deletion { times.earliest = min(times.earliest, deletion.localDeletionSeconds) }
    try cells.forEachCollectionDeletion { times.earliest = min(times.earliest, $0.deletion.localDeletionSeconds) }
    while let cell = try cells.next() {
      guard cell.isTombstone || cell.isExpiring else { continue }
      times.earliest = min(times.earliest, cell.localDeletionSeconds)
      if cell.isExpiring { times.earliestValueExpiry = min(times.earliestValueExpiry, cell.localDeletionSeconds) }
      guard cell.path != nil else { continue }
      times.mortalElements += 1
      if cell.localDeletionSeconds < overdueBefore { times.overdueElements += 1 }
    }
    return times
  }
}
