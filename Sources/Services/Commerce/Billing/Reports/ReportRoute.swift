// Serves the subscriber report. A small ledger is summed for each request. A large one is summed in the background
// while the client polls, and the result is then reused for some minutes.

import Base
import HTTP
import Ledger
import Sessions
import Web
import World

extension BillingService {
  public static let subscriberReport = Operation<NoContent, SubscriberReport>(
    .get, "/billing/report", access: .operations, listener: .admin, name: "subscriberReport",
    summary: "Reports subscribers, trials, churn, recurring revenue and revenue by month.",
    query: [
      RouteField("from", .string, isRequired: false, "The first month, such as 2027-01. Default: 11 before the last."),
      RouteField("to", .string, isRequired: false, "The last month. Default: this month."),
      RouteField("format", .oneOf(["json", "csv"]), isRequired: false, "Default: json."),
    ], answers: [(200, "The report."), (202, "The ledger is being read. Repeat the request in a second.")])
}

/// Loop-bound.
final class ReportRoute {
  private final class Pass {
    let beganMilliseconds: Int64
    var accounts = 0
    var result: Result<MonthlyFigures, any Error>?
    /// Nil unless a client was told to poll, and the pass has ended.
    var keptUntil: Instant?
    var isSlow = false
    private var waiting: [() -> Void] = []

    init(beganMilliseconds: Int64) { self.beganMilliseconds = beganMilliseconds }

    /// Returns once it has ended or is known to be slow.
    func wait() async {
      await suspend { (resume: @escaping (()) -> Void) in
        if result != nil || isSlow { resume(()) } else { waiting.append { resume(()) } }
      }
    }

    func release() {
      let released = waiting
      waiting = []
      for resume in released { resume() }
    }
  }

  private static let patience = Duration.seconds(2)
  private static let maxMonths: Int64 = 120

  private let summary: LedgerSummary
  private let world: World
  private var last: Pass?
  private var task: SpawnedTask?

  init(store: BillingStore, world: World) {
    summary = LedgerSummary(store: store, spawner: world.spawner)
    self.world = world
  }

  var route: Route { BillingService.subscriberReport.rawRoute(answer) }

  func stop() { task?.cancel() }

  private func answer(_ request: WebRequest) async throws -> WebResponse {
    let months = try months(of: request.query)
    let isCSV = try request.query.optional("format")?.oneOf(["json", "csv"]) == "csv"
    let pass = currentPass()
    await pass.wait()
    var report = SubscriberReport()
    report.accountsRead = pass.accounts
    guard let result = pass.result else { return WebResponse(report, status: 202) }
    if case .failure = result { pass.keptUntil = nil }
    let figures = try result.get()
    report.asOfMilliseconds = pass.beganMilliseconds
    report.months = months.map { SubscriberReport.Month($0, of: figures) }
    guard isCSV else { return WebResponse(report) }
    var response = WebResponse(200, contentType: "text/csv; charset=utf-8", bytes: Array(report.csv.utf8))
    response.head.add("Content-Disposition", "attachment; filename=\"subscribers.csv\"")
    response.head.add("Cache-Control", "no-store")
    return response
  }

  private func months(of query: RequestValue) throws(Problem) -> ClosedRange<Int64> {
    func month(_ name: String) throws(Problem) -> Int64? {
      guard let value = query.optional(name) else { return nil }
      guard let day = Day(.string("\(value.json.string ?? "")-01")) else {
        throw value.refused("Expected a month, such as 2027-01.")
      }
      return day.monthNumber
    }
    let last = try month("to") ?? Day(atMilliseconds: world.clock.wallMilliseconds).monthNumber
    let first = try month("from") ?? last - 11
    guard first <= last, last - first < Self.maxMonths else {
      throw query["from"].refused("The report must cover 1 to \(Self.maxMonths) months, the earlier month first.")
    }
    return first...last
  }

  private func currentPass() -> Pass {
    if let last, last.result == nil { return last }
    if let last, let until = last.keptUntil, world.clock.now < until { return last }
    let pass = Pass(beganMilliseconds: world.clock.wallMilliseconds)
    last = pass
    // With a context of its own, so that the request's deadline does not apply.
    task = RequestContext(id: "").starting { world.spawner.spawn { await self.run(pass) } }
    return pass
  }

  private func run(_ pass: Pass) async {
    let began = world.clock.now
    let timer = world.timers.schedule(after: Self.patience) {
      pass.isSlow = true
      pass.release()
    }
    do { pass.result = .success(try await summary.sum { pass.accounts += $0 }) } catch { pass.result = .failure(error) }
    if pass.isSlow {
      pass.keptUntil = world.clock.now + min((world.clock.now - began) * 20, .seconds(600))
    } else {
      world.timers.cancel(timer)
    }
    pass.release()
  }
}
