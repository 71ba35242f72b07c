// The part of a vector search that uses packed vectors. It names the entries worth reading, best first, until no other
// can be in the answer. What the packed vectors do not cover is left to a scan on disk.

import Base
import Data
import World

/// Loop-bound.
final class VectorShortlist {
  enum Step {
    /// Ask again after `resume`.
    case wait
    /// Read these entries, and then call `didRead`.
    case read(ArraySlice<PackedVectors.Candidate>)
    /// The last step.
    case scan(from: [UInt8])
  }

  /// Reading more single entries than this is no cheaper than a scan.
  private static let maxCandidates = 32_768
  private static let maxEntriesPerStep = 128

  /// Its steps may follow each other within one turn of the loop.
  private(set) var isImmediate = false
  private let scorer: VectorScorer
  private let restriction: RowRestriction?
  private let minRank: UInt32
  private let nowInSeconds: Int64
  private let entriesPerStep: Int
  private var limit: Int
  private var vectors: CachedVectors?
  private var candidates: ArraySlice<PackedVectors.Candidate>?
  private var hasAllCandidates = false
  private var needsCandidates = false
  private var isAbandoned = false
  /// How many of the last candidates were stale, and are gone from the packed vectors.
  private var removedCount = 0
  private var hasRemoved = false

  init(_ lookup: IndexLookup, _ scorer: VectorScorer, _ restriction: RowRestriction?) {
    self.scorer = scorer
    self.restriction = restriction
    nowInSeconds = lookup.nowInSeconds
    minRank = Self.rank(at: lookup.positions.first?.start ?? [])
    entriesPerStep = min(max(16, lookup.limit + 1), Self.maxEntriesPerStep)
    limit = 16 + 4 * max(0, lookup.limit)
  }

  var isLoading: Bool { !isAbandoned && vectors != nil && (vectors?.loadedCount == nil || hasRemoved) }

  /// - Parameter cutoff: positions after it cannot be in the answer.
  func step(in index: LocalIndex, _ cache: VectorCache, cutoff: [UInt8]?) throws(StorageFailure) -> Step {
    guard !isAbandoned else { return .scan(from: index.entryPrefix) }
    if vectors == nil { vectors = try cache.vectors(of: index) }
    guard let vectors else { return .scan(from: index.entryPrefix) }
    guard vectors.loadedCount != nil else {
      isAbandoned = try !cache.load(vectors, of: index)
      return .wait
    }
    if let candidates {
      let maxRank = cutoff.map(Self.rank(at:)) ?? .max
      let next = candidates.prefix(removedCount > 0 ? Self.maxEntriesPerStep : entriesPerStep).prefix {
        $0.bestRank <= maxRank
      }
      if !next.isEmpty { return .read(next) }
      if !candidates.isEmpty || hasAllCandidates { return .scan(from: vectors.end) }
      guard limit < Self.maxCandidates || removedCount >= limit / 2 else { return .scan(from: index.entryPrefix) }
      limit = min(8 * limit, Self.maxCandidates)
    }
    isImmediate = cache.areFew(vectors)
    needsCandidates = true
    guard isImmediate else { return .wait }
    take(
      vectors.packed.candidates(
        nearestTo: scorer.vector, among: restriction, at: nowInSeconds, minRank: minRank, limit: limit))
    return try step(in: index, cache, cutoff: cutoff)
  }

  func didRead(_ count: Int, stale: [PackedVectors.Candidate], _ cache: VectorCache) {
    candidates?.removeFirst(count)
    if let vectors { removedCount += cache.remove(stale, from: vectors, sinceSeconds: nowInSeconds) }
    if removedCount > 0 { hasRemoved = true }
  }

  /// Scans the packed vectors on a worker, if the next step needs that.
  /// - Returns: whether `completion` will be called.
  func resume(on workers: any Workers, completion: @escaping () -> Void) throws(WorkersRefused) -> Bool {
    guard needsCandidates, let packed = vectors?.packed else { return false }
    try workers.run { [scorer, restriction, nowInSeconds, minRank, limit] in
      packed.candidates(nearestTo: scorer.vector, among: restriction, at: nowInSeconds, minRank: minRank, limit: limit)
    } completion: { [self] found in
      take(found)
      completion()
    }
    return true
  }

  private func take(_ found: [PackedVectors.Candidate]?) {
    needsCandidates = false
    removedCount = 0
    isAbandoned = found == nil
    candidates = found?[...]
    hasAllCandidates = (found?.count ?? 0) < limit
  }

  private static func rank(at position: [UInt8]) -> UInt32 { position.prefix(4).reduce(0) { $0 << 8 | UInt32($1) } }
}
