// `marquee repair` and `marquee compact`.

import CLI
import Connect
import Node
import Web

extension Command {
  public static var repairCommands: [Command] {
    let names = "Without KEYSPACE it covers all tables. As in CQL, names are case-insensitive unless in double quotes."
    return [
      RepairRoutes.start.command(
        "the repair", summary: "Compares the replicas of every range and sends them the rows they lack.",
        notes:
          "One run repairs the whole cluster, driven by the node that you ask. Nodes also repair automatically."
          + " \(names) With a replica down, the live ones are still reconciled, but the range counts as not repaired."
          + " Exits with 1 if a range was not repaired, and with 2 for an unknown name."
          + " After Ctrl-C the repair goes on.",
        repair),
      CompactionRoutes.start.command(
        "the compaction", summary: "Removes dead data from one node's disk now.",
        notes:
          "Only the node that you ask is compacted. Nodes also compact automatically. \(names) A tombstone is purged"
          + " only after a repair that began at least gc_grace_seconds after it was written. Exits with 1 if some data"
          + " was not compacted. After Ctrl-C the compaction goes on.",
        compact),
    ]
  }

  private static func repair(_ given: OperationArguments<RepairRequest, RepairProgress>) throws -> CommandResult {
    var request = given.input
    request.selection = try tableSelection(given.arguments.words)
    return try JobWatch<RepairReport>.run(request, given.arguments).result(isDryRun: request.isDryRun)
  }

  private static func compact(_ given: OperationArguments<CompactionRequest, CompactionProgress>) throws
    -> CommandResult
  {
    var request = given.input
    request.selection = try tableSelection(given.arguments.words)
    let report = try JobWatch<CompactionReport>.run(request, given.arguments)
    for omission in report.omissions { Console.complain("compact: \(omission)") }
    return report.result
  }

  /// The exact names for `KEYSPACE`, `KEYSPACE TABLE` or `KEYSPACE.TABLE`.
  static func exactNames(_ words: [String]) throws(UsageFailure) -> [String] {
    let names = words.flatMap { $0.split(separator: ".", omittingEmptySubsequences: false) }.map { name -> String in
      let isQuoted = name.count >= 2 && name.hasPrefix("\"") && name.hasSuffix("\"")
      return isQuoted ? String(name.dropFirst().dropLast()) : name.lowercased()
    }
    guard names.count <= 2, !names.contains("") else {
      throw UsageFailure(message: "expected KEYSPACE or KEYSPACE TABLE, not \"\(words.joined(separator: " "))\"")
    }
    return names
  }

  static func tableSelection(_ words: [String]) throws(UsageFailure) -> TableSelection {
    let names = try exactNames(words)
    return TableSelection(keyspaceName: names.first, tableName: names.dropFirst().first)
  }
}
