import Testing

@testable import Data

@Suite struct TimeZoneTests {
  @Test func followsTheRulesThatItIsGiven() {
    let changed = ZoneDatabase(Array("# version 2099a\n \nZ Asia/Tokyo 10 - JST\n".utf8))
    #expect(TimeZone(named: "JST", in: changed)?.offset(at: 0) == 36_000)
    #expect(TimeZone(named: "JST")?.offset(at: 0) == 32_400)
  }

  @Test(arguments: ["../zoneinfo/Asia/Tokyo", "/usr/share/zoneinfo/Asia/Tokyo", "Asia/./Tokyo", "tzdata.zi", ""])
  func aNameIsNotAPath(name: String) { #expect(TimeZone(named: name) == nil) }
}
