import Base
import Media
import TestStore
import TestWeb
import TestWorld
import Testing
import Titles
import Web

@testable import AccountRecords
@testable import Slots

/// What media servers are told about the streams of an account with one slot.
@Suite struct MediaStreamTests {
  private let bed: AccountBed
  private let television: SiteAnswer
  private let phone: SiteAnswer
  private let userID: UUID
  private let sessionID: UUID?
  private let checks: StreamChecks

  init() throws {
    bed = try AccountBed()
    television = try bed.signUp()
    phone = try bed.signIn()
    userID = television.json?["user_id"]?.string.flatMap(UUID.init) ?? .blank
    sessionID = television.json?["session_id"]?.string.flatMap(UUID.init)
    checks = StreamChecks(streams: bed.streams, downloads: bed.downloads, clock: bed.site.loop.clock)
  }

  /// For 200 seconds.
  private func beginMetered() throws -> UUID {
    let id = bed.site.loop.world.timeUUIDs.next()
    var stream = PlayingStream(id: id, sessionID: sessionID, device: "", videoID: "film")
    stream.budget = StreamBudget(endsAtMilliseconds: (checks.nowSeconds + 200) * 1000, bytes: 6500)
    try bed.site.loop.run { [stream] in try await bed.streams.begin(stream, of: userID, limit: 1) }
    return id
  }

  private func ask(_ check: StreamCheck) throws -> StreamAllowance {
    try bed.site.loop.run { try await checks.check(check) }
  }

  private func refusal(_ id: UUID, bytes: Int64 = 0, after seconds: Int = 0) -> String? {
    bed.pass(.seconds(seconds))
    do {
      _ = try ask(StreamCheck(streamID: id, meteredUserID: userID, bytes: bytes))
      return nil
    } catch {
      #expect(Problem(error).status == 403 && Problem(error).json["streams"] == nil)
      return Problem(error).name
    }
  }

  private func renew(_ id: UUID, lease: String?, after seconds: Int) throws -> String {
    bed.pass(.seconds(seconds))
    let request = StreamRenewals.Request(id: id, userID: userID, sessionID: sessionID, lease: lease)
    return try bed.site.loop.run { try await bed.streams.renewals.renew(request) }
      .lease
  }

  private func takeDown() {
    let change = "SET taken_down_at = 1, taken_down_why = 'a court order' WHERE video_id = 'film'"
    #expect(bed.bed.error("UPDATE \(LicenceTable.table.qualifiedName) \(change)") == "")
  }

  @Test func onlySuccessfulRenewalsExtendURLs() throws {
    let id = try bed.play("film", on: television)
    _ = try renew(id, lease: nil, after: 20)
    #expect(try ask(StreamCheck(streamID: id)).endsAt == 0, "a first heartbeat writes nothing more")
    var lease = try renew(id, lease: nil, after: 1000)
    #expect(try ask(StreamCheck(streamID: id)).endsAt == checks.nowSeconds + 600)
    lease = try renew(id, lease: lease, after: 20)
    let end = checks.nowSeconds + 600
    takeDown()
    #expect(throws: LicenceRefusal.takenDown) { try renew(id, lease: lease, after: 20) }
    #expect(throws: LicenceRefusal.takenDown) { try renew(id, lease: nil, after: 100) }
    #expect(try ask(StreamCheck(streamID: id)).endsAt == end)
    #expect(refusal(id) == "stream-ended", "media requests do not renew it")
  }

  @Test func checksHoldTheSlotWithoutTransactionsUntilTheLifetimeEnds() throws {
    let id = try beginMetered()
    #expect(refusal(id, after: 20) == nil)
    let version = bed.bed.rows("SELECT version FROM marquee_strong.accounts")
    for _ in 0..<8 {
      #expect(refusal(id, after: 20) == nil)
      #expect(throws: StreamRefusal.self) { try bed.play("other", on: phone) }
    }
    #expect(bed.bed.rows("SELECT version FROM marquee_strong.accounts") == version)
    #expect(try ask(StreamCheck(streamID: id, meteredUserID: userID)).endsAt == checks.nowSeconds + 20)
    #expect(refusal(id, after: 20) == "stream-ended")
  }

  @Test func aPausedStreamMustRegainItsSlot() throws {
    let id = try beginMetered()
    #expect(refusal(id) == nil)
    bed.pass(.seconds(56))
    let other = try bed.play("other", on: phone)
    #expect(refusal(id) == "streams")
    #expect(throws: StreamRefusal.self) { try renew(id, lease: nil, after: 0) }
    #expect(refusal(id, after: 56) == nil)
    #expect(try bed.ask(.put, "/api/v1/streams/\(other)", as: phone).status == 409)
  }

  @Test func aSpentBudgetEndsTheStream() throws {
    let id = try beginMetered()
    let allowance = try ask(StreamCheck(streamID: id, meteredUserID: userID, bytes: 100))
    #expect(allowance.reservedBytes == 200 && allowance.unreservedBytes == 6300)
    #expect(refusal(id, bytes: 6301) == "stream-budget")
    #expect(refusal(id, after: 56) == "stream-budget")
    _ = try bed.play("other", on: phone)
  }

  @Test(arguments: ["take-down", "sign-out", "delete", "next title"], [1, 100])
  func anEndedStreamStaysEnded(cause: String, pauseSeconds: Int) throws {
    let id = try beginMetered()
    #expect(refusal(id) == nil)
    switch cause {
    case "take-down": takeDown()
    case "sign-out": _ = try bed.ask(.delete, "/api/v1/sessions", as: phone)
    case "delete": _ = try bed.ask(.delete, "/api/v1/streams/\(id)", as: phone)
    default: _ = try bed.play("other", on: television)
    }
    #expect(refusal(id, after: pauseSeconds) == (cause == "take-down" ? "taken-down" : "stream-ended"))
  }

  @Test func theBudgetFollowsTheTitle() {
    let film = StreamBudget(titleSeconds: 7200, kilobitsPerSecond: 8000, nowSeconds: 0)
    #expect(film == StreamBudget(endsAtMilliseconds: 28_800_000, bytes: 21_667_108_864))
    #expect(StreamBudget(titleSeconds: 36_000, kilobitsPerSecond: 1, nowSeconds: 0).endsAtMilliseconds == 86_400_000)
  }
}
