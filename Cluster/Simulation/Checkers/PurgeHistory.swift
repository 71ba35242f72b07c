// Rows that are each written once and then perhaps deleted, all at QUORUM. A row whose write was acknowledged is there
// until a deletion is sent, and once a deletion is acknowledged it never comes back, however long ago its tombstone was
// purged. Times are nanoseconds of the checker's clock.

public struct PurgeHistory {
  private struct Row {
    var written: Int64
    /// False if a loss of power may have taken the write from a replica.
    var isDurable = true
    var firstDeletionSent: Int64?
    /// When a deletion was acknowledged, and from when the row must be gone.
    var deletion: (acknowledged: Int64, effective: Int64)?
  }

  private var rows: [CellKey: Row] = [:]
  private var lastPowerLoss = Int64.min

  public init() {}

  /// Those whose write was acknowledged, in order.
  public var keys: [CellKey] { rows.keys.sorted() }
  public var deletedCount: Int { rows.values.count { $0.deletion != nil } }

  /// Those that were written before a time, and are not known to be deleted; in order.
  public func undeleted(writtenBefore time: Int64) -> [CellKey] {
    rows.filter { $0.value.deletion == nil && $0.value.written < time }.keys.sorted()
  }

  public mutating func written(_ key: CellKey, _ span: Span) {
    rows[key] = Row(written: span.ended, isDurable: span.began > lastPowerLoss)
  }

  public mutating func deletionSent(_ key: CellKey, at time: Int64) {
    if rows[key]?.firstDeletionSent == nil { rows[key]?.firstDeletionSent = time }
  }

  /// - Parameter delay: after which the row is gone, if it was overwritten with a time to live.
  public mutating func deleted(_ key: CellKey, _ span: Span, delay: Int64 = 0) {
    guard span.began > lastPowerLoss, rows[key]?.deletion == nil else { return }
    rows[key]?.deletion = (span.ended, span.ended + delay)
  }

  /// Only what was not synced is excused. A replica that loses its whole disk gets it back from the others.
  public mutating func suffered(_ damage: Damage, at time: Int64) {
    guard case .powerLost(_, let reach) = damage, reach < .max / 2 else { return }
    lastPowerLoss = time
    for (key, row) in rows {
      if row.written >= time - reach { rows[key]?.isDurable = false }
      if let deletion = row.deletion, deletion.acknowledged >= time - reach { rows[key]?.deletion = nil }
    }
  }

  /// Checks what a read at QUORUM or above has shown of some partitions.
  /// - Returns: the broken promises, in words.
  public func check(_ shown: Set<CellKey>, partition: Int32?, _ span: Span, reader: String) -> [String] {
    keys.filter { partition == nil || $0.partition == partition }.compactMap { key in
      guard let row = rows[key] else { return nil }
      if shown.contains(key) {
        guard let deletion = row.deletion, deletion.effective < span.began else { return nil }
        return "\(reader): \(key) is back, \((span.began - deletion.effective) / 1_000_000) ms after its deletion"
      }
      let mustExist = row.isDurable && row.written < span.began && row.firstDeletionSent ?? .max > span.ended
      return mustExist ? "\(reader): \(key) is lost" : nil
    }
  }
}
