import Testing

@testable import Data

@Suite struct TimeZoneTests {
  /// In 2024, Berlin skipped 02:30 on 31 March and repeated it on 27 October.
  @Test func aSkippedOrRepeatedTimeHasTheEarlierOffset() throws {
    let zone = try #require(TimeZone(named: "Europe/Berlin"))
    #expect(zone.moment(ofLocal: 1_711_852_200) == 1_711_852_200 - 3600)
    #expect(zone.moment(ofLocal: 1_729_996_200) == 1_729_996_200 - 7200)
  }

  @Test(arguments: ["JST", "Japan", "Asia/Tokyo"])
  func aZoneHasSeveralNames(name: String) { #expect(TimeZone(named: name)?.offset(at: 0) == 32_400) }

  @Test(arguments: [
    "../zoneinfo/Asia/Tokyo", "/usr/share/zoneinfo/Asia/Tokyo", "Asia/./Tokyo", "tzdata.zi", "", "localtime",
    "right/UTC", "file:Asia/Tokyo", "Fixed/UTC+01:00:00", "libc:UTC", "Asia/Tokyo\0",
  ])
  func aNameIsNotAPath(name: String) { #expect(TimeZone(named: name) == nil) }
}
