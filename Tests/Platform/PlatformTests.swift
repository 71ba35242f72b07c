// All services together, on a real query engine.

import Access
import Base
import Billing
import HTTP
import Media
import Query
import Sessions
import TestCompany
import TestStore
import TestWeb
import TestWorld
import Testing
import Web
import World

@testable import Platform

/// Holds answers back, so that statements which run side by side end in one wave.
private final class WaveRunner: StatementRunner {
  private let runner: EngineRunner
  var isHolding = false
  private var held: [() -> Void] = []

  init(_ runner: EngineRunner) { self.runner = runner }

  func run(
    _ cql: String, _ values: [CQLValue], _ options: SessionOptions, for principal: Principal,
    completion: @escaping (Result<Rows, QueryFailure>) -> Void
  ) {
    let run = { self.runner.run(cql, values, options, for: principal, completion: completion) }
    if isHolding { held.append(run) } else { run() }
  }

  /// - Returns: the number of waves until nothing more is asked.
  func releaseAll(_ loop: TestLoop) -> Int {
    var waves = 0
    loop.drain()
    while !held.isEmpty {
      let wave = held
      held = []
      for run in wave { run() }
      loop.drain()
      waves += 1
    }
    return waves
  }
}

@Suite struct PlatformTests {
  private let loop = TestLoop()
  private let bed: TestBed
  private let store: WaveRunner
  private let host: TestHost
  private let admin: Site

  init() throws {
    bed = TestBed(keyspace: nil, clock: loop.clock)
    store = WaveRunner(EngineRunner(engine: bed.engine))
    host = TestHost(loop, store: store)
    host.settings[BillingSettings.self].provider = .test
    let tools = MediaTools(ffmpegPath: "/t/ffmpeg", ffprobePath: "/t/ffprobe")
    try host.load(Platform.modules(Platform.Outside(simulated: loop.world, tools: tools)))
    admin = Site(RouteTable(host.services.flatMap(\.routes).filter { $0.listener == .admin }), loop: loop)
    let replication = "{'class': 'SimpleStrategy', 'replication_factor': 3}"
    for text in ServiceTable.statements(creating: Platform.tables, replication: replication) {
      #expect(bed.error(text) == "")
    }
    host.jobRunner.start(host.services.flatMap(\.jobs))
    for _ in 0..<12 { loop.pass(.seconds(1)) }
  }

  private func operate(_ method: HTTPMethod, _ path: String) throws -> SiteAnswer {
    try admin.ask(method, path, token: admin.token(subject: "root", scopes: ["operations"]), json: "")
  }

  @Test func aFilmsManifestTakesFiveRoundTripsInSequence() throws {
    let user = Site.userID
    for text in [
      "users (user_id, subscription, country) VALUES (\(user), 'basic', 'GB')",
      "profiles (user_id, profile_id, name) VALUES (\(user), \(user), 'Ada')",
      "videos (video_id, title, type) VALUES ('film', 'Film', 'movie')",
      "encodes (video_id, dash_path, hls_path, holders) VALUES ('film', 'a.mpd', 'a.m3u8', {'\(host.hostID)'})",
    ] {
      #expect(bed.error("INSERT INTO marquee." + text) == "")
    }
    let body = Array(#"{"video_id":"film","profile_id":"\#(user)","device":{"type":"tv"}}"#.utf8)
    let head = try Site.head(
      "POST /api/v1/playback/manifest HTTP/1.1\r\nHost: a\r\nAuthorization: Bearer \(admin.token())\r\n"
        + "Content-Type: application/json\r\nContent-Length: \(body.count)")
    guard case .serve(let admitted) = host.apiDispatcher.decide(head) else { throw NeverEnded() }
    var status = 0
    store.isHolding = true
    host.apiDispatcher.serve(
      admitted, head, body: RequestBody(body), local: Endpoint("127.0.0.1", 8080), peer: Endpoint("10.0.0.9", 4000)
    ) { status = $0.head.status }
    #expect(store.releaseAll(loop) == 5)
    #expect(status == 200)
  }

  @Test func operatorsSeeAndPauseJobs() throws {
    func states() throws -> [String: WorkItem.State] {
      let list = WorkList(response: try #require(try operate(.get, "/jobs").json))
      #expect(list.problems.isEmpty)
      return Dictionary(uniqueKeysWithValues: list.jobs.map { ($0.name, $0.state) })
    }
    #expect(try states()["billing_schedule"] == .idle && !states().values.contains(.failed))
    #expect(try operate(.put, "/jobs/billing_schedule/pause").status == 204)
    #expect(try states()["billing_schedule"] == .paused)
    #expect(try operate(.put, "/jobs/follow_sign_outs/pause").problem == "unknown-job")
    #expect(try operate(.delete, "/jobs/billing_schedule/pause").status == 204)
    #expect(try states()["billing_schedule"] == .idle)
  }

  @Test func namesAreUnique() {
    let keys = Platform.settings.flatMap { $0.keysInSettings }.map { "\($0.section ?? "").\($0.name)" }
    for names in [Platform.tables.map(\.qualifiedName), keys, host.services.flatMap(\.jobs).map(\.name)] {
      #expect(Set(names).count == names.count)
    }
  }
}
