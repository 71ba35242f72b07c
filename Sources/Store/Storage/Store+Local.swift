// The node's own records, replicated to nobody: its host id and tokens, the schema, hints. Plain keys and values beside
// the data, in the same batch and log.

import Base

extension Store {
  static let maxLocalKeyBytes = 65_535

  private static func localKey(_ key: [UInt8]) -> [UInt8] {
    precondition(key.count <= maxLocalKeyBytes, "a local key of \(key.count) bytes")
    return [StorageKey.localNamespace] + key
  }

  /// Puts a record into the pending batch; `getLocal` sees it after the commit.
  /// - Throws: `overloaded`, `diskFull`, `closed`.
  /// - Returns: the ticket that `onSettled` will name.
  @discardableResult
  public func putLocal(_ key: [UInt8], _ value: [UInt8]) throws(StorageFailure) -> UInt64 {
    try admit()
    hasPending = true
    counters.localWrites += 1
    database.put(Self.localKey(key), value)
    return pendingTicket
  }

  /// Puts a record that `gather` announced, or that belongs to one in the pending batch, into that batch: at the latest
  /// in `willCommit`. However full the batch has become since, it is never refused.
  public func putGathered(_ key: [UInt8], _ value: [UInt8]) { database.put(Self.localKey(key), value) }

  /// Whether what was put under a ticket is still to be committed: it cannot be read yet.
  public func isPending(_ ticket: UInt64) -> Bool { ticket == pendingTicket }

  /// - Throws: as `putLocal`.
  @discardableResult
  public func deleteLocal(_ key: [UInt8]) throws(StorageFailure) -> UInt64 {
    try admit()
    hasPending = true
    database.delete(Self.localKey(key))
    return pendingTicket
  }

  /// A record as of the last commit.
  /// - Throws: `corrupt`, `io`, `closed`.
  public func getLocal(_ key: [UInt8]) throws(StorageFailure) -> [UInt8]? {
    try database.get(Self.localKey(key))
  }

  /// Writes a record, and all that is pending, and returns when it is on disk. It blocks for a sync: for what a node
  /// must know before it goes on (its host id, its tokens, a schema it acknowledged), not for requests.
  /// - Throws: `diskFull`, `io`, `syncFailed`, `closed`.
  public func persistLocal(_ key: [UInt8], _ value: [UInt8]) throws(StorageFailure) {
    try putLocal(key, value)
    // The compaction that follows opening may have met a damaged table. LevelDB takes no write until that is repaired.
    commit()
    if quarantine.isDue { quarantine.isolateDamage() }
    try persist()
  }

  func persist() throws(StorageFailure) {
    if isClosed { throw .closed }
    // It blocks for a sync anyway, and a record that was refused must not reach the disk later.
    commit(mayWait: true)
    if let broken { throw broken }
    try database.syncNow()
  }

  /// Deletes all records whose key begins with `prefix`, and blocks until that is committed.
  /// - Throws: `corrupt`, and as `persistLocal`.
  public func deleteAllLocal(prefix: [UInt8]) throws(StorageFailure) {
    var last: [UInt8]?
    repeat {
      commit(mayWait: true)
      let page = try scanLocal(prefix: prefix, after: last, limit: 10_000)
      for record in page { try deleteLocal(record.key) }
      last = page.last?.key
    } while last != nil
    if let broken { throw broken }
  }

  /// Records whose key begins with `prefix`, in order, those behind `after` where it is given.
  /// - Parameters:
  ///   - limit: records at most.
  ///   - maxBytes: stops once so many bytes of keys and values were gathered.
  /// - Throws: `corrupt`, `io`, `closed`.
  public func scanLocal(
    prefix: [UInt8], after: [UInt8]? = nil, limit: Int, maxBytes: Int = 4 << 20
  ) throws(StorageFailure) -> [(key: [UInt8], value: [UInt8])] {
    let start = Self.localKey(prefix)
    var records: [(key: [UInt8], value: [UInt8])] = []
    var bytes = 0
    var iterator = try database.iterator(fillCache: false)
    try iterator.seek(after.map { Self.localKey($0) + [0] } ?? start)
    while iterator.isValid, records.count < limit, bytes < maxBytes, iterator.keyHasPrefix(start) {
      let record = (key: iterator.key(from: 1, to: iterator.keyCount), value: iterator.value)
      bytes += record.key.count + record.value.count
      records.append(record)
      try iterator.next()
    }
    try iterator.check()
    return records
  }

  // MARK: Files beside the database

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

  /// Marks the directory, before anything of this level is written to it. It waits for the disk.
  /// - Throws: `diskFull`, `io`.
  public func markFormat(of level: FeatureLevel) throws(StorageFailure) {
    guard level > .initial, (database.format ?? 0) < Int(level.number) else { return }
    try database.writeFile(Database.formatName, Array("\(level)\n".utf8))
  }
}
