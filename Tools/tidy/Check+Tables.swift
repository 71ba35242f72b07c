// Each table of the services has one accessor: the file that declares it with `ServiceTable(...)`, and that file's
// extensions (`Name+Part.swift` beside it). No other file of Sources may name the table in CQL, but for the
// migration steps, which know earlier layouts.

import Foundation

extension Check {
  static func tables(_ files: [SourceFile]) -> [Finding] {
    let sources = files.filter { $0.path.hasPrefix("Sources/") && $0.path.hasSuffix(".swift") }
    let mentions = sources.flatMap(tableMentions)
    var findings: [Finding] = []
    var owners: [String: String] = [:]
    for mention in mentions where mention.isDeclaration {
      if let owner = owners[mention.table] {
        findings.append(
          Finding(path: mention.path, line: mention.line, message: "\(owner) declares \(mention.table) too"))
      }
      owners[mention.table] = owners[mention.table] ?? mention.path
    }
    for mention in mentions where !mention.isDeclaration && !mention.path.hasPrefix(migrationFolder) {
      let owner = owners[mention.table]
      guard owner.map(accessor) != accessor(of: mention.path) else { continue }
      let message = owner.map { "use \(mention.table) through \($0)" } ?? "no ServiceTable declares \(mention.table)"
      findings.append(Finding(path: mention.path, line: mention.line, message: message))
    }
    return findings
  }

  private struct TableMention {
    var path: String
    var line: Int
    /// As `keyspace.table`. It ends at the dot where the name is interpolated.
    var table: String
    var isDeclaration: Bool
  }

  private static func accessor(of path: String) -> Substring { path.prefix { $0 != "+" && $0 != "." } }

  /// A name counts after a word of CQL, or as a whole string. Elsewhere it is prose, or a file such as marquee.yaml.
  private static func tableMentions(in file: SourceFile) -> [TableMention] {
    var mentions: [TableMention] = []
    var previous = ""
    for index in 0..<file.lineCount {
      let line = file.text(ofLine: index)
      defer { previous = line }
      guard line.contains("marquee"), !line.drop(while: \.isWhitespace).hasPrefix("//") else { continue }
      for start in ["marquee.", "marquee_strong."].flatMap({ line.ranges(of: $0) }) {
        let name = line[start.upperBound...].prefix { $0.isLetter || $0.isNumber || $0 == "_" }
        let before = (previous + line[..<start.lowerBound]).filter { !$0.isWhitespace && $0 != "+" && $0 != "\"" }
        let isDeclaration = before.hasSuffix("ServiceTable(")
        let isInCQL = ["FROM", "INTO", "UPDATE", "TABLE", "TRUNCATE", "EXISTS"].contains(where: before.hasSuffix)
        let isWholeString =
          line[..<start.lowerBound].hasSuffix("\"") && line[name.endIndex...].hasPrefix("\"")
          && !fileTypes.contains(name)
        guard isInCQL || isWholeString else { continue }
        mentions.append(
          TableMention(
            path: file.path, line: index + 1, table: String(line[start] + name), isDeclaration: isDeclaration))
      }
    }
    return mentions
  }

  private static let fileTypes: Set<Substring> = ["yaml", "pid", "log", "cql", "service", "example"]
}
