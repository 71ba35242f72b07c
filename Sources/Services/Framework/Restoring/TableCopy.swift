// Translates the rows of a table in a backup or a snapshot for the table that they are written to. Columns and the
// fields of user-defined types are matched by name, and the cells of dropped columns are left out.

import Base
import Data

/// Tells the operator the cause and the remedy.
public struct RestoreRefusal: Error, CustomStringConvertible {
  public let description: String

  init(_ description: String) { self.description = description }
}

public struct TableCopy: Sendable {
  public let source: Table
  public let destination: Table
  /// By the source's ID. Nil if no ID changes and no cell is left out.
  private let newIDs: [UInt16: UInt16]?

  /// - Parameter schema: the running cluster's.
  /// - Throws: unless the destination has the same primary key, and can hold all columns of the source.
  public init(of source: Table, into destination: Table, in schema: Schema) throws(RestoreRefusal) {
    func mismatch(_ detail: String) -> RestoreRefusal {
      RestoreRefusal(
        "\(TableName(destination)) has another primary key or lacks columns of the backup (\(detail)): restore under a"
          + " new name with --as")
    }
    guard destination.partitionKey.count == source.partitionKey.count,
      destination.clustering.count == source.clustering.count
    else { throw mismatch("the number of key columns") }
    let keyColumns = (destination.partitionKey + destination.views.flatMap(\.partitionKey)).map(\.name)
    var newIDs: [UInt16: UInt16] = [:]
    for var column in source.columns {
      guard let other = destination.column(named: column.name) else { throw mismatch(column.name) }
      if column.type.mentionsUserType, other.type.mentionsUserType {
        let isKey = keyColumns.contains(column.name)
        let mayBeRenamed = schema.table(id: source.id)?.column(named: column.name)?.type == other.type
        try Self.checkFields(of: column.type, against: other.type, isPartitionKey: isKey, mayBeRenamed: mayBeRenamed)
        guard Self.haveSameShape(column.type, other.type) else { throw mismatch(column.name) }
        column.type = other.type
      }
      newIDs[column.id] = other.id
      column.id = other.id
      guard column == other else { throw mismatch(column.name) }
    }
    self.source = source
    self.destination = destination
    self.newIDs = source.hidesCells || newIDs.contains { $0.key != $0.value } ? newIDs : nil
  }

  /// - Parameter mayBeRenamed: the source's column lives on. A type cannot be dropped while a column uses it, so other
  ///   field names then come from ALTER TYPE RENAME. A name that has moved is refused all the same.
  private static func checkFields(of old: CQLType, against new: CQLType, isPartitionKey: Bool, mayBeRenamed: Bool)
    throws(RestoreRefusal)
  {
    if case .user(let before) = old, case .user(let now) = new {
      let fits = before.fields.indices.allSatisfy { index in
        now.position(of: before.fields[index].name).map { $0 == index } ?? mayBeRenamed
      }
      // A partition key with a further field would have another token.
      guard fits, haveSameShape(old, new), !isPartitionKey || now.fields.count == before.fields.count else {
        throw RestoreRefusal(
          "type \(now.keyspace).\(now.name) has the fields (\(fields(now))), and the restored rows have"
            + " (\(fields(before))): restore into another keyspace with --as KEYSPACE.TABLE, or drop the type")
      }
    }
    for (old, new) in zip(old.innerTypes, new.innerTypes) {
      try checkFields(of: old, against: new, isPartitionKey: isPartitionKey, mayBeRenamed: mayBeRenamed)
    }
  }

  /// Equal, except for the names of user-defined types and their fields, and for fields that were appended.
  private static func haveSameShape(_ old: CQLType, _ new: CQLType) -> Bool {
    switch (old, new) {
    case (.user, .user): guard old.innerTypes.count <= new.innerTypes.count else { return false }
    default: guard old.mappingInnerTypes({ _ in .blob }) == new.mappingInnerTypes({ _ in .blob }) else { return false }
    }
    return zip(old.innerTypes, new.innerTypes).allSatisfy(haveSameShape)
  }

  private static func fields(_ type: UserType) -> String {
    type.fields.map { "\($0.name) \($0.type)" }.joined(separator: ", ")
  }

  /// A partition of the source as the destination stores it; nil if nothing is left of it.
  public func translate(_ partition: Partition) throws(DecodeError) -> Partition? {
    guard let newIDs else { return partition }
    let translated = try partition.changingRows { row in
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
    }
    return translated.entries.isEmpty ? nil : translated
  }
}
