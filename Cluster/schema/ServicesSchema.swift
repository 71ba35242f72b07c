// The services' keyspaces as a program can make them: `marquee.cql` and `strong.cql`, which people load with cqlsh,
// stand in the binary.

public enum ServicesSchema {
  public static let keyspace = "marquee"
  /// Where people's addresses stand: once a row is deleted nothing of it is left in any file.
  public static let personalTables: Set<String> = ["users"]
  /// A price book, in JSON: the test provider's.
  public static var examplePrices: [UInt8] { PackageResources.prices_json }

  /// What makes the keyspaces and their tables, a statement each, in order; each names the keyspace.
  /// - Parameter replication: as `CREATE KEYSPACE` has it; in place of the files'.
  public static func statements(replication: String) -> [String] {
    statements(PackageResources.marquee_cql, of: keyspace, replication)
      + statements(PackageResources.strong_cql, of: "marquee_strong", replication)
  }

  private static func statements(_ file: [UInt8], of keyspace: String, _ replication: String) -> [String] {
    let lines = String(decoding: file, as: UTF8.self).split(separator: "\n")
    let text = lines.filter { !$0.hasPrefix("--") }.joined(separator: "\n")
    let head = "CREATE TABLE IF NOT EXISTS "
    let tables = text.split(separator: ";").map { $0.drop(while: \.isWhitespace) }.filter { $0.hasPrefix(head) }
    return ["CREATE KEYSPACE IF NOT EXISTS \(keyspace) WITH replication = \(replication)"]
      + tables.map { head + keyspace + "." + $0.dropFirst(head.count) }
  }
}
