// One datacenter in `marquee status --by machine`: a line for each rack, then the nodes that differ from their rack.

import CLI
import Node

struct MachineTable {
  private static let maxExceptions = 20

  /// The nodes of each rack.
  let machines: [[RingReport.Line]]
  /// In percent, by address.
  let ownership: [String: Double]

  var text: String {
    let rows = machines.map { nodes in
      let loads = nodes.compactMap(\.loadBytes)
      let share = Set(nodes.map(\.address)).reduce(0.0) { $0 + (ownership[$1] ?? 0) }
      return [
        Self.commonState(of: nodes) ?? "**", nodes[0].rack, "\(nodes.count(where: \.isUp))/\(nodes.count)",
        RingText.size(loads.isEmpty ? nil : loads.reduce(0, &+)), RingText.percent(share),
      ]
    }
    var lines = TextTable.lines([["--", "Machine (rack)", "Nodes up", "Load", "Owns"]] + rows)
    let exceptions = machines.filter { Self.commonState(of: $0) == nil }.joined().filter { $0.code != "UN" }
    if !exceptions.isEmpty {
      let rows = exceptions.prefix(Self.maxExceptions).map { [$0.code, $0.address, $0.hostID, $0.rack] }
      lines += ["", "** Its nodes differ. These are not UN:"] + TextTable.lines(rows)
      let hidden = exceptions.count - rows.count
      if hidden > 0 { lines.append("and \(hidden) more; see marquee status --by node") }
    }
    return lines.map { $0 + "\n" }.joined()
  }

  private static func commonState(of nodes: [RingReport.Line]) -> String? {
    nodes.allSatisfy { $0.code == nodes[0].code } ? nodes[0].code : nil
  }
}

extension RingReport.Line {
  /// As nodetool has it, such as `UN` for up and normal.
  var code: String { (isUp ? "U" : "D") + state.rawValue.prefix(1).uppercased() }
}
