// What becomes of a row that is shown: its selected values straight into the frame's form, or folded into an aggregate,
// or kept to be sorted.

import Base
import CQL
import Data
import Sessions

struct RowOutput {
  private let request: SelectRequest
  private var rows: ResultRows
  /// Rows that wait for their order (ORDER BY over several partitions), and what a group's first row stands for.
  private var waiting: [(row: RowValues, folded: [[UInt8]?]?)] = []
  /// The nearest rows so far, for ANN OF.
  private var nearest: [(rank: UInt32, row: RowValues)] = []
  private var waitingBytes = 0
  private var aggregation: Aggregation?
  /// The first row of the group that is open.
  private var group: RowValues?

  init(_ request: SelectRequest) {
    self.request = request
    rows = ResultRows(columns: request.columns)
    if request.select.isAggregate { aggregation = Aggregation(request.select) }
  }

  /// Memory it holds.
  var byteCount: Int { rows.cells.count + waitingBytes }

  mutating func add(_ row: RowValues) throws(QueryFailure) {
    if aggregation != nil {
      if group == nil { group = row }
      let shown = request.isMasked ? try masked(row) : row
      do throws(CQLFailure) { try aggregation?.add(shown, request.context) } catch { throw QueryFailure(error) }
      return
    }
    guard request.select.isSorted else { return try write(row) }
    if let slot = request.select.nearest?.slot { keepIfNear(row, slot: slot) } else { wait(row, nil) }
  }

  /// As `PlainRowWriter.write`; nil if the statement's rows need more than that.
  mutating func addPlain(
    _ entries: [Entry], _ shared: RowLayout.Shared, maxRows: Int, maxBytes: Int
  ) throws(DecodeError) -> PlainRowWriter.Written? {
    guard !request.isMasked, request.plan.filter.isEmpty else { return nil }
    return try request.layout.plainWriter?.write(
      entries, keyValues: shared.keyValues, nowInSeconds: request.context.nowInSeconds, maxRows: maxRows,
      maxBytes: maxBytes, to: &rows)
  }

  mutating func finish() throws(QueryFailure) -> ResultRows {
    if request.select.groupBy.isEmpty { try writeFolded() } else { _ = try endGroup() }
    guard request.select.isSorted else { return rows }
    for (_, row) in nearest { try write(row) }
    let sorted = waiting.sorted { precedes($0.row, $1.row) }
    for (row, folded) in sorted.prefix(request.plan.limit ?? .max) {
      if let folded { write(folded) } else { try write(row) }
    }
    return rows
  }

  private mutating func wait(_ row: RowValues, _ folded: [[UInt8]?]?) {
    waiting.append((row, folded))
    waitingBytes += Self.byteCount(row.values + (folded ?? []))
  }

  private static func byteCount(_ values: [[UInt8]?]) -> Int { values.reduce(0) { $0 + 16 + ($1?.count ?? 0) } }

  private mutating func keepIfNear(_ row: RowValues, slot: Int) {
    guard let vector = row.values[slot], let rank = request.plan.indexed?.scorer?.rank(vector) else { return }
    nearest.insert((rank, row), at: (nearest.lastIndex { $0.rank <= rank } ?? -1) + 1)
    waitingBytes += Self.byteCount(row.values)
    if nearest.count > request.plan.limit ?? 0 { waitingBytes -= Self.byteCount(nearest.removeLast().row.values) }
  }

  // MARK: - Values

  private func masked(_ row: RowValues) throws(QueryFailure) -> RowValues {
    do throws(CQLFailure) { return try request.select.masked(row) } catch { throw QueryFailure(error) }
  }

  private mutating func write(_ row: RowValues) throws(QueryFailure) {
    if request.isMasked { try write(shown: try masked(row)) } else { try write(shown: row) }
  }

  private mutating func write(shown row: RowValues) throws(QueryFailure) {
    if let slots = request.select.plainSlots, !request.select.isJSON {
      for slot in slots { append(row.values[slot]) }
      rows.rowCount += 1
      return
    }
    var values: [[UInt8]?] = []
    do throws(CQLFailure) {
      for selector in request.select.selectors { values.append(try selector.evaluate(row, request.context)) }
    } catch { throw QueryFailure(error) }
    write(values)
  }

  private mutating func write(_ values: [[UInt8]?]) {
    if request.select.isJSON {
      append(request.select.json(values))
    } else {
      for value in values { append(value) }
    }
    rows.rowCount += 1
  }

  private mutating func append(_ value: [UInt8]?) {
    guard let value else { return rows.cells.int32(-1) }
    rows.cells.int32(Int32(clamping: value.count))
    rows.cells.append(value)
  }

  // MARK: - Folding

  /// Whether a row is folded into the group that is open; of the same partition.
  func isOfOpenGroup(_ row: RowValues) throws(QueryFailure) -> Bool {
    guard let group else { return false }
    do throws(CQLFailure) {
      for key in request.select.groupBy
      where try key.evaluate(group, request.context) != key.evaluate(row, request.context) {
        return false
      }
    } catch { throw QueryFailure(error) }
    return true
  }

  /// Makes a row of the group that is open.
  /// - Returns: whether there was one.
  mutating func endGroup() throws(QueryFailure) -> Bool {
    guard group != nil else { return false }
    try writeFolded()
    return true
  }

  private mutating func writeFolded() throws(QueryFailure) {
    guard let finished = aggregation else { return }
    let values: [[UInt8]?]
    do throws(CQLFailure) { values = try finished.finish(request.context) } catch { throw QueryFailure(error) }
    if let group, !request.select.mergeOrder.isEmpty { wait(group, values) } else { write(values) }
    aggregation = Aggregation(request.select)
    group = nil
  }

  // MARK: - Sorting

  private func precedes(_ a: RowValues, _ b: RowValues) -> Bool {
    for order in request.select.mergeOrder {
      let (x, y) = (a.values[order.slot], b.values[order.slot])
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
