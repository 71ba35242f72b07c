// What a table has besides its columns and options: indexes, materialized views and column masks.

import Base

public struct TableAttachments: Hashable, Sendable {
  /// The limit for indexes, and for views. Each of them adds to the cost of a write.
  static let maxIndexes = 64

  /// By name.
  public var indexes: [Index] = []
  /// By name.
  public var views: [View] = []
  /// By column name.
  public var masks: [String: ColumnMask] = [:]

  public init(masks: [String: ColumnMask] = [:]) { self.masks = masks }

  public var isEmpty: Bool { indexes.isEmpty && views.isEmpty && masks.isEmpty }
}

extension Table {
  public func index(named name: String) -> Index? { attachments.indexes.first { $0.name == name } }
}

/// A secondary index. All kinds are stored alike (`Indexer`); they differ in the queries that they accept.
public struct Index: Hashable, Sendable {
  public enum Kind: UInt8, Sendable { case legacy, storageAttached, sasi }
  /// `whole` is the column's value, and the others are the parts of a collection that is not frozen.
  public enum Target: UInt8, Sendable { case whole, values, keys, entries }

  /// Empty in a change that leaves it to be generated.
  public var name: String
  /// The schema epoch in which it was created.
  public var id: UInt32 = 0
  public var kind: Kind
  public var column: String
  public var target: Target
  /// As the statement had them, with `class_name`.
  public var options: [String: String]

  public init(name: String, kind: Kind, column: String, target: Target, options: [String: String] = [:]) {
    self.name = name
    self.kind = kind
    self.column = column
    self.target = target
    self.options = options
  }

  /// For a vector column.
  public var similarity: Similarity {
    options["similarity_function"].flatMap { Similarity(rawValue: $0.lowercased()) } ?? .cosine
  }
}

/// A materialized view: the rows of a table under another primary key.
public struct View: Hashable, Sendable {
  public struct Clustering: Hashable, Sendable {
    public var column: String
    public var isDescending: Bool

    public init(column: String, isDescending: Bool) {
      self.column = column
      self.isDescending = isDescending
    }
  }

  /// One relation of its WHERE clause.
  public struct Restriction: Hashable, Sendable {
    public static let notNull = "IS NOT NULL"

    public var column: String
    /// The CQL that follows the column's name.
    public var text: String

    public init(column: String, text: String) {
      self.column = column
      self.text = text
    }

    public var cql: String { "\(Identifier.text(column)) \(text)" }
  }

  public var name: String
  public var id: UUID
  /// The schema epoch in which it was created.
  var indexID: UInt32 = 0
  public var partitionKey: [String] = []
  public var clustering: [Clustering] = []
  /// Nil for all, including later ones.
  public var selected: [String]?
  public var restrictions: [Restriction] = []
  public var options = TableOptions()

  public init(name: String, id: UUID) {
    self.name = name
    self.id = id
  }

  public var primaryKey: [String] { partitionKey + clustering.map(\.column) }
  public var whereClause: String { restrictions.map(\.cql).joined(separator: " AND ") }

  /// Its columns keep the table's IDs, so a cell of the table is a cell of the view.
  func columns(of base: [Column]) -> [Column] {
    base.compactMap { column in
      var own = Column(name: column.name, type: column.type, kind: .regular, id: column.id)
      if let position = partitionKey.firstIndex(of: column.name) {
        own.kind = .partitionKey
        own.position = position
      } else if let position = clustering.firstIndex(where: { $0.column == column.name }) {
        own.kind = .clustering
        own.position = position
        own.isDescending = clustering[position].isDescending
      } else if column.kind == .static || selected?.contains(column.name) == false {
        return nil
      }
      return own
    }
  }

  mutating func rename(_ old: String, to new: String) {
    partitionKey = partitionKey.map { $0 == old ? new : $0 }
    selected = selected?.map { $0 == old ? new : $0 }
    for index in clustering.indices where clustering[index].column == old { clustering[index].column = new }
    for index in restrictions.indices where restrictions[index].column == old { restrictions[index].column = new }
  }
}

/// Where a view's rows come from.
public final class ViewSource: Sendable {
  public let view: View
  public let tableID: UUID
  public let tableName: String

  init(view: View, tableID: UUID, tableName: String) {
    self.view = view
    self.tableID = tableID
    self.tableName = tableName
  }
}

/// The function through which a role without the UNMASK permission sees a column.
public struct ColumnMask: Hashable, Sendable {
  public var function: String
  /// Those after the column's value.
  public var arguments: [[UInt8]?]

  public init(function: String, arguments: [[UInt8]?]) {
    self.function = function
    self.arguments = arguments
  }
}
