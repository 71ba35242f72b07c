// No invoice number is used twice, also when the ledger goes back in time without being told.

import Base
import Ledger
import TestStore
import TestStripe
import TestWeb
import TestWorld
import Testing
import Web

@testable import Billing

@Suite struct LostNumbersTests {
  private let shop: StripeShop
  private var bed: BillingBed { shop.bed }

  init() throws {
    shop = try StripeShop()
    try shop.subscribe()
    try bed.rest()
  }

  /// As the customer sees them, newest first.
  private func numbers(of person: Int) throws -> [String] {
    let answer = try bed.ask(.get, "/documents", as: person)
    return try #require(answer.json?["documents"]?.array).map { $0["number"]?.string ?? "" }
  }

  @Test(arguments: [false, true])
  func eachReturnToACopyBeginsASeries(isNumberedBySchedule: Bool) throws {
    let goBack = bed.bed.replica.copy()
    var shown = try numbers(of: 1)
    for person in 2...4 {
      goBack()
      try shop.subscribe(as: person)
      if isNumberedBySchedule {
        let other = bed.otherNode()
        for _ in 0..<30 { try bed.round(on: other) }
        #expect(try bed.books(person).documents.first?.serial != nil)
      }
      shown += try numbers(of: person)
    }
    #expect(shown.prefix(2) == ["EU-2027-000001", "EU-2027-000002"] && shown.count == 4 && Set(shown).count == 4)
    try shop.subscribe(as: 5)
    #expect(try numbers(of: 5) == [shown[3].dropLast() + "2"] && numbers(of: 1) == ["EU-2027-000001"])
    try bed.check()
  }

  @Test func aLostCreditNotesNumberIsNotUsedAgain() throws {
    let goBack = bed.bed.replica.copy()
    #expect(try bed.ask(.post, "/subscription/withdrawal").status == 200)
    try bed.rest()
    #expect(try numbers(of: 1).contains("EU-2027-000002") && bed.books().documents[1].sign < 0)
    goBack()
    try shop.subscribe(as: 2)
    #expect(try numbers(of: 2) == ["EU-2027-\(SeriesGuard.suffix(after: "EU-2027"))-000001"])
  }

  @Test(arguments: [StripeServer.Fault.requestLost, .answerLost])
  func aNumberWaitsUntilStripeHasIt(fault: StripeServer.Fault) throws {
    try shop.subscribe(as: 2)
    // Stripe answers the check before the number is assigned, and then no more.
    let limit = shop.server.requestCount + 1
    shop.server.fault = { shop.server.requestCount > limit ? fault : nil }
    #expect(try numbers(of: 2) == [] && bed.bed.rows("SELECT serial FROM marquee_strong.invoice_numbers").count == 2)
    try bed.round()
    try bed.round()
    #expect(try bed.books(2).documents.map(\.serial) == [nil] && numbers(of: 1) == ["EU-2027-000001"])
    shop.server.fault = { nil }
    try shop.check()
    #expect(try numbers(of: 2) == ["EU-2027-000002"])
  }

  @Test func aRestoredCloneSendsStripeNoNumber() throws {
    try shop.subscribe(as: 2)
    try bed.loop.run { try await self.bed.service.finish(Restore(seconds: self.bed.loop.clock.wallSeconds)) }
    let requests = shop.server.requestCount
    #expect(try numbers(of: 2) == [] && shop.server.requestCount == requests)
  }

  @Test func theTestProviderNoticesARestoredTable() throws {
    let bed = try BillingBed()
    for person in 1...2 {
      try bed.add(person)
      try bed.choose("basic", as: person)
      try bed.rest()
      #expect(bed.bed.error("TRUNCATE marquee_strong.invoice_numbers") == "")
    }
    let numbers = try (1...2).flatMap { try bed.books($0).documents.compactMap(\.number) }
    #expect(numbers.count == 2 && numbers[0] != numbers[1])
  }
}
