// `marquee drill`: one node is killed or paused on purpose, under the simulator's clients and checkers.

import Base
import CLI
import Configure
import LocalSystem
import Serve
import Workloads

extension Command {
  public static var drillCommand: Command {
    .reporting(
      ["drill"], "Kills or pauses one node under load and reports what clients saw.", positions: ["[N]"],
      options: [
        OptionRule(name: "--pause", help: "Pauses the node (SIGSTOP) instead of killing it (SIGKILL)."),
        OptionRule(name: "--seconds", value: "S", help: "How long the node stays down (default: 5)."), directory,
      ],
      notes:
        "N is a node of `marquee cluster` (default: the last). The drill refuses to run if the cluster is unhealthy"
        + " or a keyspace has fewer than three replicas. The node is always brought back, even after Ctrl-C. Exits"
        + " with 1 if a check fails, and with 2 if it refuses to run.",
      drill)
  }

  private static func drill(_ arguments: Arguments) throws -> CommandResult {
    let layout = ClusterLayout(directory: Files.absolute(arguments.text("--directory") ?? ".marquee"))
    let seconds = try arguments.integer("--seconds", in: 1...600, default: 5)
    let nodes = try layout.nodes.map {
      Drill.Member(
        number: $0, process: layout.process($0), configuration: try ConfigurationReader.load(layout.configuration($0)))
    }
    guard nodes.count >= 3 else {
      throw Drill.refusal("a drill needs three nodes, and \(layout.directory) has \(nodes.count)")
    }
    let named = arguments.words.first
    guard let victim = nodes.lastIndex(where: { named == nil || named == "\($0.number)" }) else {
      throw UsageFailure(message: "N must be one of \(layout.nodes), not \(named ?? "")")
    }
    guard let lock = try FileLock(free: "\(layout.directory)/drill.lock") else {
      throw Drill.refusal("another drill is running")
    }
    defer { lock.release() }
    let fault = Drill.Fault(victim: victim, isPause: arguments.has("--pause"), seconds: seconds)
    var isInterrupted = false
    let interrupt = { isInterrupted = true }
    return try RealLoop.run(onSignal: interrupt) { world in
      let report = try await Drill(nodes, fault, world: world, isInterrupted: { isInterrupted }).run()
      return CommandResult(report.json, report.text, status: report.hasHeld ? 0 : 1)
    }
  }
}

/// What a drill has found.
struct DrillReport {
  private static let maxShown = 5

  var clients: WorkloadCounters
  /// By the number of each node that stayed.
  var hintsKept: [(node: Int, count: Int)]
  var problems: [String]

  var hasHeld: Bool { problems.isEmpty && clients.failed == 0 && clients.acknowledgedWrites > 0 }

  var json: JSON {
    let errors = clients.errors.sorted { $0.key < $1.key }.map {
      JSON.object(["error": .string($0.key), "count": .integer(Int64($0.value))])
    }
    return .object([
      "passed": .bool(hasHeld), "operations": .integer(Int64(clients.operations)),
      "acknowledged_writes": .integer(Int64(clients.acknowledgedWrites)),
      "unanswered_attempts": .integer(Int64(clients.unknown)), "errors": .array(errors),
      "failed_after_retry": .integer(Int64(clients.failed)),
      "slowest_ms": .integer(Int64(clients.slowestNanoseconds / 1_000_000)),
      "hints_stored": .array(hintsKept.map { .object(["node": .count($0.node), "count": .count($0.count)]) }),
      "violations": .strings(problems),
    ])
  }

  var text: String {
    let refusals = clients.errors.sorted { $0.key < $1.key }.map { ", \($0.value) answered \($0.key)" }.joined()
    let rows = [
      [
        "operations",
        "\(clients.operations), with \(clients.acknowledgedWrites) acknowledged writes",
      ],
      ["failed attempts", "\(clients.unknown) unanswered\(refusals)"],
      ["failed after retry", "\(clients.failed)"],
      ["slowest, with retries", "\(clients.slowestNanoseconds / 1_000_000) ms"],
    ]
    var lines = ["", "What clients saw"] + TextTable.lines(rows).map { "  \($0)" } + [""]
    lines.append("Hints stored: " + hintsKept.map { "\($0.count) by node \($0.node)" }.joined(separator: ", "))
    lines += problems.prefix(Self.maxShown).map { "BROKEN: \($0)" }
    if problems.count > Self.maxShown { lines.append("and \(problems.count - Self.maxShown) more") }
    lines.append(
      hasHeld
        ? "Passed: no operation failed after retry, and nothing acknowledged was lost."
        : "Failed: \(clients.failed) operations failed after retry, \(problems.count) guarantees were violated.")
    return lines.map { $0 + "\n" }.joined()
  }
}
