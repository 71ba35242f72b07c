// `marquee snapshot`: takes, lists, clears and restores the nodes' local snapshots.

import Base
import CLI
import Connect
import LocalSystem
import Node
import Web

extension Command {
  public static var snapshotCommands: [Command] {
    [
      SnapshotRoutes.take.command(
        "the snapshot", summary: "Takes a snapshot of the data on every node.", positions: ["[KEYSPACE]", "[TABLE]"],
        options: [
          OptionRule(name: "--ttl", value: "DURATION", help: "Removes it after this time, such as 90s, 30m, 12h or 7d.")
        ],
        notes:
          "A snapshot is made of hard links on the node's own disk, so it is no backup. Without KEYSPACE it covers all"
          + " tables. Exits with 1 if a node has not taken it.",
        takeSnapshot),
      SnapshotRoutes.list.command(
        "the snapshot", summary: "Lists the snapshots and their disk use.", positions: ["[NAME]"],
        notes:
          "With NAME it also lists that snapshot's tables. ON DISK counts the files that live data no longer shares."
          + " Exits with 1 if a node did not answer.",
        listSnapshots),
      SnapshotRoutes.clearAll.command(
        "the snapshot", summary: "Removes a snapshot from every node.", positions: ["[NAME]"],
        options: [OptionRule(name: "--all", help: "Removes all snapshots, including automatic ones.")],
        notes: "Exits with 1 if a node has not removed it.", clearSnapshots),
      .remote(
        ["snapshot", "restore"], "Copies a table from a snapshot into a new table, or into the table itself.",
        positions: ["NAME", "KEYSPACE.TABLE"],
        options: [
          OptionRule(name: "--as", value: "[KEYSPACE.]TABLE", help: "The new table. The default is the old name."),
          OptionRule(name: "--merge", help: "Adds the rows to the table itself. Newer writes and deletions win."),
          OptionRule(name: "--allow-partial", help: "Goes on if some token ranges are in no reachable snapshot."),
        ],
        notes:
          "It merges the snapshots of all nodes, keeps write times and TTLs, and overwrites nothing. If it"
          + " is interrupted, run it again. Exits with 1 if ranges are missing. After Ctrl-C the restore goes on.",
        restoreSnapshot),
    ]
  }

  private static func takeSnapshot(_ given: OperationArguments<SnapshotRequest, SnapshotList>) throws -> CommandResult {
    let arguments = given.arguments
    var request = given.input
    if !arguments.words.isEmpty { request.tables = [try tableSelection(arguments.words)] }
    request.timeToLiveSeconds = try arguments.text("--ttl").map { try seconds(in: $0, option: "--ttl") }
    let report = try askSnapshots(SnapshotRoutes.take.call(input: request), arguments)
    return report.result(report.taken)
  }

  private static func listSnapshots(_ given: OperationArguments<NoContent, SnapshotList>) throws -> CommandResult {
    var report = try askSnapshots(given.call, given.arguments)
    guard let name = given.arguments.words.first else { return report.result(report.overview) }
    report.keep(only: name)
    guard !report.list.snapshots.isEmpty || !report.list.failures.isEmpty else {
      throw CommandFailure("there is no snapshot \(name); see the names with `marquee snapshot list`", status: 2)
    }
    return report.result(report.details)
  }

  private static func clearSnapshots(_ given: OperationArguments<NoContent, SnapshotList>) throws -> CommandResult {
    let arguments = given.arguments
    let name = arguments.words.first
    guard arguments.has("--all") == (name == nil), name != "" else {
      throw UsageFailure(message: "give either a snapshot's NAME or --all")
    }
    guard name?.hasPrefix(".") != true else { throw UsageFailure(message: "no snapshot's name begins with a dot") }
    let call = name.map { SnapshotRoutes.clear.call($0, query: given.call.query) } ?? given.call
    let report = try askSnapshots(call, arguments)
    return report.result(report.cleared)
  }

  private static func restoreSnapshot(_ arguments: Arguments) throws -> CommandResult {
    let source = try tableSelection([arguments.words[1]])
    guard let keyspace = source.keyspaceName, let table = source.tableName else {
      throw UsageFailure(message: "expected KEYSPACE.TABLE, not \"\(arguments.words[1])\"")
    }
    var request = SnapshotRestoreRequest.blank
    request.name = arguments.words[0]
    request.keyspace = keyspace
    request.table = table
    request.allowsPartial = arguments.has("--allow-partial")
    if arguments.has("--merge") { request.merges = true }
    if let target = arguments.text("--as") {
      let names = try exactNames([target])
      request.newKeyspace = names.dropLast().last
      request.newTable = names.last
    }
    let report = try JobWatch<SnapshotRestoreReport>.run(request, arguments)
    for complaint in report.complaints { Console.complain("snapshot restore: \(complaint)") }
    return report.result
  }

  /// Reads a duration such as `12h`.
  public static func seconds(in text: String, option: String) throws(UsageFailure) -> Int64 {
    let units: [Character: Int64] = ["s": 1, "m": 60, "h": 3_600, "d": 86_400]
    guard let unit = text.last.flatMap({ units[$0] }), let count = Int32(text.dropLast()), count > 0 else {
      throw UsageFailure(message: "\(option) needs a duration such as 90s, 30m, 12h or 7d, not \"\(text)\"")
    }
    return Int64(count) * unit
  }

  private static func askSnapshots(_ call: OperationCall<some APIObject, SnapshotList>, _ arguments: Arguments) throws
    -> SnapshotReport
  {
    SnapshotReport(list: try call.allowing(.seconds(60)).send("the snapshot", arguments).value)
  }
}
