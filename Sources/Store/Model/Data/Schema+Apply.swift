// Applies DDL to the schema. What a change does not name is shared with the previous schema, so the cost is that of
// the change.

import Base
import Ring

extension Schema {
  /// What a change does: the keyspace as it will be, and in which tables it differs.
  struct Edit {
    /// Nil where it is dropped.
    var keyspace: Keyspace?
    var removed: [Table] = []
    var added: [Table] = []
  }

  func applying(_ edit: Edit, toKeyspace name: String) -> Schema {
    var keyspaces = keyspaces
    keyspaces[name] = edit.keyspace
    var tablesByID = tablesByID
    for table in edit.removed { tablesByID[table.id] = nil }
    for table in edit.added { tablesByID[table.id] = table }
    return Schema(keyspaces: keyspaces, tablesByID: tablesByID)
  }

  /// Puts back the replication that a keyspace had before an ALTER KEYSPACE that was cancelled.
  func reverting(_ respread: Transition.Respread) -> Schema {
    guard let altered = keyspace(respread.keyspace) else { return self }
    let reverted = altered.changed(replication: Replication(respread.before))
    return applying(Edit(keyspace: reverted), toKeyspace: altered.name)
  }

  /// Nil where there is nothing to do.
  /// - Parameter incarnation: for a table that the change creates or truncates; also the ID of a new index.
  func edit(for change: SchemaChange, incarnation: UInt32) throws(SchemaConflict) -> Edit? {
    let name = change.keyspace
    switch change.action {
    case .createKeyspace(let replication, let durableWrites):
      guard keyspace(name) == nil else { return try change.settled(.keyspaceExists) }
      return Edit(keyspace: Keyspace(name: name, replication: replication, durableWrites: durableWrites))
    case .alterKeyspace(let replication, let durableWrites):
      guard let old = keyspace(name) else { return try change.settled(.keyspaceMissing) }
      guard let replication = replication.applied(to: old.replication) else { throw SchemaConflict(.noReplicas) }
      return Edit(keyspace: old.changed(replication: replication, durableWrites: durableWrites))
    case .dropKeyspace:
      guard let old = keyspaces[name] else { return try change.settled(.keyspaceMissing) }
      return Edit(removed: Array(old.tables.values))
    case .createTable(let id, let columns, let options):
      guard let owner = keyspaces[name] else { throw SchemaConflict(.keyspaceMissing) }
      guard !owner.hasTableOrView(change.table) else { return try change.settled(.tableExists) }
      let table = Table(
        id: id, incarnation: incarnation, keyspace: name, name: change.table, columns: try owner.resolved(columns),
        options: options, nextColumnID: UInt16(clamping: columns.count),
        attachments: TableAttachments(masks: change.masks))
      try checkRoom(for: table)
      try owner.checkTypeSizes(adding: table.columns.map(\.type))
      return Edit(keyspace: owner.setting(table, named: table.name), added: [table])
    case .alterTable(var alteration):
      if case .addColumns(let columns, let ifNotExists) = alteration, let owner = keyspaces[name] {
        let resolved = try owner.resolved(columns)
        try owner.checkTypeSizes(adding: resolved.map(\.type))
        alteration = .addColumns(resolved, ifNotExists: ifNotExists)
      }
      return try replacing(change) { (old) throws(SchemaConflict) in try old.changed(alteration, masks: change.masks) }
    case .dropTable:
      return try replacing(change) { (old) throws(SchemaConflict) in
        guard old.views.isEmpty else {
          throw .invalid("Cannot drop a table when materialized views still depend on it (\(old.viewNames))")
        }
        return nil
      }
    case .createType, .addField, .renameFields, .dropType: return try editOfType(change)
    case .createIndex, .dropIndex, .createView, .alterView, .dropView:
      return try editOfAttachments(change, id: incarnation)
    case .truncateTable: return try replacing(change) { $0.changed(incarnation: incarnation) }
    case .renameTable(let id, let newName): return try renaming(change, id: id, to: newName)
    case .hosts, .takeOver, .role, .serviceLevel, .raiseLevel: return nil
    }
  }

  private func renaming(_ change: SchemaChange, id: UUID, to name: String) throws(SchemaConflict) -> Edit? {
    guard let owner = keyspaces[change.keyspace], let old = owner.tables[change.table], old.id == id else {
      return try change.settled(.tableMissing)
    }
    guard !owner.hasTableOrView(name) else { throw SchemaConflict(.tableExists) }
    var attachments = old.attachments
    let prefix = SchemaChange.hiddenViewPrefix(of: old.name)
    for index in attachments.views.indices where attachments.views[index].name.hasPrefix(prefix) {
      let shown = String(attachments.views[index].name.dropFirst(prefix.count))
      guard !owner.hasTableOrView(shown), shown != name else { throw .invalid("The name of view \(shown) is taken") }
      attachments.views[index].name = shown
    }
    attachments.views.sort { $0.name < $1.name }
    let new = old.changed(name: name, attachments: attachments)
    return Edit(keyspace: owner.setting(nil, named: old.name).setting(new, named: name), removed: [old], added: [new])
  }

  /// - Parameter replacement: of the table that is there; nil where it is dropped.
  private func replacing(
    _ change: SchemaChange, with replacement: (Table) throws(SchemaConflict) -> Table?
  ) throws(SchemaConflict) -> Edit? {
    guard let owner = keyspaces[change.keyspace], let old = owner.tables[change.table] else {
      return try change.settled(.tableMissing)
    }
    let new = try replacement(old)
    return Edit(keyspace: owner.setting(new, named: old.name), removed: [old], added: new.map { [$0] } ?? [])
  }

  private func checkRoom(for table: Table) throws(SchemaConflict) {
    guard keyspaces.values.reduce(0, { $0 + $1.tables.count }) < SchemaChange.maxTables else {
      throw SchemaConflict(.tooManyTables)
    }
    guard self.table(id: table.id) == nil else { throw SchemaConflict(.tableIDExists) }
  }
}

extension SchemaChange {
  /// Nothing is to be done where the change has a condition; else the reason is a conflict.
  func settled(_ reason: SchemaConflict.Reason) throws(SchemaConflict) -> Schema.Edit? {
    try settled(SchemaConflict(reason))
  }

  func settled(_ conflict: SchemaConflict) throws(SchemaConflict) -> Schema.Edit? {
    if isConditional { return nil }
    throw conflict
  }
}

extension Keyspace {
  func hasTableOrView(_ name: String) -> Bool { tables[name] != nil || views[name] != nil }
}

extension Table {
  fileprivate var viewNames: String { views.map(\.name).joined(separator: ", ") }

  fileprivate func changed(_ alteration: TableAlteration, masks: [String: ColumnMask]) throws(SchemaConflict) -> Table {
    switch alteration {
    case .addColumns(let columns, let ifNotExists): try adding(columns, masks: masks, ifNotExists: ifNotExists)
    case .dropColumns(let names, let timestamp, let ifExists): try dropping(names, timestamp, ifExists: ifExists)
    case .renameColumns(let renames, let ifExists): try renaming(renames, ifExists: ifExists)
    case .setOptions(let change): try setting(change.applied(to: options))
    case .setMask(let column, let ifExists): try setting(masks[column], of: column, ifExists: ifExists)
    }
  }

  private func setting(_ mask: ColumnMask?, of column: String, ifExists: Bool) throws(SchemaConflict) -> Table {
    guard self.column(named: column) != nil else {
      if ifExists { return self }
      throw .invalid("Column with name '\(column)' doesn't exist on table '\(name)'")
    }
    var attachments = attachments
    attachments.masks[column] = mask
    return changed(attachments: attachments)
  }

  /// - Parameter refusal: the start of the message.
  private func checkNoIndex(on column: String, _ refusal: String) throws(SchemaConflict) {
    let names = attachments.indexes.filter { $0.column == column }.map(\.name).joined(separator: ", ")
    guard names.isEmpty else {
      throw .invalid("\(refusal) column \(column) because it has dependent secondary indexes (\(names))")
    }
  }

  private func setting(_ options: TableOptions) throws(SchemaConflict) -> Table {
    if options.defaultTimeToLiveSeconds > 0, isCounter { throw SchemaConflict(.timeToLiveOfCounters) }
    return changed(options: options)
  }

  private func adding(
    _ added: [Column], masks: [String: ColumnMask], ifNotExists: Bool
  ) throws(SchemaConflict) -> Table {
    var attachments = attachments
    var columns = columns
    var nextID = nextColumnID
    for var column in added {
      if columns.contains(where: { $0.name == column.name }) {
        if ifNotExists { continue }
        throw SchemaConflict(.columnExists, column: column.name)
      }
      if column.kind == .static, clustering.isEmpty { throw SchemaConflict(.staticWithoutClustering) }
      let other = columns.first { $0.kind == .regular || $0.kind == .static }
      let wasCounter = other.map { $0.type == .counter } ?? droppedColumns.contains { $0.column.type == .counter }
      if wasCounter != (column.type == .counter) { throw SchemaConflict(.countersMixed, column: column.name) }
      guard columns.count < SchemaChange.maxColumns, nextID < .max else { throw SchemaConflict(.tooManyColumns) }
      if let id = try idBeforeDrop(of: column) {
        column.id = id
      } else {
        column.id = nextID
        nextID += 1
      }
      columns.append(column)
      attachments.masks[column.name] = masks[column.name]
    }
    return changed(columns: columns, nextColumnID: nextID, attachments: attachments)
  }

  /// The id under which a column that comes back has its values; nil where none of its name was dropped.
  private func idBeforeDrop(of column: Column) throws(SchemaConflict) -> UInt16? {
    guard let old = droppedColumns.first(where: { $0.column.name == column.name })?.column else { return nil }
    guard column.type.takesValues(of: old.type) else {
      throw SchemaConflict(.droppedOfOtherType, column: column.name, other: "\(old.type)")
    }
    guard column.kind == old.kind else { throw SchemaConflict(.droppedOfOtherKind, column: column.name) }
    // Increments of before and after could not be told apart.
    if column.type == .counter { throw SchemaConflict(.droppedCounter, column: column.name) }
    return old.id
  }

  private func dropping(_ names: [String], _ timestamp: Int64?, ifExists: Bool) throws(SchemaConflict) -> Table {
    var columns = columns
    var dropped = droppedColumns
    var attachments = attachments
    for name in names {
      guard let index = columns.firstIndex(where: { $0.name == name }) else {
        if ifExists { continue }
        throw SchemaConflict(.columnMissing, column: name)
      }
      if columns[index].isKey { throw SchemaConflict(.columnIsKey, column: name) }
      var column = columns.remove(at: index)
      if case .user(let type) = column.type {
        throw .invalid("Cannot drop non-frozen column \(name) of user type \(type.name)")
      }
      try checkNoIndex(on: name, "Cannot drop")
      guard views.isEmpty else {
        throw .invalid("Cannot drop column \(name) on base table \(self.name) with materialized views")
      }
      column.type = column.type.withoutUserTypes
      attachments.masks[name] = nil
      dropped.removeAll { $0.column.name == name }
      if let timestamp { dropped.append(DroppedColumn(column, timestampMicroseconds: timestamp)) }
    }
    return changed(columns: columns, droppedColumns: dropped, attachments: attachments)
  }

  private func renaming(_ renames: [TableAlteration.Rename], ifExists: Bool) throws(SchemaConflict) -> Table {
    var columns = columns
    var attachments = attachments
    for rename in renames {
      guard let index = columns.firstIndex(where: { $0.name == rename.from }) else {
        if ifExists { continue }
        throw SchemaConflict(.columnMissing, column: rename.from)
      }
      guard columns[index].isKey else { throw SchemaConflict(.columnIsNotKey, column: rename.from) }
      if columns.contains(where: { $0.name == rename.to }) {
        throw SchemaConflict(.newNameExists, column: rename.from, other: rename.to)
      }
      try checkNoIndex(on: rename.from, "Can't rename")
      columns[index].name = rename.to
      let mask = attachments.masks.removeValue(forKey: rename.from)
      attachments.masks[rename.to] = mask
      for view in attachments.views.indices { attachments.views[view].rename(rename.from, to: rename.to) }
    }
    return changed(columns: columns, attachments: attachments)
  }
}

extension Column {
  public var isKey: Bool { kind == .partitionKey || kind == .clustering }
}
