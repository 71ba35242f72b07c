// A table that is damaged costs the rows in its bad blocks and nothing else. As soon as a read, a compaction or the
// scrubber meets it, the store writes down which keys these held (`Gaps`), puts empty blocks in their place and opens
// the database again: so compaction goes on, and writes with it. What lies in a gap is for the node to refuse and to
// have brought.

import Base
import Data

extension Store {
  /// Records of the node's own that are read once before it starts: it cannot say later that it was wrong about them.
  private static let maxProbedRecords = 1_000_000
  /// A record that is there once there have been gaps, so that their file would be missed.
  private static let gapsMark = Array("gaps".utf8)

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

  /// Has the gaps be others, when all that was written until now is on disk. It blocks for that.
  /// - Throws: why nothing can be written; they are as before then.
  public func changeGaps(_ change: (inout Gaps) -> Void) throws(StorageFailure) {
    var next = gaps
    change(&next)
    guard next != gaps else { return }
    try persist()
    try database.write(next)
    gaps = next
    if !hasGaps { database.removeDamagedFiles() }
  }

  /// The directory has gone back in time: no row is served, and no record trusted, before other nodes have been heard.
  /// That holds at once, even if it cannot be written down.
  /// - Throws: why it could not; call it again then.
  public func quarantineAll() throws(StorageFailure) {
    gaps.doubtAll()
    counters.quarantines += 1
    try database.write(gaps)
    try putLocal(Self.gapsMark, [])
  }

  /// Keeps a small file beside the database, which damage of that does not take away. Blocks until it is on disk.
  /// - Throws: `diskFull`, `io`.
  public func keepBeside(_ name: String, _ bytes: [UInt8]) throws(StorageFailure) {
    try database.writeFile(name, bytes)
  }

  /// The same without blocking. The old file stays whole until the new one is on disk.
  public func keepBesideLater(_ name: String, _ bytes: [UInt8]) {
    guard !isClosed else { return }
    database.writeFileLater(name, bytes)
    requestSync()
  }

  /// Nil where there is none that can be read.
  public func keptBeside(_ name: String) -> [UInt8]? { try? database.readFile(name) }

  /// The same where a damaged file must not pass for a missing one.
  /// - Throws: `corrupt`, `io`.
  public func readBeside(_ name: String) throws(StorageFailure) -> [UInt8]? { try database.readFile(name) }

  // MARK: Opening

  func openDatabase() throws(StorageFailure) {
    try database.open()
    let cuts = database.damage
    for cut in cuts where cut.bytes > 0 { sometimes("torn log tail cut") }
    counters.tornTailBytes += cuts.reduce(0) { $0 + $1.bytes }
    for cut in cuts { onDamage(cut) }
  }

  /// Reads what a node starts with, and mends each table that fails it.
  func load() throws(StorageFailure) {
    try loadGaps(wasWritten: false)
    while true {
      do throws(StorageFailure) {
        try probeRecords()
        if try getLocal(Self.gapsMark) != nil { try loadGaps(wasWritten: true) }
        try loadMeta()
        try loadMarks()
        return try mendOwnRecords()
      } catch {
        guard database.hasDamagedTable, try mendTables() else { throw error }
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

  /// Into the pending batch.
  private func mendOwnRecords() throws(StorageFailure) {
    if hasGaps { putGathered(Self.gapsMark, []) }
    if areMarksDamaged { unwrittenMarks.waiting.formUnion(tables.keys) }
    try mendMeta()
    try resetDamagedIndexes()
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

  // MARK: Quarantine

  /// Whether a table is known to be damaged, and `quarantine` is next.
  var needsQuarantine: Bool { database.hasDamagedTable && quarantinePause == nil && database.isOpen }

  func quarantine() {
    do throws(StorageFailure) {
      // Opening needs room, and a database that stays closed serves nothing.
      guard database.freeBytes >= options.reopenFreeBytes else {
        throw .diskFull("not enough free space to quarantine a damaged SSTable")
      }
      guard try mendTables() else { throw .corrupt("an SSTable failed a read but passed verification") }
      try mendOwnRecords()
    } catch {
      onCorruption?(error)
      quarantinePause = timers.schedule(after: options.quarantineInterval) { [weak self] in
        self?.quarantinePause = nil
      }
      if !database.isOpen { writeFailed(error) }
    }
    cache.removeAll()
    counters.quarantines += 1
    restartSweeps()
    // What was gathered before the loss is written before anybody makes up for it.
    commit(mayWait: true)
    if hasGaps { onGaps() }
  }

  /// The database is open behind it, unless it cannot be opened.
  /// - Returns: whether one was damaged.
  private func mendTables() throws(StorageFailure) -> Bool {
    try database.close()
    let outcome = Result { () throws(StorageFailure) in try mendClosed() }
    try openDatabase()
    return try outcome.get()
  }

  private func mendClosed() throws(StorageFailure) -> Bool {
    let found = try database.inspect(isThorough: false) ?? []
    let holes = found.filter { if case .keys = $0.loss { true } else { false } }
    // For more than that an operator is asked, by the opening that fails.
    guard !holes.isEmpty, found.allSatisfy({ $0.loss == .nothing || holes.contains($0) }) else { return false }
    var next = gaps
    for hole in holes { next.add(hole.loss) }
    try database.write(next)
    gaps = next
    counters.damagedTables += UInt64(Set(holes.map(\.path)).count)
    for hole in holes { onDamage(hole) }
    try database.mend()
    sometimes("damaged table mended")
    return true
  }

  // MARK: Scrubbing

  /// One table after the other, for ever.
  func scrub(after delay: Duration) {
    scrubTimer = timers.schedule(after: delay) { [weak self] in
      guard let self, !isClosed else { return }
      guard let bytes = database.scrub() else { return scrub(after: options.scrubPause) }
      scrub(after: options.scrubInterval * max(1, bytes / (2 << 20)))
    }
  }
}
