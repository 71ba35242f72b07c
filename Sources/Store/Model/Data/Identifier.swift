// The names of keyspaces, tables, types and columns, as CQL writes them.

public enum Identifier {
  /// Words that a name must be quoted to be (Lexer.g's keywords without Parser.g's unreserved ones).
  private static let reserved: Set<String> = [
    "add", "allow", "alter", "and", "any", "apply", "asc", "authorize", "batch", "begin", "by", "columnfamily",
    "create", "default", "delete", "desc", "describe", "drop", "each_quorum", "entries", "execute", "from", "full",
    "grant", "if", "in", "index", "inet", "infinity", "insert", "into", "is", "keyspace", "limit", "local_one",
    "local_quorum", "materialized", "mbean", "mbeans", "modify", "nan", "norecursive", "not", "null", "of", "on", "one",
    "or", "order", "password", "primary", "quorum", "rename", "replace", "revoke", "schema", "select", "set", "table",
    "three", "to", "token", "truncate", "two", "unlogged", "unset", "update", "use", "using", "view", "where", "with",
  ]

  /// A name as CQL must write it to mean just this one.
  public static func text(_ name: String) -> String {
    let bytes = Array(name.utf8)
    let isPlain =
      bytes.first.map { (UInt8(ascii: "a")...UInt8(ascii: "z")).contains($0) } ?? false
      && bytes.allSatisfy {
        (UInt8(ascii: "a")...UInt8(ascii: "z")).contains($0) || (UInt8(ascii: "0")...UInt8(ascii: "9")).contains($0)
          || $0 == UInt8(ascii: "_")
      }
    if isPlain, !reserved.contains(name) { return name }
    return "\"" + name.split(separator: "\"", omittingEmptySubsequences: false).joined(separator: "\"\"") + "\""
  }
}
