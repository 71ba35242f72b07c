// CREATE and DROP INDEX. Every class of index that is accepted is stored in the same way (`Indexer`).

import Base
import CQL
import Data
import Sessions

extension SchemaPlan {
  private static let classPrefix = "org.apache.cassandra.index."
  /// They tune a graph, and the search here is exact.
  private static let vectorOptions = [
    "similarity_function", "maximum_node_connections", "construction_beam_width", "optimize_for",
  ]

  static func create(_ statement: CreateIndexStatement, _ context: Context) throws(QueryFailure) -> SchemaChange? {
    let keyspace = try keyspace(of: statement.table, "ALTER", context)
    let kind = try kind(of: statement)
    let options = try options(of: statement, kind)
    guard let owner = context.cluster.schema.keyspaces[keyspace] else {
      throw .invalid("Keyspace '\(keyspace)' doesn't exist")
    }
    if owner.views[statement.table.name] != nil {
      throw .invalid("Secondary indexes on materialized views aren't supported")
    }
    guard let table = owner.tables[statement.table.name] else {
      throw .invalid("Table '\(statement.table.name)' doesn't exist")
    }
    if table.isCounter { throw .invalid("Secondary indexes on counter tables aren't supported") }
    try checkNotPersonal(table, context)
    if let name = statement.name, !isValidName(name) || name.utf8.count > maxTableNameLength {
      throw .configuration("Illegal index name \(name)")
    }
    let given = try onlyTarget(of: statement, kind)
    guard let column = table.column(named: given.column) else {
      throw .invalid("Undefined column name \(CreateText.name(given.column)) in table \(keyspace).\(table.name)")
    }
    if table.partitionKey == [column] {
      throw .invalid("Cannot create secondary index on the only partition key column \(column.name)")
    }
    let target = try target(given.function, of: column)
    var index = Index(name: statement.name ?? "", kind: kind, column: column.name, target: target, options: options)
    if kind == .sasi { try checkSASI(index, column) } else { try check(options, kind, column, target) }
    if kind != .legacy { index.options["class_name"] = statement.className }
    return SchemaChange(
      keyspace: keyspace, table: table.name, isConditional: statement.ifNotExists, .createIndex(index))
  }

  static func drop(index name: QualifiedName, ifExists: Bool, _ context: Context) throws(QueryFailure) -> SchemaChange {
    let keyspace = try keyspace(of: name, "ALTER", context)
    let table = context.cluster.schema.keyspaces[keyspace]?.table(withIndex: name.name)
    return SchemaChange(keyspace: keyspace, table: table?.name ?? "", isConditional: ifExists, .dropIndex(name.name))
  }

  static func checkNotPersonal(_ table: Table, _ context: Context) throws(QueryFailure) {
    guard context.isPersonal(table) else { return }
    throw .invalid(
      "Table \(table.keyspace).\(table.name) holds personal data, which an index or a view would keep for a while after"
        + " an account is erased. Query it by its key, or with ALLOW FILTERING")
  }

  private static func kind(of statement: CreateIndexStatement) throws(QueryFailure) -> Index.Kind {
    let name = statement.className ?? "legacy_local_table"
    switch name.lowercased() {
    case "legacy_local_table" where !statement.isCustom: return .legacy
    case "sai", "storageattachedindex", classPrefix + "sai.storageattachedindex": return .storageAttached
    case classPrefix + "sasi.sasiindex": return .sasi
    default: throw .configuration("Unable to find custom indexer class '\(name)'")
    }
  }

  private static func options(
    of statement: CreateIndexStatement, _ kind: Index.Kind
  ) throws(QueryFailure) -> [String: String] {
    if let other = statement.properties.entries.first(where: { $0.name != "options" }) {
      throw .syntax("Unknown property '\(other.name)'")
    }
    guard let value = statement.properties["options"] else { return [:] }
    guard kind != .legacy else { throw .invalid("Cannot specify options for a non-CUSTOM index") }
    guard case .map(let options) = value else {
      throw .syntax("Invalid value for property 'options'. It should be a map.")
    }
    return options
  }

  private static func onlyTarget(
    of statement: CreateIndexStatement, _ kind: Index.Kind
  ) throws(QueryFailure) -> CreateIndexStatement.Target {
    guard let target = statement.targets.first else {
      throw .invalid(
        kind == .legacy
          ? "Only CUSTOM indexes can be created without specifying a target column" : "Missing target column")
    }
    guard statement.targets.count > 1 else { return target }
    if kind == .legacy { throw .invalid("Only CUSTOM indexes support multiple columns") }
    let names = statement.targets.map(\.column).joined(separator: ", ")
    throw .invalid("A storage-attached index cannot be created over multiple columns: \(names)")
  }

  /// - Parameter function: what the statement has around the column's name.
  private static func target(_ function: String?, of column: Column) throws(QueryFailure) -> Index.Target {
    let type = column.type
    let name = column.name
    if type == .duration { throw .invalid("Secondary indexes are not supported on duration columns") }
    if type.mentionsDuration {
      throw .invalid("Secondary indexes are not supported on \(type.kindInPlural) containing durations")
    }
    if case .user = type { throw .invalid("Cannot create index on non-frozen UDT column \(name)") }
    if type.isCollection, !type.isMultiCell {
      guard function == "full" else {
        throw .invalid(
          "Cannot create \(function ?? "values")() index on frozen column \(name). Frozen collections are immutable and"
            + " must be fully indexed by using the 'full(\(name))' modifier")
      }
      return .whole
    }
    if function == "full" { throw .invalid("full() indexes can only be created on frozen collections") }
    guard type.isCollection else {
      guard let function else { return .whole }
      throw .invalid("Cannot create \(function)() index on \(name). Non-collection columns only support simple indexes")
    }
    guard let function, function != "values" else { return .values }
    guard case .map = type else {
      throw .invalid("Cannot create index on \(function) of column \(name) with non-map type")
    }
    return function == "keys" ? .keys : .entries
  }

  private static func check(
    _ options: [String: String], _ kind: Index.Kind, _ column: Column, _ target: Index.Target
  ) throws(QueryFailure) {
    let known = TextAnalyzer.optionNames + vectorOptions
    let unknown = options.keys.filter { !known.contains($0) }.sorted()
    guard unknown.isEmpty else {
      throw .configuration(
        "Properties specified [\(unknown.joined(separator: ", "))] are not understood by StorageAttachedIndex")
    }
    try checkTextOptions(options.filter { TextAnalyzer.optionNames.contains($0.key) }, column, target)
    guard case .vector(let element, _) = column.type else {
      guard vectorOptions.contains(where: { options[$0] != nil }) else { return }
      throw .invalid("CQL type \(column.type) cannot have vector options")
    }
    guard kind == .storageAttached else {
      throw .invalid("A vector column needs a storage-attached index: add USING 'sai'")
    }
    guard element == .float else {
      throw .invalid("SAI ANN indexes are only allowed on vector columns with float elements")
    }
    guard !column.isKey else { throw .invalid("A vector index needs a column that is not in the primary key") }
    guard let name = options["similarity_function"], Similarity(rawValue: name.lowercased()) == nil else { return }
    throw .invalid(
      "Similarity function \(name.uppercased()) was not recognized. Valid values are: "
        + Similarity.allCases.map { $0.rawValue.uppercased() }.joined(separator: ", "))
  }

  private static func checkTextOptions(
    _ options: [String: String], _ column: Column, _ target: Index.Target
  ) throws(QueryFailure) {
    guard !options.isEmpty else { return }
    if column.isKey {
      throw .invalid("Analysis options are not supported on primary key columns, but found \(CreateText.map(options))")
    }
    let indexed: CQLType? =
      switch target {
      case .whole: column.type
      case .values: column.type.elementType
      case .keys: column.type.keyType
      case .entries: nil
      }
    guard indexed == .text || indexed == .ascii else { throw .invalid("CQL type \(column.type) cannot be analyzed.") }
    for (name, value) in options.sorted(by: <) where !["true", "false"].contains(value.lowercased()) {
      throw .invalid("Illegal value for boolean option '\(name)': \(value)")
    }
  }

  private static func checkSASI(_ index: Index, _ column: Column) throws(QueryFailure) {
    let options = index.options.filter { index.usedOptions.contains($0.key) }
    guard column.type.innerTypes.isEmpty else {
      throw .configuration("SASI cannot index column \(column.name) of type \(column.type)")
    }
    if let mode = options["mode"], !["PREFIX", "CONTAINS", "SPARSE"].contains(mode.uppercased()) {
      throw .configuration("Incorrect index mode: \(mode)")
    }
    let analyzers = ["NoOpAnalyzer", "NonTokenizingAnalyzer", "DelimiterAnalyzer"]
    if let name = options["analyzer_class"], !analyzers.contains(where: index.hasAnalyzer) {
      throw .configuration(
        "The SASI analyzer \(name) is not supported. Use \(classPrefix)sasi.analyzer.NAME, where NAME is one of "
          + analyzers.joined(separator: ", "))
    }
    if index.splitsText, column.type != .text, column.type != .ascii {
      throw .configuration("DelimiterAnalyzer does not support type \(column.type)")
    }
    if let delimiter = options["delimiter"], delimiter.unicodeScalars.count != 1 {
      throw .configuration("The delimiter must be a single character (got '\(delimiter)')")
    }
    let casing = options.filter { ["case_sensitive", "normalize_lowercase", "normalize_uppercase"].contains($0.key) }
    if casing.count > 1, casing["case_sensitive"] != nil {
      throw .configuration(
        "case_sensitive option cannot be specified together with either normalize_lowercase or normalize_uppercase")
    }
    if casing.values.count(where: { $0.lowercased() == "true" }) > 1 {
      throw .configuration("normalize_lowercase and normalize_uppercase cannot both be true")
    }
    try checkTextOptions(casing, column, index.target)
  }
}
