// Restores one table of a backup or a snapshot as a new table. It is filled under a temporary name, with its indexes
// and views, and one schema change then gives all their names. So clients never see a part of it.
//
// The table's comment marks it until the end, and every step can be repeated, so any node can resume.

import Base
import Codec
import Data
import Metadata
import Sessions
import Web
import World

/// A table as a backup or a snapshot has it.
public struct RestoreSource {
  let table: Table
  let keyspace: Keyspace
  let mark: String
  let isResumable: Bool

  /// - Parameters:
  ///   - mark: names the restore. It begins with `SchemaScript.unfinished`.
  ///   - isResumable: whether the mark always means the same rows, so that those of an earlier attempt can stay.
  public init(_ table: Table, of keyspace: Keyspace, mark: String, isResumable: Bool) {
    self.table = table
    self.keyspace = keyspace
    self.mark = mark
    self.isResumable = isResumable
  }
}

/// Loop-bound.
public struct TableRestorer {
  private static let temporaryWord = "restoring_"

  public let destination: TableName
  private let temporary: TableName
  private let isPersonal: Bool
  private let tables: StoredTables
  private let entropy: any Entropy

  /// - Parameter personal: the table with personal data of which the destination is the original or a copy.
  public init(to destination: TableName, personal: ServiceTable?, tables: StoredTables, entropy: any Entropy) {
    self.destination = destination
    self.tables = tables
    self.entropy = entropy
    isPersonal = personal != nil
    // Erasures reach a copy of personal data while it is filled, too.
    let prefix = personal.map { "\($0.copyName)_" } ?? ""
    let hash = XXH3.hash(Array(destination.table.utf8)) >> 32
    temporary = TableName(keyspace: destination.keyspace, table: "\(prefix)\(Self.temporaryWord)\(hash)")
  }

  private var schema: Schema { tables.metadata.snapshot.schema }

  /// What an interrupted or partial restore to this name has left.
  public var unfinished: Table? {
    [temporary, destination].compactMap { schema.table($0) }.first {
      $0.options.comment.hasPrefix(SchemaScript.unfinished)
    }
  }

  /// Changes nothing.
  /// - Throws: what `run` would be refused with.
  public func check(_ source: RestoreSource) throws(RestoreRefusal) { _ = try preparation(source) }

  /// - Parameter fill: writes the rows, and returns whether those were all. Otherwise the table stays unfinished.
  /// - Returns: notes for the operator.
  public func run(_ source: RestoreSource, fill: (TableCopy) async throws -> Bool) async throws -> [String] {
    let (preparation, name) = try preparation(source)
    try await preparation.apply(to: tables)
    let table = try markedTable(name, source)
    let grace = source.table.options.gcGraceSeconds
    var isComplete = true
    if table.options.gcGraceSeconds == SchemaScript.holdingGraceSeconds || table.options.gcGraceSeconds != grace {
      isComplete = try await fill(TableCopy(of: source.table, into: table, in: schema))
    }
    guard try markedTable(name, source).incarnation == table.incarnation else { throw interference }
    var script = tables.script
    if name == temporary, schema.table(destination) != nil {
      try await abandon()
      throw RestoreRefusal("\(destination) was created during the restore: give another name with --as")
    }
    try addViews(of: source.table, to: name, &script)
    if isComplete { try script.set(graceSeconds: grace, comment: nil, of: name) }
    if name == temporary {
      try script.add(.renameTable(id: table.id, to: destination.table), keyspace: name.keyspace, table: name.table)
    }
    if isComplete { try script.set(graceSeconds: nil, comment: source.table.options.comment, of: destination) }
    try await script.apply(to: tables)
    guard schema.table(destination)?.id == table.id else { throw interference }
    return preparation.notes
  }

  /// Drops the temporary table, which may also be given as the destination.
  /// One that has its name already may have clients' writes, so it stays.
  public func abandon() async throws {
    guard let table = unfinished else {
      throw RestoreRefusal("no restore to \(destination) is unfinished: check the name")
    }
    guard table.name.contains(Self.temporaryWord) else {
      throw RestoreRefusal(
        "clients can use \(destination) already: run the restore again to finish it, or drop the table")
    }
    var script = tables.script
    try script.drop(table)
    try await script.apply(to: tables)
  }

  private var interference: RestoreRefusal {
    RestoreRefusal("another client has dropped or taken over the restore of \(destination): run the command again")
  }

  private func markedTable(_ name: TableName, _ source: RestoreSource) throws(RestoreRefusal) -> Table {
    guard let table = schema.table(name), table.options.comment == source.mark else { throw interference }
    return table
  }

  /// - Returns: also the name under which the table is filled.
  private func preparation(_ source: RestoreSource) throws(RestoreRefusal) -> (SchemaScript, TableName) {
    let keyspace = destination.keyspace
    guard keyspace != "system", !keyspace.hasPrefix("system_"), keyspace != StoredTables.restoreKeyspace else {
      throw RestoreRefusal("keyspace \(keyspace) is reserved: choose another")
    }
    let existing = schema.table(destination) ?? schema.keyspaces[keyspace]?.views[destination.table]
    guard existing == nil || existing?.options.comment == source.mark else {
      throw RestoreRefusal("\(destination) exists, and a restore overwrites nothing: give a new name with --as")
    }
    var script = tables.script
    if schema.keyspaces[keyspace] == nil {
      script.notes.append("Keyspace \(keyspace) was created.")
      try script.create(keyspaces: [keyspace: source.keyspace])
    }
    if let earlier = schema.table(temporary), earlier.options.comment != source.mark || !source.isResumable {
      guard earlier === unfinished else {
        throw RestoreRefusal("\(temporary) belongs to something else: give another name with --as")
      }
      try script.drop(earlier)
    }
    let name = existing == nil ? temporary : destination
    try script.create(name, like: source.table, id: entropy.uuid(), mark: source.mark)
    try addIndexes(of: source.table, to: name, &script)
    try addViews(of: source.table, to: name, &script)
    if let table = script.cluster.schema.table(name) { _ = try TableCopy(of: source.table, into: table, in: schema) }
    return (script, name)
  }

  // MARK: Indexes and views

  /// Such a copy leaves the names of its indexes and views to the original, which may be restored later.
  private func isBeside(_ original: Table) -> Bool {
    destination.keyspace == original.keyspace && destination.table != original.name
  }

  private func addIndexes(of source: Table, to name: TableName, _ script: inout SchemaScript) throws(RestoreRefusal) {
    for var index in source.attachments.indexes where !isPersonal {
      func isTaken(_ index: String) -> Bool {
        script.cluster.schema.keyspaces[name.keyspace]?.table(withIndex: index).map { $0.name != name.table } ?? false
      }
      let original = index.name
      if isBeside(source) { index.name = "\(destination.table)_\(original)" }
      while isTaken(index.name) { index.name += "_restored" }
      if index.name != original, !isBeside(source) {
        script.notes.append("Another table has an index \(original), so this table's is named \(index.name).")
      }
      try script.add(.createIndex(index), keyspace: name.keyspace, table: name.table)
    }
  }

  private func addViews(of source: Table, to name: TableName, _ script: inout SchemaScript) throws(RestoreRefusal) {
    for var view in source.attachments.views {
      guard !isBeside(source), !isPersonal else {
        script.notes.append("The copy has no view \(view.name). Views come back only with the table's own name.")
        continue
      }
      let keyspace = script.cluster.schema.keyspaces[name.keyspace]
      let rival = keyspace?.views[view.name] ?? keyspace?.tables[view.name]
      if rival?.viewSource?.tableName == name.table { continue }
      guard rival == nil, view.name != destination.table else {
        throw RestoreRefusal(
          "\(TableName(source)) has a view \(view.name), and that name is taken in keyspace \(name.keyspace): drop"
            + " what has it, or restore under another name with --as")
      }
      if name == temporary { view.name = SchemaChange.hiddenViewPrefix(of: name.table) + view.name }
      view.id = entropy.uuid()
      try script.add(.createView(view), keyspace: name.keyspace, table: name.table)
    }
  }
}

extension RestoreRefusal: ProblemConvertible {
  public var problem: Problem { Problem(409, "restore-refused", "Cannot restore the table", description) }
}
