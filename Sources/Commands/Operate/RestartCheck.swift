// `marquee upgrade check`: says which machines can be stopped now.

import Base
import CLI
import LocalSystem
import Node
import Web

struct RestartCheck {
  let report: MachineReport

  var overview: CommandResult {
    let rows = report.machines.map { machine in
      [
        machine.datacenter, machine.rack, "\(machine.nodesUp)/\(machine.addresses.count)",
        machine.supportedLevel.map { "\($0)" } ?? "?", machine.obstacles.isEmpty ? "yes" : "no",
      ]
    }
    let table = TextTable.lines([["Datacenter", "Machine (rack)", "Nodes up", "Level", "Safe to stop"]] + rows)
    let reasons = Set(report.machines.flatMap(\.obstacles)).sorted().map { TextTable.wrapped("Not safe: ", $0) }
    let advice = "Stop one machine at a time, and check again before the next."
    return CommandResult(report.json, lines: table + ["", reasons.joined() + advice])
  }

  /// - Parameter name: a rack, or the address of one of its nodes.
  func verdict(on name: String) throws(CommandFailure) -> CommandResult {
    let found = report.machines.filter { machine in
      machine.rack == name || machine.addresses.contains { InternetAddress.areSame($0, name) }
    }
    guard let machine = found.first else {
      throw CommandFailure("the cluster has no machine \(name); see `marquee upgrade check`")
    }
    guard found.count == 1 else {
      throw CommandFailure("several machines are called \(name); give the address of one of its nodes")
    }
    let json = machine.json.adding([JSON.Member("can_stop", .bool(machine.obstacles.isEmpty))])
    guard machine.obstacles.isEmpty else {
      let reasons = machine.obstacles.map { TextTable.wrapped("  ", $0) }.joined()
      return CommandResult(json, "Do not stop \(machine.rack) now:\n\(reasons)", status: 1)
    }
    return CommandResult(json, "\(machine.rack) can be stopped now: every range keeps its quorum.")
  }
}
