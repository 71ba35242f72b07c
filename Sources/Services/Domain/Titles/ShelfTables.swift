// Containers for a whole catalogue, in which no single change copies or rehashes everything.

/// An array in chunks. A change while a copy exists duplicates one chunk and the list of chunks.
struct ChunkedArray<Element: Sendable>: Sendable {
  private static var chunkLength: Int { 256 }

  private var chunks: [[Element]] = []
  private(set) var count = 0

  subscript(index: Int) -> Element {
    _read { yield chunks[index / Self.chunkLength][index % Self.chunkLength] }
    _modify { yield &chunks[index / Self.chunkLength][index % Self.chunkLength] }
  }

  mutating func append(_ element: Element) {
    if count.isMultiple(of: Self.chunkLength) { chunks.append([]) }
    chunks[chunks.count - 1].append(element)
    count += 1
  }
}

/// A dictionary in shards, which grow and are copied one at a time.
public struct ShardedDictionary<Value: Sendable>: Sequence, Sendable {
  private var shards = [[String: Value]](repeating: [:], count: 256)

  public init() {}

  public subscript(key: String) -> Value? {
    get { shards[shard(of: key)][key] }
    _modify { yield &shards[shard(of: key)][key] }
  }

  public func makeIterator() -> FlattenSequence<[[String: Value]]>.Iterator { shards.joined().makeIterator() }

  private func shard(of key: String) -> Int { key.hashValue & (shards.count - 1) }
}
