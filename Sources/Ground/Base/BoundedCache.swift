// A cache that never outgrows its bound and forgets what was not used for longest, in constant time.
//
// Inlinable, so that it is compiled for its own types where it is used.

/// Least-recently-used map of at most `capacity` entries.
public struct BoundedCache<Key: Hashable, Value> {
  @usableFromInline
  struct Slot {
    @usableFromInline var key: Key
    @usableFromInline var value: Value
    @usableFromInline var newer: Int
    @usableFromInline var older: Int

    @inlinable
    init(key: Key, value: Value, newer: Int, older: Int) {
      self.key = key
      self.value = value
      self.newer = newer
      self.older = older
    }
  }

  public let capacity: Int
  @usableFromInline var slots: [Slot?] = []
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
    }
    slots[at] = Slot(key: key, value: value, newer: -1, older: -1)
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
    guard let slot = slots[at] else { return }
    if slot.newer >= 0 { slots[slot.newer]?.older = slot.older } else { newest = slot.older }
    if slot.older >= 0 { slots[slot.older]?.newer = slot.newer } else { oldest = slot.newer }
  }

  @inlinable
  mutating func pushNewest(_ at: Int) {
    slots[at]?.older = newest
    slots[at]?.newer = -1
    if newest >= 0 { slots[newest]?.newer = at } else { oldest = at }
    newest = at
  }
}
