// A row as it is carried: cells with the time they were written and the second in which they end.
//
// Times to live are told as what is left, so the reader says what time it is (native protocol v5) and adds it: what is
// compared and written is a moment, the same on both sides.
//
// Deviation: the elements of a list are one cell with the time of the newest, since CQL can write a list no other way
// that may be done twice.

import Base
import Data

struct MovedCell: Equatable {
  /// A place in `MovedTable.valueColumns`.
  var column: Int
  /// A set's element or a map's key.
  var element: [UInt8]?
  /// Empty for a set's element.
  var value: [UInt8]
  var writtenMicroseconds: Int64
  /// 0: never.
  var endSeconds: Int64
  /// The ends of a list's elements, in their order, where they differ; `endSeconds` is the last of them then.
  var elementEnds: [Int64] = []

  static func isOver(_ end: Int64, at seconds: Int64) -> Bool { end > 0 && end <= seconds }

  /// Without elements that are over; nil if nothing is left of it.
  func left(at seconds: Int64) -> MovedCell? {
    if Self.isOver(endSeconds, at: seconds) { return nil }
    guard elementEnds.contains(where: { Self.isOver($0, at: seconds) }), let parts = try? Values.elements(value)
    else { return self }
    let kept = zip(parts, elementEnds).filter { !Self.isOver($0.1, at: seconds) }
    var cell = self
    cell.value = Values.collection(kept.map { $0.0 ?? [] })
    cell.setEnds(kept.map(\.1))
    return cell
  }

  mutating func setEnds(_ ends: [Int64]) {
    endSeconds = ends.contains(0) ? 0 : ends.max() ?? 0
    elementEnds = ends.allSatisfy { $0 == endSeconds } ? [] : ends
  }
}

struct MovedRow: Equatable {
  var partition: [[UInt8]]
  /// Nil for what a partition's rows share.
  var clustering: [[UInt8]]?
  var cells: [MovedCell]

  var isStatic: Bool { clustering == nil }
  var key: [[UInt8]] { partition + (clustering ?? []) }

  /// Without what is over; nil if nothing is left of it. A row that had no cells lives by itself.
  func left(at seconds: Int64) -> MovedRow? {
    if cells.isEmpty { return isStatic ? nil : self }
    if cells.allSatisfy({ $0.endSeconds == 0 && $0.elementEnds.isEmpty }) { return self }
    var row = self
    row.cells = cells.compactMap { $0.left(at: seconds) }
    return row.cells.isEmpty ? nil : row
  }
}

/// Takes rows out of answers to `TableStatement.select`.
struct RowReading {
  let table: MovedTable
  let clusteringTypes: [CQLType]
  private var lastPartition: [[UInt8]] = []

  init(_ table: MovedTable, clusteringTypes: [CQLType]) {
    self.table = table
    self.clusteringTypes = clusteringTypes
  }

  /// One or two rows: what a partition shares comes before its first.
  mutating func rows(of answer: [[UInt8]?], nowSeconds: Int64) throws(DecodeError) -> [MovedRow] {
    let keyCount = table.partitionKey.count
    let valueStart = keyCount + table.clustering.count
    guard answer.count == valueStart + 3 * table.valueColumns.count else { throw .badLength(answer.count) }
    let partition = answer[..<keyCount].compactMap(\.self)
    guard partition.count == keyCount else { throw .badValue("partition key") }
    func cells(_ places: Range<Int>) throws(DecodeError) -> [MovedCell] {
      var cells: [MovedCell] = []
      for place in places {
        let start = valueStart + 3 * place
        guard let value = answer[start], let times = answer[start + 1] else { continue }
        try Self.append(
          CellBytes(value: value, times: times, timesLeft: answer[start + 2]), of: table.valueColumns[place].shape,
          column: place, nowSeconds, to: &cells)
      }
      return cells
    }
    var rows: [MovedRow] = []
    if table.staticCount > 0, partition != lastPartition {
      lastPartition = partition
      let shared = try cells(table.places(isStatic: true))
      if !shared.isEmpty { rows.append(MovedRow(partition: partition, clustering: nil, cells: shared)) }
    }
    // A partition that has only what its rows would share is answered with no clustering.
    if valueStart > keyCount, answer[keyCount] == nil { return rows }
    let clustering = try clustering(answer[keyCount..<valueStart])
    rows.append(
      MovedRow(partition: partition, clustering: clustering, cells: try cells(table.places(isStatic: false))))
    return rows
  }

  private func clustering(_ values: ArraySlice<[UInt8]?>) throws(DecodeError) -> [[UInt8]] {
    var clustering: [[UInt8]] = []
    for (value, type) in zip(values, clusteringTypes) {
      guard let value, (try? type.validate(value)) != nil else { throw .badValue("clustering") }
      clustering.append(value)
    }
    return clustering
  }

  /// A column's value and what is told of its times.
  private struct CellBytes {
    var value: [UInt8]
    var times: [UInt8]
    var timesLeft: [UInt8]?
  }

  private static func append(
    _ bytes: CellBytes, of shape: MovedColumn.Shape, column: Int, _ nowSeconds: Int64, to cells: inout [MovedCell]
  ) throws(DecodeError) {
    func end(_ left: [UInt8]?) -> Int64 { left.flatMap(Values.integer).map { nowSeconds + $0 } ?? 0 }
    if shape == .plain {
      guard let written = Values.bigint(bytes.times) else { throw .badValue("write time") }
      cells.append(
        MovedCell(
          column: column, value: bytes.value, writtenMicroseconds: written, endSeconds: end(bytes.timesLeft)))
      return
    }
    let parts = try Values.elements(bytes.value, perElement: shape == .map ? 2 : 1)
    let times = try Values.elements(bytes.times).map { $0.flatMap(Values.bigint) ?? 0 }
    let ends = try bytes.timesLeft.map { (left) throws(DecodeError) in try Values.elements(left).map(end) }
    let count = shape == .map ? parts.count / 2 : parts.count
    guard times.count == count, ends.map({ $0.count == count }) ?? true else { throw .badValue("element times") }
    if shape == .list {
      var cell = MovedCell(column: column, value: bytes.value, writtenMicroseconds: times.max() ?? 0, endSeconds: 0)
      cell.setEnds(ends ?? [])
      cells.append(cell)
      return
    }
    for index in 0..<count {
      let part = shape == .map ? index * 2 : index
      cells.append(
        MovedCell(
          column: column, element: parts[part] ?? [], value: shape == .map ? parts[part + 1] ?? [] : [],
          writtenMicroseconds: times[index], endSeconds: ends?[index] ?? 0))
    }
  }
}
