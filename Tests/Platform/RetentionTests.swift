// The retention rules of all services, on a real query engine.

import Base
import Media
import Playback
import Query
import Sessions
import TestCompany
import TestStore
import TestWorld
import Testing
import Web
import World

@testable import Encoding
@testable import Platform

@Suite struct RetentionTests {
  private let company: Company
  private let host: TestHost
  private let id = Company.id(1)

  init() throws {
    company = try Company()
    host = TestHost(company.loop, store: EngineRunner(engine: company.bed.engine))
  }

  private func start(historyDays: Int = 0) throws {
    host.settings[PlaybackSettings.self].viewingHistoryDays = historyDays
    let tools = MediaTools(ffmpegPath: "/t/ffmpeg", ffprobePath: "/t/ffprobe")
    try host.load(Platform.modules(Platform.Outside(simulated: host.world, tools: tools)))
    host.jobRunner.start(host.services.flatMap(\.jobs).filter { $0.name == "apply_retention" })
  }

  private func round(afterHours hours: Int = 1) {
    company.loop.pass(.seconds(hours * 3600))
    #expect(host.world.jobs.all.compactMap(\.lastError) == [])
  }

  private func ago(_ days: Int64) -> Int64 { company.now - days * 86_400_000 }
  private var devices: [String] {
    company.bed.rows("SELECT device FROM marquee_strong.accounts").filter { $0 != "null" }
  }

  private func signIn(_ person: Int = 1, daysAgo days: Int64) throws {
    try company.cql(
      "INSERT INTO marquee_strong.accounts (user_id, kind, id, device, turn, created_at, used_at) VALUES"
        + " (\(Company.id(person)), 'session', \(Company.id(Int(days))), 'd\(days)', 1, 0, \(ago(days))) IF NOT EXISTS")
  }

  @Test func expiredSignInsGoAPageAtATime() throws {
    for person in 1...210 { try signIn(person, daysAgo: 92) }
    try signIn(daysAgo: 89)
    try start()
    round()
    #expect(devices.count == 11)
    round()
    #expect(devices == ["d89"])
  }

  @Test(arguments: [true, false]) func nothingGoesAfterAJumpOfAllClocks(isCorrected: Bool) throws {
    let jump: Int64 = 360 * 86_400_000_000
    func isWaiting() -> Bool { host.services.flatMap(\.findings).contains { $0.subject == "retention" } }
    try signIn(daysAgo: 1)
    try start()
    round()
    company.loop.clock.wallMicroseconds += jump
    for _ in 0..<(isCorrected ? 2 : 70) { round() }
    #expect(devices == ["d1"] && isWaiting())
    if isCorrected { company.loop.clock.wallMicroseconds -= jump }
    round(afterHours: 4)
    #expect(devices == (isCorrected ? ["d1"] : []) && !isWaiting())
  }

  @Test(arguments: [0, 30]) func historyGoesOnlyIfTheOperatorSaysSo(days: Int) throws {
    for age: Int64 in [29, 32] {
      for row in [
        "viewing_history (profile_id, video_id, watched_at, progress_ms) VALUES (\(id), 'v', \(ago(age)), \(age))",
        "bookmarks (profile_id, video_id, position_ms) VALUES (\(id), 'v\(age)', \(age))",
        "episode_positions (profile_id, series_id, episode_id, position_ms) VALUES (\(id), 's', 'e\(age)', \(age))",
      ] {
        try company.cql("INSERT INTO marquee.\(row) USING TIMESTAMP \(ago(age) * 1000)")
      }
    }
    try start(historyDays: days)
    round()
    let kept = days == 0 ? ["29", "32"] : ["29"]
    #expect(company.bed.rows("SELECT progress_ms FROM marquee.viewing_history") == kept)
    #expect(company.bed.rows("SELECT position_ms FROM marquee.bookmarks") == kept)
    #expect(company.bed.rows("SELECT position_ms FROM marquee.episode_positions") == kept)
  }

  @Test(arguments: ["done", "held", "failed", "cancelled", "encoding"], [29, 32] as [Int64])
  func anOldFinishedJobKeepsOnlyItsOutcome(state: String, age: Int64) throws {
    func set(_ columns: String, task: Int) throws {
      try company.cql("UPDATE marquee.encode_jobs SET \(columns) WHERE job_id = \(id) AND task = \(task)")
    }
    try set("video_id = 'v', upload_id = \(id), upload_node = 'a', created_at = 0, chunks = 1, frames = 100", task: 0)
    for task in 0..<4 { try set("outcome = 'done'", task: task) }
    try set("attempt = 2, attempt_id = \(id), worker = 'b', heard_at = \(ago(age)), quality = '{}'", task: 4)
    try set("failure = 'unsupported', \(state == "cancelled" ? "given_up" : "state") = '\(state)'", task: 4)
    let store = JobStore(session: host.session, clock: company.loop.clock) { _ in }
    func shown() throws -> JSON {
      var job = try #require(try company.loop.run { try await store.job(id) }).shown
      job.chunks = nil
      return job.json
    }
    let before = try shown()
    try start()
    round()
    #expect(try shown() == before)
    #expect(company.bed.rows("SELECT task FROM marquee.encode_jobs").count == (age > 30 && state != "encoding" ? 1 : 5))
  }
}
