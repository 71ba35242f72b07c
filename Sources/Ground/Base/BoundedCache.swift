// A cache that never outgrows its bound and forgets what was not used for longest, in constant time.
//
// Inlinable, so that it is compiled for its own types where it is used.

/// Least-recently-used map of at most `capacity` entries.
public struct BoundedCache<Key: Hashable, Value> {
  public let capacity: Int
  @usableFromInline var slots: [(key: Key, value: Value)?] = []
  /// Beside the slots, so that a use touches no other entry.
  @usableFromInline var links: [(newer: Int, older: Int)] = []
  @usableFromInline var free: [Int] = []
  @usableFromInline var index: [Key: Int] = [:]
  // Ends of the list by use; -1 is no slot.
  @usableFromInline var newest = -1
  @usableFromInline var oldest = -1

  @inlinable
  public init(capacity: Int) {
    precondition(capacity > 0, "a cache of \(capacity)")
    self.capacity = capacity
  }

  @inlinable
  public var count: Int { index.count }

  /// The value that was not used for longest.
  @inlinable
  public var oldestValue: Value? { oldest < 0 ? nil : slots[oldest]?.value }

  /// The value, which becomes the most recently used.
  @inlinable
  public mutating func get(_ key: Key) -> Value? {
    guard let at = index[key] else { return nil }
    if at != newest {
      unlink(at)
      pushNewest(at)
    }
    return slots[at]?.value
  }

  /// Stores a value; returns what had to go for it.
  @discardableResult
  @inlinable
  public mutating func set(_ key: Key, _ value: Value) -> (Key, Value)? {
    if let at = index[key] {
      slots[at]?.value = value
      unlink(at)
      pushNewest(at)
      return nil
    }
    let evicted = count == capacity ? removeOldest() : nil
    let at: Int
    if let reused = free.popLast() {
      at = reused
    } else {
      at = slots.count
      slots.append(nil)
      links.append((-1, -1))
    }
    slots[at] = (key, value)
    index[key] = at
    pushNewest(at)
    return evicted
  }

  @discardableResult
  @inlinable
  public mutating func remove(_ key: Key) -> Value? {
    guard let at = index.removeValue(forKey: key) else { return nil }
    unlink(at)
    let value = slots[at]?.value
    slots[at] = nil
    free.append(at)
    return value
  }

  @inlinable
  public mutating func removeAll() { self = BoundedCache(capacity: capacity) }

  @discardableResult
  @inlinable
  public mutating func removeOldest() -> (Key, Value)? {
    guard oldest >= 0, let slot = slots[oldest] else { return nil }
    return remove(slot.key).map { (slot.key, $0) }
  }

  @inlinable
  mutating func unlink(_ at: Int) {
    let link = links[at]
    if link.newer >= 0 { links[link.newer].older = link.older } else { newest = link.older }
    if link.older >= 0 { links[link.older].newer = link.newer } else { oldest = link.newer }
  }

  @inlinable
  mutating func pushNewest(_ at: Int) {
    links[at] = (newer: -1, older: newest)
    if newest >= 0 { links[newest].newer = at } else { oldest = at }
    newest = at
  }
}
