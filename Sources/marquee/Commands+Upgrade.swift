// `marquee upgrade`: shows, holds and raises the cluster's feature level.

import Base
import World

extension Command {
  private static let noLevels = "is not the admin port of an upgraded node: name one with --node"

  static var upgradeCommands: [Command] {
    [
      Command(
        words: ["upgrade", "status"], summary: "the cluster's feature level, and what keeps it from rising",
        options: [admin, secretFile],
        run: { arguments in
          showLevel(try read("/upgrade", arguments, missing: noLevels) { $0 })
        }),
      Command(
        words: ["upgrade", "hold"], summary: "keeps the feature level, so that the previous release can be put back",
        options: [
          OptionRule(
            name: "--hours", value: "N", help: "whole hours from now, up to 8784; 0 ends the hold", isRequired: true),
          admin, secretFile,
        ],
        notes: "The node that is asked stores the hold, and it applies to the whole cluster. To shorten or end it, ask"
          + " the same node again.",
        run: { arguments in
          let hours = try arguments.integer("--hours", in: 0...24 * 366, default: 0)
          return try changeLevel(.put, "hold", .object(["seconds": .integer(Int64(hours) * 3600)]), arguments)
        }),
      Command(
        words: ["upgrade", "finalize"], summary: "raises the feature level now, without waiting for delays and holds",
        options: [admin, secretFile],
        notes: "Every node must be up and upgraded. The previous release cannot be put back afterwards.",
        run: { try changeLevel(.post, "finalize", nil, $0) }),
    ]
  }

  private static func changeLevel(
    _ method: FetchMethod, _ action: String, _ body: JSON?, _ arguments: Arguments
  ) throws -> Int32 {
    let client = try APIClient(arguments, scope: "operations", port: 10_000)
    let status = try RealLoop.run { world in
      let request = FetchRequest(
        method, "http://\(client.node)/upgrade/\(action)", headers: client.headers(world, type: "application/json"),
        body: .bytes(body?.utf8 ?? []))
      do { return try await client.send(request, "the request", world: world) } catch let failure as CommandFailure
        where failure.problem == "not-found"
      {
        throw CommandFailure("\(client.node) \(noLevels)")
      }
    }
    return showLevel(status)
  }

  private static func showLevel(_ status: JSON) -> Int32 {
    let level = status["level"]?.integer ?? 0
    let supported = status["supported_level"]?.integer ?? 0
    let wait = status["wait_seconds"]?.integer ?? 0
    let node = status["waiting_node"]?.string ?? ""
    let obstacles = status["obstacles"]?.array?.compactMap(\.string) ?? []
    guard level < supported else {
      print("The cluster is at feature level \(level), the newest that this release supports.")
      if wait > 0 { print("A hold on \(node) keeps a newer release from raising it for \(timeText(seconds: wait)).") }
      return 0
    }
    print("The cluster is at feature level \(level). The previous release can still be put back.")
    if obstacles.isEmpty {
      print("It rises to level \(supported) in \(timeText(seconds: wait)), or at once with marquee upgrade finalize.")
      if wait > 0 { print("It waits for the start-up delay or the hold of \(node).") }
      return 0
    }
    print("Level \(supported) waits for:")
    for obstacle in obstacles { print("  \(obstacle)") }
    if wait > 0 { print("  \(node) has a start-up delay or a hold for \(timeText(seconds: wait))") }
    return 0
  }

  private static func timeText(seconds: Int64) -> String {
    if seconds < 120 { return "\(seconds) s" }
    let minutes = (seconds + 30) / 60
    return minutes < 120 ? "\(minutes) min" : "\(minutes / 60) h \(minutes % 60) min"
  }
}
