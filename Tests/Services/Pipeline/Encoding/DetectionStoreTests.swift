// Which detected markers reach viewers.

import Base
import Intros
import Testing
import Titles
import Web

@testable import Encoding

@Suite struct DetectionStoreTests {
  private let bed = Bed()
  private var context: EncodingContext { bed.service.context }

  private func encode() throws -> UUID {
    bed.clock.advance(.seconds(1))
    let title = Publication(
      videoID: "e", title: nil, jobID: bed.newID, attemptID: bed.newID, segmentMilliseconds: 2000,
      durationMilliseconds: 90_000)
    try bed.run { try await context.store.publish(title, TaskID(job: title.jobID, number: 0)) }
    return title.jobID
  }

  private func put(_ state: ListedMarker.State, from: Int64, in job: UUID) throws {
    let intro = Marker(kind: "intro", fromMilliseconds: from, toMilliseconds: 30_000)
    let listed = ListedMarker(marker: intro, state: state, jobID: job)
    if state == .accepted || state == .dismissed {
      try bed.run { try await context.detections.put(decision: listed, on: .intro, of: "e") }
    } else {
      try bed.run { try await context.detections.put(results: [listed], of: "e") }
    }
  }

  private func published() throws -> [Int64] {
    let row = try bed.run { try await context.session.read(EncodeTable.read(.markers, of: "e")) }
    return try row?.chapters.markers.map(\.fromMilliseconds) ?? []
  }

  @Test func aNewEncodeDropsWhatWasDetectedAndIgnoresLateResults() throws {
    let first = try encode()
    try put(.detected, from: 5000, in: first)
    #expect(try published() == [5000])
    _ = try encode()
    #expect(try published().isEmpty)
    try put(.detected, from: 5000, in: first)
    #expect(try published().isEmpty)
  }

  @Test func anAcceptanceHoldsOnlyForTheSameCut() throws {
    let first = try encode()
    try put(.proposed, from: 5000, in: first)
    #expect(try published().isEmpty)
    try put(.accepted, from: 5000, in: first)
    try put(.detected, from: 9000, in: first)
    #expect(try published() == [5000])
    try put(.proposed, from: 5100, in: encode())
    #expect(try published() == [5100])
    try put(.proposed, from: 9000, in: encode())
    #expect(try published().isEmpty)
  }

  @Test func aNeighboursNewCutTakesNoSureMarkerAway() {
    func intro(_ state: ListedMarker.State, in job: UUID) -> ListedMarker {
      ListedMarker(marker: Marker(kind: "intro", fromMilliseconds: 0, toMilliseconds: 9000), state: state, jobID: job)
    }
    let (first, second) = (bed.newID, bed.newID)
    let earlier = Detection(results: [intro(.detected, in: first)])
    #expect(
      earlier.keepingSureResults(among: [intro(.proposed, in: first)], ofEncode: first).map(\.state) == [.detected])
    #expect(earlier.keepingSureResults(among: [], ofEncode: first).map(\.state) == [.detected])
    #expect(earlier.keepingSureResults(among: [], ofEncode: second).isEmpty)
  }

  @Test func aDismissalHoldsForLaterEncodes() throws {
    try put(.dismissed, from: 5000, in: encode())
    try put(.detected, from: 9000, in: encode())
    #expect(try published().isEmpty)
  }
}
