// `marquee report`: viewing for licensors, and subscribers and revenue.

import Base
import Billing
import CLI
import Connect
import Ledger
import LocalSystem
import ViewingReports
import Web
import World

extension Command {
  public static var reportCommands: [Command] {
    let format = OptionRule(name: "--format", value: "FORMAT", help: "Either table (default) or csv.")
    return [
      .remote(
        ["reports", "viewing"], "Shows a month's minutes, viewers and completion.",
        options: [
          OptionRule(name: "--month", value: "YYYY-MM", help: "In UTC (default: the current month)."),
          OptionRule(
            name: "--by", value: "WHAT", help: "Groups by title (default), licensor, country, day or statement."),
          OptionRule(name: "--licensor", value: "NAME", help: "Shows this licensor's statement."), format,
        ],
        notes: "A statement has a row for each licensor, title and country. A month is final 32 days after its end.",
        viewingReport),
      .remote(
        ["reports", "subscribers"], "Shows subscribers, trials, churn and revenue by month.",
        options: [
          OptionRule(name: "--from", value: "YYYY-MM", help: "The first month (default: 11 months before the last)."),
          OptionRule(name: "--to", value: "YYYY-MM", help: "The last month (default: the current one)."), format,
        ], notes: "Amounts are without tax. MRR is the monthly recurring revenue at the end of the month.",
        subscriberReport),
    ]
  }

  private static func viewingReport(_ arguments: Arguments) throws -> CommandResult {
    let isCSV = try wantsCSV(arguments)
    let licensor = arguments.text("--licensor")
    let name = arguments.text("--by") ?? (licensor == nil ? "title" : "statement")
    guard let grouping = ViewingGrouping(rawValue: name) else {
      throw UsageFailure(message: "--by must be title, licensor, country, day or statement, not \(name)")
    }
    guard licensor == nil || grouping == .statement else {
      throw UsageFailure(message: "pass either --licensor or --by")
    }
    var call = ReportRoute.viewingReport.call(
      query: ["by": name, "month": arguments.text("--month"), "licensor": licensor])
    var report = try finishedReport(call, arguments).value
    call.query["month"] = report.month
    while let cursor = report.nextCursor {
      call.query["cursor"] = cursor
      let page = try finishedReport(call, arguments).value
      report.rows += page.rows
      report.nextCursor = page.nextCursor
    }
    if let licensor, report.rows.isEmpty {
      Console.error("warning: no viewing is credited to \(licensor); --by licensor lists the names\n")
    }
    guard isCSV else { return CommandResult(report.json, ReportText.viewing(report, by: grouping, of: licensor)) }
    let csv = ViewingCSV(report, by: grouping)
    return CommandResult(.null, lines: [csv.header] + report.rows.map(csv.line))
  }

  private static func subscriberReport(_ arguments: Arguments) throws -> CommandResult {
    let isCSV = try wantsCSV(arguments)
    let query = ["from": arguments.text("--from"), "to": arguments.text("--to")]
    let answer = try finishedReport(BillingService.subscriberReport.call(query: query), arguments)
    let report = answer.value
    return CommandResult(answer.json, isCSV ? report.csv.replacing("\r\n", with: "\n") : ReportText.subscribers(report))
  }

  private static func wantsCSV(_ arguments: Arguments) throws -> Bool {
    guard let format = arguments.text("--format") else { return false }
    guard ["table", "csv"].contains(format) else { throw UsageFailure(message: "--format must be table or csv") }
    guard !arguments.has(OptionRule.json.name) else { throw UsageFailure(message: "pass either --format or --json") }
    return format == "csv"
  }

  /// Asks again while the node is counting.
  private static func finishedReport<Report>(_ call: OperationCall<NoContent, Report>, _ arguments: Arguments) throws
    -> OperationCall<NoContent, Report>.Answer
  {
    let client = try APIClient(arguments, for: call.operation)
    return try RealLoop.run { world in
      var noticeAt = world.clock.now + .seconds(4)
      return try await Poller(world, every: .seconds(1)).wait {
        let answer = try await call.send("the report", through: client, world: world)
        if answer.json["as_of_ms"] != nil { return answer }
        guard world.clock.now >= noticeAt else { return nil }
        noticeAt = .never
        Console.error("the node is still counting; a large report takes minutes\n")
        return nil
      }
    }
  }
}

private enum ReportText {
  private static let barWidth = 16.0

  static func viewing(_ report: ViewingReport, by grouping: ViewingGrouping, of licensor: String?) -> String {
    var rows = report.rows
    if grouping != .day { rows.sort { $0.figures.playedMilliseconds > $1.figures.playedMilliseconds } }
    let most = rows.map(\.figures.playedMilliseconds).max() ?? 0
    var table = rows.map { row -> [String] in
      let json = row.json
      let labels = grouping.labels.map { json[$0]?.string ?? "(none)" }
      return labels + cells(row.figures) + [bar(row.figures.playedMilliseconds, of: most)]
    }
    if let total = report.total, licensor == nil, !rows.isEmpty {
      let labels = grouping.labels.indices.map { $0 == 0 ? "total" : "" }
      table.append(labels + cells(total) + [""])
    }
    let heads = grouping.labels + ["minutes", "viewers", "plays", "completed", ""]
    let status = report.isFinal ? "final" : "provisional until \(report.finalOn)"
    var lines = ["\(report.month): \(status)", TextTable.text(heads, table, orElse: "nothing was watched")]
    let estimated = rows.map(\.figures.estimatedMilliseconds).reduce(0, +)
    let unmeasured = rows.map(\.figures.unmeasuredPlays).reduce(0, +)
    if estimated > 0 { lines.append("\(minutes(estimated)) of the minutes are estimated from positions") }
    if unmeasured > 0 { lines.append("\(TextTable.counted(unmeasured, "play")) reported no time") }
    return lines.joined(separator: "\n")
  }

  static func subscribers(_ report: SubscriberReport) -> String {
    let most = report.months.map(\.subscribers).max() ?? 0
    let counts = report.months.map { month -> [String] in
      let numbers = [month.subscribers, month.trials, month.free, month.new, month.imported, month.churned]
      return [month.month] + numbers.map { "\($0)" } + [percent(month.churnRate), bar(month.subscribers, of: most)]
    }
    var money: [[String]] = []
    for month in report.months {
      for sums in month.currencies where sums.revenue != 0 || sums.recurringRevenue != 0 {
        money.append(
          [month.month] + [sums.revenue, sums.recurringRevenue].map { Currency.text($0, in: sums.currency) })
      }
    }
    let heads = ["month", "subscribers", "trials", "free", "new", "imported", "churned", "churn", ""]
    return TextTable.text(heads, counts, orElse: "no months") + "\n\n"
      + TextTable.text(["month", "revenue", "MRR"], money, orElse: "no revenue in these months")
  }

  private static func cells(_ figures: ViewingFigures) -> [String] {
    let completion = figures.plays == 0 ? "-" : percent(Double(figures.completions) / Double(figures.plays))
    return [minutes(figures.playedMilliseconds), "\(figures.viewers)", "\(figures.plays)", completion]
  }

  private static func minutes(_ milliseconds: Int64) -> String {
    TextTable.number(Double(milliseconds) / 60_000, digits: 1)
  }

  private static func percent(_ share: Double) -> String { TextTable.number(100 * share, digits: 1) + "%" }

  private static func bar(_ value: Int64, of most: Int64) -> String {
    value > 0 ? String(repeating: "▇", count: Int((barWidth * Double(value) / Double(most)).rounded(.up))) : ""
  }
}
