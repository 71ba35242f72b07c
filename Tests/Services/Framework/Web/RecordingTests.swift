// Failed requests can be found, in bounded memory and without a client's text.

import Base
import HTTP
import Sessions
import TestWeb
import TestWorld
import Testing
import World

@testable import Web

private final class Lines: LogSink {
  var all: [String] = []
  func write(level: LogLevel, event: String, facts: [(String, String)]) {
    all.append(event + facts.filter { $0.0 == "count" }.map { " \($0.1)" }.joined())
  }
}

@Suite struct RecordingTests {
  private static let maxBytes = 100_000

  private let failures = RecentFailures(sinceMilliseconds: 0, maxBytes: RecordingTests.maxBytes)
  private let lines = Lines()

  private func makeSite(canary: UUID? = nil) -> Site {
    func route(_ name: String, throwing error: (any Error)?) -> Route {
      Route(
        .get, "/\(name)/{path...}", access: .user, operation: name, summary: "",
        answers: [(200, ""), (400, ""), (503, "")]
      ) { _ in
        if let error { throw error }
        return WebResponse(200)
      }
    }
    var options = DispatcherOptions()
    options.recording.failures = failures
    options.recording.canary = canary
    options.recording.accessLog = { [lines] in lines.all.append($0) }
    options.recording.troubledReplicas = { ["10.0.0.3 is slow"] }
    options.gate = { _, route in route.operation == "shed" ? Problem.busy("Later.").response : nil }
    let routes = [
      route("good", throwing: nil), route("shed", throwing: nil), route("bad", throwing: Problem.badRequest("SECRET")),
      route("store", throwing: QueryFailure.request(.externalStore("it timed out"))),
    ]
    return Site(RouteTable(routes), options: options)
  }

  private func request(_ number: Int, problem: String, cause: String = "") -> FinishedRequest {
    FinishedRequest(
      id: Hex.encode(high: 0, low: UInt64(number)), atMilliseconds: Int64(number), durationMicroseconds: 0,
      method: .get, pattern: "/home", operation: "home", status: 503, account: nil, problem: problem,
      cause: FailureCause(text: cause))
  }

  private func find(id: String = "", account: String = "") -> FailureReport {
    var query = FailureQuery()
    query.request = FailureQuery.requestID(id)
    query.account = UUID(account)
    return failures.report(query, node: "10.0.0.1")
  }

  @Test(arguments: ["/shed/a", "/bad/a", "/store/a", "/nothing"])
  func eachKindOfFailureIsFoundByIDAndByAccount(path: String) throws {
    let site = makeSite()
    _ = try site.get(path)
    _ = try site.get("/good/a", "Authorization: Bearer \(site.token())")
    let answer = try site.get(path, "Authorization: Bearer \(site.token())")
    let id = try #require(answer.header("X-Request-Id"))
    #expect(find(id: id).failures.map { $0.status } == [answer.status])
    #expect(find(account: Site.userID).failures.map { $0.requestID } == [id])
    let replicas = path == "/store/a" ? ["10.0.0.3 is slow"] : []
    #expect(find(id: id).failures.first?.replicas == replicas)
  }

  @Test func theCanaryIsNoAccountAndStaysOutOfTheAccessLog() throws {
    let site = makeSite(canary: UUID(Site.userID))
    for path in ["/good/a", "/store/a"] { _ = try site.get(path, "Authorization: Bearer \(site.token())") }
    #expect(lines.all.isEmpty)
    let failure = try #require(find().failures.first)
    #expect(failure.account == nil)
    #expect(failure.cause.hasPrefix("The node's canary probe failed. "))
  }

  @Test func aForgedTokenNamesNoAccount() throws {
    let site = makeSite()
    _ = try site.get("/shed/a", "Authorization: Bearer \(site.token(secret: Site.secret + [65]))")
    #expect(find().failures.count == 1)
    #expect(find(account: Site.userID).failures.isEmpty)
  }

  @Test func nothingThatAClientWroteIsRecordedApartFromItsTraceParent() throws {
    let site = makeSite()
    let parent = "00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-00"
    for name in ["good", "bad", "nothing"] {
      _ = try site.get(
        "/\(name)/SECRET?q=SECRET", "Authorization: Bearer \(site.token())\r\ntraceparent: \(parent)-SECRET\"}")
    }
    let parents = try lines.all.map { try JSON(parsing: $0)["traceparent"]?.string ?? "" }
    #expect(parents == [parent, parent, parent])
    let recorded = lines.all.joined() + find().json.text
    #expect(!recorded.contains("SECRET") && !recorded.contains(site.token()))
  }

  @Test(arguments: [true, false])
  func aFloodDropsOnlyItsOwnKind(causesDiffer: Bool) throws {
    let rare = request(0, problem: "unavailable")
    failures.add(rare)
    for number in 1...5000 { failures.add(request(number, problem: "busy", cause: causesDiffer ? "\(number)" : "")) }
    #expect(failures.bytes <= Self.maxBytes)
    #expect(find(id: rare.id).failures.count == 1)
    let report = find()
    #expect(report.failures.count == FailureQuery.defaultLimit)
    #expect(report.failures.first?.atMilliseconds == 5000)
    let dropped = try #require(report.nodes[0].dropped.first)
    #expect(dropped.problem == "busy")
    #expect(dropped.count + report.nodes[0].matchCount == 5001)
    #expect(dropped.untilMilliseconds == Int64(dropped.count))
  }

  @Test func theLogCountsWhatItLeavesOut() {
    let loop = TestLoop()
    let log = FailureLog(logger: Logger(sink: lines), world: loop.world)
    for number in 1...100 {
      log.note(request(number, problem: "busy"), thrown: nil)
      log.note(request(number, problem: "unavailable"), thrown: Problem.inside())
    }
    withExtendedLifetime(log) { loop.pass(.seconds(60)) }
    let summaries = [
      "shedding load; see marquee failures 1", "failed requests were left out of the log; see marquee failures 95",
      "shedding load; see marquee failures 99",
    ]
    #expect(lines.all.filter { $0 != "a request failed" } == summaries)
    #expect(lines.all.count == 8)
  }
}
