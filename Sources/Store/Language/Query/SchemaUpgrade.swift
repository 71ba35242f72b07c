// How tables that an older release made become those of today: what a service needs is written once, as the CREATE
// statements of a new cluster, and what is missing is found by holding them against the schema.

import CQL
import Data
import Sessions

/// What a schema lacks of what CREATE statements would make.
public struct SchemaUpgrade: Equatable, Sendable {
  /// CQL that adds what is missing, in order. Running one twice does no harm.
  public private(set) var statements: [String] = []
  /// What no statement changes, in words: a key, a column's type.
  public private(set) var obstacles: [String] = []

  /// - Parameters:
  ///   - creating: CREATE KEYSPACE and CREATE TABLE statements, each of a qualified name with IF NOT EXISTS.
  ///   - keepsOptions: the options of existing tables stay as an operator may have set them.
  /// - Throws: where one of them could not be run either.
  public init(creating texts: [String], in schema: Schema, keepsOptions: Bool = false) throws(QueryFailure) {
    for text in texts {
      switch try SchemaPlan.parsed(text).statement {
      case .createKeyspace(let statement) where schema.keyspace(statement.name) != nil: continue
      case .createTable(let statement):
        if let keyspace = statement.table.keyspace, let table = schema.table(keyspace, statement.table.name) {
          try compare(table, statement, keepsOptions: keepsOptions)
          continue
        }
      default: break
      }
      statements.append(text)
    }
  }

  /// The same for a schema that is known only from its system tables. Table options are left as they are.
  /// - Parameter columnTypes: by `keyspace.table` and column name, as in `system_schema.columns`.
  public init(creating texts: [String], keyspaces: Set<String>, columnTypes: [String: [String: String]])
    throws(QueryFailure)
  {
    for text in texts {
      switch try SchemaPlan.parsed(text).statement {
      case .createKeyspace(let statement) where keyspaces.contains(statement.name): continue
      case .createTable(let statement):
        guard let keyspace = statement.table.keyspace, let types = columnTypes["\(keyspace).\(statement.table.name)"]
        else { break }
        let options = try TableOptionCatalog.options(of: statement.properties)
        for column in try SchemaPlan.columns(of: statement, TypeScope(keyspace: keyspace), options) {
          compare(types[column.name], with: column, of: "\(keyspace).\(statement.table.name)")
        }
        continue
      default: break
      }
      statements.append(text)
    }
  }

  private mutating func compare(_ type: String?, with column: Column, of table: String) {
    let definition = CreateText.definition(column)
    if let type {
      if type != column.type.schemaText {
        obstacles.append("\(table) has \(column.name) as \(type), not \(definition)")
      }
    } else if column.kind == .static || column.kind == .regular {
      // Not every server knows ADD IF NOT EXISTS.
      statements.append("ALTER TABLE \(table) ADD \(definition)")
    } else {
      obstacles.append("\(table) lacks the key column \(definition)")
    }
  }

  private mutating func compare(_ table: Table, _ statement: CreateTableStatement, keepsOptions: Bool)
    throws(QueryFailure)
  {
    let name = "\(CreateText.name(table.keyspace)).\(CreateText.name(table.name))"
    let options = try TableOptionCatalog.options(of: statement.properties)
    let columns = try SchemaPlan.columns(of: statement, TypeScope(keyspace: table.keyspace), options)
    let (has, needs) = (Self.key(table.columns), Self.key(columns))
    guard has == needs else { return obstacles.append("\(name) has the key \(has), not \(needs)") }
    for column in columns where column.kind == .static || column.kind == .regular {
      let definition = CreateText.definition(column)
      if let old = table.columns.first(where: { $0.name == column.name }) {
        let has = CreateText.definition(old)
        if has != definition { obstacles.append("\(name) has the column \(has), not \(definition)") }
      } else {
        statements.append("ALTER TABLE \(name) ADD IF NOT EXISTS \(definition)")
      }
    }
    for option in TableOptionCatalog.options where !keepsOptions && statement.properties[option.name] != nil {
      let text = TableOptionCatalog.text(option, of: options)
      if text != TableOptionCatalog.text(option, of: table.options) {
        statements.append("ALTER TABLE \(name) WITH \(option.name) = \(text)")
      }
    }
  }

  /// As `((a int), b text DESC)`.
  private static func key(_ columns: [Column]) -> String {
    func text(_ kind: ColumnKind) -> [String] {
      columns.filter { $0.kind == kind }.sorted { $0.position < $1.position }
        .map { CreateText.definition($0) + ($0.isDescending ? " DESC" : "") }
    }
    let partition = "(\(text(.partitionKey).joined(separator: ", ")))"
    return "(\(([partition] + text(.clustering)).joined(separator: ", ")))"
  }
}
