// What the services need of an external store. Its version says little, since other servers report one of Cassandra's.

struct StoreFeature {
  let name: String
  /// A node has the feature if it can prepare this statement, which is never run.
  let probe: String

  static let all = [
    StoreFeature(name: "the system_schema tables", probe: "SELECT column_name, type FROM system_schema.columns"),
    StoreFeature(
      name: "lightweight transactions",
      probe: "UPDATE system_schema.tables SET comment = ? WHERE keyspace_name = ? AND table_name = ? IF comment != ?"),
    StoreFeature(
      name: "range deletions",
      probe: "DELETE FROM system_schema.tables USING TIMESTAMP ? WHERE keyspace_name = ? AND table_name < ?"),
    StoreFeature(name: "WRITETIME and TTL", probe: "SELECT WRITETIME(comment), TTL(comment) FROM system_schema.tables"),
    StoreFeature(
      name: "scans by token",
      probe: "SELECT DISTINCT keyspace_name FROM system_schema.tables WHERE token(keyspace_name) > token(?)"),
  ]
}
