import Base
import TestStore
import TestWeb
import TestWorld
import Testing

@testable import AccountRecords
@testable import Slots
@testable import Web

@Suite final class WatchedStreamTests {
  private let bed: AccountBed
  private let account: Account
  private let streamID: UUID
  private var lease: String?

  init() throws {
    bed = try AccountBed()
    let device = try bed.signUp()
    let userID = try #require(device.json?["user_id"]?.string.flatMap(UUID.init))
    account = Account(userID: userID, sessionID: device.json?["session_id"]?.string.flatMap(UUID.init))
    streamID = try bed.play("film", on: device)
    for _ in 0..<3 { #expect(isRenewed(after: 20)) }
  }

  private func isRenewed(after seconds: Int, as other: Account? = nil) -> Bool {
    bed.pass(.seconds(seconds))
    let renewal = try? bed.site.loop.run {
      try await self.bed.streams.renew(self.streamID, of: other ?? self.account, lease: self.lease, isHeartbeat: true)
    }
    lease = renewal?.lease ?? lease
    return renewal != nil
  }

  private func endWithoutNotice() {
    let rows = "marquee_strong.accounts WHERE user_id = \(account.userID) AND kind = 'stream'"
    #expect(bed.bed.error("DELETE FROM \(rows) AND id = \(streamID) IF EXISTS") == "")
  }

  @Test(arguments: [1, 30, 700]) func anEndIsSeenAfterASecond(seconds: Int) throws {
    try bed.site.loop.run { try await self.bed.streams.end(self.streamID, of: self.account.userID) }
    #expect(!isRenewed(after: seconds))
  }

  @Test func theAccountIsReadOnlyEveryFiveMinutes() {
    endWithoutNotice()
    #expect((0..<20).count { _ in isRenewed(after: 20) } == 13)
  }

  @Test func withAnOverfullInboxANodeReadsTheAccount() throws {
    let streams = try bed.site.loop.run { try await self.bed.streams.playing(self.account.userID) }
    let watcher = try #require(streams.first?.watchers.first)
    for person in 0..<2_000 {
      let values = "\(watcher), \(bed.site.loop.clock.wallMilliseconds), \(UUID(random: 0, UInt64(person)))"
      #expect(
        bed.bed.error("INSERT INTO marquee_strong.account_notices (watcher, at, user_id) VALUES (\(values))") == "")
    }
    #expect(isRenewed(after: 1) && isRenewed(after: 1))
    endWithoutNotice()
    #expect(!isRenewed(after: 0))
  }

  @Test func anotherDeviceCannotUseTheLease() {
    #expect(!isRenewed(after: 1, as: Account(userID: account.userID, sessionID: UUID(high: 1, low: 1))))
    #expect(isRenewed(after: 1))
  }
}
