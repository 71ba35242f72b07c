// A catalogue with more titles than a search decides one by one, or than a page of a sweep holds.

import Base
import TestWeb
import Testing
import Titles

@testable import Catalog

@Suite struct LargeCatalogTests {
  private let bed = CatalogBed()

  private func licence(_ id: String, _ number: UInt64 = 1, in country: String) {
    bed.cql(
      "INSERT INTO marquee_strong.licences (video_id, id, territories)"
        + " VALUES ('\(id)', \(UUID(high: 0x4000, low: 1 << 63 | number)), {'\(country)'})")
  }

  @Test func aSearchAfterAnEditLooksAtWhatChanged() throws {
    bed.cql("INSERT INTO marquee.users (user_id, country) VALUES (\(Site.userID), 'DE')")
    for number in 0..<900 {
      bed.cql("INSERT INTO marquee.videos (video_id, title) VALUES ('f\(number)', 'Film')")
      licence("f\(number)", in: number == 899 ? "DE" : "FR")
    }
    try bed.update()
    #expect(try bed.found("&q=film") == ["f899"])
    licence("f5", 2, in: "DE")
    try bed.update()
    let visits = bed.service.slotVisits
    #expect(try bed.found("&q=film") == ["f5", "f899"] && bed.found() == ["f5", "f899"])
    #expect(bed.service.slotVisits - visits < 20)
  }

  @Test func aSweepJoinsWindowsAcrossPagesAndDropsThoseThatAreGone() throws {
    for number in 1...450 { licence("many", UInt64(number), in: "DE") }
    licence("one", in: "DE")
    try bed.update(seconds: 45)
    #expect(["many", "one"].map { bed.service.shelf[$0]?.rights?.windows.count } == [450, 1])
    bed.cql("TRUNCATE marquee_strong.licences")
    bed.upheavals += 1
    try bed.update(seconds: 25)
    #expect(bed.service.shelf["many"]?.rights == nil && bed.service.shelf["one"]?.rights == nil)
  }

  @Test func theLatestStaleTitlesComeFirst() {
    var stale = StaleTitles()
    for id in ["a", "b", "c", "a", "d"] { stale.insert(id) }
    stale.remove("d")
    #expect(stale.latest(2) == ["a", "c"] && stale.latest(2) == ["a", "c"])
    for id in ["a", "c"] { stale.remove(id) }
    #expect(stale.latest(2) == ["b"])
  }
}
