// A new table with the definition and the rows of one that is in a backup or a snapshot. The copy numbers its columns
// afresh, and the cells of dropped columns are left out.

import Base

public struct TableCopy: Sendable {
  /// A `gc_grace_seconds` under which nothing is purged. Rows arrive in any order, so a tombstone must stay until the
  /// last write that it hides has arrived.
  private static let holdingGraceSeconds: Int32 = 630_720_000

  public let source: Table
  /// The source's, with the copy's IDs.
  public let columns: [Column]
  /// By the source's ID. Nil if no ID changes and no cell is left out.
  private let newIDs: [UInt16: UInt16]?

  public init(of source: Table) {
    self.source = source
    var columns = source.columns.sorted { $0.id < $1.id }
    var newIDs: [UInt16: UInt16] = [:]
    for index in columns.indices {
      newIDs[columns[index].id] = UInt16(index)
      columns[index].id = UInt16(index)
    }
    self.columns = columns
    self.newIDs = source.hidesCells ? newIDs : nil
  }

  /// For writing into a table that exists. Nil unless that has the same primary key, and all columns of the source.
  public init?(of source: Table, into table: Table) {
    guard table.partitionKey.count == source.partitionKey.count, table.clustering.count == source.clustering.count
    else { return nil }
    var newIDs: [UInt16: UInt16] = [:]
    for var column in source.columns {
      guard let other = table.column(named: column.name) else { return nil }
      newIDs[column.id] = other.id
      column.id = other.id
      // A user-defined type may have gained or renamed fields, or be in another keyspace.
      if column.type.mentionsUserType, other.type.mentionsUserType, other.type.takesValues(of: column.type) {
        column.type = other.type
      }
      guard column == other else { return nil }
    }
    self.source = source
    self.newIDs = newIDs
    columns = table.columns
  }

  /// Create the types that the copy needs, unless they exist.
  public func typeCreations(keyspace: String) -> [SchemaChange] {
    UserType.inDependencyOrder(columns.map(\.type)).map { SchemaChange(creating: $0, in: keyspace) }
  }

  /// Creates the copy, with purging held until `completion` is applied.
  /// - Parameter comment: marks the copy as unfinished.
  public func creation(keyspace: String, name: String, id: UUID, comment: String) -> SchemaChange {
    var options = source.options
    options.gcGraceSeconds = Self.holdingGraceSeconds
    options.comment = comment
    var change = SchemaChange(keyspace: keyspace, table: name, .createTable(id: id, columns: columns, options: options))
    change.masks = source.attachments.masks
    return change
  }

  /// Give the copy the source's indexes and views, unless their names are taken.
  public func attachmentCreations(keyspace: String, name: String) -> [SchemaChange] {
    let attachments = source.attachments
    let actions = attachments.indexes.map(SchemaChange.Action.createIndex) + attachments.views.map { .createView($0) }
    return actions.map { SchemaChange(keyspace: keyspace, table: name, isConditional: true, $0) }
  }

  /// Gives the copy the source's options.
  public func completion(keyspace: String, name: String) -> SchemaChange {
    var options = TableOptionsChange()
    options.gcGraceSeconds = source.options.gcGraceSeconds
    options.comment = source.options.comment
    return SchemaChange(keyspace: keyspace, table: name, .alterTable(.setOptions(options)))
  }

  /// A partition of the source as the copy stores it; nil if nothing is left of it.
  public func translate(_ partition: Partition) throws(DecodeError) -> Partition? {
    guard let newIDs else { return partition }
    var entries: [Entry] = []
    for var entry in partition.entries {
      if entry.kind == .row || entry.kind == .staticRow {
        var row = try entry.row()
        source.hideDropped(in: &row)
        row.cells = row.cells.compactMap { cell in
          guard let id = newIDs[cell.column] else { return nil }
          var cell = cell
          cell.column = id
          return cell
        }
        row.collectionDeletions = row.collectionDeletions.compactMap { part in
          newIDs[part.column].map { CollectionDeletion(column: $0, deletion: part.deletion) }
        }
        // The sort is stable, so a collection's cells keep their order.
        row.cells.sort { $0.column < $1.column }
        row.collectionDeletions.sort { $0.column < $1.column }
        if row.isEmpty { continue }
        entry.value = EntryCodec.encode(row)
      }
      entries.append(entry)
    }
    return entries.isEmpty ? nil : Partition(key: partition.key, entries: entries)
  }
}

extension SchemaChange {
  /// Does nothing if the keyspace has a type of that name.
  public init(creating type: UserType, in keyspace: String) {
    self.init(keyspace: keyspace, table: type.name, isConditional: true, .createType(type.fields))
  }
}
