// Serves the reports on subscribers, their retention and their reasons for cancelling.

import Base
import Ledger
import Web
import World

extension BillingService {
  fileprivate static let reportQuery = [
    RouteField("from", .string, isRequired: false, "The first month, such as 2027-01. Default: 11 before the last."),
    RouteField("to", .string, isRequired: false, "The last month. Default: this month."), .reportFormat,
  ]
  fileprivate static let reportAnswers = [
    (200, "The report."), (202, "The ledger is being read. Repeat the request in a second."),
  ]

  public static let subscriberReport = Operation<NoContent, SubscriberReport>(
    .get, "/billing/report", access: .operations, listener: .admin, name: "subscriberReport",
    summary: "Reports subscribers, trials, churn, recurring revenue and revenue by month.", query: reportQuery,
    answers: reportAnswers)
}

/// Loop-bound.
final class ReportRoute {
  private static let maxMonths: Int64 = 120
  private static let retention = Operation<NoContent, RetentionReport>(
    .get, "/billing/retention", access: .operations, listener: .admin, name: "retentionReport",
    summary: "Reports how many of the accounts that first paid in each month were still paying in later months.",
    query: BillingService.reportQuery, answers: BillingService.reportAnswers)
  private static let reasons = Operation<NoContent, ReasonReport>(
    .get, "/billing/cancellation-reasons", access: .operations, listener: .admin, name: "cancellationReport",
    summary: "Reports the reasons that customers gave for cancelling, by month.", query: BillingService.reportQuery,
    answers: BillingService.reportAnswers)

  private let figures: SlowReport<MonthlyFigures>
  private let answers: SlowReport<ReasonCounts>
  private let clock: any Clock

  init(store: BillingStore, world: World) {
    figures = SlowReport(world: world, count: LedgerSummary(store: store, spawner: world.spawner).sum)
    answers = SlowReport(world: world, count: ReasonTable(session: store.session, clock: world.clock).count)
    clock = world.clock
  }

  var routes: [Route] {
    [
      BillingService.subscriberReport.rawRoute { try await self.subscribers($0.query) },
      Self.retention.rawRoute { try await self.retention($0.query) },
      Self.reasons.rawRoute { try await self.reasons($0.query) },
    ]
  }

  func stop() {
    figures.stop()
    answers.stop()
  }

  private var thisMonth: Int64 { Day(atMilliseconds: clock.wallMilliseconds).monthNumber }

  private func subscribers(_ query: RequestValue) async throws -> WebResponse {
    let months = try months(of: query)
    let isCSV = try query.wantsCSV()
    let state = try await figures.state()
    var report = SubscriberReport()
    report.accountsRead = state.itemsRead
    guard let figures = state.value else { return WebResponse(report, status: 202) }
    report.asOfMilliseconds = state.beganMilliseconds
    report.months = months.map { SubscriberReport.Month($0, of: figures) }
    return isCSV ? WebResponse(csv: Array(report.csv.utf8), name: "subscribers") : WebResponse(report)
  }

  private func retention(_ query: RequestValue) async throws -> WebResponse {
    let months = try months(of: query)
    let isCSV = try query.wantsCSV()
    let state = try await figures.state()
    guard let figures = state.value else { return WebResponse(RetentionReport(), status: 202) }
    let cohorts = months.filter { $0 <= thisMonth }.map {
      RetentionReport.Cohort($0, through: min(thisMonth, $0 + Self.maxMonths - 1), of: figures)
    }
    let report = RetentionReport(asOfMilliseconds: state.beganMilliseconds, cohorts: cohorts)
    return isCSV ? WebResponse(csvLines: report.csvLines, name: "retention") : WebResponse(report)
  }

  private func reasons(_ query: RequestValue) async throws -> WebResponse {
    let months = try months(of: query)
    let isCSV = try query.wantsCSV()
    let state = try await answers.state()
    guard let counts = state.value else { return WebResponse(ReasonReport(), status: 202) }
    let report = ReasonReport(asOfMilliseconds: state.beganMilliseconds, rows: counts.rows(in: months))
    return isCSV ? WebResponse(csvLines: report.csvLines, name: "cancellation-reasons") : WebResponse(report)
  }

  private func months(of query: RequestValue) throws(Problem) -> ClosedRange<Int64> {
    func month(_ name: String) throws(Problem) -> Int64? {
      guard let value = query.optional(name) else { return nil }
      guard let day = Day(.string("\(value.json.string ?? "")-01")) else {
        throw value.refused("Expected a month, such as 2027-01.")
      }
      return day.monthNumber
    }
    let last = try month("to") ?? thisMonth
    let first = try month("from") ?? last - 11
    guard first <= last, last - first < Self.maxMonths else {
      throw query["from"].refused("The report must cover 1 to \(Self.maxMonths) months, the earlier month first.")
    }
    return first...last
  }
}
