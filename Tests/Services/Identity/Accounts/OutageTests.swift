import Access
import Base
import Media
import Sessions
import TestStore
import TestWeb
import TestWorld
import Testing
import Titles

@testable import AccountRecords
@testable import Slots
@testable import Web

/// While it has an age, only statements at ONE succeed.
final class OutageRunner: StatementRunner {
  var age: Duration?
  var failure = QueryFailure.request(.unavailable(.quorum, required: 2, alive: 1))
  /// Sees each statement, and may answer in the store's place.
  var intercept: (String, SessionOptions) -> Rows? = { _, _ in nil }
  private let runner: any StatementRunner

  init(_ runner: any StatementRunner) { self.runner = runner }

  func run(
    _ cql: String, _ values: [CQLValue], _ options: SessionOptions, for principal: Principal,
    completion: @escaping (Result<Rows, QueryFailure>) -> Void
  ) {
    if let rows = intercept(cql, options) { return completion(.success(rows)) }
    guard age == nil || options.consistency == .one else { return completion(.failure(failure)) }
    runner.run(cql, values, options, for: principal, completion: completion)
  }
}

@Suite struct OutageTests {
  private let bed: AccountBed
  private let television: SiteAnswer
  private let phone: SiteAnswer
  private let stream: UUID
  private let checks: StreamChecks

  init() throws {
    bed = try AccountBed(allowsOutageStarts: true)
    television = try bed.signUp()
    phone = try bed.signIn()
    stream = try bed.play("film", on: television)
    checks = StreamChecks(streams: bed.streams, downloads: bed.downloads, clock: bed.site.loop.clock)
  }

  private func id(_ name: String) throws -> UUID { try #require(television.json?[name]?.string.flatMap(UUID.init)) }
  private func renew(as device: SiteAnswer) throws -> SiteAnswer {
    try bed.ask(.put, "/api/v1/streams/\(stream)", as: device)
  }
  private func ask(_ check: StreamCheck) throws -> StreamAllowance {
    try bed.site.loop.run { try await checks.check(check) }
  }

  @Test func aDeviceBrowsesAndPlaysOnButGetsNothingNew() throws {
    bed.outage.age = .seconds(1_000)
    bed.pass(.seconds(1_000))
    let limited = try bed.refresh(television)
    #expect(try bed.ask(.get, "/api/v1/profiles", as: limited).status == 200)
    #expect(try renew(as: limited).json?["is_provisional"] == .bool(true))
    #expect(try ask(StreamCheck(streamID: stream)).endsAt == checks.nowSeconds + 600)
    #expect(try renew(as: bed.refresh(phone)).status == 503, "it is another device's")
    #expect(throws: QueryFailure.self) { try bed.play("other", on: phone, limit: 2) }
    #expect(try bed.signIn().status == 503)
    #expect(try bed.ask(.get, "/api/v1/sessions", as: limited).status == 503)

    bed.outage.age = nil
    #expect(try bed.ask(.get, "/api/v1/sessions", as: limited).status == 401)
    let renewed = try renew(as: limited)
    #expect(renewed.status == 200 && renewed.json?["is_provisional"] == nil)
    #expect(try bed.ask(.get, "/api/v1/sessions", as: bed.refresh(limited)).status == 200)
  }

  @Test func neitherALongOutageNorATimeoutGivesGrace() throws {
    bed.outage.age = .seconds(3_600)
    #expect(try [renew(as: television).status, bed.refresh(television).status] == [503, 503])
    bed.outage.age = .zero
    bed.outage.failure = .request(.readTimeout(.quorum, received: 1, required: 2, hasData: true))
    #expect(try [renew(as: television).status, bed.refresh(television).status] == [503, 503])
  }

  @Test func whatHasEndedStaysEnded() throws {
    #expect(try bed.ask(.delete, "/api/v1/streams/\(stream)", as: phone).status == 204)
    #expect(try bed.refresh(bed.refresh(phone)).status == 200)
    bed.pass(.seconds(61))
    bed.outage.age = .zero
    #expect(try renew(as: television).status == 503)
    #expect(try bed.refresh(phone).status == 503, "that token's successor was used")
    bed.outage.age = nil
    #expect(try bed.ask(.delete, "/api/v1/sessions", as: phone).status == 204)
    bed.outage.age = .zero
    #expect(try bed.refresh(television).status == 503)
  }

  @Test func aResponseThatWasLostAsTheOutageBeganSignsNobodyOut() throws {
    #expect(try bed.refresh(phone).status == 200)
    bed.outage.age = .zero
    let retried = try bed.refresh(phone)
    bed.pass(.seconds(1_000))
    bed.outage.age = nil
    #expect(try bed.refresh(retried).status == 200)
  }

  @Test(arguments: [0, 100]) func twoHoldersAreFoundAfterAnOutage(secondsLater: Int) throws {
    bed.outage.age = .zero
    let retried = try bed.refresh(phone)
    bed.pass(.seconds(secondsLater))
    // The last replica had not heard of this.
    bed.outage.age = nil
    let other = try bed.refresh(phone)
    bed.pass(.seconds(1_000))
    #expect(try [bed.refresh(retried).status, bed.refresh(other).status] == [200, 403])
  }

  @Test func aReplicaThatLacksTheAccountDoesNotSayThatItHasNoProfiles() throws {
    #expect(bed.bed.error("TRUNCATE marquee.profiles") == "")
    bed.outage.age = .zero
    #expect(try bed.ask(.get, "/api/v1/profiles", as: phone).status == 503)
  }

  @Test func aStartWithoutAQuorumKeepsToTheLimitAndIsAskedForAgain() throws {
    let sessionID = try #require(phone.json?["session_id"]?.string.flatMap(UUID.init))
    let next = PlayingStream(
      id: bed.site.loop.world.timeUUIDs.next(), sessionID: sessionID, device: "", videoID: "film")
    var start = OutageStart(userID: try id("user_id"), stream: next, country: nil)
    func begin() throws -> Bool {
      try bed.site.loop.run { [start] in try await bed.streams.provisional.begin(start, limit: 1) }
    }
    bed.outage.age = .zero
    #expect(throws: StreamRefusal.self) { try begin() }
    bed.pass(.seconds(60))
    #expect(try begin())
    #expect(try bed.ask(.put, "/api/v1/streams/\(next.id)", as: phone).status == 200)
    #expect(try renew(as: television).status == 503, "its slot was taken")
    start.stream.sessionID = .blank
    #expect(try !begin())
    bed.outage.age = nil
    let refusal = try bed.ask(.put, "/api/v1/streams/\(next.id)", as: phone)
    #expect(refusal.json?["type"]?.string?.hasSuffix("plan-changed") == true)
  }

  @Test func aKnownTakeDownHolds() throws {
    let takeDown = "SET taken_down_at = 1, taken_down_why = 'a court order' WHERE video_id = 'film'"
    #expect(bed.bed.error("UPDATE \(LicenceTable.table.qualifiedName) \(takeDown)") == "")
    bed.outage.age = .zero
    #expect(try renew(as: television).status == 403)
  }

  @Test func aMeteredStreamKeepsToItsBudgetAndAPausedOneToTheLimit() throws {
    let userID = try id("user_id")
    var metered = PlayingStream(
      id: bed.site.loop.world.timeUUIDs.next(), sessionID: try id("session_id"), device: "", videoID: "film")
    metered.budget = StreamBudget(endsAtMilliseconds: (checks.nowSeconds + 2_000) * 1000, bytes: 6_500)
    try bed.site.loop.run { [metered] in try await bed.streams.begin(metered, of: userID, limit: 1) }
    var check = StreamCheck(streamID: metered.id, meteredUserID: userID, bytes: 4_000)
    bed.outage.age = .zero
    bed.pass(.seconds(1_000))
    #expect(try ask(check).reservedBytes >= 4_000)
    #expect(throws: QueryFailure.self) { try ask(check) }

    check.bytes = 1
    #expect(try ask(check).endsAt > checks.nowSeconds)
    bed.outage.age = nil
    _ = try bed.play("other", on: phone)
    bed.outage.age = .zero
    #expect(throws: QueryFailure.self) { try ask(check) }
  }

  @Test func aRequestThatWasHeldUpDoesNotEndItsRetry() throws {
    let userID = try id("user_id")
    let late = PlayingStream(
      id: bed.site.loop.world.timeUUIDs.next(), sessionID: try id("session_id"), device: "", videoID: "film")
    bed.pass(.seconds(5))
    _ = try bed.play("film", on: television)
    #expect(throws: StreamRefusal.superseded) {
      try bed.site.loop.run { try await bed.streams.begin(late, of: userID, limit: 1) }
    }
  }
}
