// Which entries a row has in an index or a materialized view.
//
// Each entry follows from one cell, or from the row's key alone. So the entries of a write are known without reading
// the row, and a replica that holds a row's newest value also holds its entry. Entries of older values stay until they
// are swept, which is why a query checks every candidate against its row.
//
// A view is an index whose positions are the view's primary keys. Each entry's value is the position in the table.

import Base
import Ring

public struct IndexEntry: Hashable, Sendable {
  /// As stored, a term and a position; in the answer to a lookup, only a position.
  public var key: [UInt8]
  public var value: [UInt8]

  public init(key: [UInt8], value: [UInt8] = []) {
    self.key = key
    self.value = value
  }
}

/// One index or view of a table.
public final class Indexer: Sendable {
  private enum Source {
    case column(Column, Index.Target, TextAnalyzer?)
    case vector(Column)
    /// The view, and the table's columns that make its primary key.
    case view(Table, key: [Column])
  }

  /// The term of every entry of a view.
  public static let viewTerm = IndexKey.term([])

  public let table: Table
  public let id: UInt32
  public let name: String
  /// Set for an index on vectors.
  public let similarity: Similarity?
  private let source: Source

  public static func all(of table: Table) -> [Indexer] {
    table.attachments.indexes.compactMap { Indexer($0, of: table) } + table.views.map { Indexer(view: $0, of: table) }
  }

  public init?(_ index: Index, of table: Table) {
    guard let column = table.column(named: index.column) else { return nil }
    self.table = table
    id = index.id
    name = index.name
    if case .vector = column.type {
      source = .vector(column)
      similarity = index.similarity
    } else {
      source = .column(column, index.target, TextAnalyzer(of: index))
      similarity = nil
    }
  }

  public init(view: Table, of table: Table) {
    self.table = table
    id = view.viewSource?.view.indexID ?? 0
    name = view.name
    similarity = nil
    source = .view(view, key: (view.partitionKey + view.clustering).compactMap { table.column(named: $0.name) })
  }

  public var isView: Bool { if case .view = source { true } else { false } }

  /// The length of the indexed vectors; 0 for any other index.
  public var dimensions: Int {
    guard case .vector(let column) = source, case .vector(_, let dimensions) = column.type else { return 0 }
    return dimensions
  }

  /// Whether an entry stands for a whole partition.
  public var isByPartition: Bool {
    switch source {
    case .column(let column, _, _), .vector(let column): column.kind == .partitionKey || column.kind == .static
    case .view: false
    }
  }

  /// The entries of a row or a static row, or of a write to one. An expired cell counts until its value is removed.
  public func entries(of row: Row, _ key: PartitionKey, _ entry: Entry) -> [IndexEntry] {
    let clustering = entry.kind == .row ? entry.clustering : nil
    switch source {
    case .view:
      guard let clustering, let place = place(of: row, key, clustering) else { return [] }
      let position = IndexKey.position(place.key, place.clustering ?? [])
      return [IndexEntry(key: Self.viewTerm + position, value: IndexKey.position(key, clustering))]
    case .vector(let column):
      guard let vector = value(of: column, in: row, key, clustering) else { return [] }
      // Different vectors of one row need different keys, since writes arrive in any order.
      let term = IndexKey.term(Values.bigint(Murmur3.token(of: vector)), .bigint)
      return [IndexEntry(key: term + IndexKey.position(key, isByPartition ? [] : entry.clustering), value: vector)]
    case .column(let column, let target, let analyzer):
      let terms = terms(column, target, analyzer, of: row, key, clustering)
      guard !terms.isEmpty else { return [] }
      let position = IndexKey.position(key, isByPartition ? [] : entry.clustering)
      return terms.map { IndexEntry(key: $0 + position) }
    }
  }

  /// - Parameter liveAtSeconds: cells that have expired by then are left out.
  public func entries(of partition: Partition, liveAtSeconds: Int64 = 0) throws(DecodeError) -> [IndexEntry] {
    var found: [IndexEntry] = []
    for entry in partition.entries where entry.isRow {
      var row = try entry.row()
      if liveAtSeconds > 0 { row.spans.removeAll { !$0.isLive(nowInSeconds: liveAtSeconds) } }
      found += entries(of: row, partition.key, entry)
    }
    return found
  }

  /// Reads what decides whether a stored entry is still needed.
  public func command(checking entry: IndexEntry, nowInSeconds: Int64) throws(DecodeError) -> ReadCommand {
    let row = try IndexKey.cursor(at: isView ? entry.value[...] : try IndexKey.position(in: entry.key[...]))
    return ReadCommand(
      table: table.id, incarnation: table.incarnation, scope: .partition(row.key),
      ranges: [isByPartition ? .all : ClusteringRange(row: row.clustering ?? [])], rowLimit: isByPartition ? 1 : .max,
      nowInSeconds: nowInSeconds)
  }

  private func terms(
    _ column: Column, _ target: Index.Target, _ analyzer: TextAnalyzer?, of row: Row, _ key: PartitionKey,
    _ clustering: [UInt8]?
  ) -> [[UInt8]] {
    guard target != .whole else {
      guard let value = value(of: column, in: row, key, clustering) else { return [] }
      return (analyzer?.terms(value) ?? [value]).map { IndexKey.term($0, column.type) }
    }
    let keyType = column.type.keyType ?? .blob
    let valueType = column.type.elementType ?? .blob
    let isSet = if case .set = column.type { true } else { false }
    return row.spans.filter { $0.column == column.id }.compactMap { span in
      let cell = span.mapBytes { Array(row.bytes[$0]) }
      guard let path = cell.path, let value = cell.value else { return nil }
      if target == .entries { return IndexKey.term([(path, keyType), (value, valueType)]) }
      if target == .keys || isSet { return IndexKey.term(analyzer?(path) ?? path, keyType) }
      return IndexKey.term(analyzer?(value) ?? value, valueType)
    }
  }

  /// A key column has a value if anything in the row can make it live.
  /// - Parameter clustering: nil for the static row.
  private func value(of column: Column, in row: Row, _ key: PartitionKey, _ clustering: [UInt8]?) -> [UInt8]? {
    guard column.isKey else { return row.value(ofColumn: column.id) }
    guard row.liveness != nil || row.spans.contains(where: { !$0.isTombstone }) else { return nil }
    if column.kind == .partitionKey, table.partitionKey.count == 1 { return key.bytes }
    let values =
      column.kind == .partitionKey
      ? try? PartitionKeyCodec.decode(key.bytes, columns: table.partitionKey.count)
      : try? ClusteringCodec.decode(clustering ?? [], columns: table.clustering)
    return values?.dropFirst(column.position).first
  }

  /// Where a row of the table is in the view; nil if it is not in it.
  public func place(of row: Row, _ key: PartitionKey, _ clustering: [UInt8]) -> ReadCursor? {
    guard case .view(let view, let columns) = source else { return nil }
    let values = columns.compactMap { value(of: $0, in: row, key, clustering) }
    return values.count == view.partitionKey.count + view.clustering.count ? ViewPlace.of(values, in: view) : nil
  }

  /// Gives the row a cell for each column of the table's key, as a view's readers need it.
  public func addKeyCells(to row: inout Row, _ key: PartitionKey, _ clustering: [UInt8]) {
    guard case .view(_, let columns) = source else { return }
    for column in columns where column.isKey {
      let value = value(of: column, in: row, key, clustering).map { row.store($0) }
      let cell = CellSpan(column: column.id, timestampMicroseconds: 0, value: value)
      row.spans.insert(cell, at: row.spans.partitionPoint { $0.column < cell.column })
    }
  }
}
