// A title's directors, trailer and licensors.

import Base
import TestWeb
import Testing

@Suite struct CreditsTests {
  private let bed = CatalogBed()
  private let title = #"{"title":"Metropolis","directors":["Fritz Lang"],"trailer_id":"teaser","licensor":"North"}"#

  @Test func viewersFindDirectorsButSeeNoLicensor() throws {
    #expect(try bed.put("m", title).status < 300)
    try bed.update()
    #expect(try bed.found("&q=lang") == ["m"] && bed.found("&person=fritz%20lang") == ["m"])
    let page = try #require(try bed.get("/titles/m").json)
    #expect(page["directors"]?.text == #"["Fritz Lang"]"# && page["trailer_id"] == "teaser" && page["licensor"] == nil)
  }

  @Test func anImportKeepsTheLicensorAndTheTrailer() throws {
    #expect(try bed.put("m", title).status < 300)
    #expect(try bed.importTitles(#"{"video_id":"m","title":"M","state":"live"}"#).status == 200)
    let stored = try #require(try bed.edit("/m").json)
    #expect(stored["licensor"] == "North" && stored["trailer_id"] == "teaser" && stored["directors"] != nil)
  }

  @Test(arguments: [
    (#""trailer_id":"m""#, "/trailer_id"),
    (#""other_licensors":[{"name":"S","first_day":"2027-02-30"}]"#, "/other_licensors/0/first_day"),
    (
      #""other_licensors":[{"name":"S","first_day":"2027-2-2","last_day":"2027-02-01"}]"#, "/other_licensors/0/last_day"
    ),
  ])
  func mistakesAreRefused(member: String, pointer: String) throws {
    #expect(try bed.put("m", #"{"title":"M",\#(member)}"#).json?["pointer"]?.string == pointer)
  }
}
