// Which partitions have something half done, for the node's next life: what is accepted with one batch of the store is
// listed in one record, which goes with the last of them. So what a partition's own record has accepted is decided
// where no list names it, and a decision needs no record of its own.

import Base
import Paxos
import Storage

/// Bound to the loop that owns the store.
final class HalfDoneLists {
  private static let prefix = Array("paxos/open/".utf8)
  private static let maxPlaces = 1 << 20

  private let store: Store
  /// For the next list.
  private var gathered: [PaxosPlace] = []
  private var next: UInt64 = 1
  /// How many of a list are half done.
  private var left: [UInt64: Int] = [:]

  init(store: Store) {
    self.store = store
    store.willCommit.append { [weak self] in self?.write() }
  }

  /// Lists a place with the batch that is pending.
  func add(_ place: PaxosPlace) -> UInt64 {
    gathered.append(place)
    left[next, default: 0] += 1
    return next
  }

  func remove(from list: UInt64) {
    guard let count = left[list] else { return }
    left[list] = count > 1 ? count - 1 : nil
    guard count == 1 else { return }
    // Where the record stays, the next life looks at these once more.
    if list == next { gathered = [] } else { _ = try? store.deleteLocal(Self.key(list)) }
  }

  private func write() {
    guard !gathered.isEmpty else { return }
    var writer = ByteWriter(reserving: 64 * gathered.count)
    writer.list(gathered)
    store.putGathered(Self.key(next), writer.take())
    gathered = []
    next += 1
  }

  /// Reads all lists again.
  /// - Parameter isHalfDone: whether a place still is; asked for each once.
  /// - Throws: `corrupt`, `io`.
  func load(_ isHalfDone: (PaxosPlace, UInt64) throws(StorageFailure) -> Bool) throws(StorageFailure) {
    (gathered, left) = ([], [:])
    var last: [UInt8]?
    while true {
      let page = try store.scanLocal(prefix: Self.prefix, after: last, limit: 1000)
      for record in page {
        let (list, places) = try Self.decoded(record)
        next = max(next, list + 1)
        var count = 0
        for place in places where try isHalfDone(place, list) { count += 1 }
        if count > 0 { left[list] = count } else { _ = try? store.deleteLocal(record.key) }
      }
      guard let end = page.last else { return }
      last = end.key
    }
  }

  private static func key(_ list: UInt64) -> [UInt8] {
    var writer = ByteWriter()
    writer.append(prefix)
    writer.uint64(list)
    return writer.take()
  }

  private static func decoded(
    _ record: (key: [UInt8], value: [UInt8])
  ) throws(StorageFailure) -> (UInt64, [PaxosPlace]) {
    do throws(DecodeError) {
      let list = try Array(record.key.dropFirst(prefix.count)).withReader {
        (reader: inout ByteReader) throws(DecodeError) in try reader.uint64()
      }
      return try record.value.withReader { (reader: inout ByteReader) throws(DecodeError) in
        (list, try reader.list(max: maxPlaces))
      }
    } catch { throw .corrupt("list of uncommitted Paxos proposals: \(error)") }
  }
}
