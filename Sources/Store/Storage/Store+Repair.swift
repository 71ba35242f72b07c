// The store's part in repair: it keeps the marks, refuses what is older than they allow, and hides the entries
// that it can no longer trust.

import Base
import Data

/// Which tables' marks the disk does not have yet.
struct UnwrittenMarks {
  var waiting: Set<UInt32> = []
  /// In the batch that is being written; they wait again if it fails.
  var writing: Set<UInt32> = []
}

extension Store {
  private static let marksPrefix = Array("repair/".utf8)

  static func marksKey(_ incarnation: UInt32) -> [UInt8] {
    var key = marksPrefix
    StorageKey.append(incarnation, to: &key)
    return key
  }

  // MARK: Marks

  public func marks(of incarnation: UInt32) -> RepairMarks { tables[incarnation]?.marks ?? RepairMarks() }

  /// Whether damage may have taken marks away.
  public var areMarksDamaged: Bool { quarantine.gaps.hasRecords(prefix: Self.marksPrefix) }

  /// The change takes effect at once, and goes to disk with the next batch, before anything that follows from it.
  /// - Throws: `overloaded`, `closed`, or why nothing can be written; the marks are unchanged then.
  public func changeMarks(of incarnation: UInt32, _ change: (inout RepairMarks) -> Void) throws(StorageFailure) {
    let state = state(of: incarnation)
    var marks = state.marks
    change(&marks)
    guard marks != state.marks || unwrittenMarks.waiting.contains(incarnation) else { return }
    try gather()
    state.marks = marks
    unwrittenMarks.waiting.insert(incarnation)
    noteLimits(of: marks)
  }

  /// Whether a write may hold rows whose tombstones have been purged, or is about to.
  public func refuses(_ date: WriteDate, incarnation: UInt32, _ token: Token) -> Bool {
    guard date.seconds < newestLimitSeconds, let mark = tables[incarnation]?.marks.mark(at: token) else { return false }
    return date.seconds < (date.isCopy ? mark.copiesFrom : mark.writesFrom)
  }

  /// Whether a complete repair has covered what was decided at that time, and its tombstones may be gone.
  public func isBelowPurgeLimit(_ seconds: Int64, incarnation: UInt32, _ token: Token) -> Bool {
    seconds < newestLimitSeconds && seconds < (tables[incarnation]?.marks.mark(at: token).purgeBefore ?? 0)
  }

  private func noteLimits(of marks: RepairMarks) {
    let latest = marks.latest(within: .all)
    newestLimitSeconds = max(newestLimitSeconds, latest.writesFrom, latest.copiesFrom, latest.purgeBefore)
  }

  /// After the cluster's clock was set back: limits in the future would refuse every write, and purge every tombstone.
  /// - Returns: whether there were any.
  public func lowerFutureLimits(_ clock: PurgeClock) throws(StorageFailure) -> Bool {
    guard newestLimitSeconds > clock.nowSeconds + clock.skewSeconds else { return false }
    let writesFrom = clock.nowSeconds - clock.minGraceSeconds
    for incarnation in tables.keys.sorted() {
      try changeMarks(of: incarnation) { marks in
        marks.update(.all) { mark in
          mark.repairedSeconds = min(mark.repairedSeconds, writesFrom)
          mark.writesFrom = min(mark.writesFrom, writesFrom)
          mark.copiesFrom = min(mark.copiesFrom, writesFrom)
          mark.purgeBefore = min(mark.purgeBefore, writesFrom - clock.skewSeconds)
        }
      }
    }
    newestLimitSeconds = writesFrom
    cache.removeAll()
    maintenance.restart()
    return true
  }

  func loadMarks() throws(StorageFailure) {
    var last: [UInt8]?
    repeat {
      let page = try scanLocal(prefix: Self.marksPrefix, after: last, limit: 1000)
      for record in page where record.key.count == Self.marksPrefix.count + 4 {
        let marks = try? record.value.withReader { (reader: inout ByteReader) in try RepairMarks(from: &reader) }
        // Without its marks a table purges nothing until it has been repaired again.
        guard let marks else { continue }
        state(of: record.key.suffix(4).reduce(0) { $0 << 8 | UInt32($1) }).marks = marks
        noteLimits(of: marks)
      }
      last = page.last?.key
    } while last != nil
  }

  /// Into the batch that is about to be written.
  func writeMarks() {
    for incarnation in unwrittenMarks.waiting.sorted() {
      if let state = tables[incarnation] { putGathered(Self.marksKey(incarnation), state.marks.encoded) }
    }
    unwrittenMarks.writing.formUnion(unwrittenMarks.waiting)
    unwrittenMarks.waiting = []
  }

  // MARK: Distrusted entries

  /// Hides entries from reads until `stopDistrusting` or the end of the process.
  public func distrust(_ ranges: [DistrustedRange]) {
    guard !ranges.isEmpty else { return }
    for range in ranges { state(of: range.incarnation).distrusted.append(range) }
    cache.removeAll()
    maintenance.restart()
  }

  /// Shows what is left of them again, and stops discarding them.
  public func stopDistrusting(_ ranges: [DistrustedRange]) {
    guard !ranges.isEmpty else { return }
    for range in ranges {
      guard let state = tables[range.incarnation], let index = state.distrusted.firstIndex(of: range) else { continue }
      state.distrusted.remove(at: index)
      if !state.distrusted.contains(range) { remover.stopDiscarding(range) }
    }
    cache.removeAll()
  }
}
