// The services' tables in an external store: what is missing there, and adding it. The options of existing tables stay
// as that cluster's operators have set them.

import ExternalStore
import Query
import Sessions
import Web

/// Loop-bound.
struct ExternalSchema {
  /// Replication options by keyspace, for those of the services' that exist.
  typealias Replications = [String: [String: String]]

  private static let maxFactor = 3
  /// How long a coordinator waits for a paused replica. The default, 99p, stays high for minutes after an overload.
  private static let speculativeRetry = "speculative_retry = 'MIN(99p,10ms)'"

  let session: Session
  let cluster: ExternalCluster
  let tables: [ServiceTable]

  /// Creating all tables takes longer than a request may wait.
  private var options: SessionOptions { SessionOptions(consistency: .one, context: nil) }

  func replications() async throws(QueryFailure) -> Replications {
    var found = Replications()
    for keyspace in ServiceTable.keyspaces {
      let rows = try await session.execute(
        "SELECT replication FROM system_schema.keyspaces WHERE keyspace_name = ?", [.text(keyspace)], options: options)
      if let row = rows.first { found[keyspace] = try row.required("replication") }
    }
    return found
  }

  func plan() async throws(QueryFailure) -> SchemaUpgrade {
    let replications = try await replications()
    return try SchemaUpgrade(
      creating: ServiceTable.statements(creating: tables, replication: replication(beside: replications)),
      keyspaces: Set(replications.keys), columnTypes: await columnTypes())
  }

  /// By `keyspace.table` and column name.
  func columnTypes() async throws(QueryFailure) -> [String: [String: String]] {
    var types: [String: [String: String]] = [:]
    for keyspace in ServiceTable.keyspaces {
      let rows = try await session.execute(
        "SELECT table_name, column_name, type FROM system_schema.columns WHERE keyspace_name = ?", [.text(keyspace)],
        options: options)
      for row in rows {
        let table: String = try row.required("table_name")
        types["\(keyspace).\(table)", default: [:]][try row.required("column_name")] = try row.required("type")
      }
    }
    return types
  }

  /// A statement that is refused ends it, and those before it stay.
  func apply() async throws(QueryFailure) -> SchemaUpgrade {
    let upgrade = try await plan()
    guard upgrade.obstacles.isEmpty else { return upgrade }
    // Otherwise a slow node falls ever further behind, and refuses statements about tables that the others have.
    for statement in upgrade.statements {
      try await run(statement)
      guard await cluster.awaitSchemaAgreement() else {
        throw .configuration("the external store's nodes disagree about the schema; see nodetool describecluster")
      }
    }
    return upgrade
  }

  /// The strong keyspace keeps the default `speculative_retry`, since its reads may cross datacenters.
  private func run(_ statement: String) async throws(QueryFailure) {
    if statement.hasPrefix("CREATE TABLE IF NOT EXISTS \(ServiceTable.mainKeyspace).") {
      let keyword = statement.split(whereSeparator: \.isWhitespace).contains("WITH") ? "AND" : "WITH"
      do throws(QueryFailure) {
        _ = try await session.execute("\(statement) \(keyword) \(Self.speculativeRetry)", options: options)
        return
      } catch {
        // Not every server knows MIN.
        guard case .configuration = error else { throw error }
      }
    }
    _ = try await session.execute(statement, options: options)
  }

  /// For a keyspace that is missing: the other one's, or else up to three replicas in the local datacenter.
  private func replication(beside existing: Replications) -> String {
    let datacenter = cluster.localDatacenter ?? ""
    let factor = min(Self.maxFactor, cluster.nodeCounts[datacenter] ?? 1)
    let options = existing.values.first ?? ["class": "NetworkTopologyStrategy", datacenter: "\(factor)"]
    let pairs = options.sorted { $0.key < $1.key }.map { "\($0.key.quotedForCQL): \($0.value.quotedForCQL)" }
    return "{\(pairs.joined(separator: ", "))}"
  }
}

extension SchemaUpgrade {
  var createsKeyspace: Bool { statements.contains { $0.hasPrefix("CREATE KEYSPACE") } }
  var addsOnlyTablesAndColumns: Bool { !statements.isEmpty && obstacles.isEmpty && !createsKeyspace }
}

extension String {
  var quotedForCQL: String { "'\(replacing("'", with: "''"))'" }
}
