// `marquee snapshot`: takes, lists, clears and restores the nodes' local snapshots.

import Base
import CLI
import Connect
import LocalSystem
import Node
import Web
import World

extension Command {
  public static var snapshotCommands: [Command] {
    let local = OptionRule(name: "--local", help: "Only the node that you ask, instead of every node.")
    return [
      .remote(
        ["snapshot", "take"], "Takes a snapshot of the data on every node.", positions: ["[KEYSPACE]", "[TABLE]"],
        options: [
          OptionRule(name: "--name", value: "NAME", help: "The default is the time in milliseconds since 1970."),
          OptionRule(
            name: "--ttl", value: "DURATION", help: "Removes it after this time, such as 90s, 30m, 12h or 7d."),
          local,
        ],
        notes:
          "A snapshot is made of hard links on the node's own disk, so it is no backup. Without KEYSPACE it covers all"
          + " tables. Exits with 1 if a node has not taken it.",
        takeSnapshot),
      .remote(
        ["snapshot", "list"], "Lists the snapshots and their disk use.", positions: ["[NAME]"], options: [local],
        notes:
          "With NAME it also lists that snapshot's tables. ON DISK counts the files that live data no longer shares."
          + " Exits with 1 if a node did not answer.",
        listSnapshots),
      .remote(
        ["snapshot", "clear"], "Removes a snapshot from every node.", positions: ["[NAME]"],
        options: [OptionRule(name: "--all", help: "Removes all snapshots, including automatic ones."), local],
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

  private static func takeSnapshot(_ arguments: Arguments) throws -> CommandResult {
    var request = SnapshotRequest.blank
    request.isLocal = arguments.has("--local")
    if !arguments.words.isEmpty { request.tables = [try tableSelection(arguments.words)] }
    request.name = arguments.text("--name")
    request.timeToLiveSeconds = try arguments.text("--ttl").map(seconds(ttl:))
    let report = try askSnapshots(.post, "/snapshots", request, arguments)
    return report.result(report.taken)
  }

  private static func listSnapshots(_ arguments: Arguments) throws -> CommandResult {
    var report = try askSnapshots(.get, "/snapshots" + localQuery(arguments), nil, arguments)
    guard let name = arguments.words.first else { return report.result(report.overview) }
    report.keep(only: name)
    guard !report.list.snapshots.isEmpty || !report.list.failures.isEmpty else {
      throw CommandFailure("there is no snapshot \(name); see the names with `marquee snapshot list`", status: 2)
    }
    return report.result(report.details)
  }

  private static func clearSnapshots(_ arguments: Arguments) throws -> CommandResult {
    let name = arguments.words.first
    guard arguments.has("--all") == (name == nil), name != "" else {
      throw UsageFailure(message: "give either a snapshot's NAME or --all")
    }
    // An HTTP client would resolve such a path to another route.
    guard name?.hasPrefix(".") != true else { throw UsageFailure(message: "no snapshot's name begins with a dot") }
    let path = name.map { "/snapshots/\(inPath($0))" } ?? "/snapshots"
    let report = try askSnapshots(.delete, path + localQuery(arguments), nil, arguments)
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

  private static func localQuery(_ arguments: Arguments) -> String { arguments.has("--local") ? "?local=true" : "" }

  private static func seconds(ttl text: String) throws(UsageFailure) -> Int64 {
    let units: [Character: Int64] = ["s": 1, "m": 60, "h": 3_600, "d": 86_400]
    guard let unit = text.last.flatMap({ units[$0] }), let count = Int32(text.dropLast()), count > 0 else {
      throw UsageFailure(message: "--ttl needs a duration such as 90s, 30m, 12h or 7d, not \"\(text)\"")
    }
    return Int64(count) * unit
  }

  private static func askSnapshots(
    _ method: FetchMethod, _ path: String, _ body: SnapshotRequest?, _ arguments: Arguments
  ) throws -> SnapshotReport {
    let client = try APIClient(arguments, scope: "operations", listener: .admin)
    let json = try RealLoop.run { world in
      let request = FetchRequest(
        method, client.url(path), headers: client.headers(world, type: body == nil ? nil : "application/json"),
        body: .request(body), timeout: .seconds(60))
      return try await client.send(request, "the snapshot", world: world)
    }
    guard json["snapshots"] != nil else {
      throw CommandFailure("\(client.node) returned an invalid response; check that this is a node's admin listener")
    }
    return SnapshotReport(list: SnapshotList(response: json))
  }
}
