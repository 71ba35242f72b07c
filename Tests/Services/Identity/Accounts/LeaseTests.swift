import Base
import Sessions
import TestStore
import TestWeb
import TestWorld
import Testing
import Titles

@testable import Accounts
@testable import Slots
@testable import Web

@Suite struct LeaseTests {
  private let bed: AccountBed
  private let television: SiteAnswer
  private let phone: SiteAnswer
  private let stream: UUID

  init() throws {
    bed = try AccountBed()
    television = try bed.signUp()
    phone = try bed.signIn()
    stream = try bed.play("film", on: television)
  }

  private func renew(_ lease: String?, on device: SiteAnswer? = nil, after seconds: Int = 20) throws -> String {
    func id(_ name: String) throws -> UUID {
      try #require((device ?? television).json?[name]?.string.flatMap(UUID.init))
    }
    let account = Account(userID: try id("user_id"), sessionID: try id("session_id"))
    bed.pass(.seconds(seconds))
    return try bed.site.loop.run { try await bed.streams.renew(stream, of: account, lease: lease, isHeartbeat: true) }
      .lease
  }

  /// Every lightweight transaction changes it.
  private var version: [String] { bed.bed.rows("SELECT version FROM marquee_strong.accounts") }

  @Test func heartbeatsHoldTheSlotWithoutATransaction() throws {
    var lease = try renew(nil)
    let before = version
    for _ in 0..<10 {
      lease = try renew(lease)
      #expect(throws: StreamRefusal.self) { try bed.play("other", on: phone) }
    }
    #expect(version == before)
    #expect(try bed.ask(.get, "/api/v1/streams", as: phone).json?["streams"]?.array?.count == 1)
    bed.pass(.seconds(56))
    _ = try bed.play("other", on: phone)
    #expect(bed.service.gauges.filter { $0.name == "surplus_streams_total" }.map(\.value) == [1])
    #expect(throws: StreamRefusal.ended) { try renew(lease, after: 0) }
  }

  @Test func endedStreamsDoNotPileUpAsTombstonesAndOthersStay() throws {
    let select = "SELECT id FROM marquee_strong.accounts WHERE kind = 'stream' ALLOW FILTERING"
    for start in 0..<100 {
      bed.pass(.milliseconds(100))
      _ = try bed.play("film", on: start % 5 == 4 ? television : phone, limit: 2)
      #expect(bed.bed.rows(select).count == 2)
    }
    var entries = 0
    bed.bed.replica.read(try #require(bed.bed.replica.reads.last)) {
      entries = (try? $0.get())?.partitions.flatMap(\.entries).count ?? 0
    }
    #expect((2...40).contains(entries))
  }

  @Test func aLateOrForgedLeaseNeedsATransaction() throws {
    let lease = try renew(nil)
    for (token, seconds) in [("9" + lease, 1), (lease + "0", 1), ("", 1), ("..", 1), (lease, 41)] {
      let before = version
      _ = try renew(token, after: seconds)
      #expect(version != before, "\(token)")
    }
  }

  @Test func aLeaseIsNoUseToAnotherDeviceOrAfterTheStreamHasEnded() throws {
    let lease = try renew(nil)
    #expect(throws: StreamRefusal.ended) { try renew(lease, on: phone, after: 1) }
    #expect(try bed.ask(.delete, "/api/v1/streams/\(stream)", as: phone).status == 204)
    #expect(throws: StreamRefusal.ended) { try renew(lease, after: 1) }
  }

  @Test func aTakeDownEndsTheNextHeartbeat() throws {
    let lease = try renew(nil)
    let takeDown = "SET taken_down_at = 1, taken_down_why = 'a court order' WHERE video_id = 'film'"
    #expect(bed.bed.error("UPDATE \(LicenceTable.table.qualifiedName) \(takeDown)") == "")
    #expect(throws: LicenceRefusal.takenDown) { try renew(lease, after: 1) }
    #expect(throws: LicenceRefusal.takenDown) { try renew(nil, after: 1) }
  }

  @Test func aSignOutEndsTheNextHeartbeat() throws {
    let lease = try renew(nil)
    #expect(try bed.ask(.delete, "/api/v1/sessions", as: phone).status == 204)
    #expect(throws: StreamRefusal.signedOut) { try renew(lease, after: 1) }
  }
}
