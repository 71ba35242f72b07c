// A cache that many who come once do not empty (J. Yang and others, "FIFO queues are all you need for cache eviction",
// SOSP 2023). What is new waits in a small queue; only what is used again there, or comes back soon after it has left,
// gets into the main one.

import Base

/// Bounded by the bytes that its values are said to have.
struct S3FIFO<Key: Hashable, Value> {
  private struct Entry {
    var value: Value
    var bytes: Int
    /// Up to 3.
    var uses = 0
    var isMain: Bool
  }

  private let maxBytes: Int
  private(set) var bytes = 0
  private var smallBytes = 0
  private var entries: [Key: Entry] = [:]
  private var small: ArraySlice<Key> = []
  private var main: ArraySlice<Key> = []
  /// Who has left the small queue unused.
  private var ghosts: BoundedCache<Key, Void>

  /// - Parameter ghosts: about as many as fit.
  init(maxBytes: Int, ghosts: Int) {
    self.maxBytes = maxBytes
    self.ghosts = BoundedCache(capacity: ghosts)
  }

  /// The keys that were asked for again, the longest known first.
  var regulars: [Key] { main + small.filter { entries[$0]?.uses != 0 } }

  /// Without counting as a use.
  func peek(_ key: Key) -> Value? { entries[key]?.value }

  mutating func get(_ key: Key) -> Value? {
    guard let index = entries.index(forKey: key) else { return nil }
    entries.values[index].uses = min(3, entries.values[index].uses + 1)
    return entries.values[index].value
  }

  mutating func set(_ key: Key, _ value: Value, bytes size: Int) {
    var entry = entries[key] ?? Entry(value: value, bytes: 0, isMain: ghosts.remove(key) != nil)
    if entries[key] == nil { entry.isMain ? main.append(key) : small.append(key) }
    bytes += size - entry.bytes
    if !entry.isMain { smallBytes += size - entry.bytes }
    (entry.value, entry.bytes) = (value, size)
    entries[key] = entry
    while bytes > maxBytes { step() }
  }

  /// The oldest of one queue leaves, or goes to the main one's end.
  private mutating func step() {
    guard let key = smallBytes > maxBytes / 10 || main.isEmpty ? small.popFirst() : main.popFirst(),
      var entry = entries.removeValue(forKey: key)
    else { preconditionFailure("\(bytes) bytes in no queue") }
    if !entry.isMain { smallBytes -= entry.bytes }
    if entry.uses == 0 {
      bytes -= entry.bytes
      if !entry.isMain { ghosts.set(key, ()) }
    } else {
      (entry.uses, entry.isMain) = (entry.uses - 1, true)
      entries[key] = entry
      main.append(key)
    }
  }
}
