// Invoice numbers in batches: no gap and no duplicate, whatever happens to the queue or to the node that reads it.

import Base
import Ledger
import TestWeb
import TestWorld
import Testing

@testable import Billing

@Suite struct NumberingTests {
  private static let batch = "BEGIN BATCH UPDATE marquee_strong.invoice_numbers"
  private static let people = 1...6
  private let bed: BillingBed

  /// Each account has bought a plan, and is due for the schedule.
  init() throws {
    bed = try BillingBed()
    for person in Self.people {
      try bed.add(person)
      try bed.choose("basic", as: person)
    }
    bed.loop.pass(.seconds(6))
    bed.runner.reset()
  }

  private var transactions: Int { bed.runner.statements.count { $0.hasPrefix(Self.batch) } }
  private var assigned: [Int] {
    bed.bed.rows("SELECT serial FROM marquee_strong.invoice_numbers").compactMap { Int($0) }.sorted()
  }

  private func queueAll() throws {
    try bed.loop.run { try await self.bed.service.runSchedule() }
    bed.loop.pass(.seconds(4))
  }

  private func expectEachNumberedOnce() throws {
    try bed.check()
    let stored = try Self.people.flatMap { try bed.books($0).documents.compactMap(\.serial) }
    #expect(stored.sorted() == Self.people.map(Int64.init) && assigned == Array(Self.people))
  }

  @Test func oneTransactionNumbersAllThatWait() throws {
    try queueAll()
    #expect(transactions == 0)
    try expectEachNumberedOnce()
    #expect(transactions == 1)
  }

  @Test func theQueueCostsAnAccountFewStatements() throws {
    try bed.rest()
    let polls = ["billing_shard", "SELECT due_at", "SELECT series", "price_books", "billing_checkpoints", Self.batch]
    let own = bed.runner.statements.filter { statement in !polls.contains { statement.contains($0) } }
    #expect(own.count == 13 * Self.people.count)
  }

  @Test func renewalsGoOnWhileNumberingHangs() throws {
    try queueAll()
    bed.runner.holds = Self.batch
    let numbering = bed.loop.world.start { try await self.bed.service.runNumbering() }
    bed.loop.drain()
    bed.loop.pass(.seconds(29 * 86_400))
    try bed.loop.run { try await self.bed.service.runSchedule() }
    #expect(numbering.result == nil && assigned.isEmpty)
    for person in Self.people { #expect(try bed.books(person).payments.map(\.state) == [.succeeded, .succeeded]) }
  }

  @Test func aLostAnswerCausesNoGap() throws {
    try queueAll()
    bed.runner.losesAnswerTo = Self.batch
    try bed.loop.run { try await self.bed.service.runNumbering() }
    #expect(bed.runner.losesAnswerTo == nil)
    try expectEachNumberedOnce()
  }

  @Test func aNodeThatWakesAfterAFailoverNumbersNothingTwice() throws {
    try queueAll()
    bed.runner.holds = Self.batch
    let first = bed.loop.world.start { try await self.bed.service.runNumbering() }
    bed.loop.drain()
    let other = bed.otherNode()
    try bed.loop.run { try await other.runNumbering() }
    let wake = try #require(bed.runner.held)
    wake()
    bed.loop.drain()
    try first.get()
    try expectEachNumberedOnce()
  }

  @Test func aRequestNumbersItsDocumentAtOnceAndTheBatchSkipsIt() throws {
    try queueAll()
    #expect(try bed.ask(.get, "/documents", as: 4).text.contains("EU-2027-000001"))
    try expectEachNumberedOnce()
    #expect(try bed.books(4).documents.map(\.serial) == [1])
  }

  @Test func aLostQueueIsFilledAgain() throws {
    try queueAll()
    #expect(bed.bed.error("TRUNCATE marquee_strong.invoice_queue") == "")
    try expectEachNumberedOnce()
  }
}
