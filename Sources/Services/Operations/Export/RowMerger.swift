// Turns sorted entries into the rows that SELECT * would return, with one row in memory at a time.

import Base
import Data

struct RowMerger {
  /// One for each of `Table.columns`.
  typealias RowValues = [[UInt8]?]

  private let table: Table
  private let nowSeconds: Int64
  private let columns: [Column]
  /// Indexes into `columns`, by column ID.
  private var slots: [Int?]
  private var key: PartitionKey?
  private var partitionDeletion: Deletion?
  private var rangeDeletions = OpenRangeDeletions()
  /// The partition key and the static columns.
  private var shared: RowValues = []
  private var hasLiveStatics = false
  private var hasLiveRow = false
  /// The row or static row whose versions are being merged.
  private var current: Entry?
  private var versions: [Row] = []
  private var versionCount = 0

  /// - Parameter nowSeconds: when TTLs are judged.
  init(_ table: Table, nowSeconds: Int64) {
    self.table = table
    self.nowSeconds = nowSeconds
    columns = table.columns
    slots = Array(repeating: nil, count: Int(columns.map(\.id).max() ?? 0) + 1)
    for (slot, column) in columns.enumerated() { slots[Int(column.id)] = slot }
  }

  /// - Returns: the row that this record completes, if any.
  mutating func add(_ record: SortRecord) throws(DecodeError) -> RowValues? {
    let entry = record.entry
    var completed: RowValues?
    if record.key != key {
      completed = try finish()
      try begin(record.key)
    } else if entry.kind != current?.kind || entry.clustering != current?.clustering {
      completed = try finishRow()
    }
    switch entry.kind {
    case .partitionDeletion:
      let deletion = try entry.deletion()
      partitionDeletion = partitionDeletion?.merged(with: deletion) ?? deletion
    case .rangeDeletion: rangeDeletions.add(try entry.rangeDeletion())
    case .staticRow, .row:
      current = entry
      add(version: try entry.row())
    }
    return completed
  }

  /// Ends the partition.
  /// - Returns: its last row, or its static columns alone if it has no live row.
  mutating func finish() throws(DecodeError) -> RowValues? {
    defer { hasLiveStatics = false }
    if let row = try finishRow() { return row }
    return hasLiveStatics && !hasLiveRow ? shared : nil
  }

  private mutating func begin(_ next: PartitionKey) throws(DecodeError) {
    key = next
    partitionDeletion = nil
    rangeDeletions = OpenRangeDeletions()
    hasLiveRow = false
    shared = try PartitionKeyCodec.decode(next.bytes, columns: table.partitionKey.count)
    shared += repeatElement(nil, count: columns.count - shared.count)
  }

  /// Merges equal numbers of versions, like a binary counter. One after another would be quadratic for a collection.
  private mutating func add(version: Row) {
    var row = version
    versionCount += 1
    for _ in 0..<versionCount.trailingZeroBitCount { row = versions.removeLast().merged(with: row) }
    versions.append(row)
  }

  private mutating func finishRow() throws(DecodeError) -> RowValues? {
    guard let entry = current else { return nil }
    var row = Row.merged(versions)
    current = nil
    versions.removeAll(keepingCapacity: true)
    versionCount = 0
    if let partitionDeletion { row = row.hidden(by: partitionDeletion) }
    if entry.kind == .row, let deletion = rangeDeletions.deletion(over: entry.clustering) {
      row = row.hidden(by: deletion)
    }
    table.hideDropped(in: &row)
    guard row.isLive(nowInSeconds: nowSeconds) else { return nil }
    var values = shared
    fill(&values, from: row)
    guard entry.kind == .row else {
      shared = values
      hasLiveStatics = true
      return nil
    }
    let clustering = try ClusteringCodec.decode(entry.clustering, columns: table.clustering)
    guard clustering.count == table.clustering.count else { throw .badValue("clustering") }
    for (index, value) in clustering.enumerated() { values[table.partitionKey.count + index] = value }
    hasLiveRow = true
    return values
  }

  private func fill(_ values: inout RowValues, from row: Row) {
    var rest = row.spans[...]
    while let cell = rest.first {
      let ofColumn = rest.prefix { $0.column == cell.column }
      rest = rest.dropFirst(ofColumn.count)
      guard Int(cell.column) < slots.count, let slot = slots[Int(cell.column)] else { continue }
      if columns[slot].type.isMultiCell {
        var value = ByteWriter()
        let isLive = columns[slot].type.writeCollection(
          of: ofColumn, in: row.bytes, nowInSeconds: nowSeconds, to: &value)
        values[slot] = isLive ? value.take() : nil
      } else if cell.isLive(nowInSeconds: nowSeconds) {
        values[slot] = cell.value.map { Array(row.bytes[$0]) }
      }
    }
  }
}
