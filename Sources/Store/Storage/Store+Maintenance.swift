// What goes on in the background, a bounded step at a time: dropped incarnations and ranges that are other nodes' are
// deleted key by key (LevelDB has no range delete), and a sweeper folds the rows that no read comes across.

import Base
import Data
import World

/// Rows of which this node has no copy any more.
public struct StrayRange: Equatable, Sendable {
  var incarnation: UInt32
  var range: TokenRange

  public init(incarnation: UInt32, range: TokenRange) {
    self.incarnation = incarnation
    self.range = range
  }
}

struct MaintenanceState {
  var timer: TimerToken?
  /// The last key the sweeper has dealt with; nil at the beginning of a pass.
  var sweptKey: [UInt8]?
  /// Whose rows the sweeper is at.
  var sweptTable: Table?
  /// Still to be deleted.
  var strays: [StrayRange] = []
  /// What the files were rid of last (`eraseStep`).
  var rewritten: [UInt8]?
  /// Incarnations whose last entries are deleted by the pending batch.
  var finishedDrops: [UInt32] = []
}

extension Store {
  func startMaintenance() { maintainAfter(options.maintenanceInterval) }

  func stopMaintenance() {
    if let timer = maintenance.timer { timers.cancel(timer) }
    maintenance.timer = nil
  }

  func maintainAfter(_ delay: Duration) {
    stopMaintenance()
    maintenance.timer = timers.schedule(after: delay) { [weak self] in
      guard let self, !isClosed else { return }
      maintenance.timer = nil
      let isPassDone = maintain()
      maintainAfter(isPassDone ? options.sweepPause : options.maintenanceInterval)
    }
  }

  /// One bounded step: dropped incarnations first, the sweeper last.
  /// - Returns: whether a pass of the sweeper ended and nothing is left to delete.
  @discardableResult
  public func maintain() -> Bool {
    guard !isClosed, broken == nil, database.pressure == .none else { return false }
    do throws(StorageFailure) {
      if let incarnation = dropped.min() {
        try deleteStep(of: incarnation)
        return false
      }
      if !maintenance.strays.isEmpty {
        try strayStep()
        return false
      }
      guard try eraseStep() else { return false }
      return try sweepStep()
    } catch {
      // A read of the same place tells its caller; the sweeper passes it by and begins anew.
      noteFailure(error)
      maintenance.sweptKey = nil
      return true
    }
  }

  /// Gives up an incarnation (DROP, TRUNCATE): its entries are deleted in the background, also after a restart.
  /// - Throws: `overloaded`, `diskFull`, `closed`.
  public func drop(incarnation: UInt32) throws(StorageFailure) {
    try admit()
    guard dropped.insert(incarnation).inserted else { return }
    hasPending = true
    database.put(MetaName.key(MetaName.drop, incarnation), [])
    cache.removeAll()
    maintainAfter(.zero)
  }

  /// Gives up every incarnation that no table has: a node that died between writing a schema down and giving up what it
  /// no longer names would keep those rows for ever. One seek for each incarnation that is there.
  /// - Parameters:
  ///   - epoch: of a schema that is on disk; incarnations above it are not its business.
  ///   - current: of all its tables.
  /// - Throws: `corrupt`, `io`, and as `drop`.
  public func dropUnknown(upTo epoch: UInt32, except current: Set<UInt32>) throws(StorageFailure) {
    var next: UInt32 = 0
    while let found = try firstIncarnation(from: next), found <= epoch {
      if !current.contains(found) { try drop(incarnation: found) }
      if found == .max { return }
      next = found + 1
    }
  }

  func firstIncarnation(from incarnation: UInt32) throws(StorageFailure) -> UInt32? {
    var start: [UInt8] = []
    StorageKey.appendIncarnation(incarnation, to: &start)
    var iterator = try database.iterator(fillCache: false)
    try iterator.seek(start)
    try iterator.check()
    guard iterator.isValid, iterator.keyByte(0) == StorageKey.dataNamespace else { return nil }
    guard iterator.keyCount >= start.count else { throw .corrupt("invalid data key of \(iterator.keyCount) bytes") }
    return (1..<start.count).reduce(0) { $0 << 8 | UInt32(iterator.keyByte($1)) }
  }

  /// Deletes these in the background, in place of those that were named before. Nothing is remembered over a restart.
  public func deleteStrays(_ strays: [StrayRange]) {
    let wasIdle = maintenance.strays.isEmpty
    maintenance.strays = strays
    if wasIdle, !strays.isEmpty { maintainAfter(options.maintenanceInterval) }
  }

  private func strayStep() throws(StorageFailure) {
    var left = options.maintenanceKeys
    var iterator = try database.iterator(fillCache: false)
    while left > 0, let stray = maintenance.strays.last {
      var start: [UInt8] = []
      StorageKey.appendToken(incarnation: stray.incarnation, stray.range.first, to: &start)
      try iterator.seek(start)
      let table = Array(start[..<StorageKey.tokenOffset])
      var partition: [UInt8] = []
      while left > 0, iterator.isValid, iterator.keyHasPrefix(table) {
        let key = iterator.key
        if partition.isEmpty || !iterator.keyHasPrefix(partition) {
          let (found, prefixBytes) = try StorageKey.decodePartition(key)
          if found.token > stray.range.last { break }
          partition = Array(key[..<prefixBytes])
          cache.willChange(prefix: partition)
        }
        database.delete(key)
        counters.strayKeys += 1
        left -= 1
        try iterator.next()
      }
      try iterator.check()
      // A seek counts as well.
      left -= 1
      if left > 0 { maintenance.strays.removeLast() }
    }
  }

  private func deleteStep(of incarnation: UInt32) throws(StorageFailure) {
    var prefix: [UInt8] = []
    StorageKey.appendIncarnation(incarnation, to: &prefix)
    var iterator = try database.iterator(fillCache: false)
    try iterator.seek(prefix)
    var left = options.maintenanceKeys
    while left > 0, iterator.isValid, iterator.keyHasPrefix(prefix) {
      database.delete(iterator.key)
      counters.droppedKeys += 1
      left -= 1
      try iterator.next()
    }
    try iterator.check()
    guard !iterator.isValid || !iterator.keyHasPrefix(prefix) else { return }
    database.delete(MetaName.key(MetaName.drop, incarnation))
    database.delete(MetaName.key(MetaName.head, incarnation))
    dropped.remove(incarnation)
    maintenance.finishedDrops.append(incarnation)
  }

  private func sweepStep() throws(StorageFailure) -> Bool {
    var iterator = try database.iterator(fillCache: false)
    try iterator.seek(maintenance.sweptKey.map { $0 + [0] } ?? [StorageKey.dataNamespace])
    var left = options.maintenanceKeys
    var versions: Versions?
    var stem: [UInt8] = []
    while iterator.isValid, iterator.keyByte(0) == StorageKey.dataNamespace {
      let end = iterator.keyCount - StorageKey.sequenceBytes
      guard end > 0 else { throw .corrupt("invalid data key of \(iterator.keyCount) bytes") }
      let isSameRow = stem.count == end && iterator.keyHasPrefix(stem)
      if !isSameRow {
        if versions != nil { try iterator.check() }
        try foldSwept(versions)
        versions = nil
        // A step ends between two rows, or the second half of a row's versions would be folded by itself.
        if left <= 0 { return false }
        stem = iterator.key(from: 0, to: end)
      }
      if isSameRow || versions == nil {
        if versions == nil { versions = try beginVersions(stem) }
        let value = iterator.value
        if let versions, isDamaged(versions, value) {
          setAside(iterator.key, value, of: versions)
        } else {
          versions?.append(iterator.invertedSequence, value)
        }
      }
      maintenance.sweptKey = iterator.key
      left -= 1
      try iterator.next()
    }
    try iterator.check()
    try foldSwept(versions)
    maintenance.sweptKey = nil
    return true
  }

  /// No node writes such a row now: an older release took it from another node, or its memory was damaged.
  private func isDamaged(_ versions: Versions, _ value: [UInt8]) -> Bool {
    let incarnation = StorageKey.incarnation(of: versions.prefix)
    if maintenance.sweptTable?.incarnation != incarnation { maintenance.sweptTable = table(incarnation) }
    guard let table = maintenance.sweptTable else { return false }
    let entry = Entry(kind: versions.kind, clustering: versions.clustering, value: value)
    return (try? entry.check(table)) == nil
  }

  /// Other replicas may have the row as it was: reads bring it back from them.
  private func setAside(_ key: [UInt8], _ value: [UInt8], of versions: Versions) {
    cache.willChange(prefix: versions.prefix)
    database.put([StorageKey.localNamespace] + Array("damaged/".utf8) + key, value)
    database.delete(key)
    counters.damagedRows += 1
    onCorruption?(.corrupt("an unreadable row of \(value.count) bytes was set aside"))
  }

  /// Nil for range deletions, whose starts do not end themselves.
  private func beginVersions(_ stem: [UInt8]) throws(StorageFailure) -> Versions? {
    let (_, prefixBytes) = try StorageKey.decodePartition(stem)
    guard prefixBytes < stem.count, let kind = EntryKind(rawValue: stem[prefixBytes]) else {
      throw .corrupt("a data key of unknown kind")
    }
    if kind == .rangeDeletion { return nil }
    return Versions(
      prefix: Array(stem[..<prefixBytes]), kind: kind, clustering: Array(stem[(prefixBytes + 1)...]))
  }

  private func foldSwept(_ versions: Versions?) throws(StorageFailure) {
    guard let versions, versions.count >= options.sweepFoldAtVersions else { return }
    do {
      carryOut(.versions(versions, merged: try versions.merged()))
    } catch {
      throw .corrupt("a stored value: \(error)")
    }
  }
}
