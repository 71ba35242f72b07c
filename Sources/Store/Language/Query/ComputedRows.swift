// The rows of a SELECT that does more than copy columns: it evaluates selectors and masks, writes JSON, folds rows into
// aggregates, or keeps them to be sorted.

import Base
import CQL
import Data
import Sessions

final class ComputedRows {
  private typealias Cells = [[UInt8]?]

  private let request: SelectRequest
  private let select: BoundSelect
  /// Reading it from the request would copy it for each row.
  private let context: EvaluationContext
  /// Rows that wait for their order (ORDER BY over several partitions), with their values of it.
  private var waiting: [(sortKey: Cells, shown: Cells)] = []
  /// The nearest rows so far, for ANN OF.
  private var nearest: [(rank: UInt32, shown: Cells)] = []
  private(set) var waitingBytes = 0
  private var aggregation: Aggregation?
  /// The open group's values of GROUP BY; nil if none is open.
  private var groupKey: [ArraySlice<UInt8>?]?
  private var groupSortKey: Cells = []

  init(_ request: SelectRequest) {
    self.request = request
    select = request.select
    context = request.context
    if select.isAggregate { aggregation = Aggregation(select) }
  }

  func add(_ row: RowValues, to rows: inout ResultRows) throws(QueryFailure) {
    if select.isAggregate {
      try aggregate(row)
    } else if let slot = select.nearest?.slot {
      try keepIfNear(row, slot: slot)
    } else if select.isSorted {
      wait(try shown(row), sortKey: sortKey(row))
    } else {
      write(try shown(row), to: &rows)
    }
  }

  func finish(into rows: inout ResultRows) throws(QueryFailure) {
    if select.groupBy.isEmpty || groupKey != nil { try writeFolded(to: &rows) }
    for row in nearest { write(row.shown, to: &rows) }
    let sorted = waiting.sorted { precedes($0.sortKey, $1.sortKey) }
    for row in sorted.prefix(request.plan.limit ?? .max) { write(row.shown, to: &rows) }
  }

  private func wait(_ shown: Cells, sortKey: Cells) {
    waiting.append((sortKey, shown))
    waitingBytes += Self.byteCount(sortKey) + Self.byteCount(shown)
  }

  private static func byteCount(_ values: Cells) -> Int { values.reduce(0) { $0 + 16 + ($1?.count ?? 0) } }

  private func keepIfNear(_ row: RowValues, slot: Int) throws(QueryFailure) {
    guard let vector = row[slot], let rank = request.plan.indexed?.scorer?.rank(Array(vector)) else { return }
    let limit = request.plan.limit ?? 0
    let place = (nearest.lastIndex { $0.rank <= rank } ?? -1) + 1
    guard place < limit else { return }
    nearest.insert((rank, try shown(row)), at: place)
    waitingBytes += Self.byteCount(nearest[place].shown)
    if nearest.count > limit { waitingBytes -= Self.byteCount(nearest.removeLast().shown) }
  }

  // MARK: - Values

  /// The selectors' values, through the masks.
  private func shown(_ row: RowValues) throws(QueryFailure) -> Cells {
    do throws(CQLFailure) {
      return request.isMasked ? try selected(try select.masked(row)) : try selected(row)
    } catch { throw QueryFailure(error) }
  }

  private func selected(_ row: RowValues) throws(CQLFailure) -> Cells {
    try select.selectors.map { (selector) throws(CQLFailure) in try selector.evaluate(row, context) }
  }

  private func write(_ values: Cells, to rows: inout ResultRows) {
    if select.isJSON {
      let start = rows.cells.count
      rows.cells.int32(0)
      select.writeJSON(values, to: &rows.cells)
      rows.cells.setInt32(Int32(clamping: rows.cells.count - start - 4), at: start)
    } else {
      for value in values { rows.cells.value(value) }
    }
    rows.rowCount += 1
  }

  // MARK: - Folding

  private func aggregate(_ row: RowValues) throws(QueryFailure) {
    do throws(CQLFailure) {
      if groupKey == nil {
        groupKey = try select.groupBy.map { (key) throws(CQLFailure) in try key.span(row, context) }
        groupSortKey = sortKey(row)
      }
      if request.isMasked {
        try aggregation?.add(try select.masked(row), context)
      } else {
        try aggregation?.add(row, context)
      }
    } catch { throw QueryFailure(error) }
  }

  /// Whether a row is folded into the group that is open; of the same partition.
  func isOfOpenGroup(_ row: RowValues) throws(QueryFailure) -> Bool {
    guard let groupKey else { return false }
    do throws(CQLFailure) {
      for index in groupKey.indices
      where try select.groupBy[index].span(row, context) != groupKey[index] {
        return false
      }
    } catch { throw QueryFailure(error) }
    return true
  }

  /// Makes a row of the group that is open.
  /// - Returns: whether there was one.
  func endGroup(into rows: inout ResultRows) throws(QueryFailure) -> Bool {
    guard groupKey != nil else { return false }
    try writeFolded(to: &rows)
    return true
  }

  private func writeFolded(to rows: inout ResultRows) throws(QueryFailure) {
    guard let finished = aggregation else { return }
    let values: [[UInt8]?]
    do throws(CQLFailure) { values = try finished.finish(context) } catch { throw QueryFailure(error) }
    if groupKey != nil, !groupSortKey.isEmpty { wait(values, sortKey: groupSortKey) } else { write(values, to: &rows) }
    aggregation = Aggregation(select)
    groupKey = nil
  }

  // MARK: - Sorting

  private func sortKey(_ row: RowValues) -> Cells { select.mergeOrder.map { row[$0.slot].map(Array.init) } }

  private func precedes(_ a: Cells, _ b: Cells) -> Bool {
    for (index, order) in select.mergeOrder.enumerated() {
      let x = a[index]
      let y = b[index]
      guard let x, let y else {
        if x == nil, y == nil { continue }
        // Statics alone have no clustering: they stand before all rows, read backwards behind them.
        return (x == nil) != request.plan.isReversed
      }
      let result = select.fetched[order.slot].type.compare(x, y)
      if result != 0 { return (result < 0) != order.isDescending }
    }
    return false
  }
}
