// What must be written here so that a row is as it is there, and the order in which both sides tell their rows.

import Base
import Data
import Ring

/// What differed of a row.
struct RowDifference: Equatable {
  var changes: [RowChange] = []
  /// Something here is newer than what can have come from there: somebody writes here already, and that stays.
  var isNewerHere = false
  private let hasCounters: Bool

  /// - Parameters:
  ///   - limitMicroseconds: what is here and not there, and no newer than this, is gone there.
  ///   - bareLimitMicroseconds: the same for a row without cells, of which nobody can tell how new it is: it is deleted
  ///     as of then, so that a newer one stays. Nil: it is newer.
  init(
    there: MovedRow?, here: MovedRow?, limitMicroseconds: Int64, bareLimitMicroseconds: Int64?,
    hasCounters: Bool = false
  ) {
    self.hasCounters = hasCounters
    switch (there, here) {
    case (nil, nil): break
    case (let there?, nil): changes = [.whole(there)]
    case (nil, let here?): remove(here, limitMicroseconds, bareLimitMicroseconds)
    case (let there?, let here?):
      if there.cells != here.cells { compare(there, here, limitMicroseconds) }
    }
  }

  private mutating func remove(_ row: MovedRow, _ limit: Int64, _ bareLimit: Int64?) {
    let newest = row.cells.map(\.writtenMicroseconds).max()
    if let time = newest ?? bareLimit, newest == nil || time <= limit {
      changes = [row.isStatic ? .deleteCells(row) : .deleteRow(row, atMicroseconds: time)]
    } else {
      isNewerHere = true
    }
  }

  private struct Place: Hashable {
    var column: Int
    var element: [UInt8]?

    init(_ cell: MovedCell) {
      column = cell.column
      element = cell.element
    }
  }

  private mutating func compare(_ there: MovedRow, _ here: MovedRow, _ limit: Int64) {
    var left = Dictionary(here.cells.map { (Place($0), $0) }) { first, _ in first }
    var written = there
    written.cells = []
    for cell in there.cells {
      guard let own = left.removeValue(forKey: Place(cell)) else {
        written.cells.append(cell)
        continue
      }
      if let change = change(cell, own, limit) { written.cells.append(change) }
    }
    var deleted = here
    deleted.cells = here.cells.filter { left[Place($0)] != nil }
    if deleted.cells.contains(where: { $0.writtenMicroseconds > limit }) { isNewerHere = true }
    deleted.cells.removeAll { $0.writtenMicroseconds > limit }
    if !written.cells.isEmpty { changes.append(written.cells == there.cells ? .whole(there) : .cells(written)) }
    if !deleted.cells.isEmpty { changes.append(.deleteCells(deleted)) }
  }

  /// What to write of a cell that is on both sides.
  private mutating func change(_ there: MovedCell, _ here: MovedCell, _ limit: Int64) -> MovedCell? {
    if hasCounters { return increment(there, here, limit) }
    let isSame =
      there.value == here.value && there.endSeconds == here.endSeconds && there.elementEnds == here.elementEnds
    if isSame, there.writtenMicroseconds <= here.writtenMicroseconds { return nil }
    if here.writtenMicroseconds > limit, here.writtenMicroseconds > there.writtenMicroseconds {
      isNewerHere = true
      return nil
    }
    var change = there
    // A list that lost its newest element looks older than its copy; what is written must be newer all the same.
    if there.writtenMicroseconds <= here.writtenMicroseconds {
      change.writtenMicroseconds = here.writtenMicroseconds + 1
    }
    return change
  }

  private mutating func increment(_ there: MovedCell, _ here: MovedCell, _ limit: Int64) -> MovedCell? {
    guard let wanted = Values.bigint(there.value), let own = Values.bigint(here.value), wanted != own else {
      return nil
    }
    guard here.writtenMicroseconds <= limit else {
      isNewerHere = true
      return nil
    }
    var change = there
    change.value = Values.bigint(wanted &- own)
    return change
  }
}

/// Rows as Cassandra and Marquee tell them: by token, partition key, and clustering. Statics come first.
struct RowOrder {
  let table: MovedTable
  let clusteringTypes: [CQLType]

  /// A row's place, made once.
  struct Place {
    var token: Token
    var key: [UInt8]
    var clustering: [[UInt8]]?
  }

  func place(_ row: MovedRow) throws(DecodeError) -> Place {
    guard let key = PartitionKeyCodec.encode(row.partition) else { throw .badValue("partition key") }
    return Place(token: Murmur3.token(of: key), key: key, clustering: row.clustering)
  }

  /// Below 0, 0 or above 0.
  func compare(_ a: Place, _ b: Place) -> Int {
    if a.token != b.token { return a.token < b.token ? -1 : 1 }
    if a.key != b.key { return a.key.lexicographicallyPrecedes(b.key) ? -1 : 1 }
    guard let first = a.clustering, let second = b.clustering else {
      return (a.clustering == nil ? 0 : 1) - (b.clustering == nil ? 0 : 1)
    }
    for (index, column) in table.clustering.enumerated() {
      let order = clusteringTypes[index].compare(first[index], second[index])
      if order != 0 { return column.isDescending ? -order : order }
    }
    return 0
  }
}
