// Two nodes with all services on one real query engine. Requests go to them in turn, as behind a load balancer.

import Access
import Base
import Billing
import HTTP
import Media
import Platform
import Query
import Sessions
import TestCompany
import TestStore
import TestWeb
import TestWorld
import Testing
import Web
import World

@testable import ViewingReports

final class RecordingRunner: StatementRunner {
  private let runner: EngineRunner
  private var counts: [String: Int] = [:]

  /// The statements that name the reports' own tables.
  var reportStatements: Int {
    counts.filter { $0.key.contains("marquee.playbacks") || $0.key.contains("marquee.audience") }.values.reduce(0, +)
  }

  init(_ runner: EngineRunner) { self.runner = runner }

  func run(
    _ cql: String, _ values: [CQLValue], _ options: SessionOptions, for principal: Principal,
    completion: @escaping (Result<Rows, QueryFailure>) -> Void
  ) {
    counts[cql, default: 0] += 1
    runner.run(cql, values, options, for: principal, completion: completion)
  }
}

final class ViewingBed {
  private static let jobs = ["recount_quality", "save_playbacks", "count_viewing"]
  static let countries = ["GB", "DE", "FR"]
  static let lengths: [String: Int64] = ["alder": 480_000, "birch": 720_000, "cedar-1": 360_000]

  let loop = TestLoop()
  let bed: TestBed
  let store: RecordingRunner
  private(set) var hosts: [TestHost] = []
  private let site: Site
  private let sellsPlans: Bool
  private var turn = 0

  var now: Int64 { loop.clock.wallMilliseconds }
  var services: [ViewingReportService] { hosts.flatMap(\.services).compactMap { $0 as? ViewingReportService } }

  /// On 1 February 2027, with the people 0 to 8.
  init(sellsPlans: Bool = false) throws {
    self.sellsPlans = sellsPlans
    bed = TestBed(keyspace: nil, clock: loop.clock)
    store = RecordingRunner(EngineRunner(engine: bed.engine))
    site = Site(RouteTable([]), loop: loop)
    go(toDay: 1, hour: 0)
    let replication = "{'class': 'SimpleStrategy', 'replication_factor': 3}"
    ServiceTable.statements(creating: Platform.tables, replication: replication).forEach(cql)
    for person in 0..<9 {
      let id = Company.id(person)
      let country = Self.countries[person % 3]
      cql("INSERT INTO marquee.users (user_id, subscription, country) VALUES (\(id), 'premium', '\(country)')")
      cql("INSERT INTO marquee.profiles (user_id, profile_id, name) VALUES (\(id), \(id), 'Ada')")
    }
    hosts = [try node(), try node()]
    for (id, length) in Self.lengths {
      cql(
        "INSERT INTO marquee.encodes (video_id, dash_path, hls_path, holders, duration_ms)"
          + " VALUES ('\(id)', 'a.mpd', 'a.m3u8', {'\(hosts[0].hostID)'}, \(length))")
    }
    try put("alder", #""title":"=Alder","licensor":"North""#)
    try put(
      "birch",
      #""title":"Birch","licensor":"North","#
        + #""other_licensors":[{"name":"South","territories":["DE"],"first_day":"2027-02-15"}]"#)
    try put(
      "cedar",
      #""title":"Cedar","type":"series","licensor":"South","#
        + #""episodes":[{"season_number":1,"episode_number":1,"episode_id":"cedar-1","title":"One"}]"#)
  }

  func cql(_ text: String) { #expect(bed.error(text) == "") }

  func put(_ id: String, _ members: String) throws {
    let answer = try edit(.put, id, members)
    try #require(answer.status < 300, "\(answer.text)")
  }

  func edit(_ method: HTTPMethod, _ path: String, _ members: String = "") throws -> SiteAnswer {
    let answer = try send(method, "/api/v1/catalog/\(path)", "{\(members)}", token: site.token(scopes: ["content"]))
    for host in hosts { try run("follow_catalog", on: host) }
    return answer
  }

  func takeDown(_ id: String) throws {
    let answer = try send(
      .put, "/api/v1/licences/\(id)/take-down", #"{"why":"A court order"}"#,
      token: site.token(scopes: ["content", "licensing"]))
    try #require(answer.status < 300, "\(answer.text)")
    for host in hosts { try run("follow_catalog", on: host) }
  }

  private func node() throws -> TestHost {
    let host = TestHost(loop, store: store)
    if sellsPlans { host.settings[BillingSettings.self].provider = .test }
    let tools = MediaTools(ffmpegPath: "/t/ffmpeg", ffprobePath: "/t/ffprobe")
    try host.load(Platform.modules(Platform.Outside(simulated: loop.world, tools: tools)))
    host.jobRunner.start(host.services.flatMap(\.jobs).filter { Self.jobs.contains($0.name) })
    try run("follow_catalog", on: host)
    return host
  }

  func run(_ name: String, on host: TestHost) throws {
    let job = try #require(host.services.flatMap(\.jobs).first { $0.name == name })
    let world = loop.world
    let outcome = world.start { try await job.runOnce(in: world) }
    for _ in 0..<10 { loop.pass(.milliseconds(50)) }
    try outcome.get()
  }

  /// The node that took the last request loses its memory, and another starts in its place.
  func killNode() throws {
    hosts[turn].jobRunner.stop()
    hosts[turn] = try node()
  }

  /// - Parameter day: 1 is 1 February 2027.
  func go(toDay day: Int64, hour: Int64) {
    let days = CivilTime.days(year: 2027, month: 2, day: 1) + day - 1
    loop.pass(.milliseconds((days * 24 + hour) * 3_600_000 - now))
  }

  func pass(rounds: Int) { for _ in 0..<rounds { loop.pass(.seconds(20)) } }

  @discardableResult
  func ask(_ method: HTTPMethod, _ path: String, _ members: String, as person: Int) throws -> SiteAnswer {
    let id = Company.id(person)
    return try send(
      method, "/api/v1/playback/\(path)", #"{"profile_id":"\#(id)",\#(members)}"#, token: site.token(subject: "\(id)"))
  }

  /// - Returns: the members that name the playback.
  func begin(_ videoID: String, as person: Int, keepAlive: String = "heartbeat") throws -> String {
    let members = #""video_id":"\#(videoID)","device":{"type":"tv"},"keep_alive":"\#(keepAlive)""#
    let answer = try ask(.post, "manifest", members, as: person)
    let id = try #require(answer.json?["playback_session_id"]?.string, "\(answer.text)")
    return #""video_id":"\#(videoID)","playback_session_id":"\#(id)""#
  }

  func download(_ videoID: String, as person: Int) throws {
    let id = Company.id(person)
    let body = #"{"profile_id":"\#(id)","video_id":"\#(videoID)","device":{"type":"phone"}}"#
    let answer = try send(.post, "/api/v1/downloads", body, token: site.token(subject: "\(id)"))
    try #require(answer.status == 200, "\(answer.text)")
  }

  private func send(_ method: HTTPMethod, _ path: String, _ json: String, token: String) throws -> SiteAnswer {
    turn = (turn + 1) % hosts.count
    let dispatcher = hosts[turn].apiDispatcher
    let head = try Site.head(
      "\(method.rawValue) \(path) HTTP/1.1\r\nHost: a\r\nAuthorization: Bearer \(token)\r\n"
        + "Content-Length: \(json == "{}" ? 0 : 1)"
    )
    guard case .serve(let admitted) = dispatcher.decide(head) else { throw NeverEnded() }
    var response: WebResponse?
    dispatcher.serve(
      admitted, head, body: RequestBody(Array(json.utf8)), local: Endpoint("127.0.0.1", 8080),
      peer: Endpoint("10.0.0.9", 4000)
    ) { response = $0 }
    loop.drain()
    for _ in 0..<100 where response == nil { loop.pass(.milliseconds(100)) }
    guard let response else { throw NeverEnded() }
    return try SiteAnswer(response)
  }

  /// Asks again while the month is being counted.
  func answer(_ query: String) throws -> SiteAnswer {
    let admin = Site(RouteTable(services[0].routes), loop: loop)
    for _ in 0..<100 {
      let token = admin.token(scopes: ["operations"])
      let answer = try admin.ask(.get, "/reports/viewing?\(query)", token: token, json: "")
      if answer.status != 202 { return answer }
      loop.pass(.seconds(1))
    }
    throw NeverEnded()
  }

  func report(by grouping: ViewingGrouping = .title) throws -> ViewingReport {
    let answer = try answer("month=2027-02&by=\(grouping.rawValue)")
    try #require(answer.status == 200, "\(answer.text)")
    return ViewingReport(response: try JSON(parsing: answer.text))
  }
}
