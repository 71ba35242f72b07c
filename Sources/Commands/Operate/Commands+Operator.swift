// What operators ask of a node's admin endpoint: `marquee status` and `marquee ring`, laid out as nodetool does, and
// `marquee decommission` and `marquee removenode`, which wait until the node has left.

import Backup
import Base
import CLI
import Canary
import Connect
import LocalSystem
import Node
import Web
import World

extension Command {
  public static let trialDeparture = OptionRule(
    name: "--dry-run",
    help: "Checks whether it is possible and shows the resulting ownership, without changing anything.")

  private static let force = OptionRule(
    name: "--force", help: "Proceeds even if too few replicas remain. Data that only these nodes stored is lost.")

  public static var operatorCommands: [Command] {
    [
      .remote(
        ["status"], "Shows each node's state, load and ownership, like nodetool status.",
        options: [
          OptionRule(
            name: "--by", value: "UNIT", help: "A line for each node or machine (default: machine above 100 nodes).")
        ], status),
      AdminRoutes.ring.command("the ring", summary: "Shows the token ring, like nodetool ring.") {
        try show($0.arguments, \.ring)
      },
      AdminRoutes.security.command(
        "the review", summary: "Reviews a node's configuration for risks and suggests fixes.",
        options: [OptionRule(name: "--security", help: "Runs the security review, which is also the default.")],
        notes:
          "GOOD needs no action. LOOK depends on your network or setup. OPEN means that an unauthenticated client"
          + " can get in, and makes the exit status 1.",
        review),
      .remote(
        ["canary"], "Shows the results of a node's self-probes and their error budgets.",
        notes: "Exits with 1 if a probe is failing or has exceeded its error budget.", canary),
      NodeOperations.upgradeSchema.command(
        "the schema", summary: "Creates the services' keyspace and tables, or upgrades them.",
        options: [OptionRule(name: "--dry-run", help: "Prints the statements without running them.")],
        notes:
          "The schema is that of the release that the node runs. Once the keyspace exists, the cluster adds missing"
          + " tables and columns automatically; this command also resets the tables' options.",
        applySchema),
      .remote(
        ["decommission"], "Removes a live node: it streams its data to the others and stops.",
        options: [trialDeparture],
        notes:
          "The node named by --node is the one that leaves. It serves clients until its rows and media have been"
          + " copied. Its data directory is not deleted."
      ) { try Departure($0).decommission() },
      .remote(
        ["removenode"], "Removes a dead node: its data is streamed from the other replicas.", positions: ["NODE"],
        options: [trialDeparture, force],
        notes:
          "NODE is a host ID, IP address, rack (a machine) or datacenter from `marquee status`, or a comma-separated"
          + " list of them. Use --force after losing a datacenter or most disks at once, and name every lost node."
      ) { arguments in
        try Departure(arguments).remove(
          arguments.words[0].split(separator: ",").map(String.init), isForced: arguments.has(force.name))
      },
    ]
  }

  /// An external store may take a second for each table.
  public static let schemaTimeout = Duration.seconds(600)

  private static func applySchema(_ given: OperationArguments<NoContent, SchemaChanges>) throws -> CommandResult {
    let call = given.arguments.has("--dry-run") ? AdminRoutes.missingSchema.call() : given.call
    let answer = try call.allowing(schemaTimeout).send("the schema", given.arguments)
    let changes = answer.value
    let statements = changes.statements.map { "\($0);" }
    guard changes.obstacles.isEmpty else {
      Console.complain("schema apply: cannot apply the schema: \(changes.obstacles.joined(separator: "; "))")
      return CommandResult(answer.json, lines: statements, status: 1)
    }
    return CommandResult(answer.json, lines: statements.isEmpty ? ["-- the schema is up to date"] : statements)
  }

  private static func status(_ arguments: Arguments) throws -> CommandResult {
    let grouping = try arguments.text("--by").map { unit in
      guard let grouping = RingText.Grouping(rawValue: unit) else {
        throw UsageFailure(message: "--by takes node or machine")
      }
      return grouping
    }
    var result = try show(arguments) { grouping.map($0.status(by:)) ?? $0.status }
    // The services' routes wait for their tables, and the ring must be shown meanwhile.
    guard let json = try? BackupService.showStatus.call().read(arguments).json else { return result }
    let text = BackupStatus(response: json).text
    guard !text.isEmpty else { return result }
    result.json = result.json.adding([JSON.Member("backup", json)])
    while result.text.hasSuffix("\n") { result.text.removeLast() }
    result.text += "\n\n" + text
    return result
  }

  private static func show(_ arguments: Arguments, _ text: (RingText) -> String) throws -> CommandResult {
    let ring = RingText(report: try AdminRoutes.ring.call().read(arguments).value)
    return CommandResult(ring.json, text(ring))
  }

  private static func review(_ given: OperationArguments<NoContent, SecurityReview>) throws -> CommandResult {
    let review = try given.call.read(given.arguments)
    let findings = review.value.findings
    var text = ""
    for finding in findings {
      let state = finding.state.rawValue.uppercased()
      let head = state + String(repeating: " ", count: 6 - state.count)
      text += TextTable.wrapped(head, "\(finding.subject): \(finding.text)")
      if !finding.remedy.isEmpty { text += TextTable.wrapped("      ", finding.remedy) }
    }
    return CommandResult(
      review.json, text, status: findings.contains { $0.state == .open || $0.state == .fail } ? 1 : 0)
  }

  private static func canary(_ arguments: Arguments) throws -> CommandResult {
    let report = try CanaryService.showReport.call()
      .read(arguments, missing: "has no canary: set canary: true in its configuration").json
    let canary = CanaryReport(response: report)
    let probes = canary.probes
    let rows = probes.map { [$0.name, "\($0.count)", "\($0.failures)", "\($0.budgetLeft)", $0.state] }
    let table = TextTable.lines([["Probe", "Made", "Failed", "Budget left", "Now"]] + rows)
    let isFailing = probes.contains { $0.state.hasPrefix("fails") }
    let isOverBudget = probes.contains { $0.budgetLeft < 0 }
    return CommandResult(
      report, lines: [canary.objective] + table, status: isFailing || isOverBudget ? 1 : 0)
  }
}
