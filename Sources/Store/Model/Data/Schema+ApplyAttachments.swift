// Applies the changes of indexes and materialized views. The messages are Cassandra's.

import Base

extension Schema {
  /// - Parameter id: for a new index or view.
  func editOfAttachments(_ change: SchemaChange, id: UInt32) throws(SchemaConflict) -> Edit? {
    let owner = keyspaces[change.keyspace]
    let table = owner?.tables[change.table]
    var attachments = table?.attachments ?? TableAttachments()
    switch change.action {
    case .createIndex(var index):
      guard let owner else { throw SchemaConflict(.keyspaceMissing) }
      guard let table else { throw .invalid("Table '\(change.table)' doesn't exist") }
      if index.name.isEmpty { index.name = owner.freeIndexName(table: table.name, column: index.column) }
      if let conflict = try owner.conflict(with: index, on: table) { return try change.settled(conflict) }
      index.id = id
      attachments.indexes = (attachments.indexes + [index]).sorted { $0.name < $1.name }
    case .dropIndex(let name):
      guard table?.index(named: name) != nil else {
        return try change.settled(.invalid("Index '\(change.keyspace).\(name)' doesn't exist'"))
      }
      attachments.indexes.removeAll { $0.name == name }
    case .createView(var view):
      guard let owner else { throw SchemaConflict(.keyspaceMissing) }
      guard let table else { throw .invalid("Base table '\(change.table)' doesn't exist") }
      guard owner.tables[view.name] == nil else {
        throw .invalid("Cannot create materialized view '\(view.name)' - a table with the same name already exists")
      }
      guard owner.views[view.name] == nil else { return try change.settled(.tableExists) }
      try view.checkKey(on: table)
      view.indexID = id
      attachments.views = (attachments.views + [view]).sorted { $0.name < $1.name }
    case .alterView(let name, _), .dropView(let name):
      guard let position = attachments.views.firstIndex(where: { $0.name == name }) else {
        return try change.settled(.invalid("Materialized view '\(change.keyspace).\(name)' doesn't exist"))
      }
      if case .alterView(_, let options) = change.action {
        attachments.views[position].options = options.applied(to: attachments.views[position].options)
      } else {
        attachments.views.remove(at: position)
      }
    default: return nil
    }
    guard let owner, let table else { return nil }
    let most = TableAttachments.maxIndexes
    guard attachments.indexes.count <= most, attachments.views.count <= most else {
      throw .invalid("A table can have at most \(most) indexes and \(most) materialized views")
    }
    let new = table.changed(attachments: attachments)
    return Edit(keyspace: owner.setting(new, named: table.name), removed: [table], added: [new])
  }
}

extension Keyspace {
  fileprivate func freeIndexName(table: String, column: String) -> String {
    let base = "\(table)_\(column)_idx".filter { $0.isASCII && ($0.isLetter || $0.isNumber || $0 == "_") }
    var name = base
    var number = 0
    while self.table(withIndex: name) != nil {
      number += 1
      name = "\(base)_\(number)"
    }
    return name
  }

  /// - Returns: what IF NOT EXISTS forgives.
  fileprivate func conflict(with index: Index, on table: Table) throws(SchemaConflict) -> SchemaConflict? {
    guard self.table(withIndex: index.name) == nil else { return .invalid("Index '\(index.name)' already exists") }
    guard table.column(named: index.column) != nil else { throw SchemaConflict(.columnMissing, column: index.column) }
    let similar = table.attachments.indexes.first {
      $0.column == index.column && $0.target == index.target && $0.kind == index.kind
    }
    guard let similar else { return nil }
    if similar.options == index.options || index.kind != .storageAttached {
      return .invalid("Index \(index.name) is a duplicate of existing index \(similar.name)")
    }
    throw .invalid("Cannot create more than one storage-attached index on the same column: \(index.column)")
  }
}

extension View {
  /// The key must identify a row of the table, and follow from a single cell: `Indexer` never reads a row.
  fileprivate func checkKey(on table: Table) throws(SchemaConflict) {
    let key = primaryKey
    for name in key + (selected ?? []) where table.column(named: name) == nil {
      throw SchemaConflict(.columnMissing, column: name)
    }
    let missing = (table.partitionKey + table.clustering).map(\.name).filter { !key.contains($0) }
    guard missing.isEmpty else {
      throw .invalid(
        "Cannot create materialized view '\(name)' without primary key columns \(missing.joined(separator: ", ")) from"
          + " base table '\(table.name)'")
    }
    let others = key.filter { table.column(named: $0)?.isKey == false }
    guard others.count <= 1 else {
      throw .invalid(
        "Cannot include more than one non-primary key column in materialized view primary key (got"
          + " \(others.joined(separator: ", ")))")
    }
    let unrestricted = key.filter { name in !restrictions.contains { $0.column == name } }
    guard unrestricted.isEmpty else {
      throw .invalid(
        "Primary key columns \(unrestricted.joined(separator: ", ")) must be restricted with 'IS NOT NULL' or otherwise"
      )
    }
  }
}
