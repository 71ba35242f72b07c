// The metadata log on this node's disk: a head, the last snapshot, and a record for each entry behind it.

import Base
import Raft
import Storage

struct LogRecords {
  private static let prefix = Array("log/".utf8)
  /// There while the node has no vote (`ClusterLog.isLost`).
  private static let lostKey = Array("log/lost".utf8)
  private static let headKey = Array("log/head".utf8)
  private static let snapshotKey = Array("log/snapshot".utf8)

  private let store: Store
  private(set) var head: LogHead
  /// The first entry that is there.
  private var firstIndex: UInt64

  private static func key(_ index: UInt64) -> [UInt8] {
    var key = ByteWriter()
    key.append("log/entry/")
    key.uint64(index)
    return key.take()
  }

  /// A log that begins with a snapshot. It is written with the first record.
  init(_ log: UUID, _ snapshot: RaftSnapshot, store: Store) throws(StorageFailure) {
    self.store = store
    head = LogHead(log: log)
    head.term = snapshot.term
    firstIndex = snapshot.index + 1
    try write(.snapshot(snapshot))
  }

  /// What an earlier life has left; nil where it had no log.
  static func load(_ store: Store) throws(StorageFailure) -> (records: LogRecords, log: RaftLog)? {
    guard let bytes = try store.getLocal(headKey) else { return nil }
    let head = try decoded(LogHead.self, bytes)
    guard let snapshot = try store.getLocal(snapshotKey) else { throw .corrupt("the metadata log has no snapshot") }
    let start = try decoded(RaftSnapshot.self, snapshot)
    var entries: [RaftEntry] = []
    if start.index < head.lastIndex {
      for index in start.index + 1...head.lastIndex {
        guard let entry = try store.getLocal(key(index)) else {
          throw .corrupt("entry \(index) of the metadata log is missing")
        }
        entries.append(try decoded(RaftEntry.self, entry))
      }
    }
    return (LogRecords(store: store, head: head, firstIndex: start.index + 1), RaftLog(start, entries: entries))
  }

  static func areDamaged(in store: Store) -> Bool { store.quarantine.gaps.hasRecords(prefix: prefix) }

  /// Deletes all, and notes that there were some.
  static func lose(in store: Store) throws(StorageFailure) {
    try store.deleteAllLocal(prefix: prefix)
    try store.putLocal(lostKey, [])
  }

  static func areLost(in store: Store) throws(StorageFailure) -> Bool { try store.getLocal(lostKey) != nil }
  static func regain(in store: Store) throws(StorageFailure) { try store.deleteLocal(lostKey) }

  private init(store: Store, head: LogHead, firstIndex: UInt64) {
    self.store = store
    self.head = head
    self.firstIndex = firstIndex
  }

  private static func decoded<Value: ByteCodable>(_: Value.Type, _ bytes: [UInt8]) throws(StorageFailure) -> Value {
    do throws(DecodeError) {
      return try bytes.withReader { (reader: inout ByteReader) throws(DecodeError) in try Value(from: &reader) }
    } catch {
      throw .corrupt("the metadata log: \(error)")
    }
  }

  /// Puts a record into the tick's batch.
  mutating func write(_ record: RaftCore.Record) throws(StorageFailure) {
    switch record {
    case .term(let term, let vote): (head.term, head.vote) = (term, vote)
    case .entries(let first, let entries):
      for (offset, entry) in entries.enumerated() {
        try store.putLocal(Self.key(first + UInt64(offset)), entry.encoded)
      }
      head.lastIndex = first + UInt64(entries.count) - 1
    case .snapshot(let snapshot):
      try store.putLocal(Self.snapshotKey, snapshot.encoded)
      while firstIndex <= min(snapshot.index, head.lastIndex) {
        try store.deleteLocal(Self.key(firstIndex))
        firstIndex += 1
      }
      firstIndex = snapshot.index + 1
      head.lastIndex = max(head.lastIndex, snapshot.index)
    }
    try store.putLocal(Self.headKey, head.encoded)
  }

  /// Notes how far the log is decided, so that a node that starts again knows it before it hears anybody.
  mutating func note(decided: UInt64) throws(StorageFailure) {
    head.decided = decided
    try store.putLocal(Self.headKey, head.encoded)
  }
}
