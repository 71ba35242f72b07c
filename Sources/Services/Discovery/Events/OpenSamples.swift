// The samples that this node is adding plays to, so that it need not read one again for each addition.
//
// Another node may have added to a sample, while two took a queue for theirs. So a copy is used only while the stored
// counts are this node's own, and only for five minutes. Counts that came from a copy are then made once more from the
// store, even if no play has come since.

import Base
import World

/// Loop-bound.
final class OpenSamples {
  final class Copy {
    /// Titles by digest: the sample, and the next play beyond it.
    fileprivate var plays: [Int64: String]
    /// The timestamp of the last counts that this node has stored, in microseconds since 1970.
    var countedAt: Int64?
    fileprivate var hasAdditions = false
    fileprivate let readAt: Instant

    fileprivate init(_ entries: [PlayBundle.Entry], readAt: Instant) {
      plays = Dictionary(entries.map { ($0.digest, $0.videoID) }) { first, _ in first }
      self.readAt = readAt
    }
  }

  private static let maxAge = Duration.seconds(300)
  /// A play takes about 50 bytes, and at most 200.
  private static let maxPlays = 262_144

  private let clock: any Clock
  private var copies: [PlayPartition: Copy] = [:]

  init(clock: any Clock) { self.clock = clock }

  /// Keeps what was read from the store, if there is space.
  func keep(_ entries: [PlayBundle.Entry], of part: PlayPartition, countedAt: Int64) {
    copies[part] = nil
    guard copies.values.reduce(entries.count, { $0 + $1.plays.count }) <= Self.maxPlays else { return }
    let copy = Copy(entries, readAt: clock.now)
    copy.countedAt = countedAt
    copies[part] = copy
  }

  func copy(of part: PlayPartition) -> Copy? {
    let isFull = copies.values.reduce(0) { $0 + $1.plays.count } > Self.maxPlays
    return copies[part].flatMap { isFull || isOld($0) ? nil : $0 }
  }

  /// - Returns: the copy's plays, in the order of their digests.
  func add(_ entries: [PlayBundle.Entry], to copy: Copy, sampleSize: Int, workers: any Workers) async throws
    -> [PlayBundle.Entry]
  {
    copy.hasAdditions = true
    for entry in entries { copy.plays[entry.digest] = entry.videoID }
    let plays = copy.plays
    let sorted = try await workers.run {
      plays.map { PlayBundle.Entry(digest: $0, videoID: $1) }.sorted { $0.digest < $1.digest }
    }
    for entry in sorted.dropFirst(sampleSize + 1) { copy.plays[entry.digest] = nil }
    return Array(sorted.prefix(sampleSize + 1))
  }

  /// Drops the old copies that nothing has depended on.
  /// - Returns: the parts of the other old ones, which must be read again.
  func partsToVerify() -> [PlayPartition] {
    copies = copies.filter { $0.value.hasAdditions || !isOld($0.value) }
    return copies.filter { isOld($0.value) }.keys.sorted { ($0.hour, $0.region) < ($1.hour, $1.region) }
  }

  private func isOld(_ copy: Copy) -> Bool { clock.now - copy.readAt >= Self.maxAge }
}
