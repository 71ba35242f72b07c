// Edges and their plan as the commands print them.

import CLI
import EdgeAPI
import Fleet
import Sizing

enum DeliveryText {
  private static let noEdges = "there are no edges; add one with marquee edge add"
  /// More do not fit on a screen, so a summary follows their table.
  private static let maxEdgesOnScreen = 20
  private static let maxNamed = 10

  static func registry(_ edges: [EdgeStatus]) -> String {
    let rows = edges.map { edge in
      let record = edge.record
      return [
        record.name, edge.state.rawValue, record.site, record.region, bytes(record.capacityBytes), record.url,
        prefixes(record.prefixes),
      ]
    }
    let heads = ["NAME", "STATE", "SITE", "REGION", "CAPACITY", "URL", "PREFIXES"]
    return TextTable.text(heads, rows, orElse: noEdges) + troubles(edges) + regions(edges)
  }

  static func plan(_ plan: PlanSummary) -> String {
    let rows = plan.sites.map { site in
      [
        site.name, site.region, "\(site.edges)", bytes(site.capacityBytes), bytes(site.plannedBytes),
        bytes(site.newBytes), percent(site.expectedHitRate),
      ]
    }
    let heads = ["SITE", "REGION", "EDGES", "CAPACITY", "PLANNED", "NEW", "EXPECTED HITS"]
    return "Plan of \(TextTable.time(plan.madeAtMilliseconds)): \(TextTable.counted(plan.titles, "title")),"
      + " \(bytes(plan.catalogueBytes)), \(TextTable.counted(plan.plays, "new play"))\n"
      + TextTable.text(heads, rows, orElse: noEdges)
  }

  static func status(_ status: DeliveryStatus) -> String {
    guard !status.edges.isEmpty else { return noEdges }
    return (status.plan.map(plan) ?? "There is no plan yet.") + "\n\n" + edges(status.edges)
  }

  static func edges(_ edges: [EdgeStatus]) -> String {
    let rows = edges.map { edge -> [String] in
      let head = [edge.record.name, edge.state.rawValue]
      guard let report = edge.report, edge.state != .down else { return head + ["", "", "", "", "", ""] }
      return head + [
        percent(report.load), bytes(report.usedBytes), fill(report, isCurrent: edge.hasCurrentPlan),
        bytes(report.servedBytes), bytes(report.missedBytes), bytes(report.originBytes),
      ]
    }
    let heads = ["EDGE", "STATE", "LOAD", "CACHED", "FILL", "SERVED", "MISSED", "FROM ORIGIN"]
    return TextTable.text(heads, rows, orElse: noEdges) + troubles(edges) + regions(edges)
  }

  static func some(_ names: [String]) -> String {
    names.prefix(maxNamed).joined(separator: ", ")
      + (names.count > maxNamed ? " and \(names.count - maxNamed) more" : "")
  }

  static func percent(_ share: Double) -> String { TextTable.number(share * 100, digits: 1) + "%" }
  static func bytes(_ count: Int64) -> String { Quantity.text(Double(count), "B") }

  private static func fill(_ report: EdgeReport, isCurrent: Bool) -> String {
    guard isCurrent else { return report.fillState == .noPlan ? "no plan" : "old plan" }
    guard report.fillState != .complete else { return "complete" }
    let share = Double(report.filledBytes) / Double(max(1, report.plannedBytes))
    return "\(TextTable.number(share * 100))%, \(report.fillState.rawValue.replacing("_", with: " "))"
  }

  private static func prefixes(_ prefixes: [String]) -> String {
    if prefixes == EdgeRecord.blank.prefixes { return "all" }
    guard let first = prefixes.first else { return "none" }
    return prefixes.count == 1 ? first : "\(first) and \(prefixes.count - 1) more"
  }

  private static func regions(_ edges: [EdgeStatus]) -> String {
    guard edges.count > maxEdgesOnScreen else { return "" }
    func row(_ name: String, _ members: [EdgeStatus]) -> [String] {
      [name, "\(members.count)"] + EdgeStatus.State.allCases.map { state in "\(members.count { $0.state == state })" }
        + [bytes(members.reduce(0) { $0 + $1.record.capacityBytes })]
    }
    var rows = Dictionary(grouping: edges, by: \.record.region).sorted { $0.key < $1.key }.map(row)
    if rows.count > 1 { rows.append(row("(all)", edges)) }
    let heads = ["REGION", "EDGES"] + EdgeStatus.State.allCases.map { $0.rawValue.uppercased() } + ["CAPACITY"]
    let down = edges.filter { $0.state == .down }.map(\.record.name)
    return "\n\n" + TextTable.text(heads, rows, orElse: "") + (down.isEmpty ? "" : "\ndown: \(some(down))")
  }

  private static func troubles(_ edges: [EdgeStatus]) -> String {
    edges.flatMap { edge in
      let left = edge.leftBy.isEmpty ? nil : "the viewers of \(some(edge.leftBy)) have left it, because it was slow"
      return [edge.cause, left].compactMap { $0.map { "\n\(edge.record.name): \($0)" } }
    }.joined()
  }
}
