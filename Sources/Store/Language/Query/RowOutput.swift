// What becomes of a row that is shown: its selected values straight into the frame's form, or folded into an aggregate,
// or kept to be sorted.

import Base
import CQL
import Data
import Sessions

struct RowOutput {
  private typealias Cells = [[UInt8]?]

  private let request: SelectRequest
  private var rows: ResultRows
  /// Rows that wait for their order (ORDER BY over several partitions), with their values of it.
  private var waiting: [(sortKey: Cells, shown: Cells)] = []
  /// The nearest rows so far, for ANN OF.
  private var nearest: [(rank: UInt32, shown: Cells)] = []
  private var waitingBytes = 0
  private var aggregation: Aggregation?
  /// The open group's values of GROUP BY; nil if none is open.
  private var groupKey: [ArraySlice<UInt8>?]?
  private var groupSortKey: Cells = []
  /// Set if rows are shown as they are.
  private let plainSlots: [Int]?

  init(_ request: SelectRequest) {
    self.request = request
    let select = request.select
    rows = ResultRows(columns: request.columns)
    if select.isAggregate { aggregation = Aggregation(select) }
    plainSlots = select.isJSON || select.isAggregate || select.isSorted || request.isMasked ? nil : select.plainSlots
  }

  /// Memory it holds.
  var byteCount: Int { rows.cells.count + waitingBytes }

  /// Reserves memory for a partition's rows.
  mutating func expect(_ entries: [Entry], maxRows: Int) {
    guard rows.cells.isEmpty, let plainSlots, !entries.isEmpty else { return }
    let rowBytes = entries[entries.count - 1].byteCount + 8 * plainSlots.count
    rows.cells.reserve(min(min(entries.count, maxRows) * rowBytes, 64 << 10))
  }

  mutating func add(_ row: RowValues) throws(QueryFailure) {
    if let plainSlots {
      row.write(plainSlots, to: &rows.cells)
      rows.rowCount += 1
    } else if request.select.isAggregate {
      try aggregate(row)
    } else if let slot = request.select.nearest?.slot {
      try keepIfNear(row, slot: slot)
    } else if request.select.isSorted {
      wait(try shown(row), sortKey: sortKey(row))
    } else {
      write(try shown(row))
    }
  }

  mutating func finish() throws(QueryFailure) -> ResultRows {
    if request.select.groupBy.isEmpty { try writeFolded() } else { _ = try endGroup() }
    guard request.select.isSorted else { return rows }
    for row in nearest { write(row.shown) }
    let sorted = waiting.sorted { precedes($0.sortKey, $1.sortKey) }
    for row in sorted.prefix(request.plan.limit ?? .max) { write(row.shown) }
    return rows
  }

  private mutating func wait(_ shown: Cells, sortKey: Cells) {
    waiting.append((sortKey, shown))
    waitingBytes += Self.byteCount(sortKey) + Self.byteCount(shown)
  }

  private static func byteCount(_ values: Cells) -> Int { values.reduce(0) { $0 + 16 + ($1?.count ?? 0) } }

  private mutating func keepIfNear(_ row: RowValues, slot: Int) throws(QueryFailure) {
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
      return request.isMasked ? try selected(try request.select.masked(row)) : try selected(row)
    } catch { throw QueryFailure(error) }
  }

  private func selected(_ row: RowValues) throws(CQLFailure) -> Cells {
    try request.select.selectors.map { (selector) throws(CQLFailure) in try selector.evaluate(row, request.context) }
  }

  private mutating func write(_ values: Cells) {
    if request.select.isJSON {
      let start = rows.cells.count
      rows.cells.int32(0)
      request.select.writeJSON(values, to: &rows.cells)
      rows.cells.setInt32(Int32(clamping: rows.cells.count - start - 4), at: start)
    } else {
      for value in values { rows.cells.value(value) }
    }
    rows.rowCount += 1
  }

  // MARK: - Folding

  private mutating func aggregate(_ row: RowValues) throws(QueryFailure) {
    do throws(CQLFailure) {
      if groupKey == nil {
        groupKey = try request.select.groupBy.map { (key) throws(CQLFailure) in try key.span(row, request.context) }
        groupSortKey = sortKey(row)
      }
      if request.isMasked {
        try aggregation?.add(try request.select.masked(row), request.context)
      } else {
        try aggregation?.add(row, request.context)
      }
    } catch { throw QueryFailure(error) }
  }

  /// Whether a row is folded into the group that is open; of the same partition.
  func isOfOpenGroup(_ row: RowValues) throws(QueryFailure) -> Bool {
    guard let groupKey else { return false }
    do throws(CQLFailure) {
      for (key, value) in zip(request.select.groupBy, groupKey) where try key.span(row, request.context) != value {
        return false
      }
    } catch { throw QueryFailure(error) }
    return true
  }

  /// Makes a row of the group that is open.
  /// - Returns: whether there was one.
  mutating func endGroup() throws(QueryFailure) -> Bool {
    guard groupKey != nil else { return false }
    try writeFolded()
    return true
  }

  private mutating func writeFolded() throws(QueryFailure) {
    guard let finished = aggregation else { return }
    let values: [[UInt8]?]
    do throws(CQLFailure) { values = try finished.finish(request.context) } catch { throw QueryFailure(error) }
    if groupKey != nil, !groupSortKey.isEmpty { wait(values, sortKey: groupSortKey) } else { write(values) }
    aggregation = Aggregation(request.select)
    groupKey = nil
  }

  // MARK: - Sorting

  private func sortKey(_ row: RowValues) -> Cells { request.select.mergeOrder.map { row[$0.slot].map(Array.init) } }

  private func precedes(_ a: Cells, _ b: Cells) -> Bool {
    for (index, order) in request.select.mergeOrder.enumerated() {
      let x = a[index]
      let y = b[index]
      guard let x, let y else {
        if x == nil, y == nil { continue }
        // Statics alone have no clustering: they stand before all rows, read backwards behind them.
        return (x == nil) != request.plan.isReversed
      }
      let result = request.select.fetched[order.slot].type.compare(x, y)
      if result != 0 { return (result < 0) != order.isDescending }
    }
    return false
  }
}
