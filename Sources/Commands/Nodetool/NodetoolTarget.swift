// The node that a nodetool verb is run against: its report, the tables that the verb names, and requests to it.

import Base
import CLI
import Connect
import LocalSystem
import Node
import Web

struct NodetoolTarget {
  /// Cassandra stores these in tables. Marquee computes them or keeps them in the metadata log.
  private static let virtualKeyspaces = ["system", "system_auth", "system_distributed", "system_schema"]

  /// The connection options, for code that other commands share.
  let arguments: Arguments
  let node: NodeReport
  private let reader: APIClient

  init(_ invocation: NodetoolInvocation) throws {
    arguments = try invocation.connectionArguments()
    let settings = try ConnectionSettings(arguments)
    let connection = try settings.connection(to: .admin)
    if let port = try invocation.adminPort(), port != connection.endpoint.port {
      throw UsageFailure(message: "-p \(port) contradicts the address \(connection.endpoint); give the port once.")
    }
    if invocation.has(.tls), connection.tls == nil {
      throw UsageFailure(message: "--ssl requires --ca-file, a context with a CA, or an https:// address.")
    }
    do {
      reader = APIClient(connection, try settings.readingIdentity(for: connection), scope: "operations")
      node = try RealLoop.run { [reader] in
        try await NodeReporter.report.call().send("its state", through: reader, world: $0).value
      }
      guard !node.releaseVersion.isEmpty else { throw CommandFailure("its response is invalid", problem: "not-found") }
    } catch let failure as CommandFailure {
      let advice = failure.problem == "not-found" ? "; check that this is a node's admin listener" : ""
      throw NodetoolConnectionFailure(message: "Failed to connect to '\(connection.endpoint)' - \(failure)\(advice)")
    }
  }

  // MARK: Requests

  /// - Parameter what: names the request in an error.
  func read<Report>(_ call: OperationCall<NoContent, Report>, _ what: String) throws -> Report {
    try RealLoop.run { try await call.send(what, through: reader, world: $0).value }
  }

  func ring() throws -> RingReport { try read(AdminRoutes.ring.call(), "the ring") }

  func statistics(of table: NodetoolTable) throws -> TableStatistics {
    try read(TableRoutes.statistics.call(table.keyspace, table.name), table.name)
  }

  // MARK: Names, which are case-sensitive as in nodetool

  func keyspace(_ name: String) throws(UsageFailure) -> NodeReport.KeyspaceLine {
    if let keyspace = node.keyspaces.first(where: { $0.name == name }) { return keyspace }
    guard Self.virtualKeyspaces.contains(name) else {
      throw UsageFailure(message: "Keyspace [\(name.prefix(100))] does not exist. nodetool describecluster lists them.")
    }
    var keyspace = NodeReport.KeyspaceLine.blank
    keyspace.name = name
    return keyspace
  }

  func table(_ name: String, in keyspaceName: String) throws(UsageFailure) -> NodetoolTable {
    guard try keyspace(keyspaceName).tables.contains(name) else {
      throw UsageFailure(
        message: "Unknown table \(keyspaceName).\(name.prefix(100)). nodetool tablestats \(keyspaceName) lists them.")
    }
    return NodetoolTable(keyspace: keyspaceName, name: name)
  }

  var allTables: [NodetoolTable] { node.keyspaces.flatMap(NodetoolTable.all) }

  /// The tables of `KEYSPACE` or `KEYSPACE.TABLE`.
  func tables(named word: String) throws(UsageFailure) -> [NodetoolTable] {
    let parts = word.split(separator: ".", maxSplits: 1, omittingEmptySubsequences: false).map(String.init)
    return parts.count == 2 ? [try table(parts[1], in: parts[0])] : NodetoolTable.all(in: try keyspace(word))
  }

  /// For `[KEYSPACE [TABLE...]]`: one request's `keyspace` and `table` for each table, or else for the keyspace, or
  /// else for everything. All names are checked before anything is done.
  func selections(_ words: [String]) throws(UsageFailure) -> [TableSelection] {
    guard let name = words.first else { return [TableSelection()] }
    _ = try keyspace(name)
    if Self.virtualKeyspaces.contains(name) { return [] }
    guard words.count > 1 else { return [TableSelection(keyspaceName: name)] }
    for word in words.dropFirst() { _ = try table(word, in: name) }
    return words.dropFirst().map { TableSelection(keyspaceName: name, tableName: $0) }
  }
}

struct NodetoolTable: Hashable {
  var keyspace: String
  var name: String

  static func all(in keyspace: NodeReport.KeyspaceLine) -> [Self] {
    keyspace.tables.map { Self(keyspace: keyspace.name, name: $0) }
  }
}
