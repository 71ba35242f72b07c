// What an edge's cache holds, and what it evicts next. Planned entries are protected. The others share the remaining
// space under S3-FIFO.

import Base

public struct CacheIndex<Key: Hashable> {
  public private(set) var capacityBytes: Int64
  public private(set) var protectedBytes: Int64 = 0
  private var protected: [Key: Int64] = [:]
  private var others = S3FIFO<Key, Void>()

  public init(capacityBytes: Int64) { self.capacityBytes = capacityBytes }

  public var usedBytes: Int64 { protectedBytes + others.usedBytes }

  public func contains(_ key: Key) -> Bool { protected[key] != nil || others.peek(key) != nil }

  /// Counts a hit.
  /// - Returns: whether the key is present.
  @discardableResult
  public mutating func use(_ key: Key) -> Bool { protected[key] != nil || others.get(key) != nil }

  /// Some space always stays unprotected, for what is fetched on demand.
  public func canProtect(_ bytes: Int64) -> Bool { protectedBytes + bytes <= capacityBytes - capacityBytes / 50 }

  /// Adds an entry, which is protected only if `canProtect`.
  /// - Returns: the keys that were evicted. They include the new one if it cannot fit.
  public mutating func insert(_ key: Key, bytes: Int64, isProtected: Bool) -> [Key] {
    remove(key)
    guard bytes <= capacityBytes - protectedBytes else { return [key] }
    let evicted = evict(downTo: capacityBytes - bytes)
    place(key, bytes: bytes, isProtected: isProtected)
    return evicted
  }

  /// Protects these entries, as far as they are present and fit, and no others.
  /// - Parameter keys: the most valuable first.
  public mutating func protect(only keys: some Sequence<Key>) where Key: Comparable {
    var former = protected
    protected = [:]
    protectedBytes = 0
    for key in keys {
      guard let bytes = former.removeValue(forKey: key) ?? others.remove(key) else { continue }
      place(key, bytes: bytes, isProtected: true)
    }
    for (key, bytes) in former.sorted(by: { $0.key < $1.key }) { others.set(key, (), bytes: bytes) }
  }

  /// Protects or releases one entry, if it is present. It is protected only if `canProtect`.
  public mutating func setProtected(_ isProtected: Bool, _ key: Key) {
    guard isProtected != (protected[key] != nil) else { return }
    guard let bytes = protected.removeValue(forKey: key) ?? others.remove(key) else { return }
    if !isProtected { protectedBytes -= bytes }
    place(key, bytes: bytes, isProtected: isProtected)
  }

  /// Changes the capacity. Protected entries above it stay until `protect(only:)` releases them.
  /// - Returns: the keys that were evicted.
  public mutating func resize(to bytes: Int64) -> [Key] {
    capacityBytes = bytes
    return evict(downTo: bytes)
  }

  /// - Returns: whether the key was present.
  @discardableResult
  public mutating func remove(_ key: Key) -> Bool {
    guard let bytes = protected.removeValue(forKey: key) else { return others.remove(key) != nil }
    protectedBytes -= bytes
    return true
  }

  private mutating func place(_ key: Key, bytes: Int64, isProtected: Bool) {
    guard isProtected, canProtect(bytes) else { return others.set(key, (), bytes: bytes) }
    protected[key] = bytes
    protectedBytes += bytes
  }

  private mutating func evict(downTo bytes: Int64) -> [Key] { others.evict(downTo: bytes - protectedBytes) }
}
