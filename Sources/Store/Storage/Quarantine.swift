// A damaged SSTable costs the rows in its bad blocks and nothing else. As soon as a read, a compaction or the scrubber
// meets one, the keys of those blocks are recorded (`Gaps`), empty blocks take their place, and the database is opened
// again. So compaction and writes go on. The node refuses reads of a quarantined range, and fetches it from replicas.

import Base
import Data
import World

/// Loop-bound.
public final class Quarantine {
  /// So many local records are read once before the node starts, because it cannot take back what it does with them.
  private static let maxProbedRecords = 1_000_000
  /// A record that exists once there have been gaps, so that the loss of their file is noticed.
  private static let gapsMark = Array("gaps".utf8)

  public private(set) var gaps = Gaps() {
    didSet { hasGaps = !gaps.isEmpty }
  }
  /// Cheaper than `gaps`, for the check of each read.
  public private(set) var hasGaps = false
  /// The store goes on without a part of a file.
  public var onDamage: (FileDamage) -> Void = { _ in }

  private unowned let store: Store
  private let database: Database
  private var pause: TimerToken?
  private var scrubTimer: TimerToken?
  private var options: StoreOptions { store.options }

  init(_ store: Store) {
    self.store = store
    database = store.database
  }

  /// Whether rows may be missing within a command's reach.
  public func lacks(_ command: ReadCommand) -> Bool {
    guard hasGaps else { return false }
    switch command.scope {
    case .partition(let key): return lacks(incarnation: command.incarnation, key.token)
    case .range(var range, let cursor):
      range.first = min(max(range.first, cursor?.key.token ?? .min), range.last)
      return !gaps.tokens(incarnation: command.incarnation, within: [range]).isEmpty
    }
  }

  public func lacks(incarnation: UInt32, _ token: Token) -> Bool {
    hasGaps && !gaps.tokens(incarnation: incarnation, within: [TokenRange(first: token, last: token)]).isEmpty
  }

  /// Changes the gaps once all that was written so far is on disk. It blocks for that.
  /// - Throws: why nothing can be written; they are unchanged then.
  public func changeGaps(_ change: (inout Gaps) -> Void) throws(StorageFailure) {
    var next = gaps
    change(&next)
    guard next != gaps else { return }
    try store.persist()
    try database.write(next)
    gaps = next
    if !hasGaps { database.removeDamagedFiles() }
  }

  /// For a directory that has gone back in time: no row is served, and no record trusted, before other nodes have
  /// answered. That holds at once, even if it cannot be written.
  /// - Throws: why it could not be written; call it again then.
  public func coverEverything() throws(StorageFailure) {
    gaps.doubtAll()
    store.counters.quarantines += 1
    try database.write(gaps)
    try store.putLocal(Self.gapsMark, [])
  }

  // MARK: Opening

  func openDatabase() throws(StorageFailure) {
    try database.open()
    let cuts = database.damage
    for cut in cuts where cut.bytes > 0 { sometimes("torn log tail cut") }
    store.counters.tornTailBytes += cuts.reduce(0) { $0 + $1.bytes }
    for cut in cuts { onDamage(cut) }
  }

  /// Reads what a node starts with, and repairs each SSTable that fails a read.
  func load(records loadRecords: () throws(StorageFailure) -> Void) throws(StorageFailure) {
    try loadGaps(wasWritten: false)
    while true {
      do throws(StorageFailure) {
        try probeRecords()
        if try store.getLocal(Self.gapsMark) != nil { try loadGaps(wasWritten: true) }
        try loadRecords()
        return try rewriteRecords()
      } catch {
        guard database.hasDamagedTable, try repairTables() else { throw error }
      }
    }
  }

  private func loadGaps(wasWritten: Bool) throws(StorageFailure) {
    let read = try database.readGaps(wasWritten: wasWritten)
    gaps = read.gaps
    guard let damage = read.damage else { return }
    onDamage(damage)
    try database.write(gaps)
  }

  /// Puts the store's own records that may be lost into the pending batch.
  private func rewriteRecords() throws(StorageFailure) {
    if hasGaps { store.putGathered(Self.gapsMark, []) }
    if store.areMarksDamaged { store.unwrittenMarks.waiting.formUnion(store.tables.keys) }
    if gaps.hasKeys(prefix: [StorageKey.metaNamespace]) { try store.rewriteMeta() }
    if gaps.hasKeys(prefix: [StorageKey.indexNamespace]) { try store.indexes.rebuildAll() }
  }

  private func probeRecords() throws(StorageFailure) {
    var iterator = try database.iterator(fillCache: false)
    try iterator.seek([])
    var left = Self.maxProbedRecords
    while left > 0, iterator.isValid, iterator.keyByte(0) == StorageKey.localNamespace {
      left -= 1
      try iterator.next()
    }
    try iterator.check()
  }

  // MARK: While the store runs

  /// Whether an SSTable is known to be damaged, so that `isolateDamage` comes next.
  var isDue: Bool { database.hasDamagedTable && pause == nil && database.isOpen }

  func isolateDamage() {
    do throws(StorageFailure) {
      // Opening needs space, and a database that stays closed serves nothing.
      guard database.freeBytes >= options.reopenFreeBytes else {
        throw .diskFull("not enough free space to quarantine a damaged SSTable")
      }
      guard try repairTables() else { throw .corrupt("an SSTable failed a read but passed verification") }
      try rewriteRecords()
    } catch {
      store.onCorruption(error)
      pause = store.timers.schedule(after: options.quarantineInterval) { [weak store] in store?.quarantine.pause = nil }
      if !database.isOpen { store.writeFailed(error) }
    }
    store.cache.removeAll()
    store.counters.quarantines += 1
    store.maintenance.restart()
    // What was gathered before the loss is written before the node makes up for the loss.
    store.commit(mayWait: true)
    if hasGaps { store.owner.onGaps() }
  }

  /// The database is open afterwards, unless it cannot be opened.
  /// - Returns: whether one was damaged.
  private func repairTables() throws(StorageFailure) -> Bool {
    try database.close()
    let outcome = Result { () throws(StorageFailure) in try repairClosed() }
    try openDatabase()
    return try outcome.get()
  }

  private func repairClosed() throws(StorageFailure) -> Bool {
    let found = try database.inspect(isThorough: false) ?? []
    let holes = found.filter { if case .keys = $0.loss { true } else { false } }
    // Other damage fails the next opening, which asks for an operator.
    guard !holes.isEmpty, found.allSatisfy({ $0.loss == .nothing || holes.contains($0) }) else { return false }
    var next = gaps
    for hole in holes { next.add(hole.loss) }
    try database.write(next)
    gaps = next
    store.counters.damagedTables += UInt64(Set(holes.map(\.path)).count)
    for hole in holes { onDamage(hole) }
    try database.mend()
    sometimes("damaged table mended")
    return true
  }

  // MARK: Scrubbing

  func start() { scrub(after: options.scrubInterval) }

  func stop() {
    for timer in [scrubTimer, pause].compactMap(\.self) { store.timers.cancel(timer) }
  }

  /// One SSTable after the other, for ever.
  private func scrub(after delay: Duration) {
    // A weak reference to this object would slow down its reference counting, which every read pays for.
    scrubTimer = store.timers.schedule(after: delay) { [weak store] in
      guard let store, !store.isClosed else { return }
      let pause = store.database.scrub().map { store.options.scrubInterval * max(1, $0 / (2 << 20)) }
      store.quarantine.scrub(after: pause ?? store.options.scrubPause)
    }
  }
}
