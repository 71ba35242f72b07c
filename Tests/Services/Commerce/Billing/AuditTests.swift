// The audit by token range: any division of the ledger gives the same result.

import Base
import TestStore
import TestWeb
import TestWorld
import Testing

@testable import Checkers

@Suite struct AuditTests {
  private static func ledger() throws -> BillingBed {
    let bed = try BillingBed()
    for person in 1...7 {
      try bed.add(person)
      try bed.choose("basic", as: person)
    }
    try bed.check()
    return bed
  }

  @Test func partsAndPagesAddUpToTheWhole() throws {
    let bed = try Self.ledger()
    let whole = try bed.audit(parallelism: 1)
    let parts = try (1...3).map { try bed.audit(parallelism: $0, part: .init($0, of: 3), pageRows: 2) }
    #expect(whole.accounts == 7 && parts.map(\.accounts).reduce(0, +) == 7 && parts.allSatisfy { $0.accounts < 7 })
    #expect(parts.map { $0.balances["EUR"]?["provider"] ?? 0 }.reduce(0, +) == whole.balances["EUR"]?["provider"])
    #expect(parts.flatMap(\.problems) == [])
  }

  @Test func aSlowRangeHoldsUpNoOther() throws {
    let bed = try Self.ledger()
    bed.providerRunner.reset()
    bed.providerRunner.holds = "SELECT JSON DISTINCT user_id FROM marquee_strong.billing"
    #expect(throws: NeverEnded.self) { try bed.audit(parallelism: 4) }
    #expect(bed.providerRunner.statements.count { $0.contains("token(") } == 3 * 4)
  }

  @Test(arguments: [
    ("DELETE FROM marquee_strong.billing WHERE user_id = ID", "EU-2027 has numbers that belong to no document: 1"),
    ("DELETE FROM marquee_strong.billing WHERE user_id = ID", ".0, which is not here"),
    ("UPDATE marquee_strong.invoice_numbers SET last = 8 WHERE series = 'EU-2027'", "EU-2027 has no number 8"),
    ("UPDATE marquee_strong.invoice_numbers SET last = 6 WHERE series = 'EU-2027'", "7, which is beyond its last"),
    (Self.number + "('EU-2027', ID, 2, 3, 7)", "EU-2027 has the number 3 twice"),
    (Self.number + "('EU-2027', ID, 2, 8, 8)", "document 2 has a number and is not there"),
    (Self.number + "('EU-2027-AB', ID, 1, 1, 1)", "document 1 has a number in 2 series"),
    (
      "INSERT INTO marquee_strong.billing_codes (digest, amount, currency, redeemed_by) VALUES ('ab', 5, 'EUR', ID)",
      "gift ab is claimed and not credited"
    ),
  ])
  func damageOutsideAnAccountIsFound(damage: String, finding: String) throws {
    let bed = try Self.ledger()
    bed.loop.pass(.seconds(1))
    #expect(bed.bed.error(damage.replacing("ID", with: "\(BillingBed.id(2))")) == "")
    let audit = try bed.audit()
    #expect((audit.problems + audit.underWay).contains { $0.hasSuffix(finding) }, "\(audit.problems)")
  }

  private static let number =
    "INSERT INTO marquee_strong.invoice_numbers (series, user_id, document, serial, last) VALUES "

  @Test func rangesCoverTheRingOnce() {
    let ranges = (1...5).flatMap { number in
      TokenScan(parallelism: number, part: .init(number, of: 5), concurrently: { _ in }, read: { _, _, _ in }).ranges
    }
    #expect(ranges.first?.lowerBound == .min && ranges.last?.upperBound == .max)
    #expect(zip(ranges, ranges.dropFirst()).allSatisfy { $0.upperBound + 1 == $1.lowerBound })
  }

  @Test(
    arguments: [
      ([], [], nil), ([65_537], [], "has no number 65537"), ([], [65_536], "has the number 65536 twice"),
      ([1, 4], [2, 3], "has gaps or duplicates among its numbers 1 to 65536"), ([], [0], "has the number 0"),
      ([], [70_001], nil),
    ] as [([Int64], [Int64], String?)])
  func theTallyFindsGapsAndDuplicates(missing: [Int64], extra: [Int64], problem: String?) {
    var tally = SerialTally(last: 70_000)
    for serial in (Int64(1)...70_000).reversed() where !missing.contains(serial) { tally.add(serial) }
    for serial in extra { tally.add(serial) }
    #expect(tally.problem == problem)
  }

  @Test func findingsAreCountedBeyondThoseKept() {
    var findings = Findings()
    for _ in 0..<3 { findings.add((0..<400).map { "\($0)" }) }
    #expect(findings.count == 1200 && findings.kept.count == Findings.maxKept)
  }
}
