import Base
import Crypto
import Media
import TestCompany
import TestStore
import TestWeb
import TestWorld
import Testing
import Web

@testable import Playback

@Suite struct HeartbeatBatchTests {
  private final class NoNodes: MediaDirectory {
    func members() -> [MediaNode] { [] }
  }

  private let company: Company
  private let stream: UUID
  private var positions: [String] { company.bed.rows("SELECT position_ms FROM marquee.bookmarks") }

  /// The next heartbeat makes the node busy.
  init() throws {
    company = try Company()
    company.add(title: "film")
    company.serve(
      PlaybackService(
        session: company.session, company.loop, directory: NoNodes(),
        addresses: MediaAddresses(secrets: SecretRing(Site.secret), lifetimeSeconds: 600), shelf: company.shelf,
        titles: company))
    stream = company.loop.world.timeUUIDs.next()
    for _ in 1..<HeartbeatBatcher.minPerSecond { try send("heartbeat", 1) }
  }

  /// - Throws: `NeverEnded` if it has to wait.
  private func send(_ route: String, _ position: Int) throws {
    let members = #""video_id":"film","playback_session_id":"\#(stream)","position_ms":\#(position)"#
    _ = try company.ask(.put, "playback/\(route)", members)
  }

  @Test func onlyABusyNodeDelaysHeartbeats() throws {
    #expect(throws: NeverEnded.self) { try send("heartbeat", 2) }
    #expect(positions == ["1"])
    company.loop.pass(HeartbeatBatcher.maxWait)
    #expect(positions == ["2"])
    company.loop.pass(.seconds(1))
    for _ in 0...HeartbeatBatcher.minPerSecond { try send("heartbeat", 3) }
  }

  @Test func aFullBatchRunsAtOnce() throws {
    for _ in 1..<HeartbeatBatcher.maxBatch { #expect(throws: NeverEnded.self) { try send("heartbeat", 2) } }
    try send("heartbeat", 3)
    #expect(positions == ["3"])
  }

  @Test(arguments: [0, 3]) func aPositionReportDoesNotOvertakeAHeartbeat(position: Int) throws {
    #expect(throws: NeverEnded.self) { try send("heartbeat", 2) }
    try? send("position", position)
    company.loop.pass(HeartbeatBatcher.maxWait)
    #expect(positions == ["\(position)"])
    try send("position", 4)
  }
}
