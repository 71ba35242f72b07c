import Testing

@testable import Placement

@Suite struct PlayerTrialTests {
  /// The sources that a player is sent to in turn, and those of which it complains. A source with no rate is dead.
  private func play(reports: Int = 9, _ rate: (_ source: String, _ report: Int) -> Int?) -> (String, [String]) {
    var trial = PlayerTrial()
    var order = ["a", "b", "far", "origin"]
    var path: [String] = []
    var slow: [String] = []
    for report in 0..<reports {
      let samples = order.compactMap { source in rate(source, report).map { PlayerTrial.Sample(source, kilobits: $0) } }
      let step = trial.advance(
        with: [samples[0]], order: ["a", "b", "far", "origin"], origin: "origin", topKilobits: 5000
      ) { $0 == "far" ? "there" : "here" }
      #expect(step.order.sorted() == order.sorted())
      order = step.order
      if path.last != order[0] { path.append(order[0]) }
      slow += step.slow.map(\.source)
    }
    return (path.joined(separator: " "), slow)
  }

  @Test func aGoodSourceIsKept() { #expect(play { _, report in report == 0 ? 500 : 3000 } == ("a", [])) }

  @Test func aSlowSourceIsLeftForAnotherSite() {
    #expect(play { source, _ in source == "a" ? 80 : 9000 } == ("a far", ["a"]))
    #expect(play { source, report in source == "a" && report > 3 ? 2500 : 9000 } == ("a far", ["a"]))
    #expect(play { source, _ in source == "origin" ? 9000 : 80 } == ("a far origin", ["a", "far"]))
  }

  @Test func aSlowLineCondemnsNothingAndIsTriedOnce() {
    #expect(play(reports: 50) { _, _ in 300 } == ("a far origin a", []))
    #expect(play(reports: 50) { _, _ in 1500 } == ("a far a", []))
  }

  /// dash.js's average stays far above any bitrate through several slow segments.
  @Test func aFallingAverageDoesNotSpeakForItsSource() {
    var trial = PlayerTrial()
    let steps = [500, 52_305, 36_166, 30_084, 30_084, 15_000, 14_500].map { kilobits in
      let step = trial.advance(
        with: [.init("a", kilobits: kilobits)], order: ["a", "b", "origin"], origin: "origin", topKilobits: 300
      ) { _ in nil }
      return (isProven: step.content?.kilobits == kilobits, reportsSoon: trial.isUndecided)
    }
    #expect(steps.map(\.isProven) == [false, true, false, false, false, false, true])
    #expect(steps.map(\.reportsSoon) == [true, false, false, false, false, true, false])
  }

  @Test func aSourceThatThePlayerCannotReachIsReported() {
    #expect(play { source, _ in source == "a" ? nil : 9000 } == ("a b", ["a"]))
  }

  @Test func onlyALargeServiceSamplesItsContentViewers() {
    var sampler = ContentSampler()
    #expect((0..<999).allSatisfy { _ in sampler.odds(at: 0, nodes: 100) == 1 })
    for _ in 0..<9000 { _ = sampler.odds(at: 1, nodes: 100) }
    #expect([sampler.odds(at: 30, nodes: 100), sampler.odds(at: 200, nodes: 100)] == [10, 1])
  }

  @Test func fewHealthyEdgesAreLeftAndAllSlowOnes() {
    var settings = SteeringSimulation.Settings()
    settings.edges = 20
    let result = SteeringSimulation.run(settings, policy: .learning)
    #expect(result.slowEdgesLeft == 1 && result.healthyEdgesLeft == 0)
  }

  @Test func aFewComplaintsDoNotOutweighManyContentViewers() {
    let subject = SourceInNetwork("a", network: "n")
    var judge = SourceJudge(cdn: "cdn")
    func decide(at now: Int64) -> Bool {
      judge.decide(at: now, isServing: { _ in true }, isProbed: { _ in true })
      return judge.verdicts.hasLeft("a", in: "n")
    }
    for account: UInt64 in 1...20 {
      judge.take(SourceReport(.slow, of: subject, by: account, kilobits: 100), at: 0)
      judge.take(SourceReport(.content, of: subject, by: 100 + account % 3, kilobits: 9000), at: 0)
    }
    #expect([decide(at: 1), decide(at: 40), decide(at: 4000)] == [false, true, false])
  }
}
