// The report on attempts to play, for a terminal.

import CLI
import Events
import Text

struct QualityText {
  private struct Measure {
    let name: String
    /// In the table of groups.
    let head: String?
    let text: (AttemptFigures) -> String
  }

  private struct Row {
    /// As the sums of events name it.
    let key: String
    let name: String
    let figures: AttemptFigures
  }

  let report: AttemptReport
  let sums: [QualityTotals]?

  private static var measures: [Measure] {
    [
      Measure(name: "attempts", head: "attempts") { "\($0.attempts)" },
      Measure(name: "  unmeasured", head: nil) { "\($0.unmeasured)" },
      Measure(name: "  refused", head: nil) { "\($0.refused)" },
      Measure(name: "  pending", head: nil) { "\($0.pending)" },
      Measure(name: "video start failures (VSF)", head: "VSF") { percent($0.startFailureShare) },
      Measure(name: "exits before video start (EBVS)", head: "EBVS") { percent($0.exitShare) },
      Measure(name: "video playback failures (VPF)", head: "VPF") { percent($0.playbackFailureShare) },
      Measure(name: "video startup time, median", head: "start") { seconds($0.startupMedian) },
      Measure(name: "video startup time, p95", head: "p95") { seconds($0.startup95) },
      Measure(name: "plays with a stall", head: "stalled") { percent($0.rebufferedShare) },
      Measure(name: "  time stalled, median", head: nil) { seconds($0.rebufferMedian) },
      Measure(name: "  time stalled, p95", head: nil) { seconds($0.rebuffer95) },
      Measure(name: "rebuffering ratio", head: "ratio") { percent($0.rebufferingRatio) },
    ]
  }

  private static func percent(_ share: Double?) -> String {
    share.map { TextTable.number(100 * $0, digits: $0 < 0.1 ? 2 : 1) + "%" } ?? "-"
  }

  private static func seconds(_ milliseconds: Int64?) -> String {
    milliseconds.map { TextTable.number(Double($0) / 1000, digits: 2) + " s" } ?? "-"
  }

  /// Such as 2027-01-05 18:00.
  private static func time(_ milliseconds: Int64) -> String {
    TextTable.time(milliseconds).prefix(16).replacing("T", with: " ").description
  }

  private static func text(of slice: [AttemptReport.Value]) -> String {
    slice.map { "\($0.dimension.rawValue) \($0.value)\($0.name == $0.value ? "" : " (\($0.name))")" }
      .joined(separator: ", ").escapingControlsAndLayout
  }

  func lines(heading: String, isByTime: Bool) -> [String] {
    let filters = report.filters.isEmpty ? "" : ", only " + Self.text(of: report.filters)
    let period = "\(Self.time(report.fromMilliseconds)) to \(Self.time(report.untilMilliseconds)) UTC\(filters)"
    let totals = Self.measures.map { [$0.name, $0.text(report.current), $0.text(report.previous)] }
    var lines = [period, ""]
    if report.current.attempts + report.previous.attempts > 0 {
      lines += TextTable.lines([["", "this period", "previous"]] + totals) + [""]
    }
    if !report.changes.isEmpty { lines += ["worse than in the previous period:"] + changes + [""] }
    if !isByTime, report.groupCount > report.groups.count {
      lines.append("the \(report.groups.count) of \(report.groupCount) with the most failures and stalls:")
    }
    return lines + [table(heading, isByTime: isByTime)]
  }

  private var changes: [String] {
    report.changes.enumerated().flatMap { index, change in
      let happened =
        switch change.metric {
        case .startFailures: "attempts failed to start"
        case .exitsBeforeStart: "attempts were left before the first frame"
        case .playbackFailures: "plays failed after the start"
        case .startupTime: "starts took over \(Self.seconds(change.slowerThanMilliseconds))"
        case .rebuffering: "plays stalled"
        }
      let base = Double(change.base)
      let isOver = change.untilMilliseconds < report.untilMilliseconds
      let from = Self.time(change.fromMilliseconds)
      return [
        "\(index + 1). \(change.slice.isEmpty ? "all attempts" : Self.text(of: change.slice))",
        "   \(Self.percent(Double(change.affected) / base)) of \(change.base) \(happened),"
          + " where \(Self.percent(change.expected / base)) is usual",
        isOver ? "   from \(from) to \(Self.time(change.untilMilliseconds))" : "   since \(from)",
      ]
    }
  }

  private func table(_ heading: String, isByTime: Bool) -> String {
    let totals = Dictionary((sums ?? []).map { ($0.name, $0.sums) }) { first, _ in first }
    let columns = Self.measures.filter { $0.head != nil }
    let cells = (isByTime ? points(watched: Set(totals.keys)) : groups).map { row in
      let cells = [row.name] + columns.map { $0.text(row.figures) }
      guard sums != nil else { return cells }
      let played = totals[row.key].map { Double($0[.played]) } ?? 0
      let kilobits = totals[row.key].map { Double($0[.kilobits]) } ?? 0
      return cells + [TextTable.number(played / 60_000, digits: 1), TextTable.number(1000 * kilobits / played)]
    }
    let heads = [heading] + columns.compactMap(\.head) + (sums == nil ? [] : ["minutes", "kbps"])
    return TextTable.text(heads, cells, orElse: "no attempts to play in this period")
  }

  private func points(watched: Set<String>) -> [Row] {
    report.points.map { Row(key: "\($0.atMilliseconds)", name: Self.time($0.atMilliseconds), figures: $0.current) }
      .filter { $0.figures.attempts > 0 || watched.contains($0.key) }
  }

  /// Last come those with events only, such as the plays that began before the period.
  private var groups: [Row] {
    let rows = report.groups.map { group in
      let value = group.value
      let name = value.name == value.value ? value.name : "\(value.name) (\(value.value))"
      return Row(key: value.value, name: name.isEmpty ? "(none)" : name, figures: group.current)
    }
    guard report.groupCount == rows.count else { return rows }
    let others = (sums ?? []).map(\.name).filter { name in !rows.contains { $0.key == name } }
    return rows + others.map { Row(key: $0, name: $0, figures: .blank) }
  }
}
