import Data
import Testing

@Suite struct ISOTimeTests {
  @Test(arguments: [
    ("1970-01-02", false), ("1970-01-02T00:00", false), ("1970-01-02 0:00:00", false), ("1970-01-02T00:00Z", true),
    ("1970-01-02 01:00:00+01:00", true), ("1970-01-01T19:00-05", true), ("1970-01-02 09:00 Asia/Tokyo", true),
  ])
  func formsOfOneMoment(text: String, hasZone: Bool) {
    #expect(ISOTime(text)?.milliseconds == 86_400_000 && ISOTime(text)?.hasZone == hasZone)
  }

  @Test(arguments: ["", "2027", "2027-02-30", "2027-2-30T10:00Z", "27-01-31T10:00Z", "2027-01-31T25:00"])
  func refused(text: String) { #expect(ISOTime(text) == nil) }
}
