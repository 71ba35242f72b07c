// Which reports count as a viewing, with all services together.

import Base
import TestCompany
import TestWeb
import TestWorld
import Testing

@testable import ViewingReports

@Suite struct ViewingRuleTests {
  private let bed: ViewingBed
  private let person = Company.id(0)

  init() throws { bed = try ViewingBed(sellsPlans: true) }

  private func watchOffline(_ id: String, daysAgo: Int64 = 0) throws -> Int {
    let names = #""video_id":"\#(id)","viewing_id":"\#(bed.loop.world.entropy.uuid())""#
    let times = #""started_at_ms":\#(bed.now - daysAgo * 86_400_000),"played_ms":60000"#
    return try bed.ask(.put, "offline-viewing", "\(names),\(times)", as: 0).status
  }

  /// Reports a position, and says whether the viewing history took it.
  private func counts(_ names: String) throws -> Bool {
    bed.pass(rounds: 1)
    bed.cql("DELETE FROM marquee.viewing_history WHERE profile_id = \(person)")
    bed.loop.pass(.seconds(1))
    let answer = try bed.ask(.put, "position", names + #","position_ms":200000,"completed":true"#, as: 0)
    try #require(answer.status == 200, "\(answer.text)")
    return !bed.bed.rows("SELECT video_id FROM marquee.viewing_history").isEmpty
  }

  /// Waits until no node remembers the plan.
  private func endPlan() {
    bed.cql("DELETE subscription FROM marquee.users WHERE user_id = \(person)")
    bed.pass(rounds: 4)
  }

  private func addAdultEpisodeAndBecomeAChild() throws {
    let episodes = (1...2).map {
      #"{"season_number":1,"episode_number":\#($0),"episode_id":"cedar-\#($0)","title":"E"}"#
    }
    try bed.put(
      "cedar",
      #""title":"Cedar","type":"series","maturity_rating":"G","episodes":[\#(episodes.joined(separator: ","))]"#)
    try bed.put("cedar-2", #""title":"Two","maturity_rating":"TV-MA""#)
    bed.cql("UPDATE marquee.profiles SET maturity_level = 'kids' WHERE user_id = \(person) AND profile_id = \(person)")
  }

  @Test func aTitleWithoutAVideoEarnsNoMinutes() throws {
    try bed.put("soon", #""title":"Soon","licensor":"North""#)
    let names = #""video_id":"soon","playback_session_id":"\#(bed.loop.world.timeUUIDs.next())""#
    #expect(try counts(names) && watchOffline("soon") == 400)
    let events = #""events":[{"sequence":1,"kind":"stop","at_ms":\#(bed.now),"duration_ms":5000}]"#
    #expect(try bed.ask(.post, "events", #"\#(names),"device_type":"web",\#(events)"#, as: 0).status == 204)
    bed.pass(rounds: 20)
    #expect(try bed.report().rows.isEmpty)
  }

  @Test func aStreamsGrantEndsAfterADayAndIsNoDownload() throws {
    let stream = try bed.begin("alder", as: 0)
    endPlan()
    #expect(try counts(stream) && !counts(#""video_id":"alder""#) && watchOffline("alder") == 400)
    bed.go(toDay: 2, hour: 1)
    #expect(try !counts(stream))
  }

  @Test func aStreamsGrantEndsWithATakeDown() throws {
    let stream = try bed.begin("alder", as: 0)
    try bed.takeDown("alder")
    // These nodes read a title's rights again only after an edit.
    try bed.put("alder", #""title":"Edited""#)
    #expect(try !counts(#""video_id":"alder""#) && counts(stream))
    bed.pass(rounds: 6)
    #expect(try !counts(stream))
  }

  @Test func aDownloadsGrantCoversWhatWasPlayedBeforeItExpired() throws {
    try bed.download("alder", as: 0)
    endPlan()
    #expect(try counts(#""video_id":"alder""#) && !counts(#""video_id":"birch","episode_id":"alder""#))
    bed.go(toDay: 40, hour: 0)
    #expect(try watchOffline("alder", daysAgo: 20) == 204 && watchOffline("alder") == 400)
  }

  @Test func aSeriesGrantCoversOnlyItsEpisode() throws {
    try addAdultEpisodeAndBecomeAChild()
    let stream = try bed.begin("cedar", as: 0)
    try bed.download("cedar", as: 0)
    endPlan()
    #expect(try counts(stream + #","episode_id":"cedar-1""#) && watchOffline("cedar-1") == 204)
    #expect(try !counts(stream + #","episode_id":"cedar-2""#) && !counts(#""video_id":"cedar-2""#))
    #expect(try watchOffline("cedar-2") == 400)
  }

  @Test func anEarlierReleasesGrantStillCounts() throws {
    try addAdultEpisodeAndBecomeAChild()
    let stream = try bed.begin("cedar", as: 0)
    bed.loop.pass(.seconds(1))
    for (column, type) in [("played_id", "TEXT"), ("is_download", "BOOLEAN"), ("ends_at", "TIMESTAMP")] {
      bed.cql("ALTER TABLE marquee.playback_decisions DROP \(column)")
      bed.cql("ALTER TABLE marquee.playback_decisions ADD \(column) \(type)")
      #expect(Set(bed.bed.rows("SELECT \(column) FROM marquee.playback_decisions")) == ["null"])
    }
    endPlan()
    #expect(try counts(stream + #","episode_id":"cedar-1""#) && watchOffline("cedar-1") == 204)
    #expect(try !counts(stream + #","episode_id":"cedar-2""#))
    bed.go(toDay: 2, hour: 1)
    #expect(try !counts(stream + #","episode_id":"cedar-1""#))
  }
}
