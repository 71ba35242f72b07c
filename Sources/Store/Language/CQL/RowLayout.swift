// From a partition's entries to rows of values. Where each value is found is worked out once for a prepared statement:
// a cell's column id is an index into a table of slots, and no name is looked up while rows are read.

import Base
import Data

/// Where the values of a select's fetched columns come from; immutable, shared by all executions.
public final class RowLayout: Sendable {
  private struct Component {
    var type: CQLType
    var isDescending: Bool
    var slot: Int?
  }

  public let table: Table
  /// By position in the partition key. Empty if none is fetched.
  private let keySlots: [Int?]
  /// The clustering's columns, up to the last that is fetched.
  private let components: [Component]
  /// By column id, the slot of a regular or static column; -1 where it is not fetched.
  private let slotOfColumn: [Int32]
  /// The slots that are not the partition key's.
  private let rowSlots: [Int]
  /// By slot: the type of a multi-cell collection.
  private let collections: [CQLType?]
  private let needsTimes: Bool

  /// - Parameter fetched: each has a slot of its own, in order.
  public init(table: Table, fetched: [Column], needsTimes: Bool = false) {
    self.table = table
    self.needsTimes = needsTimes
    var keys = [Int?](repeating: nil, count: table.partitionKey.count)
    var components = table.clustering.map { Component(type: $0.type, isDescending: $0.isDescending) }
    var slots = [Int32](repeating: -1, count: Int(table.columns.map(\.id).max() ?? 0) + 1)
    // A view's rows have their key's values as cells (`ViewPlace`).
    let isView = table.viewSource != nil
    for (slot, column) in fetched.enumerated() {
      switch isView ? .regular : column.kind {
      case .partitionKey: keys[column.position] = slot
      case .clustering: components[column.position].slot = slot
      case .static, .regular: slots[Int(column.id)] = Int32(slot)
      }
    }
    while let last = components.last, last.slot == nil { components.removeLast() }
    keySlots = keys.contains { $0 != nil } ? keys : []
    rowSlots = fetched.indices.filter { !keys.contains($0) }
    self.components = components
    slotOfColumn = slots
    collections = fetched.map { $0.type.isMultiCell ? $0.type : nil }
  }

  /// Reads what all rows of a partition share. No row is read yet.
  public func begin(_ partition: Partition?, in values: inout RowValues) throws(DecodeError) {
    if values.places.count != collections.count {
      values.places.removeAll(keepingCapacity: true)
      values.places += repeatElement(.null, count: collections.count)
    }
    if !values.statics.isEmpty { values.statics = Row() }
    guard let partition else { return }
    if !keySlots.isEmpty {
      values.key = partition.key.bytes
      try PartitionKeyCodec.locateValues(in: partition.key.bytes, columns: keySlots.count) { position, range in
        if let slot = keySlots[position] { values.places[slot] = .key(range) }
      }
    }
    for index in partition.entries.indices {
      if partition.entries[index].kind == .row { break }
      if partition.entries[index].kind == .staticRow { try read(partition.entries[index], into: &values.statics) }
    }
  }

  /// A row's entry as readers see it.
  public func read(_ entry: Entry, into row: inout Row) throws(DecodeError) {
    try EntryCodec.decode(entry.value, into: &row)
    table.hideDropped(in: &row)
  }

  /// Finds the values of the row that was read, and of the statics.
  /// - Parameter clustering: nil leaves its columns null.
  public func locate(_ values: inout RowValues, clustering: [UInt8]?, nowInSeconds: Int64) throws(DecodeError) {
    for slot in rowSlots { values.places[slot] = .null }
    if !values.assembled.isEmpty { values.assembled.removeAll() }
    if let clustering {
      var offset = 0
      for component in components {
        let start = values.assembled.count
        try ClusteringCodec.decode(
          clustering, &offset, type: component.type, isDescending: component.isDescending, to: &values.assembled)
        if let slot = component.slot { values.places[slot] = .assembled(start..<values.assembled.count) }
      }
    }
    if !values.statics.spans.isEmpty {
      locateCells(of: values.statics, isStatic: true, nowInSeconds, &values.places, &values.assembled)
    }
    locateCells(of: values.row, isStatic: false, nowInSeconds, &values.places, &values.assembled)
    if needsTimes { readTimes(&values, nowInSeconds) }
  }

  /// The values of each live row, or else of the statics if they live.
  /// - Parameter isShown: by column ID. The other cells count only for whether a row lives.
  public func liveRows(
    of partition: Partition, nowInSeconds: Int64, isShown: (UInt16) -> Bool = { _ in true }
  ) throws(DecodeError) -> [RowValues] {
    var values = RowValues()
    try begin(partition, in: &values)
    values.statics.spans.removeAll { !isShown($0.column) }
    var rows: [RowValues] = []
    for entry in partition.entries where entry.kind == .row {
      try read(entry, into: &values.row)
      guard values.row.isLive(nowInSeconds: nowInSeconds) else { continue }
      values.row.spans.removeAll { !isShown($0.column) }
      try locate(&values, clustering: entry.clustering, nowInSeconds: nowInSeconds)
      rows.append(values)
    }
    guard rows.isEmpty, values.statics.isLive(nowInSeconds: nowInSeconds) else { return rows }
    values.row = Row()
    try locate(&values, clustering: nil, nowInSeconds: nowInSeconds)
    return [values]
  }

  private func slot(of cell: CellSpan) -> Int? {
    Int(cell.column) < slotOfColumn.count && slotOfColumn[Int(cell.column)] >= 0
      ? Int(slotOfColumn[Int(cell.column)]) : nil
  }

  @inline(__always)
  private func locateCells(
    of row: borrowing Row, isStatic: Bool, _ nowInSeconds: Int64, _ places: inout [RowValues.Place],
    _ assembled: inout ByteWriter
  ) {
    var next = 0
    while next < row.spans.count {
      let first = next
      let cell = row.spans[first]
      next += 1
      guard let slot = slot(of: cell) else { continue }
      if let collection = collections[slot] {
        while next < row.spans.count, row.spans[next].column == cell.column { next += 1 }
        let start = assembled.count
        let cells = row.spans[first..<next]
        if collection.writeCollection(of: cells, in: row.bytes, nowInSeconds: nowInSeconds, to: &assembled) {
          places[slot] = .assembled(start..<assembled.count)
        }
      } else if let value = cell.value, cell.isLive(nowInSeconds: nowInSeconds) {
        places[slot] = isStatic ? .statics(value) : .row(value)
      }
    }
  }

  private func readTimes(_ values: inout RowValues, _ nowInSeconds: Int64) {
    values.writeTimesMicroseconds = [Int64?](repeating: nil, count: collections.count)
    values.timesToLiveSeconds = [Int32?](repeating: nil, count: collections.count)
    values.elementTimes = [:]
    for row in [values.statics, values.row] {
      for cell in row.spans where cell.isLive(nowInSeconds: nowInSeconds) {
        guard let slot = slot(of: cell) else { continue }
        let left = cell.isExpiring ? Int32(clamping: cell.localDeletionSeconds - nowInSeconds) : nil
        if collections[slot] == nil {
          values.writeTimesMicroseconds[slot] = cell.timestampMicroseconds
          values.timesToLiveSeconds[slot] = left
        } else if let path = cell.path {
          values.elementTimes[slot, default: []].append(
            ElementTimes(
              path: Array(row.bytes[path]), writeTimeMicroseconds: cell.timestampMicroseconds, timeToLiveSeconds: left))
        }
      }
    }
    for slot in collections.indices {
      // A list's paths are in order as bytes.
      guard let key = collections[slot]?.keyType else { continue }
      values.elementTimes[slot]?.sort { key.compare($0.path, $1.path) < 0 }
    }
  }
}
