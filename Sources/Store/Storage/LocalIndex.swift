// What the store keeps in memory about one index or materialized view.
//
//   marker   3, incarnation (4), index ID (4), 0      how far the build has come: the next data key, or empty when done
//   backfill the marker's key, 1                      the same for a view's backfill
//   entry    3, incarnation (4), index ID (4), 1, key (`IndexKey`)
//
// The marker goes into the same log as the entries, so it never claims more than the disk has.

import Base
import Data

/// Loop-bound.
final class LocalIndex {
  static let prefixBytes = 9

  var indexer: Indexer
  let prefix: [UInt8]
  let entryPrefix: [UInt8]
  /// The first data key that the build has not reached; nil once the index is built.
  var buildPosition: [UInt8]?
  /// The same for a second pass over a view, during which it answers queries. Releases before feature level 4 leave
  /// out rows whose key in the view is empty or very long.
  var backfillPosition: [UInt8]?
  /// Where the sweep that goes round and round continues, and whether it has found enough to go on at full speed.
  var sweepPosition: [UInt8]
  var isWasteful = false
  var vectors: CachedVectors?
  var bounds = PositionBounds()
  /// A vector index is loaded into memory once, without waiting for a search.
  var needsPreload: Bool

  init(_ indexer: Indexer) {
    self.indexer = indexer
    needsPreload = indexer.similarity != nil
    prefix = Self.prefix(of: indexer)
    entryPrefix = prefix + [1]
    sweepPosition = entryPrefix
    buildPosition = KeySpan(incarnation: indexer.table.incarnation, .all).start
  }

  static func prefix(of indexer: Indexer) -> [UInt8] {
    var prefix = [StorageKey.indexNamespace]
    StorageKey.append(indexer.table.incarnation, to: &prefix)
    StorageKey.append(indexer.id, to: &prefix)
    return prefix
  }

  static func markerKey(_ prefix: [UInt8]) -> [UInt8] { prefix + [0] }

  var backfillKey: [UInt8] { Self.markerKey(prefix) + [1] }
  var tableStart: [UInt8] { KeySpan(incarnation: incarnation, .all).start }
  var incarnation: UInt32 { indexer.table.incarnation }
  var entrySpan: KeySpan { KeySpan(prefix: entryPrefix) }

  /// Tokens are hashes, so the first bytes of one tell how far the build has come.
  var buildPercent: Int? {
    buildPosition.map { $0.dropFirst(5).prefix(2).reduce(0) { $0 << 8 | Int($1) } * 100 / 65_536 }
  }
}
