// S3-FIFO eviction (J. Yang et al., "FIFO queues are all you need for cache eviction", SOSP 2023). A new entry waits in
// a small queue, and moves to the main queue only if it is used again. So keys that are used once do not
// push out those that are used often.
//
// Inlinable, so that it is compiled for its own types where it is used.

public struct S3FIFO<Key: Hashable, Value> {
  @usableFromInline struct Entry {
    @usableFromInline var value: Value
    @usableFromInline var bytes: Int64 = 0
    @usableFromInline var ticket: UInt32
    @usableFromInline var uses: UInt8 = 0
    @usableFromInline var isInMain: Bool

    @inlinable init(value: Value, ticket: UInt32, isInMain: Bool) {
      self.value = value
      self.ticket = ticket
      self.isInMain = isInMain
    }
  }

  /// Removal is lazy: an item counts only while its ticket is the entry's.
  @usableFromInline struct Queue {
    @usableFromInline var items: [(key: Key, ticket: UInt32)] = []
    @usableFromInline var head = 0

    @inlinable var count: Int { items.count - head }
    @inlinable var waiting: ArraySlice<(key: Key, ticket: UInt32)> { items[head...] }

    @inlinable mutating func push(_ key: Key, _ ticket: UInt32) { items.append((key, ticket)) }

    @inlinable mutating func pop() -> (key: Key, ticket: UInt32)? {
      guard head < items.count else { return nil }
      let item = items[head]
      head += 1
      if head * 2 > items.count {
        items.removeFirst(head)
        head = 0
      }
      return item
    }

    @inlinable mutating func keep(where isCurrent: (Key, UInt32) -> Bool) {
      items = waiting.filter { isCurrent($0.key, $0.ticket) }
      head = 0
    }
  }

  @inlinable static var maxUses: UInt8 { 3 }

  @usableFromInline var totalBytes: Int64 = 0
  @usableFromInline var smallBytes: Int64 = 0
  @usableFromInline var entries: [Key: Entry] = [:]
  @usableFromInline var small = Queue()
  @usableFromInline var main = Queue()
  /// Keys that left the small queue lately. One that comes back goes straight to the main queue.
  @usableFromInline var ghosts: [Key: UInt32] = [:]
  @usableFromInline var ghostOrder = Queue()
  @usableFromInline var lastTicket: UInt32 = 0

  @inlinable public init() {}

  @inlinable public var usedBytes: Int64 { totalBytes }

  /// The keys that were used again, those of the main queue first.
  @inlinable public var reusedKeys: [Key] {
    let current = (main.waiting + small.waiting).filter { key, ticket in
      guard let entry = entries[key], entry.ticket == ticket else { return false }
      return entry.isInMain || entry.uses > 0
    }
    return current.map(\.key)
  }

  /// Does not count as a use.
  @inlinable public func peek(_ key: Key) -> Value? { entries[key]?.value }

  @inlinable public mutating func get(_ key: Key) -> Value? {
    guard let index = entries.index(forKey: key) else { return nil }
    entries.values[index].uses = min(Self.maxUses, entries.values[index].uses + 1)
    return entries.values[index].value
  }

  /// Adds an entry, or replaces one without moving it. It evicts nothing.
  @inlinable public mutating func set(_ key: Key, _ value: Value, bytes: Int64) {
    var entry = take(key) ?? enqueue(key, value)
    entry.value = value
    entry.bytes = bytes
    entries[key] = entry
    totalBytes += bytes
    if !entry.isInMain { smallBytes += bytes }
  }

  /// - Returns: the entry's size; nil if it was not present.
  @inlinable public mutating func remove(_ key: Key) -> Int64? {
    guard let entry = take(key) else { return nil }
    if small.count + main.count > 2 * entries.count + 64 {
      small.keep { [entries] in entries[$0]?.ticket == $1 }
      main.keep { [entries] in entries[$0]?.ticket == $1 }
    }
    return entry.bytes
  }

  /// Removes the least valuable entries until the others fit.
  /// - Returns: their keys.
  @discardableResult
  @inlinable public mutating func evict(downTo bytes: Int64) -> [Key] {
    var evicted: [Key] = []
    while totalBytes > bytes, let key = evictOne() { evicted.append(key) }
    return evicted
  }

  @inlinable mutating func enqueue(_ key: Key, _ value: Value) -> Entry {
    lastTicket &+= 1
    let isInMain = ghosts.removeValue(forKey: key) != nil
    if isInMain { main.push(key, lastTicket) } else { small.push(key, lastTicket) }
    return Entry(value: value, ticket: lastTicket, isInMain: isInMain)
  }

  @inlinable mutating func evictOne() -> Key? {
    while !entries.isEmpty {
      let isFromSmall = main.count == 0 || (small.count > 0 && smallBytes * 10 >= totalBytes)
      guard let (key, ticket) = isFromSmall ? small.pop() : main.pop() else { return nil }
      guard var entry = entries[key], entry.ticket == ticket else { continue }
      guard entry.uses > 0 else {
        _ = take(key)
        if isFromSmall { remember(key, ticket) }
        return key
      }
      if isFromSmall { smallBytes -= entry.bytes }
      entry.uses = isFromSmall ? 0 : entry.uses - 1
      entry.isInMain = true
      entries[key] = entry
      main.push(key, ticket)
    }
    return nil
  }

  @inlinable mutating func take(_ key: Key) -> Entry? {
    guard let entry = entries.removeValue(forKey: key) else { return nil }
    totalBytes -= entry.bytes
    if !entry.isInMain { smallBytes -= entry.bytes }
    return entry
  }

  @inlinable mutating func remember(_ key: Key, _ ticket: UInt32) {
    ghosts[key] = ticket
    ghostOrder.push(key, ticket)
    while ghostOrder.count > entries.count + 1, let oldest = ghostOrder.pop() {
      if ghosts[oldest.key] == oldest.ticket { ghosts[oldest.key] = nil }
    }
  }
}
