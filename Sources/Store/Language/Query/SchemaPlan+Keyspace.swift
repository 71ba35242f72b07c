// CREATE, ALTER and DROP KEYSPACE (KeyspaceAttributes.java, SimpleStrategy.java, NetworkTopologyStrategy.java).

import CQL
import Data
import Sessions

extension SchemaPlan {
  static let maxReplicationFactor = 100

  static func create(_ statement: CreateKeyspaceStatement, _ context: Context) throws(QueryFailure) -> SchemaChange? {
    let name = statement.name
    try checkModifiable(name)
    guard isValidName(name) else {
      throw .invalid(
        "Keyspace name must not be empty or not contain non-alphanumeric-underscore characters (got \"\(name)\")")
    }
    guard name.utf8.count <= maxKeyspaceNameLength else {
      throw .invalid(
        "Keyspace name must not be more than \(maxKeyspaceNameLength) characters long (got \(name.utf8.count)"
          + " characters for \"\(name)\")")
    }
    let beginning = SchemaChange(
      keyspace: name, isConditional: statement.ifNotExists,
      .createKeyspace(.simple(Replication.defaultFactor), durableWrites: true))
    return try complete(beginning, context.cluster) { (change) throws(QueryFailure) in
      try checkProperties(statement.properties)
      let wanted = try replication(statement.properties, name, context)
      if wanted == .unchanged { throw .invalid("Missing mandatory option 'replication'") }
      guard let replication = wanted.applied(to: nil) else {
        throw QueryFailure(SchemaConflict(.noReplicas), of: change)
      }
      change.action = .createKeyspace(replication, durableWrites: try durableWrites(statement.properties) ?? true)
    }
  }

  static func alter(_ statement: AlterKeyspaceStatement, _ context: Context) throws(QueryFailure) -> SchemaChange? {
    try checkModifiable(statement.name)
    let beginning = SchemaChange(
      keyspace: statement.name, isConditional: statement.ifExists, .alterKeyspace(.unchanged, durableWrites: nil))
    return try complete(beginning, context.cluster) { (change) throws(QueryFailure) in
      try checkProperties(statement.properties)
      let replication = try replication(statement.properties, statement.name, context)
      change.action = .alterKeyspace(replication, durableWrites: try durableWrites(statement.properties))
    }
  }

  static func drop(_ statement: DropKeyspaceStatement) throws(QueryFailure) -> SchemaChange {
    try checkModifiable(statement.name, "DROP <keyspace \(statement.name)>")
    return SchemaChange(keyspace: statement.name, isConditional: statement.ifExists, .dropKeyspace)
  }

  // MARK: - Properties

  private static func checkProperties(_ properties: Properties) throws(QueryFailure) {
    var seen: Set<String> = []
    for entry in properties.entries {
      guard seen.insert(entry.name).inserted else { throw .syntax("Multiple definitions for property '\(entry.name)'") }
      guard ["replication", "durable_writes"].contains(entry.name) else {
        throw .syntax("Unknown property '\(entry.name)'")
      }
    }
  }

  private static func durableWrites(_ properties: Properties) throws(QueryFailure) -> Bool? {
    switch properties["durable_writes"] {
    case nil: return nil
    case .text(let text): return ["1", "true", "yes"].contains(text.lowercased())
    case .map: throw .syntax("Invalid value for property 'durable_writes'. It should be a string")
    }
  }

  private static func replication(
    _ properties: Properties, _ keyspace: String, _ context: Context
  ) throws(QueryFailure) -> ReplicationChange {
    guard let value = properties["replication"] else { return .unchanged }
    guard case .map(var options) = value else {
      throw .syntax("Invalid value for property 'replication'. It should be a map.")
    }
    guard let name = options.removeValue(forKey: "class") else {
      throw .configuration("Missing replication strategy class")
    }
    let prefix = "org.apache.cassandra.locator."
    switch name.hasPrefix(prefix) ? String(name.dropFirst(prefix.count)) : name {
    case "SimpleStrategy": return try simple(options, keyspace)
    case "NetworkTopologyStrategy": return try networkTopology(options, keyspace, context)
    case "LocalStrategy", "EverywhereStrategy", "MetaStrategy":
      throw .configuration("Unable to use given strategy class: LocalStrategy is reserved for internal use.")
    default:
      let full = name.contains(".") ? name : prefix + name
      throw .configuration("Unable to find replication strategy class '\(full)'")
    }
  }

  private static func simple(
    _ options: [String: String], _ keyspace: String
  ) throws(QueryFailure) -> ReplicationChange {
    for option in options.keys.sorted() where option != "replication_factor" {
      throw .configuration(
        "Unrecognized strategy option {\(option)} passed to SimpleStrategy for keyspace \(keyspace)")
    }
    return .simple(factor: try options["replication_factor"].map(factor) ?? Replication.defaultFactor)
  }

  private static func networkTopology(
    _ options: [String: String], _ keyspace: String, _ context: Context
  ) throws(QueryFailure) -> ReplicationChange {
    var factors: [String: Int] = [:]
    let common = try options["replication_factor"].map(factor)
    for (datacenter, text) in options.sorted(by: { $0.key < $1.key }) where datacenter != "replication_factor" {
      guard context.datacenters.contains(datacenter) else {
        throw .configuration(
          "Unrecognized strategy option {\(datacenter)} passed to NetworkTopologyStrategy for keyspace \(keyspace)")
      }
      factors[datacenter] = try factor(text)
    }
    let namesAll = common != nil || options.isEmpty
    return .networkTopology(factors: factors, common: common, datacenters: namesAll ? context.datacenters : [])
  }

  private static func factor(_ text: String) throws(QueryFailure) -> Int {
    if text.contains("/") { throw .configuration("Transient replication is not supported") }
    guard let value = Int(text) else { throw .configuration("For input string: \"\(text)\"") }
    guard value >= 0 else { throw .configuration("Replication factor must be non-negative; found \(value)") }
    guard value <= maxReplicationFactor else {
      throw .configuration("Replication factor must be at most \(maxReplicationFactor); found \(value)")
    }
    return value
  }
}
