import Testing

@testable import ABR

@Suite struct RuleTests {
  private static let rates = [300.0, 750, 1200, 1850, 2850, 4300]

  private static func segments(_ count: Int, weight: Double = 1) -> [Situation.Segment] {
    Array(repeating: Situation.Segment(seconds: 4, bytes: rates.map { $0 * 500 * weight }), count: count)
  }

  private func situation(buffer: Double, kbps: Double, weight: Double = 1) -> Situation {
    Situation(
      rates: Self.rates, segments: Self.segments(10, weight: weight), bufferSeconds: buffer, samples: [kbps], last: 3)
  }

  @Test(arguments: [(4.9, 0), (5, 2), (15, 3), (40, 3), (41, 4)])
  func theReferenceTakesItsShareOfTheBandwidth(buffer: Double, rung: Int) {
    #expect(Rule.reference.choice(situation(buffer: buffer, kbps: 2500)) == rung)
  }

  @Test func bolaRisesWithTheBuffer() {
    let rungs = (0...30).map { Rule.bola.choice(situation(buffer: Double($0), kbps: 1)) }
    #expect(rungs == rungs.sorted() && Set(rungs).count == 6 && rungs[9] == 0)
  }

  @Test(arguments: [Rule.robustMPC, .marquee]) func heavyShotsAreSeenComing(rule: Rule) {
    let (usual, heavy) = (situation(buffer: 8, kbps: 2500), situation(buffer: 8, kbps: 2500, weight: 4))
    #expect(rule.choice(usual) >= 3 && rule.choice(heavy) <= 1)
  }

  @Test func aViewingIsReckonedAsByHand() throws {
    // 95 kB/s: the first segment's wait does not count, and the second takes 1.58 s and a round trip.
    let viewing = Viewing(
      rates: Self.rates, segments: Self.segments(2), over: try Trace("0 9\n1 0.8"), by: .reference)
    #expect(viewing.kbps == 300 && viewing.stallSeconds == 0 && abs(viewing.quality - (0.3 - 0.45)) < 1e-9)
    let starved = Viewing(
      rates: Self.rates, segments: Self.segments(2), over: try Trace("0 9\n1 0.2"), by: .reference)
    #expect(abs(starved.stallSeconds - (150_000 / 23_750.0 + 0.08 - 4)) < 1e-9)
  }

  @Test func thePlayersRuleBeatsTheReferenceOnALinkThatChanges() throws {
    let trace = try Trace("0 0\n30 3\n50 0.8\n90 2\n100 0.4")
    let quality = [Rule.marquee, .reference, .bola].map {
      Viewing(rates: Self.rates, segments: Self.segments(48), over: trace, by: $0).quality
    }
    #expect(quality[0] > max(quality[1], quality[2]))
  }

  @Test(arguments: ["", "0 1", "0 1\n1 0", "1 1\n0 1", "0 1\n1 nan", "0 1\n1 x", "0 1\n1 1 1", "0 1\n1e-9 1"])
  func aTraceThatWouldNeverEndIsRefused(text: String) { #expect(throws: TraceFailure.self) { try Trace(text) } }
}
