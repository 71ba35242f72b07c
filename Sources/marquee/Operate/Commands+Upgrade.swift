// `marquee upgrade`: shows, holds and raises the cluster's feature level.

import Base
import World

extension Command {
  private static let noLevels = "is not the admin port of an upgraded node; choose one with --node"

  static var upgradeCommands: [Command] {
    [
      .remote(["upgrade", "status"], "Shows the cluster's feature level and what blocks the next one.") { arguments in
        describe(level: try read("/upgrade", arguments, missing: noLevels) { $0 })
      },
      .remote(
        ["upgrade", "hold"], "Holds the feature level, so that a rollback stays possible.",
        options: [
          OptionRule(
            name: "--hours", value: "N", help: "Hours from now, up to 8784; 0 ends the hold.", isRequired: true)
        ],
        notes:
          "The hold applies to the whole cluster, but is stored on the node that you ask. To shorten or end it, ask"
          + " the same node again."
      ) { arguments in
        let hours = try arguments.integer("--hours", in: 0...24 * 366, default: 0)
        return try changeLevel(.put, "hold", .object(["seconds": .integer(Int64(hours) * 3600)]), arguments)
      },
      .remote(
        ["upgrade", "finalize"], "Raises the feature level now, ignoring delays and holds.",
        notes: "Every node must be up and upgraded. A rollback to the previous release is not possible afterwards."
      ) { try changeLevel(.post, "finalize", nil, $0) },
    ]
  }

  private static func changeLevel(
    _ method: FetchMethod, _ action: String, _ body: JSON?, _ arguments: Arguments
  ) throws -> CommandResult {
    let client = try APIClient(arguments, scope: "operations", listener: .admin)
    let status = try RealLoop.run { world in
      let request = FetchRequest(
        method, client.url("/upgrade/\(action)"), headers: client.headers(world, type: "application/json"),
        body: .bytes(body?.utf8 ?? []))
      do { return try await client.send(request, "the feature level", world: world) } catch let failure
        as CommandFailure
        where failure.problem == "not-found"
      {
        throw CommandFailure("\(client.node) \(noLevels)")
      }
    }
    return describe(level: status)
  }

  private static func describe(level status: JSON) -> CommandResult {
    let level = status["level"]?.integer ?? 0
    let supported = status["supported_level"]?.integer ?? 0
    let wait = status["wait_seconds"]?.integer ?? 0
    let time = TextTable.duration(seconds: wait)
    let node = status["waiting_node"]?.string ?? ""
    let obstacles = status["obstacles"]?.array?.compactMap(\.string) ?? []
    guard level < supported else {
      var lines = ["The cluster is at feature level \(level), the newest that this release supports."]
      if wait > 0 {
        lines.append("A hold on \(node) keeps a newer release from raising it for \(time).")
      }
      return CommandResult(status, lines: lines)
    }
    var lines = ["The cluster is at feature level \(level). A rollback to the previous release is still possible."]
    if obstacles.isEmpty {
      lines.append("It rises to level \(supported) in \(time), or at once with marquee upgrade finalize.")
      if wait > 0 { lines.append("It waits for the start-up delay or the hold of \(node).") }
    } else {
      lines += ["Level \(supported) waits for:"] + obstacles.map { "  \($0)" }
      if wait > 0 { lines.append("  \(node) has a start-up delay or a hold for \(time)") }
    }
    return CommandResult(status, lines: lines)
  }
}
