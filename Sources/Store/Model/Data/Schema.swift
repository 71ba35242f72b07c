// The CQL schema: keyspaces, tables and columns as immutable values. It is one section of `ClusterMetadata`.

import Base
import Ring

public enum ColumnKind: UInt8, Sendable { case partitionKey, clustering, `static`, regular }

public struct Column: Hashable, Sendable {
  public var name: String
  public var type: CQLType
  public var kind: ColumnKind
  /// Place within the partition key or the clustering; 0 for others.
  public var position: Int
  /// What cells carry in place of the name; used again only for the same column, where it comes back after a drop.
  public var id: UInt16
  /// Only for clustering columns.
  public var isDescending: Bool

  public init(
    name: String, type: CQLType, kind: ColumnKind, position: Int = 0, id: UInt16, isDescending: Bool = false
  ) {
    self.name = name
    self.type = type
    self.kind = kind
    self.position = position
    self.id = id
    self.isDescending = isDescending
  }
}

/// A column that was dropped. Reads skip its cells until compaction has removed them.
public struct DroppedColumn: Hashable, Sendable {
  /// As it was.
  public var column: Column
  /// What was written up to then is gone; should the column come back, it shows what was written since.
  public var timestampMicroseconds: Int64

  public init(_ column: Column, timestampMicroseconds: Int64) {
    self.column = column
    self.timestampMicroseconds = timestampMicroseconds
  }
}

/// One table; a change of it is a new object.
public final class Table: Sendable {
  public let id: UUID
  /// The schema epoch in which it was made or last truncated: the prefix of its keys in storage.
  public let incarnation: UInt32
  public let keyspace: String
  public let name: String
  public let partitionKey: [Column]
  public let clustering: [Column]
  /// In the order of their names, as Cassandra shows them.
  public let statics: [Column]
  /// In the order of their names.
  public let regulars: [Column]
  public let options: TableOptions
  /// The id that the next added column gets.
  public let nextColumnID: UInt16
  /// In the order of their names, those that came back too.
  public let droppedColumns: [DroppedColumn]
  public let attachments: TableAttachments
  /// Its materialized views. They store no rows, so they are not among a keyspace's tables.
  public let views: [Table]
  /// Set if this is a materialized view.
  public let viewSource: ViewSource?
  /// All columns outside its key are counters.
  public let isCounter: Bool
  /// Its part of an encoded schema, which is written for each change of any table.
  let encoded: [UInt8]
  private let byName: [String: Column]
  /// By column id: cells written up to then are not shown. Empty where no column was ever dropped.
  private let hiddenUntilMicroseconds: [Int64]
  /// By column id; nil where any bytes will do.
  private let cellTypes: [CQLType?]

  public init(
    id: UUID, incarnation: UInt32, keyspace: String, name: String, columns: [Column], options: TableOptions,
    nextColumnID: UInt16, droppedColumns: [DroppedColumn] = [], attachments: TableAttachments = TableAttachments(),
    viewSource: ViewSource? = nil
  ) {
    self.id = id
    self.incarnation = incarnation
    self.keyspace = keyspace
    self.name = name
    partitionKey = columns.filter { $0.kind == .partitionKey }.sorted { $0.position < $1.position }
    clustering = columns.filter { $0.kind == .clustering }.sorted { $0.position < $1.position }
    statics = columns.filter { $0.kind == .static }.sorted { $0.name < $1.name }
    regulars = columns.filter { $0.kind == .regular }.sorted { $0.name < $1.name }
    self.options = options
    self.nextColumnID = nextColumnID
    self.droppedColumns = droppedColumns.sorted { $0.column.name < $1.column.name }
    encoded = Self.encode(
      id: id, incarnation: incarnation, name: name, columns: partitionKey + clustering + statics + regulars,
      options: options, nextColumnID: nextColumnID, droppedColumns: self.droppedColumns)
    byName = Dictionary(columns.map { ($0.name, $0) }) { first, _ in first }
    hiddenUntilMicroseconds = Self.hiddenUntil(columns, droppedColumns, count: Int(nextColumnID))
    var types = [CQLType?](repeating: nil, count: Int(nextColumnID))
    for column in statics + regulars where Int(column.id) < types.count { types[Int(column.id)] = column.type.ofCells }
    cellTypes = types
    isCounter = columns.contains { $0.type == .counter }
    self.attachments = attachments
    self.viewSource = viewSource
    views = attachments.views.map { view in
      Table(
        id: view.id, incarnation: incarnation, keyspace: keyspace, name: view.name, columns: view.columns(of: columns),
        options: view.options, nextColumnID: nextColumnID, attachments: TableAttachments(masks: attachments.masks),
        viewSource: ViewSource(view: view, tableID: id, tableName: name))
    }
  }

  /// What a column's cells hold; nil for a set, whose elements are not their values, and for a column that this schema
  /// does not know yet, or no more.
  func cellType(_ column: UInt16) -> CQLType? { Int(column) < cellTypes.count ? cellTypes[Int(column)] : nil }

  private static func hiddenUntil(_ columns: [Column], _ dropped: [DroppedColumn], count: Int) -> [Int64] {
    guard !dropped.isEmpty || columns.count < count else { return [] }
    var hidden = [Int64](repeating: .max, count: count)
    for column in columns where Int(column.id) < count { hidden[Int(column.id)] = .min }
    for old in dropped where Int(old.column.id) < count && hidden[Int(old.column.id)] == .min {
      hidden[Int(old.column.id)] = old.timestampMicroseconds
    }
    return hidden
  }

  /// Whether rows may hold cells that nobody sees, so that a row may live for replicas and not for readers.
  public var hidesCells: Bool { !hiddenUntilMicroseconds.isEmpty }

  /// Takes out of a row what was written to columns before they were dropped.
  public func hideDropped(in row: inout Row) {
    if hiddenUntilMicroseconds.isEmpty { return }
    row.spans.removeAll { cell in
      let id = Int(cell.column)
      return id < hiddenUntilMicroseconds.count && cell.timestampMicroseconds <= hiddenUntilMicroseconds[id]
    }
  }

  /// Partition key, clustering, statics, regulars: the order of `SELECT *`.
  public var columns: [Column] { partitionKey + clustering + statics + regulars }

  public func column(named name: String) -> Column? { byName[name] }

  /// A copy with another name, columns, options or incarnation.
  public func changed(
    name: String? = nil, columns: [Column]? = nil, options: TableOptions? = nil, incarnation: UInt32? = nil,
    nextColumnID: UInt16? = nil, droppedColumns: [DroppedColumn]? = nil, attachments: TableAttachments? = nil
  ) -> Table {
    Table(
      id: id, incarnation: incarnation ?? self.incarnation, keyspace: keyspace, name: name ?? self.name,
      columns: columns ?? self.columns, options: options ?? self.options,
      nextColumnID: nextColumnID ?? self.nextColumnID, droppedColumns: droppedColumns ?? self.droppedColumns,
      attachments: attachments ?? self.attachments)
  }
}

public struct TableOptions: Hashable, Sendable {
  public var comment = ""
  public var defaultTimeToLiveSeconds: Int32 = 0
  public var gcGraceSeconds: Int32 = 864_000
  /// Options that are accepted and shown again but change nothing here, such as compaction: name to CQL text.
  public var others: [String: String] = [:]

  public init() {}
}

/// How many replicas, and where.
public struct Replication: Hashable, Sendable {
  public enum Strategy: UInt8, Sendable { case simple, networkTopology, local }
  public var strategy: Strategy
  /// Simple: the one factor under the key "replication_factor". NetworkTopology: datacenter to factor.
  public var factors: [String: Int]

  public init(strategy: Strategy, factors: [String: Int]) {
    self.strategy = strategy
    self.factors = factors
  }

  /// Where a statement names none (`default_keyspace_rf`).
  public static let defaultFactor = 1

  public static func simple(_ factor: Int) -> Replication {
    Replication(strategy: .simple, factors: ["replication_factor": factor])
  }

  /// The strategy's class as Cassandra names it.
  public var className: String {
    switch strategy {
    case .simple: "org.apache.cassandra.locator.SimpleStrategy"
    case .networkTopology: "org.apache.cassandra.locator.NetworkTopologyStrategy"
    case .local: "org.apache.cassandra.locator.LocalStrategy"
    }
  }

  /// The same rule in the ring's words; nil for keyspaces that every node computes for itself.
  public var placement: Placement? {
    switch strategy {
    case .simple: .simple(factors["replication_factor"] ?? 1)
    case .networkTopology: .networkTopology(factors)
    case .local: nil
    }
  }

  init(_ placement: Placement) {
    switch placement {
    case .simple(let factor): self = .simple(factor)
    case .networkTopology(let factors): self.init(strategy: .networkTopology, factors: factors)
    }
  }
}

public final class Keyspace: Sendable {
  public let name: String
  public let replication: Replication
  public let durableWrites: Bool
  public let tables: [String: Table]
  public let types: [String: UserType]
  /// The materialized views of its tables.
  public let views: [String: Table]

  public init(
    name: String, replication: Replication, durableWrites: Bool = true, tables: [String: Table] = [:],
    types: [String: UserType] = [:]
  ) {
    self.name = name
    self.replication = replication
    self.durableWrites = durableWrites
    self.tables = tables
    self.types = types
    views = Dictionary(tables.values.flatMap(\.views).map { ($0.name, $0) }) { first, _ in first }
  }

  func changed(
    replication: Replication? = nil, durableWrites: Bool? = nil, tables: [String: Table]? = nil,
    types: [String: UserType]? = nil
  ) -> Keyspace {
    Keyspace(
      name: name, replication: replication ?? self.replication, durableWrites: durableWrites ?? self.durableWrites,
      tables: tables ?? self.tables, types: types ?? self.types)
  }

  /// A copy with one table put in, replaced or (nil) taken out.
  func setting(_ table: Table?, named name: String) -> Keyspace {
    var tables = tables
    tables[name] = table
    return changed(tables: tables)
  }

  /// The table that has an index of this name.
  public func table(withIndex name: String) -> Table? { tables.values.first { $0.index(named: name) != nil } }

  /// By name, except that each comes after the ones that it needs.
  public var sortedTypes: [UserType] { UserType.inDependencyOrder(types.sorted { $0.key < $1.key }.map { .user($1) }) }
}

/// The keyspaces that users created. Every schema also knows `system_traces` (Schema+Traces.swift); the Query module
/// computes the other system keyspaces.
public final class Schema: Sendable {
  public let keyspaces: [String: Keyspace]
  /// All tables of `keyspaces`.
  let tablesByID: [UUID: Table]

  public convenience init(keyspaces: [String: Keyspace]) {
    let tables = keyspaces.values.lazy.flatMap { $0.tables.values }.map { ($0.id, $0) }
    self.init(keyspaces: keyspaces, tablesByID: Dictionary(tables) { first, _ in first })
  }

  init(keyspaces: [String: Keyspace], tablesByID: [UUID: Table]) {
    self.keyspaces = keyspaces
    self.tablesByID = tablesByID
  }

  static let empty = Schema(keyspaces: [:])

  public var hasTables: Bool { !tablesByID.isEmpty }

  public func table(_ keyspace: String, _ name: String) -> Table? { self.keyspace(keyspace)?.tables[name] }
  public func table(id: UUID) -> Table? { tablesByID[id] ?? Self.tracesByID[id] }

  public func table(incarnation: UInt32) -> Table? {
    [tablesByID.values, Self.tracesByID.values].joined().first { $0.incarnation == incarnation }
  }
}

extension Schema {
  /// Every table of every keyspace, in order of the names.
  public var tables: [Table] {
    keyspaces.sorted { $0.key < $1.key }.flatMap { $0.value.tables.sorted { $0.key < $1.key }.map(\.value) }
  }
}
