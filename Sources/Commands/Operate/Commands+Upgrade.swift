// `marquee upgrade`: shows, holds and raises the cluster's feature level.

import Base
import CLI
import Connect
import LocalSystem
import Node
import Web

extension Command {
  private static let what = "the feature level"
  private static let noLevels = "is not the admin port of an upgraded node; choose one with --node"

  public static var upgradeCommands: [Command] {
    [
      UpgradeRoutes.status.command(what, summary: "Shows the cluster's feature level and what blocks the next one.") {
        describe(level: try $0.call.read($0.arguments, missing: noLevels).json)
      },
      .remote(
        ["upgrade", "check"], "Says whether a whole machine can be stopped now without losing a quorum.",
        positions: ["[MACHINE]"],
        notes:
          "MACHINE is a rack from `marquee status`, or the address of one of its nodes. Exits with 1 if stopping it is"
          + " not safe. Without MACHINE, lists all machines."
      ) { arguments in
        let check = RestartCheck(report: try AdminRoutes.machines.call().read(arguments, missing: noLevels).value)
        return try arguments.words.first.map(check.verdict(on:)) ?? check.overview
      },
      .remote(
        UpgradeRoutes.hold.declaration.command, "Holds the feature level, so that a rollback stays possible.",
        options: [
          OptionRule(
            name: "--hours", value: "N", help: "Whole hours from now, up to 8784; 0 ends the hold.", isRequired: true)
        ],
        notes:
          "The hold applies to the whole cluster, but is stored on the node that you ask. To shorten or end it, ask"
          + " the same node again."
      ) { arguments in
        let hours = try arguments.integer("--hours", in: 0...24 * 366, default: 0)
        let call = UpgradeRoutes.hold.call(input: HoldRequest(seconds: Int64(hours) * 3600))
        return describe(level: try call.send(what, arguments).json)
      },
      UpgradeRoutes.finalize.command(
        what, summary: "Raises the feature level now, ignoring delays and holds.",
        notes: "Every node must be up and upgraded. A rollback to the previous release is not possible afterwards."
      ) { describe(level: try $0.send().json) },
    ]
  }

  private static func describe(level json: JSON) -> CommandResult {
    let status = UpgradeStatus(response: json)
    let time = TextTable.duration(seconds: status.waitSeconds)
    guard status.level < status.supportedLevel else {
      var lines = ["The cluster is at feature level \(status.level), the newest that this release supports."]
      if status.supportedLevel < FeatureLevel.newest.number {
        lines = ["The cluster is at feature level \(status.level). This node has not been upgraded yet."]
      }
      if status.waitSeconds > 0 {
        lines.append("A hold on \(status.waitingNode) keeps a newer release from raising it for \(time).")
      }
      return CommandResult(json, lines: lines)
    }
    guard status.level >= FeatureLevel.oldest.number else {
      let first = "The cluster is at feature level \(status.level), and upgraded nodes do not serve yet:"
      return CommandResult(
        json, lines: ["\(first) \(FeatureLevel.fullStopRemedy)."] + status.obstacles.map { "  \($0)" })
    }
    var lines = [
      "The cluster is at feature level \(status.level). A rollback to the previous release is still possible."
    ]
    if status.obstacles.isEmpty {
      lines.append("It rises to level \(status.supportedLevel) in \(time), or at once with marquee upgrade finalize.")
      if status.waitSeconds > 0 {
        lines.append("It waits for the start-up delay or the hold of \(status.waitingNode).")
      }
    } else {
      lines += ["Level \(status.supportedLevel) waits for:"] + status.obstacles.map { "  \($0)" }
      if status.waitSeconds > 0 { lines.append("  \(status.waitingNode) has a start-up delay or a hold for \(time)") }
    }
    return CommandResult(json, lines: lines)
  }
}
