// Reads a table's rows from a snapshot, a page at a time.

import Base
import Data

extension SnapshotFolder {
  /// The next entries of a range, with tombstones and expired cells. A partition's deletions and its static row are
  /// only in the page where the partition begins.
  /// - Throws: `corrupt`, `needsSalvage`, `io`, `diskFull`.
  public func read(
    _ name: String, incarnation: UInt32, _ range: TokenRange, after cursor: ReadCursor?,
    maxBytes: Int = ReadResponse.portionBytes
  ) throws(StorageFailure) -> ReadResponse {
    var span = KeySpan(incarnation: incarnation, range)
    if let cursor { span.start = KeySpan(incarnation: incarnation, cursor).end }
    return try withDatabase(of: name, isReadOnly: true) { database throws(StorageFailure) in
      var page = try database.entries(in: span, maxBytes: maxBytes)
      for (index, partition) in page.partitions.enumerated() {
        page.partitions[index] = try decoded { () throws(DecodeError) in try Partition.merged([partition]) }
      }
      return page
    }
  }
}

extension Database {
  /// Every stored version, unmerged. The page ends behind a row or a partition, once it has `maxBytes`.
  func entries(in span: KeySpan, maxBytes: Int) throws(StorageFailure) -> ReadResponse {
    var page = ReadResponse(partitions: [], hasMore: false)
    var prefix: [UInt8] = []
    var bytes = 0
    var iterator = try iterator(fillCache: false)
    try iterator.seek(span.start)
    while iterator.isValid, iterator.compareKey(span.end) < 0 {
      if prefix.isEmpty || !iterator.keyHasPrefix(prefix) {
        if bytes >= maxBytes, let last = page.partitions.last {
          page.statedEnd = ReadCursor(key: last.key, clustering: nil)
          break
        }
        let (key, prefixBytes) = try StorageKey.decodePartition(iterator.key)
        prefix = iterator.key(from: 0, to: prefixBytes)
        page.partitions.append(Partition(key: key, entries: []))
      }
      let entry = try iterator.storedEntry(prefixBytes: prefix.count)
      let index = page.partitions.count - 1
      if bytes >= maxBytes, let last = page.partitions[index].entries.last, last.kind == .row,
        last.clustering != entry.clustering
      {
        page.statedEnd = ReadCursor(key: page.partitions[index].key, clustering: last.clustering)
        break
      }
      page.partitions[index].entries.append(entry)
      bytes += iterator.keyCount + iterator.valueCount
      try iterator.next()
    }
    try iterator.check()
    page.hasMore = page.statedEnd != nil
    return page
  }
}

extension DatabaseIterator {
  /// The entry that it stands on.
  /// - Parameter prefixBytes: the length of the part of the key that names the partition.
  func storedEntry(prefixBytes: Int) throws(StorageFailure) -> Entry {
    let end = keyCount - StorageKey.sequenceBytes
    guard end > prefixBytes, let kind = EntryKind(rawValue: keyByte(prefixBytes)) else {
      throw .corrupt("a data key of unknown kind")
    }
    return Entry(kind: kind, clustering: key(from: prefixBytes + 1, to: end), value: value)
  }
}
