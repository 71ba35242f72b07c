// The layouts of `nodetool status`, `ring` and `describecluster`.

import Node

struct NodetoolRing {
  private static let ownershipNote =
    "Note: Non-system keyspaces don't have the same replication settings, effective ownership information is"
    + " meaningless"

  var ring: RingReport
  var node: NodeReport
  /// Whose replicas count as ownership; nil if the keyspaces differ.
  var keyspace: NodeReport.KeyspaceLine?
  var showsPorts = false
  /// Gives the name to print for an IP address.
  var name: (String) -> String = { $0 }

  /// The keyspace that stands for all when none is named.
  static func commonKeyspace(of node: NodeReport) -> NodeReport.KeyspaceLine? {
    let own = node.keyspaces.filter { $0.name != "system_traces" }
    guard let first = own.first else { return node.keyspaces.first }
    return own.allSatisfy { $0.strategy == first.strategy && $0.factors == first.factors } ? first : nil
  }

  func address(of line: RingReport.Line) -> String { showsPorts ? addressAndPort(of: line) : name(line.address) }

  private func addressAndPort(of line: RingReport.Line) -> String {
    let host = name(line.address)
    return "\(host.contains(":") ? "[\(host)]" : host):\(member(line).map { "\($0.internodePort)" } ?? "?")"
  }

  private func member(_ line: RingReport.Line) -> NodeReport.MemberLine? {
    node.members.first { $0.hostID == line.hostID }
  }

  private func ownership(of line: RingReport.Line, digits: Int) -> String {
    keyspace?.ownership[line.hostID].map { NodetoolFormat.decimal($0 * 100, digits: digits) + "%" } ?? "?"
  }

  private func state(of line: RingReport.Line) -> String {
    line.state.rawValue.prefix(1).uppercased() + line.state.rawValue.dropFirst()
  }

  private var datacenters: [(name: String, lines: [RingReport.Line])] {
    Dictionary(grouping: ring.lines, by: \.datacenter).sorted { $0.key < $1.key }.map { ($0.key, $0.value) }
  }

  private var hasVirtualNodes: Bool { ring.lines.contains { $0.tokens.count > 1 } }

  var status: [String] {
    let owns = keyspace == nil ? "Owns" : "Owns (effective)"
    let heads =
      ["--", "Address", "Load"] + (hasVirtualNodes ? ["Tokens", owns, "Host ID"] : [owns, "Host ID", "Token"])
    let rows = datacenters.flatMap { [heads + ["Rack"]] + $0.lines.map(statusRow) }
    // The datacenters share their columns' widths.
    var table = NodetoolFormat.table(rows, separator: "  ")[...]
    var text: [String] = []
    for (name, lines) in datacenters {
      let title = "Datacenter: \(name)"
      text += [title, String(repeating: "=", count: title.count)]
      text += ["Status=Up/Down", "|/ State=Normal/Leaving/Joining/Moving"]
      text += table.prefix(lines.count + 1) + [""]
      table = table.dropFirst(lines.count + 1)
    }
    return text + (keyspace == nil ? [Self.ownershipNote] : [])
  }

  private func statusRow(_ line: RingReport.Line) -> [String] {
    let code = (line.isUp ? "U" : "D") + state(of: line).prefix(1)
    let owned = [ownership(of: line, digits: 1), line.hostID]
    let middle = hasVirtualNodes ? ["\(line.tokens.count)"] + owned : owned + [line.tokens.first.map { "\($0)" } ?? "?"]
    return [code, address(of: line), NodetoolFormat.size(line.loadBytes)] + middle + [line.rack]
  }

  var tokens: [String] {
    let addressWidth = ring.lines.map { addressAndPort(of: $0).count }.max() ?? 0
    let widths = [addressWidth + 2, 12, 7, 8, 16, 20, 44]
    let row = { (cells: [String]) in zip(cells, widths).map(NodetoolFormat.left).joined() }
    var text = [""]
    for (name, lines) in datacenters {
      var entries: [(token: Int64, cells: [String])] = []
      for line in lines {
        let cells = [
          address(of: line), line.rack, line.isUp ? "Up" : "Down", state(of: line), NodetoolFormat.size(line.loadBytes),
          ownership(of: line, digits: 2),
        ]
        entries += line.tokens.map { ($0, cells + ["\($0)"]) }
      }
      entries.sort { $0.token < $1.token }
      text += [
        "Datacenter: \(name)", "==========", row(["Address", "Rack", "Status", "State", "Load", "Owns", "Token"]),
      ]
      // The last token comes first too, where the ring wraps.
      text.append(entries.count > 1 ? row(["", "", "", "", "", "", "\(entries[entries.count - 1].token)"]) : "")
      text += entries.map { row($0.cells) } + [""]
    }
    if hasVirtualNodes {
      text.append("  Warning: \"nodetool ring\" is used to output all the tokens of a node.")
      text += ["  To view status related info of a node use \"nodetool status\" instead.", ""]
    }
    return text + ["", "  " + (keyspace == nil ? Self.ownershipNote : "")]
  }

  var description: [String] {
    var text = [
      "Cluster Information:", "\tName: \(ring.clusterName)", "\tSnitch: org.apache.cassandra.locator.\(node.snitch)",
      "\tDynamicEndPointSnitch: disabled", "\tPartitioner: \(node.partitioner)", "\tSchema versions:",
    ]
    let versions = Dictionary(grouping: ring.lines) { member($0)?.schemaVersion ?? "UNREACHABLE" }
    for (version, lines) in versions.sorted(by: { $0.key < $1.key }) {
      text += ["\t\t\(version): [\(lines.map(address).joined(separator: ", "))]", ""]
    }
    text += [
      "Stats for all nodes:", "\tLive: \(ring.lines.count(where: \.isUp))",
      "\tJoining: \(ring.lines.count { $0.state == .joining })", "\tMoving: 0",
      "\tLeaving: \(ring.lines.count { $0.state == .leaving })", "\tUnreachable: \(ring.lines.count { !$0.isUp })",
      "", "Data Centers: ",
    ]
    text += datacenters.map { "\t\($0.name) #Nodes: \($0.lines.count) #Down: \($0.lines.count { !$0.isUp })" }
    let all = ring.lines.map(addressAndPort).joined(separator: ", ")
    text += ["", "Database versions:", "\t\(node.releaseVersion): [\(all)]", "", "Keyspaces:"]
    for keyspace in node.keyspaces {
      let strategy = keyspace.strategy.split(separator: ".").last ?? ""
      let factors = keyspace.factors.map { "\($0.key)=\($0.value)" }.sorted().joined(separator: ", ")
      text.append("\t\(keyspace.name) -> Replication class: \(strategy) {\(factors)}")
    }
    return text
  }
}
