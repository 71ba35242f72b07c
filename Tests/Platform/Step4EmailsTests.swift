// Emails move from their hours into the shards.

import Base
import Sessions
import TestCompany
import TestStore
import Testing
import Web
import World

@testable import Platform

@Suite struct Step4EmailsTests {
  @Test func aRunThatStopsAnywhereIsCompletedByTheNext() throws {
    let bed = try AccountStepBed()
    let company = bed.company
    let now = company.now / 1000
    func id(hoursAgo: Int64) -> UUID { TimeUUIDs.make(microseconds: (now - hoursAgo * 3600) * 1_000_000, random: 4) }
    try bed.interruptEverywhere(.emailShards) {
      try company.cql("TRUNCATE marquee.letters")
      for hours: Int64 in [-2, 0, 30, 300] {
        let values = "\(now / 3600 - hours), \(id(hoursAgo: hours)), \(Company.id(8)), 'password', 2"
        try company.cql("INSERT INTO marquee.letters (hour, id, user_id, kind, tries) VALUES (\(values))")
      }
    } check: {
      let expected = [30, 0, -2].map { (hours: Int64) in "-1|\(id(hoursAgo: hours))|\(Company.id(8))|password|2" }
      #expect(company.bed.rows("SELECT hour, id, user_id, kind, tries FROM marquee.letters") == expected)
    }
  }

  @Test func anEmailThatIsSentBetweenTwoRunsIsNotQueuedAgain() throws {
    let bed = try AccountStepBed()
    let company = bed.company
    let id = TimeUUIDs.make(microseconds: company.now * 1000, random: 4)
    let values = "\(company.now / 3_600_000), \(id), \(Company.id(8)), 'password', 0"
    try company.cql("INSERT INTO marquee.letters (hour, id, user_id, kind, tries) VALUES (\(values))")
    // After two reads and the copy.
    #expect(throws: QueryFailure.self) { try bed.run(.emailShards, statements: 3) }
    #expect(company.bed.rows("SELECT id FROM marquee.letters").count == 2)
    company.loop.clock.advance(.seconds(1))
    try company.cql("DELETE FROM marquee.letters WHERE hour = -1 AND id = \(id)")
    try bed.run(.emailShards)
    #expect(company.bed.rows("SELECT id FROM marquee.letters").isEmpty)
  }
}
