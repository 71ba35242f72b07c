// The row cache: merged answers of single-partition commands.
//
// A repeated read costs one dictionary look-up instead of a seek and a merge. What is kept is exact. A mutation updates
// or drops the answers of its partition when it is committed, which is when reads begin to see it. Only answers that no
// clock changes are kept (ReadRun.isTimeless), so now-in-seconds is no part of the key.
//
// A full cache takes a partition only at its second recent miss. Random reads of a large table would otherwise evict
// the hot partitions, and pay for an insertion and an eviction each.

import Base
import Data

struct ReadCache {
  /// Those of `StoreOptions` that decide what a read answers.
  struct Limits {
    var maxResponseBytes: Int
    var minShortenedBytes: Int
  }

  /// Different commands kept of one partition.
  static let maxShapes = 4
  /// One miss is remembered for so many bytes of the cache.
  private static let bytesPerRecentMiss = 1024
  /// With more, the cache is emptied instead.
  private static let maxInvalidatedTables = 4096

  private struct Key: Hashable {
    let incarnation: UInt32
    let partition: PartitionKey

    /// Not by the token, whose collisions a client can choose.
    func hash(into hasher: inout Hasher) {
      unsafe partition.bytes.withUnsafeBytes { unsafe hasher.combine(bytes: $0) }
      hasher.combine(incarnation)
    }
  }

  private struct Answers {
    /// Most partitions have one, which then costs no array.
    var first: CachedAnswer
    var others: [CachedAnswer] = []
    var wasUsed = false
    /// The cache's `generation` when they were last known to be valid.
    var generation: Int

    var costBytes: Int { others.reduce(first.costBytes) { $0 + $1.costBytes } }

    mutating func use(_ command: ReadCommand, in current: Int) -> ReadResponse? {
      guard generation == current else { return nil }
      wasUsed = true
      if first.answers(command) { return first.response }
      return others.first { $0.answers(command) }?.response
    }

    mutating func add(_ answer: CachedAnswer) {
      guard others.count + 1 >= maxShapes else { return others.append(answer) }
      self = Answers(first: answer, generation: generation)
    }

    /// - Returns: false if none is left.
    mutating func update(with change: Partition, _ limits: Limits) -> Bool {
      for index in others.indices.reversed() where !others[index].update(with: change, limits) {
        others.remove(at: index)
      }
      if first.update(with: change, limits) { return true }
      guard let next = others.popLast() else { return false }
      first = next
      return true
    }
  }

  private let maxBytes: Int
  private let limits: Limits
  private(set) var bytes = 0
  private var answers: [Key: Answers] = [:]
  /// In order of arrival; one that was used since it last came to the front goes round again (CLOCK).
  private var order: [Key] = []
  private var front = 0
  /// Parts of tokens, indexed by the rest of each.
  private var recentMisses: [UInt16] = []
  /// Counts the calls of `invalidate`.
  private var generation = 0
  /// By incarnation: its answers of earlier generations are invalid.
  private var firstValidGenerations: [UInt32: Int] = [:]
  /// The pending batch's changes. Nil entries drop the partition's answers.
  private var changing: [(key: Key, entries: [Entry]?)] = []

  init(_ options: StoreOptions) {
    maxBytes = options.readCacheBytes
    limits = Limits(maxResponseBytes: options.maxResponseBytes, minShortenedBytes: options.minShortenedBytes)
  }

  var partitionCount: Int { answers.count }

  mutating func find(_ partition: PartitionKey, _ command: ReadCommand) -> ReadResponse? {
    guard let index = answers.index(forKey: Key(incarnation: command.incarnation, partition: partition)) else {
      return nil
    }
    // Only a mutating access to a dictionary's value copies nothing.
    if let response = answers.values[index].use(command, in: generation) { return response }
    return revalidate(at: index) ? answers.values[index].use(command, in: generation) : nil
  }

  /// - Returns: false if the answers were invalid, and are gone now.
  private mutating func revalidate(at index: [Key: Answers].Index) -> Bool {
    guard answers.values[index].generation >= (firstValidGenerations[answers.keys[index].incarnation] ?? 0) else {
      bytes -= answers.remove(at: index).value.costBytes
      return false
    }
    answers.values[index].generation = generation
    return true
  }

  /// Notes a miss.
  /// - Returns: whether its answer should be inserted.
  mutating func admits(_ partition: PartitionKey, answerBytes: Int) -> Bool {
    guard bytes + answerBytes > maxBytes - maxBytes / 64 else { return true }
    if recentMisses.isEmpty { recentMisses = [UInt16](repeating: 0, count: maxBytes / Self.bytesPerRecentMiss + 1) }
    let slot = Int(UInt32(truncatingIfNeeded: partition.token)) % recentMisses.count
    let fingerprint = UInt16(truncatingIfNeeded: partition.token >> 32)
    defer { recentMisses[slot] = fingerprint }
    return recentMisses[slot] == fingerprint
  }

  mutating func insert(_ answer: CachedAnswer, incarnation: UInt32, _ partition: PartitionKey) {
    guard answer.costBytes <= maxBytes / 16 else { return }
    let key = Key(incarnation: incarnation, partition: partition)
    if let index = answers.index(forKey: key) {
      bytes -= answers.values[index].costBytes
      answers.values[index].add(answer)
      bytes += answers.values[index].costBytes
    } else {
      answers[key] = Answers(first: answer, generation: generation)
      order.append(key)
      bytes += answer.costBytes
    }
    evict()
  }

  mutating func willWrite(_ change: Partition, incarnation: UInt32) {
    if maxBytes > 0 { changing.append((Key(incarnation: incarnation, partition: change.key), change.entries)) }
  }

  /// Entries are deleted from the partition whose keys begin with `prefix`.
  mutating func willChange(prefix: [UInt8]) {
    guard maxBytes > 0, let partition = try? StorageKey.decodePartition(prefix + [0]).key else { return }
    changing.append((Key(incarnation: StorageKey.incarnation(of: prefix), partition: partition), nil))
  }

  mutating func didCommit() {
    defer { changing.removeAll(keepingCapacity: true) }
    guard !answers.isEmpty else { return }
    for (key, entries) in changing {
      guard let index = answers.index(forKey: key) else { continue }
      // Each access to a value through the dictionary is expensive, so there is only one.
      let isKept = { [limits] (cached: inout Answers, totalBytes: inout Int) -> Bool in
        totalBytes -= cached.costBytes
        guard let entries, cached.update(with: Partition(key: key.partition, entries: entries), limits) else {
          return false
        }
        totalBytes += cached.costBytes
        return true
      }(&answers.values[index], &bytes)
      if !isKept { answers.remove(at: index) }
    }
    evict()
  }

  /// The pending batch was lost, in a way that may leave its fate unknown.
  mutating func didFail() {
    for change in changing { remove(change.key) }
    changing.removeAll(keepingCapacity: true)
  }

  /// Invalidates one table's answers in constant time. Each leaves at its next look-up, or by eviction.
  mutating func invalidate(incarnation: UInt32) {
    generation += 1
    firstValidGenerations[incarnation] = generation
    if firstValidGenerations.count > Self.maxInvalidatedTables { removeAll() }
  }

  mutating func removeAll() {
    answers = [:]
    firstValidGenerations = [:]
    order = []
    front = 0
    bytes = 0
  }

  private mutating func remove(_ key: Key) {
    guard let gone = answers.removeValue(forKey: key) else { return }
    bytes -= gone.costBytes
  }

  private mutating func evict() {
    while bytes > maxBytes, front < order.count {
      let key = order[front]
      front += 1
      guard let index = answers.index(forKey: key) else { continue }
      if answers.values[index].wasUsed {
        answers.values[index].wasUsed = false
        order.append(key)
      } else {
        bytes -= answers.remove(at: index).value.costBytes
      }
    }
    forgetGone()
  }

  /// Partitions that have left are still in the order; once they are the most of it, it is made anew.
  private mutating func forgetGone() {
    guard order.count > 1024 + 2 * answers.count else { return }
    let rest = order[front...]
    front = 0
    guard rest.count > answers.count else {
      order = Array(rest)
      return
    }
    var seen: Set<Key> = []
    order = rest.filter { answers[$0] != nil && seen.insert($0).inserted }
  }
}
