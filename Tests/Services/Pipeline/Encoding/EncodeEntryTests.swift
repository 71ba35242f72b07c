// What a request for an encode changes in the catalogue.

import Base
import Testing
import Titles

@testable import Encoding

@Suite struct EncodeEntryTests {
  private func patch(
    _ state: PublicationState?, publishes: Bool? = nil, rating: String? = nil, hasVideo: Bool = false,
    isExposed: Bool = true
  ) -> String? {
    var request = EncodeRequest.blank
    request.videoID = "film"
    request.publishes = publishes
    request.rating = rating
    var entry = state == nil ? nil : Title(id: "film", title: "Film")
    entry?.state = state ?? .live
    let patch = try? request.entryPatch(for: entry, hasVideo: hasVideo, isExposed: isExposed)
    #expect(patch == nil || request.mayChangeEntry(hasVideo: hasVideo, isExposed: isExposed))
    return patch?.text
  }

  @Test func anUnknownIDBecomesADraftWhereTheClusterIsExposed() {
    #expect(patch(nil) == #"{"title":"film","state":"draft"}"#)
    #expect(patch(nil, publishes: false, isExposed: false) == #"{"title":"film","state":"draft"}"#)
    #expect(patch(nil, publishes: true) == nil)
    #expect(patch(nil, isExposed: false) == nil)
    #expect(patch(nil, hasVideo: true) == nil)
  }

  @Test func onlyADraftWithoutVideoIsPublished() {
    #expect(patch(.draft, publishes: true) == #"{"state":"live"}"#)
    #expect(patch(.draft, publishes: true, hasVideo: true) == nil)
    #expect(patch(.withdrawn, publishes: true) == nil)
    #expect(patch(.draft) == nil)
    #expect(patch(.live, publishes: false) == nil)
  }

  @Test func aMilderRatingDoesNotOpenTheOldVideo() throws {
    var request = EncodeRequest.blank
    request.rating = "G"
    var entry = Title(id: "film", title: "Film")
    entry.rating = "R"
    #expect(throws: (any Error).self) { try request.entryPatch(for: entry, hasVideo: true, isExposed: false) }
    #expect(try request.entryPatch(for: entry, hasVideo: false, isExposed: false) != nil)
  }

  @Test func aRatingChangesNothingElse() {
    #expect(patch(.live, rating: "PG", hasVideo: true) == #"{"maturity_rating":"PG"}"#)
    #expect(patch(nil, rating: "PG", isExposed: false) == #"{"title":"film","maturity_rating":"PG"}"#)
    #expect(patch(nil, rating: "PG") == #"{"title":"film","maturity_rating":"PG","state":"draft"}"#)
  }
}
