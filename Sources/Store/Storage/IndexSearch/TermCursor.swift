// Walks forwards through the entries of one term, which are stored in the order of their positions.

/// For one step of a search. Loop-bound.
final class TermCursor {
  /// A position that is further away than this is sought.
  private static let maxMoves = 8

  let isByPartition: Bool
  private(set) var entriesRead = 0
  /// In the units of `SearchCost`.
  private(set) var work = 0
  private let prefix: [UInt8]
  private var iterator: DatabaseIterator
  private var isPositioned = false
  /// It shrinks while the wanted positions lie far apart.
  private var movesBeforeSeek = maxMoves

  init(_ term: [UInt8], of index: LocalIndex, in database: Database) throws(StorageFailure) {
    isByPartition = index.indexer.isByPartition
    prefix = index.entryPrefix + term
    iterator = try database.iterator(fillCache: true)
  }

  /// Moves to the first entry at or after a position.
  /// - Returns: 0 if it is at that position, more if it is after it, and nil if the term has no more entries.
  func advance(to position: [UInt8]) throws(StorageFailure) -> Int? {
    if isPositioned {
      for moves in 0...movesBeforeSeek {
        if moves > 0 {
          try iterator.next()
          entriesRead += 1
          work += 1
        }
        guard let order = order(to: position) else { return nil }
        guard order >= 0 else { continue }
        if moves > 0 { movesBeforeSeek = Self.maxMoves }
        return order
      }
      movesBeforeSeek = max(1, movesBeforeSeek - 1)
    }
    try iterator.seek(prefix + position)
    isPositioned = true
    entriesRead += 1
    work += SearchCost.seek
    return order(to: position)
  }

  func copyPosition(to buffer: inout [UInt8]) { iterator.copyKey(from: prefix.count, to: &buffer) }

  /// - Parameter end: empty for no end.
  func isBefore(_ end: [UInt8]) -> Bool {
    end.isEmpty || iterator.compareKey(from: prefix.count, to: iterator.keyCount, end) < 0
  }

  var position: [UInt8] { iterator.key(from: prefix.count, to: iterator.keyCount) }
  var value: [UInt8] { iterator.value }

  func check() throws(StorageFailure) { try iterator.check() }

  private func order(to position: [UInt8]) -> Int? {
    guard iterator.isValid, iterator.keyHasPrefix(prefix) else { return nil }
    return iterator.compareKey(from: prefix.count, to: iterator.keyCount, position)
  }
}
