// Snapshots as `marquee snapshot take`, `list` and `clear` print them.

import Base
import CLI
import Node
import Web

struct SnapshotReport {
  private(set) var list: SnapshotList

  mutating func keep(only name: String) {
    list.snapshots.removeAll { $0.name != name }
    list.exclusiveBytes = list.snapshots.reduce(0) { $0 + $1.exclusiveBytes }
  }

  /// Also names the nodes that have failed, on standard error.
  func result(_ text: String) -> CommandResult {
    for failure in list.failures { Console.complain("snapshot: \(failure.node): \(failure.why)") }
    return CommandResult(list.json, text, status: list.failures.isEmpty ? 0 : 1)
  }

  var taken: String {
    guard let first = list.snapshots.first else { return "" }
    let expiry = first.expiresMilliseconds.map { " It expires at \(TextTable.time($0))." } ?? ""
    return "Took snapshot \(first.name) of \(TextTable.counted(first.tables.count, "table")) on \(nodes).\(expiry)"
  }

  var cleared: String {
    guard !list.snapshots.isEmpty else { return "No snapshot was removed." }
    let count = TextTable.counted(groups.count, "snapshot")
    return "Removed \(count) from \(nodes), which freed \(RingText.size(list.exclusiveBytes))."
  }

  /// One line for each snapshot.
  var overview: String {
    guard !list.snapshots.isEmpty else { return "There are no snapshots." }
    let rows = groups.map { parts -> [String] in
      let names = Self.tableNames(of: parts)
      let tables = names.count == 1 ? names[0] : TextTable.counted(names.count, "table")
      return [parts[0].name, "\(parts.count)", tables] + Self.figures(of: parts)
    }
    let table = TextTable.lines([["NAME", "NODES", "TABLES"] + Self.figureHeads] + rows)
    let total = "Snapshots take \(RingText.size(list.exclusiveBytes)) on disk."
    return (table + ["", total] + damage).joined(separator: "\n")
  }

  /// One line for each node, and then the tables.
  var details: String {
    let rows = list.snapshots.map { [$0.node] + Self.figures(of: [$0]) }
    let tables = ["", "Tables:"] + Self.tableNames(of: list.snapshots).map { "  \($0)" }
    return (TextTable.lines([["NODE"] + Self.figureHeads] + rows) + tables + damage).joined(separator: "\n")
  }

  private var nodes: String { TextTable.counted(Set(list.snapshots.map(\.node)).count, "node") }

  /// By name, the oldest first.
  private var groups: [[SnapshotInfo]] {
    Dictionary(grouping: list.snapshots, by: \.name).values.sorted {
      ($0[0].createdMilliseconds ?? 0, $0[0].name) < ($1[0].createdMilliseconds ?? 0, $1[0].name)
    }
  }

  private var damage: [String] {
    list.snapshots.compactMap { part in part.damage.map { "\(part.name) is damaged on \(part.node): \($0)" } }
  }

  private static let figureHeads = ["SIZE", "ON DISK", "CREATED", "EXPIRES"]

  private static func figures(of parts: [SnapshotInfo]) -> [String] {
    let size = parts.reduce(Int64(0)) { $0 + $1.sizeBytes }
    let exclusive = parts.reduce(Int64(0)) { $0 + $1.exclusiveBytes }
    let created = parts.compactMap(\.createdMilliseconds).min().map { TextTable.time($0) } ?? "?"
    let expires = parts.compactMap(\.expiresMilliseconds).min().map { TextTable.time($0) } ?? "never"
    return [RingText.size(size), RingText.size(exclusive), created, expires]
  }

  private static func tableNames(of parts: [SnapshotInfo]) -> [String] {
    Set(parts.flatMap(\.tables).map { "\($0.keyspace).\($0.table)" }).sorted()
  }
}
