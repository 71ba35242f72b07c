// A table's entries in token order, cut into chunks of about 1 MiB. The keys decide where a chunk ends, so a change to
// one row changes one chunk, and the next backup shares all others.
//
//     entry: kind 1 (with 0x80 if a partition key follows) | [key] | clustering | value, each with its length

import Base
import Codec
import Data
import Ring

public struct RowChunk: Sendable {
  public let bytes: [UInt8]
  public let tokens: TokenRange

  /// A wide partition may go on in the next chunk.
  static func partitions(from reader: inout ByteReader) throws(DecodeError) -> [Partition] {
    var partitions: [Partition] = []
    while !reader.isAtEnd {
      let head = try reader.uint8()
      if head & RowChunker.hasKey != 0 {
        let key = try reader.lengthPrefixed(max: Partition.maxKeyBytes)
        partitions.append(Partition(key: PartitionKey(token: Murmur3.token(of: key), bytes: key), entries: []))
      }
      guard let kind = EntryKind(rawValue: head & ~RowChunker.hasKey), !partitions.isEmpty else {
        throw .badValue("entry of a chunk")
      }
      let clustering = try reader.lengthPrefixed()
      let entry = Entry(kind: kind, clustering: clustering, value: try reader.lengthPrefixed())
      partitions[partitions.count - 1].entries.append(entry)
    }
    return partitions
  }
}

public struct RowChunker {
  fileprivate static let hasKey: UInt8 = 0x80

  public private(set) var rows: Int64 = 0
  private let meanBytes: Int
  private var writer = ByteWriter()
  private var firstToken = Token.min
  private var key: PartitionKey?
  private var keyHash: UInt64 = 0
  private var needsKey = true
  /// The partition's deletion and static row, which every page of a wide partition repeats.
  private var heads: [Entry] = []

  public init(meanBytes: Int) { self.meanBytes = meanBytes }

  /// - Parameter page: the next partitions in token order.
  /// - Returns: the chunks that are complete now.
  public mutating func add(_ page: [Partition]) -> [RowChunk] {
    var chunks: [RowChunk] = []
    for partition in page {
      if partition.key != key { begin(partition.key) }
      for entry in partition.entries {
        if entry.kind == .partitionDeletion || entry.kind == .staticRow {
          if heads.contains(entry) { continue }
          heads.removeAll { $0.kind == entry.kind }
          heads.append(entry)
        }
        append(entry, of: partition.key)
        if endsChunk(entry, keyBytes: partition.key.bytes.count), let chunk = finish() { chunks.append(chunk) }
      }
    }
    return chunks
  }

  /// The rest; nil if there is none.
  public mutating func finish() -> RowChunk? {
    guard !writer.isEmpty, let key else { return nil }
    needsKey = true
    return RowChunk(bytes: writer.take(), tokens: TokenRange(first: firstToken, last: key.token))
  }

  private mutating func begin(_ next: PartitionKey) {
    key = next
    keyHash = UInt64(bitPattern: next.token)
    needsKey = true
    heads.removeAll(keepingCapacity: true)
  }

  private mutating func append(_ entry: Entry, of key: PartitionKey) {
    if writer.isEmpty { firstToken = key.token }
    writer.uint8(entry.kind.rawValue | (needsKey ? Self.hasKey : 0))
    if needsKey { writer.lengthPrefixed(key.bytes) }
    needsKey = false
    writer.lengthPrefixed(entry.clustering)
    writer.lengthPrefixed(entry.value)
    if entry.kind == .row { rows += 1 }
  }

  /// An entry's chance of ending a chunk is in proportion to its size.
  private func endsChunk(_ entry: Entry, keyBytes: Int) -> Bool {
    guard writer.count >= meanBytes / 4 else { return false }
    if writer.count >= meanBytes * 4 { return true }
    return XXH3.hash(entry.clustering, seed: keyHash) % UInt64(meanBytes * 3 / 4) < entry.byteCount + keyBytes
  }
}
