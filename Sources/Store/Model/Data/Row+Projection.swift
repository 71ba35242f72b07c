// What is left of a long row for who wants some of its columns: their cells, what deletes them, and by what the row is
// there. So `SELECT c` does not move the blob beside c.
//
// Replicas whose answers are the same so shortened would merge to the same: deletions and the cells that are wanted are
// all there, and where the row lives by another cell alone, that cell is named, by column, path and timestamp. Only its
// value is left out, which is why a shortened row can neither be merged nor repaired from (`ReadCore` asks for whole
// rows where answers differ). Cassandra keeps every cell without its value (ColumnFilter, CASSANDRA-10657).

extension Row {
  /// Whether what the row shows depends on the clock.
  public var expires: Bool { liveness.map { $0.ttlSeconds > 0 } ?? false || spans.contains(where: \.isExpiring) }

  /// The row for who wants `columns`: storage ids in order.
  public func shortened(to columns: [UInt16], nowInSeconds: Int64) -> Row {
    var next = 0
    func isWanted(_ column: UInt16) -> Bool {
      while next < columns.count, columns[next] < column { next += 1 }
      return next < columns.count && columns[next] == column
    }
    var result = Row(liveness: liveness, deletion: deletion)
    result.bytes = bytes
    result.collectionDeletions = collectionDeletions.filter { isWanted($0.column) }
    next = 0
    var witness: Int?
    for (index, cell) in spans.enumerated() {
      if isWanted(cell.column) {
        result.spans.append(cell)
      } else if witness == nil, cell.isLive(nowInSeconds: nowInSeconds) {
        witness = index
      }
    }
    guard let witness, !result.isLive(nowInSeconds: nowInSeconds) else { return result }
    var cell = spans[witness]
    cell.value = 0..<0
    let place = result.spans.firstIndex { cell.precedes($0, in: bytes) } ?? result.spans.count
    result.spans.insert(cell, at: place)
    return result
  }
}
