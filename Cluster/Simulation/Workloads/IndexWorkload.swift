// Rows whose value changes, and queries for all rows with one value: by indexes, by a view and by a filtered scan.
//
// The history has a cell for each pair of a value and a row. A write sets one of a row's cells and deletes the others,
// so a query for a value is checked like a read of a partition.

import Base
import Checkers
import Data
import Frames
import Ring

final class IndexWorkload: CellWorkload {
  static let name = "indexes"
  static let oneRunIn = 0
  private static let values: Int32 = 3
  private static let rowsPerPartition: Int32 = 3

  private enum Way: CaseIterable { case index, range, set, view, scan }

  var history: CellHistory
  private unowned let runner: WorkloadRunner
  private let keyspace: String
  private let table: String

  init(_ runner: WorkloadRunner) {
    self.runner = runner
    history = CellHistory(placement: runner.options.placement)
    keyspace = runner.options.keyspace
    table = "\(keyspace).indexed"
  }

  var schema: [String] {
    [
      "CREATE TABLE \(table) (p int, c int, v int, plain int, tags set<int>, stamp text, PRIMARY KEY (p, c))",
      "CREATE INDEX IF NOT EXISTS by_value ON \(table) (v) USING 'sai'",
      "CREATE MATERIALIZED VIEW IF NOT EXISTS \(keyspace).viewed AS SELECT * FROM \(table)"
        + " WHERE v IS NOT NULL AND p IS NOT NULL AND c IS NOT NULL PRIMARY KEY (v, p, c)",
    ]
  }

  /// This index is dropped and built again under load.
  private var setIndex: String { "CREATE INDEX IF NOT EXISTS by_tag ON \(table) (tags)" }

  func step(_ client: WorkloadClient) async {
    switch runner.random.below(100) {
    case ..<55: await write(client)
    case ..<58:
      let statement = runner.random.oneIn(4) ? "DROP INDEX IF EXISTS \(keyspace).by_tag" : setIndex
      _ = await client.ask(
        .query(statement, QueryParameters(consistency: Consistency.one.rawValue)), node: client.anyNode)
    default:
      let way = Way.allCases[runner.random.below(Way.allCases.count)]
      let value = Int32(runner.random.below(Int(Self.values)))
      let level = runner.options.levels.read(&runner.random)
      let pageSize = [2, 5, 5_000][runner.random.below(3)]
      guard let answer = await client.read(select(value, by: way), [], level: level, pageSize: pageSize) else { return }
      let reader = "a query by \(way) at \(level.name) through node \(answer.span.node + 1)"
      let rows = Self.rows(answer.rows)
      history.checkSlice(Slice(partition: value), rows: rows, answer.strength, answer.span, reader: reader)
        .forEach(runner.fail)
    }
  }

  private func write(_ client: WorkloadClient) async {
    let row = Int32(runner.random.below(runner.options.partitions * Int(Self.rowsPerPartition)))
    let value = runner.random.oneIn(6) ? nil : Int32(runner.random.below(Int(Self.values)))
    let timestamp = runner.freshTimestamp()
    let writes = (0..<Self.values).map {
      CellWrite(key: CellKey($0, row), timestamp: timestamp, value: $0 == value ? "\(timestamp)" : nil)
    }
    let change =
      value.map { "UPDATE \(table) SET v = \($0), plain = \($0), tags = {\($0)}, stamp = '\(timestamp)'" }
      ?? "DELETE FROM \(table)"
    let key: [BoundValue] = [.int(row / Self.rowsPerPartition), .int(row % Self.rowsPerPartition)]
    await client.write("\(change) WHERE p = ? AND c = ?", key, writes, in: self)
  }

  private func select(_ value: Int32, by way: Way) -> String {
    let source =
      switch way {
      case .index: "\(table) WHERE v = \(value)"
      case .range: "\(table) WHERE v >= \(value) AND v < \(value + 1)"
      case .set: "\(table) WHERE tags CONTAINS \(value)"
      case .view: "\(keyspace).viewed WHERE v = \(value)"
      case .scan: "\(table) WHERE plain = \(value) ALLOW FILTERING"
      }
    return "SELECT p, c, stamp FROM \(source)"
  }

  private static func rows(_ rows: [[[UInt8]?]]) -> [SliceRow] {
    rows.map { row in
      let number = (integer(row, 0) ?? -1) * Int64(rowsPerPartition) + (integer(row, 1) ?? -1)
      return SliceRow(element: Int32(clamping: number), value: text(row, 2) ?? "", timestamp: nil)
    }.sorted { $0.element < $1.element }
  }

  func check(_ client: WorkloadClient) async {
    guard await client.make([setIndex]) else { return runner.fail("an index cannot be created after healing") }
    for value in 0..<Self.values { _ = await demand(value, by: .index, .quorum, client) }
    for value in 0..<Self.values {
      // It settles the writes that only a minority has, so that all quorums agree.
      let scanned = await demand(value, by: .scan, .all, client)
      for way in Way.allCases {
        guard let rows = await demand(value, by: way, .quorum, client), let scanned, rows != scanned else { continue }
        runner.fail("value \(value): by \(way), rows \(rows.map(\.element)); by a scan, \(scanned.map(\.element))")
      }
    }
  }

  private func demand(_ value: Int32, by way: Way, _ level: Consistency, _ client: WorkloadClient) async -> [SliceRow]?
  {
    let reader = "a query by \(way) at \(level.name) after healing"
    guard let answer = await client.demand(select(value, by: way), [], level: level, node: 0, reader: reader)
    else { return nil }
    let rows = Self.rows(answer.rows)
    history.checkSlice(Slice(partition: value), rows: rows, answer.strength, answer.span, reader: reader)
      .forEach(runner.fail)
    return rows
  }
}
