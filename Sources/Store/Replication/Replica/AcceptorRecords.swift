// Each partition's `Acceptor` on the disk, and one promise for all of them: none that was forgotten had promised more.

import Base
import Data
import Paxos
import Storage

/// Bound to the loop that owns the store.
final class AcceptorRecords {
  struct Record {
    var key: [UInt8]
    var incarnation: UInt32
    /// Nil where nothing tells all of it.
    var partition: PartitionKey?
  }

  private static let prefix = Eraser.paxosStatePrefix
  private static let promiseKey = Array("paxos/promise".utf8)
  /// A record's key has no room for the longest of a partition's. These are told apart by token, length and beginning.
  private static let maxKeyBytes = 60_000

  private let store: Store
  /// Nil until it is read.
  private var promise: Ballot?

  init(store: Store) { self.store = store }

  static func key(_ place: PaxosPlace) -> [UInt8] {
    var writer = ByteWriter(reserving: prefix.count + 16 + place.key.bytes.count)
    writer.append(prefix)
    writer.uint32(place.incarnation)
    writer.int64(place.key.token)
    writer.uint32(UInt32(truncatingIfNeeded: place.key.bytes.count))
    writer.append(place.key.bytes.prefix(maxKeyBytes))
    return writer.take()
  }

  private static func start(_ incarnation: UInt32) -> [UInt8] {
    var writer = ByteWriter()
    writer.append(prefix)
    writer.uint32(incarnation)
    return writer.take()
  }

  // MARK: One

  /// Nil where there is none.
  func read(_ key: [UInt8]) throws(StorageFailure) -> Acceptor? { try decoded(store.getLocal(key)) }

  /// - Returns: the ticket of the batch that it is in.
  func write(_ state: Acceptor, _ key: [UInt8]) throws(StorageFailure) -> UInt64 {
    try store.putLocal(key, state.encoded)
  }

  private func decoded<Value: ByteCodable>(_ bytes: [UInt8]?) throws(StorageFailure) -> Value? {
    do throws(DecodeError) {
      return try bytes?.withReader { (reader: inout ByteReader) throws(DecodeError) in try Value(from: &reader) }
    } catch { throw .corrupt("Paxos state: \(error)") }
  }

  // MARK: Forgetting

  /// What was promised for all partitions, whatever their records say.
  func promised() throws(StorageFailure) -> Ballot {
    if let promise { return promise }
    let read: Ballot = try decoded(store.getLocal(Self.promiseKey)) ?? .none
    promise = read
    return read
  }

  func promise(_ ballot: Ballot) throws(StorageFailure) {
    guard try promised() < ballot else { return }
    try store.putLocal(Self.promiseKey, ballot.encoded)
    promise = ballot
  }

  func forget(_ key: [UInt8], promised: Ballot) throws(StorageFailure) {
    try promise(promised)
    try store.deleteLocal(key)
  }

  /// The last batch did not reach the disk.
  func startAnew() { promise = nil }

  /// Records in order, those behind `last`; few bytes of them.
  func page(after last: [UInt8]?, limit: Int) throws(StorageFailure) -> [Record] {
    var records: [Record] = []
    for (key, value) in try store.scanLocal(prefix: Self.prefix, after: last, limit: limit, maxBytes: 64 << 10) {
      do throws(DecodeError) {
        records.append(
          try key.withReader { (reader: inout ByteReader) throws(DecodeError) in try Self.record(key, value, &reader) })
      } catch { throw .corrupt("Paxos state: \(error)") }
    }
    return records
  }

  private static func record(
    _ key: [UInt8], _ value: [UInt8], _ reader: inout ByteReader
  ) throws(DecodeError) -> Record {
    _ = try reader.bytes(prefix.count)
    let incarnation = try reader.uint32()
    let token = try reader.int64()
    let count = Int(try reader.uint32())
    guard count > maxKeyBytes else {
      let partition = PartitionKey(token: token, bytes: try reader.bytes(count))
      return Record(key: key, incarnation: incarnation, partition: partition)
    }
    let state = try value.withReader { (reader: inout ByteReader) throws(DecodeError) in try Acceptor(from: &reader) }
    return Record(key: key, incarnation: incarnation, partition: state.partition)
  }

  // MARK: Tables that are gone

  /// - Returns: whether none of its records is left.
  func drop(_ incarnation: UInt32, atMost limit: Int) throws(StorageFailure) -> Bool {
    let page = try store.scanLocal(prefix: Self.start(incarnation), limit: limit)
    for record in page { try store.deleteLocal(record.key) }
    return page.isEmpty
  }

  /// Those of all tables that have records.
  func incarnations() throws(StorageFailure) -> [UInt32] {
    var found: [UInt32] = []
    var last: [UInt8]?
    while let next = try page(after: last, limit: 1).first, found.last != .max {
      found.append(next.incarnation)
      last = Self.start(next.incarnation &+ 1)
    }
    return found
  }
}
