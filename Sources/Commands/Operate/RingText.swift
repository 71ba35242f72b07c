// The ring in text, as an operator knows it from nodetool: `status` one line a node, `ring` one line a token.

import Base
import CLI
import Node

public struct RingText {
  enum Grouping: String {
    case node, machine
  }

  /// A larger cluster is shown by machine, unless the operator chooses.
  private static let maxListedNodes = 100
  private static let maxMachineWarnings = 20

  var report: RingReport

  public init(report: RingReport) { self.report = report }

  /// Share of all tokens that a node's ranges cover as its datacenter's first replica, in percent, by address.
  var ownership: [String: Double] { Self.ownership(report.lines) }

  private static func ownership(_ lines: [RingReport.Line]) -> [String: Double] {
    var shares: [String: Double] = [:]
    for nodes in Dictionary(grouping: lines, by: \.datacenter).values {
      let all = nodes.flatMap { line in line.tokens.map { (token: $0, address: line.address) } }
        .sorted { $0.token < $1.token }
      var before = all.last?.token ?? 0
      for (token, address) in all {
        let width = UInt64(bitPattern: token &- before)
        shares[address, default: 0] += (all.count == 1 ? 100 : Double(width) / 0x1p64 * 100)
        before = token
      }
    }
    return shares
  }

  /// The report, with each node's ownership.
  var json: JSON {
    let owned = ownership
    let all = report.json
    let nodes = zip(report.lines, all["nodes"]?.array ?? []).map { line, node in
      node.adding([JSON.Member("owns_percent", .number(owned[line.address] ?? 0))])
    }
    return JSON.object((all.members ?? []).filter { $0.key != "nodes" }).adding([
      JSON.Member("nodes", .array(nodes)), JSON.Member("warnings", .strings(report.lines.flatMap(warnings(about:)))),
    ])
  }

  public var status: String {
    let isLarge = report.lines.count > Self.maxListedNodes && report.machines.count > datacenters.count
    return status(by: isLarge ? .machine : .node)
  }

  func status(by grouping: Grouping) -> String {
    let owned = ownership
    var text = ""
    if !report.seedTroubles.isEmpty {
      text += "This node cannot connect to these seeds:\n"
      text += report.seedTroubles.map { "  \($0)\n" }.joined() + "\n"
    }
    if let trouble = report.joinTrouble { text += TextTable.wrapped("", "This node cannot join: \(trouble)") + "\n" }
    if let movement = report.movement { text += TextTable.wrapped("Moving: ", movement) + "\n" }
    for datacenter in datacenters {
      let title = "Datacenter: \(datacenter)"
      text += "\(title)\n\(String(repeating: "=", count: title.count))\n"
      text += "Status=Up/Down\n|/ State=Normal/Leaving/Joining/Moving\n"
      let machines = report.machines.filter { $0[0].datacenter == datacenter }
      switch grouping {
      case .machine: text += MachineTable(machines: machines, ownership: owned).text + "\n"
      case .node: text += Self.nodeTable(machines, ownership: owned) + "\n"
      }
    }
    if !report.waits.isEmpty { text += report.waits.map { $0 + "\n" }.joined() + "\n" }
    let summary = repairSummary
    if !summary.isEmpty { text += summary + "\n" }
    let all = grouping == .node ? report.lines.flatMap(warnings(about:)) : machineWarnings
    if !all.isEmpty { text += all.map { TextTable.wrapped("Warning: ", $0) }.joined() + "\n" }
    return text
  }

  /// The nodes of a machine are listed together.
  private static func nodeTable(_ machines: [[RingReport.Line]], ownership: [String: Double]) -> String {
    let rows = machines.sorted { $0[0].address < $1[0].address }.joined().map { line in
      [
        line.code, line.address, size(line.loadBytes), "\(line.tokens.count)", percent(ownership[line.address]),
        line.hostID, line.rack,
      ]
    }
    return table([["--", "Address", "Load", "Tokens", "Owns", "Host ID", "Rack"]] + rows)
  }

  /// For each machine, those of the first node that has any.
  private var machineWarnings: [String] {
    let all = report.machines.flatMap { nodes -> [String] in
      let troubled = nodes.map(warnings(about:)).filter { !$0.isEmpty }
      guard let first = troubled.first else { return [] }
      let others = troubled.count - 1
      let note = "\(nodes[0].rack) has warnings about \(others) more node\(others == 1 ? "" : "s")."
      return first + (others > 0 ? [note] : [])
    }
    guard all.count > Self.maxMachineWarnings else { return all }
    return all.prefix(Self.maxMachineWarnings) + ["there are more; see marquee status --by node."]
  }

  private func warnings(about line: RingReport.Line) -> [String] {
    var warnings = line.ailments.map { ailment in
      let observer = report.lines.first { $0.hostID == report.hostID }?.address ?? "this node"
      return "\(ailment.text(about: line.address, seenFrom: observer)): \(ailment.remedy)."
    }
    if let time = line.crashedAtMilliseconds {
      warnings.append("\(line.address) crashed at \(TextTable.time(time)). Run marquee bug-report on its machine.")
    }
    if line.isSkewed, let skew = line.skewMilliseconds {
      let seconds = "\(skew.magnitude / 1_000).\(skew.magnitude % 1_000 / 100) s"
      warnings.append("the clock of \(line.address) is \(seconds) \(skew > 0 ? "ahead of" : "behind") the others'.")
    }
    if line.isClockRefused {
      warnings.append("\(line.address) rejects writes without a timestamp until the clocks agree.")
    }
    let away = line.rows == .rebuilding ? NodeNames(report.lines.filter { !$0.isUp }).text : ""
    let damaged = "\(line.address) had a damaged file or an outdated data directory, and has quarantined rows"
    switch line.rows {
    case .whole: break
    case .rebuilding where away.isEmpty: warnings.append("\(damaged) while it rebuilds them from other replicas.")
    case .rebuilding:
      warnings.append("\(damaged). It needs all their replicas to rebuild them: start, replace or remove \(away).")
    case .lost:
      warnings.append(
        "\(damaged). No other node has them. To continue without them, stop it and run marquee storage salvage"
          + " --accept-loss --config FILE.")
    }
    return warnings + repairWarnings(about: line)
  }

  /// What each node owns, and would own without those that leave.
  /// - Parameter leaving: host ids.
  func shares(without leaving: Set<String>) -> String {
    let staying = report.lines.filter { !leaving.contains($0.hostID) }
    let (now, then) = (ownership, Self.ownership(staying))
    let rows = report.lines.map { line in
      let isLeaving = leaving.contains(line.hostID)
      return [
        line.datacenter, line.address, Self.percent(now[line.address]),
        isLeaving ? "leaves" : Self.percent(then[line.address]),
      ]
    }
    return Self.table([["Datacenter", "Address", "Owns", "Would own"]] + rows)
  }

  func sharesJSON(without leaving: Set<String>) -> JSON {
    let now = ownership
    let then = Self.ownership(report.lines.filter { !leaving.contains($0.hostID) })
    let nodes = report.lines.map { line -> JSON in
      let isLeaving = leaving.contains(line.hostID)
      return .object([
        "datacenter": .string(line.datacenter), "address": .string(line.address), "is_leaving": .bool(isLeaving),
        "owns_percent": .number(now[line.address] ?? 0),
        "would_own_percent": .number(isLeaving ? 0 : then[line.address] ?? 0),
      ])
    }
    return .object(["nodes": .array(nodes)])
  }

  var ring: String {
    let owned = ownership
    var text = ""
    for datacenter in datacenters {
      let title = "Datacenter: \(datacenter)"
      text += "\(title)\n\(String(repeating: "=", count: title.count))\n"
      var rows = [["Address", "Rack", "Status", "State", "Load", "Owns", "Token"]]
      var tokens: [(token: Int64, row: [String])] = []
      for line in lines(in: datacenter) {
        let row = [
          line.address, line.rack, line.isUp ? "Up" : "Down", Self.word(line.state),
          Self.size(line.loadBytes),
          Self.percent(owned[line.address]),
        ]
        tokens += line.tokens.map { ($0, row + ["\($0)"]) }
      }
      tokens.sort { $0.token < $1.token }
      // nodetool names the last token first: the ring's ranges wrap there.
      if let last = tokens.last { rows.append(["", "", "", "", "", "", "\(last.token)"]) }
      rows += tokens.map(\.row)
      text += Self.table(rows) + "\n"
    }
    return text
  }

  private var datacenters: [String] { Set(report.lines.map(\.datacenter)).sorted() }

  private func lines(in datacenter: String) -> [RingReport.Line] {
    report.lines.filter { $0.datacenter == datacenter }
  }

  private static func letter(_ state: RingReport.State) -> String { String(state.rawValue.prefix(1)).uppercased() }
  private static func word(_ state: RingReport.State) -> String { letter(state) + state.rawValue.dropFirst() }

  static func percent(_ share: Double?) -> String {
    guard let share else { return "?" }
    let tenths = Int((share * 10).rounded())
    return "\(tenths / 10).\(tenths % 10)%"
  }

  /// Bytes in the unit that fits, one digit behind the point.
  static func size(_ bytes: Int64?) -> String { bytes.map(byteSizeText) ?? "?" }

  private static func table(_ rows: [[String]]) -> String { TextTable.lines(rows).map { $0 + "\n" }.joined() }
}
