import Base
import Checkers
import TestWeb
import TestWorld
import Testing
import Web

@testable import Billing
@testable import Ledger

@Suite struct LongStopTests {
  private static let day: Int64 = 86_400_000_000
  private let bed: BillingBed

  init() throws {
    bed = try BillingBed()
    try bed.add(country: "US")
    try bed.choose("basic")
    try run()
    try #require(try bed.books().documents.count == 1)
  }

  private func run(afterDays days: Int64 = 0) throws {
    bed.loop.clock.wallMicroseconds += days * Self.day
    try bed.loop.run { try await bed.service.pause.job.runOnce(in: bed.loop.world) }
    try bed.rest()
  }

  @Test func afterAYearBillingAsksAndChargesNoMonthOfTheStop() throws {
    try run(afterDays: 360)
    try bed.rest(on: bed.otherNode())
    #expect(try bed.choose("premium").problem == "billing-paused")
    #expect(try bed.resume(isDryRun: true).stoppedSeconds != nil)
    try run()
    #expect(try bed.books().documents.count == 1 && bed.plan() == "basic")
    #expect(bed.service.pause.findings.count == 1)

    #expect(try !bed.resume().isPaused)
    try run()
    let books = try bed.books()
    #expect(books.documents.count == 2 && books.documents.last?.from == books.today)
    #expect(try bed.audit().problems.isEmpty)
  }

  @Test(arguments: [40, -40] as [Int64])
  func correctingTheClocksEndsThePause(days: Int64) throws {
    try run(afterDays: days)
    #expect(bed.service.pause.findings.count == 1)
    #expect(try bed.ask(.put, "/subscription/ending", #"{"when":"now"}"#).problem == "billing-paused")
    try run(afterDays: -days)
    #expect(bed.service.pause.findings.isEmpty)
    #expect(try bed.books().documents.count == 1)
  }

  @Test func anUnpaidMonthThatPassedDuringTheStopIsWaived() throws {
    try bed.give("declined")
    for _ in 0..<30 { try run(afterDays: 1) }
    try #require(try bed.books().standing.subscription?.state == .pastDue)
    try run(afterDays: 90)
    try bed.resume()
    try run()
    try bed.give("good")
    try run(afterDays: 1)
    try run(afterDays: 1)
    #expect(try bed.books().payments.count { $0.state == .succeeded } == 2)
    #expect(try bed.audit().problems.isEmpty)
  }

  @Test func daysThatPassOneByOneAreNoStop() throws {
    for _ in 0..<32 { try run(afterDays: 1) }
    #expect(try bed.books().documents.count == 2)
  }
}
