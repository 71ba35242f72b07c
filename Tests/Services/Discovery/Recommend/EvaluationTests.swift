import Testing

@testable import Recommend

@Suite struct EvaluationTests {
  @Test func measuresByHand() {
    var evaluation = Evaluation()
    #expect(evaluation.recall == 0 && evaluation.gain == 0)
    // Found at places 1 and 3 of three that were to be found: (1 + 1/2) / (1 + 1/log₂3 + 1/2).
    evaluation.add(recommended: [1, 8, 2, 9], watched: [1, 2, 3])
    #expect(abs(evaluation.recall - 2.0 / 3) < 1e-12 && abs(evaluation.gain - 0.703918) < 1e-6)
    // Place 11 counts for the one measure only, place 21 for none; who has nothing to be found does not count.
    let many = Array(0..<30)
    evaluation.add(recommended: many, watched: [10, 20])
    evaluation.add(recommended: many, watched: [])
    #expect(evaluation.profiles == 2)
    #expect(abs(evaluation.recall - (2.0 / 3 + 0.5) / 2) < 1e-12 && abs(evaluation.gain - 0.703918 / 2) < 1e-6)
  }

  @Test func nobodyIsAskedForMoreThanFits() {
    var evaluation = Evaluation()
    let many = Array(0..<30)
    evaluation.add(recommended: many, watched: Set(many))
    #expect(evaluation.recall == 1 && abs(evaluation.gain - 1) < 1e-12)
  }
}
