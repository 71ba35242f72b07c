// S3-FIFO eviction (J. Yang et al., "FIFO queues are all you need for cache eviction", SOSP 2023). A new entry waits in
// a small queue, and moves to the main queue only if it is used again. So a title that one viewer plays once does not
// push out those that many play.

struct S3FIFO<Key: Hashable> {
  private struct Entry {
    var bytes: Int64
    var ticket: UInt32
    var uses: UInt8 = 0
    var isInMain: Bool
  }

  /// Removal is lazy: an item counts only while its ticket is the entry's.
  private struct Queue {
    private var items: [(key: Key, ticket: UInt32)] = []
    private var head = 0

    var count: Int { items.count - head }

    mutating func push(_ key: Key, _ ticket: UInt32) { items.append((key, ticket)) }

    mutating func pop() -> (key: Key, ticket: UInt32)? {
      guard head < items.count else { return nil }
      let item = items[head]
      head += 1
      if head * 2 > items.count {
        items.removeFirst(head)
        head = 0
      }
      return item
    }

    mutating func keep(where isCurrent: (Key, UInt32) -> Bool) {
      items = items[head...].filter { isCurrent($0.key, $0.ticket) }
      head = 0
    }
  }

  private static var maxUses: UInt8 { 3 }

  private(set) var usedBytes: Int64 = 0
  private var smallBytes: Int64 = 0
  private var entries: [Key: Entry] = [:]
  private var small = Queue()
  private var main = Queue()
  /// Keys that left the small queue lately. One that comes back goes straight to the main queue.
  private var ghosts: [Key: UInt32] = [:]
  private var ghostOrder = Queue()
  private var lastTicket: UInt32 = 0

  func contains(_ key: Key) -> Bool { entries[key] != nil }

  /// - Returns: whether the key is present.
  mutating func use(_ key: Key) -> Bool {
    guard let index = entries.index(forKey: key) else { return false }
    entries.values[index].uses = min(Self.maxUses, entries.values[index].uses + 1)
    return true
  }

  /// - Parameter key: must not be present.
  mutating func insert(_ key: Key, bytes: Int64) {
    lastTicket &+= 1
    let isInMain = ghosts.removeValue(forKey: key) != nil
    entries[key] = Entry(bytes: bytes, ticket: lastTicket, isInMain: isInMain)
    usedBytes += bytes
    if isInMain { return main.push(key, lastTicket) }
    smallBytes += bytes
    small.push(key, lastTicket)
  }

  /// - Returns: the entry's size; nil if it was not present.
  mutating func remove(_ key: Key) -> Int64? {
    guard let entry = take(key) else { return nil }
    if small.count + main.count > 2 * entries.count + 64 {
      small.keep { [entries] in entries[$0]?.ticket == $1 }
      main.keep { [entries] in entries[$0]?.ticket == $1 }
    }
    return entry.bytes
  }

  /// Removes the least valuable entry; nil if there is none.
  mutating func evict() -> Key? {
    while !entries.isEmpty {
      let isFromSmall = main.count == 0 || (small.count > 0 && smallBytes * 10 >= usedBytes)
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

  private mutating func take(_ key: Key) -> Entry? {
    guard let entry = entries.removeValue(forKey: key) else { return nil }
    usedBytes -= entry.bytes
    if !entry.isInMain { smallBytes -= entry.bytes }
    return entry
  }

  private mutating func remember(_ key: Key, _ ticket: UInt32) {
    ghosts[key] = ticket
    ghostOrder.push(key, ticket)
    while ghostOrder.count > entries.count + 1, let oldest = ghostOrder.pop() {
      if ghosts[oldest.key] == oldest.ticket { ghosts[oldest.key] = nil }
    }
  }
}
