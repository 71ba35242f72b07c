import Base
import TestStore
import TestWeb
import TestWorld
import Testing
import Web

@testable import Billing

@Suite struct CancellationReasonTests {
  private let bed: BillingBed

  init() throws {
    bed = try BillingBed()
    for person in 1...3 {
      try bed.add(person)
      try bed.choose("basic", as: person)
    }
  }

  private func answer(_ json: String, as person: Int = 1) throws -> SiteAnswer {
    try bed.ask(.put, "/subscription/cancellation-reason", json, as: person)
  }

  private func cancel(as person: Int) throws {
    let answer = try bed.ask(.put, "/subscription/ending", #"{"when":"period_end"}"#, as: person)
    try #require(answer.json?["is_ending"] == true)
  }

  private func lines() throws -> [Substring] {
    Array(
      try bed.staff(.get, "/billing/cancellation-reasons?format=csv").text.split(whereSeparator: \.isNewline)
        .dropFirst())
  }

  @Test func onlyWhoHasCancelledIsAskedAndCountsOnce() throws {
    #expect(try answer(#"{"reason":"price"}"#).problem == "not-cancelled")
    for person in 1...3 { try cancel(as: person) }
    #expect(try answer(#"{"reason":"weather"}"#).status == 400)
    #expect(try answer(#"{"reason":"other","comment":"\#(String(repeating: "x", count: 1001))"}"#).status == 400)
    #expect(
      try answer(#"{"reason":"other"}"#).status == 204 && answer(#"{"reason":"price","comment":""}"#).status == 204)
    #expect(try answer(#"{"reason":"quality","comment":"=1+1, \"no\""}"#, as: 2).status == 204)
    #expect(try lines() == [#""2027-01","price",1,"#, #""2027-01","quality",1,"'=1+1, ""no""""#])
  }

  @Test func anAnswerIsExportedAndErased() throws {
    try cancel(as: 1)
    _ = try answer(#"{"reason":"other","comment":"Moving abroad"}"#)
    let person = Person(userID: BillingBed.id(1), profileIDs: [])
    let exported = try bed.loop.run { try await bed.service.data(about: person, before: .max) }
    #expect(JSON.object(exported).text.contains("Moving abroad"))
    try bed.loop.run { try await bed.service.forget(account: person.userID) }
    #expect(try lines().isEmpty)
  }
}
