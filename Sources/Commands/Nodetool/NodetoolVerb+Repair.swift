// `nodetool repair`: one repair of all ranges for each keyspace or named table, reported in Cassandra's words.

import Base
import CLI
import Data
import LocalSystem
import Node
import Operate
import World

extension NodetoolVerb {
  private static let preview = NodetoolOption("-prv --preview -vd --validate", "Only counts the rows that differ.")

  static var repairVerb: NodetoolVerb {
    let whole = "A repair covers all ranges and replicas; omit the option."
    return onTables(
      "repair", "Repairs all ranges on all their replicas.",
      options: [
        preview, NodetoolOption("-pr --partitioner-range", "Accepted, but all ranges are repaired."),
        .ignored("-full --full -seq --sequential -dcpar --dc-parallel -force --force -tr --trace"),
        .ignored("-os --optimise-streams -skip-paxos --skip-paxos -iuk --ignore-unreplicated-keyspaces"),
        .ignored("-j --job-threads", value: "N"),
        .unsupported("-st --start-token -et --end-token -dc --in-dc -local --in-local-dc", whole),
        .unsupported("-hosts --in-hosts -pl --pull -paxos-only --paxos-only", whole),
      ], run: repair)
  }

  private static func repair(_ invocation: NodetoolInvocation) throws -> [String] {
    let target = try NodetoolTarget(invocation)
    let everything = target.node.keyspaces.filter { !$0.tables.isEmpty }.map { [$0.name] }
    let selections = try (invocation.words.isEmpty ? everything : [invocation.words]).flatMap(target.selections)
    for (index, selection) in selections.enumerated() {
      try NodetoolRepair(number: index + 1, selection: selection, isPreview: invocation.has(preview)).run(target)
    }
    return []
  }
}

private struct NodetoolRepair {
  /// Counts the repairs of one command line.
  var number: Int
  var selection: TableSelection
  var isPreview: Bool

  func run(_ target: NodetoolTarget) throws {
    let began = try Self.now()
    var body = RepairRequest.blank
    body.selection = selection
    body.isDryRun = isPreview
    let report = try JobWatch<RepairReport>.run(body, target.arguments) { Self.say(opening($0.job), at: began) }
    let ended = try Self.now()
    let job = report.job
    if let failure = job.failures.first {
      Self.say("Repair command #\(number) finished with error", at: ended)
      throw CommandFailure(
        "Repair job has failed with the error message: \(report.remainder); \(failure.table): \(failure.why)")
    }
    if isPreview {
      let differing = "\(TextTable.counted(job.rowsDiffering, "row")) out of sync"
      Self.say(job.rowsDiffering == 0 ? "Previewed data was in sync" : "Preview complete: \(differing)", at: ended)
    }
    Self.say(isPreview ? "Repair preview completed successfully" : "Repair completed successfully", at: ended)
    Self.say("Repair command #\(number) finished in \(TextTable.counted((ended - began) / 1000, "second"))", at: ended)
  }

  /// The options are those that Marquee uses, whatever was asked for.
  private func opening(_ job: RepairProgress) -> String {
    "Starting repair command #\(number) (\(job.id)), repairing keyspace \(selection.keyspaceName ?? "") with"
      + " repair options (parallelism: parallel, primary range: false, incremental: false, job threads: 1,"
      + " ColumnFamilies: [\(selection.tableName ?? "")], dataCenters: [], hosts: [], previewKind:"
      + " \(isPreview ? "ALL" : "NONE"), # of ranges: \(job.ranges), pull repair: false, force repair: false, optimise"
      + " streams: false, ignore unreplicated keyspaces: false, repairPaxos: \(!isPreview), paxosOnly: false)"
  }

  /// Milliseconds since 1970.
  private static func now() throws -> Int64 { try RealLoop.run { $0.clock.wallMicroseconds / 1000 } }

  private static func say(_ text: String, at milliseconds: Int64) {
    let time = CivilTime.timestampText(milliseconds: milliseconds).dropLast().replacing(".", with: ",")
    Console.line("[\(time)] \(text)")
  }
}
