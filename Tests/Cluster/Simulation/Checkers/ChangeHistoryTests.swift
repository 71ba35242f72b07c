import Checkers
import Testing

@Suite struct ChangeHistoryTests {
  /// "a" and "b" overlap, "c" has no answer, and "d" is refused.
  private func history() -> ChangeHistory {
    var history = ChangeHistory(value: "first", slack: 0)
    let numbers = ["a", "b", "c", "d"].map { history.begin($0, at: 10) }
    history.acknowledge(numbers[0], at: 20)
    history.acknowledge(numbers[1], at: 30)
    history.refuse(numbers[3])
    return history
  }

  @Test(arguments: ["a", "b", "c"]) func concurrentAndUnansweredChangesMayWin(value: String) {
    var history = history()
    #expect(history.check(value, at: 40) == nil)
  }

  @Test(arguments: [("first", "has lost"), ("d", "has lost"), ("ab", "is half applied")])
  func otherValuesAreWrong(value: String, problem: String) {
    var history = history()
    #expect(history.check(value, at: 40)?.hasPrefix(problem) == true)
  }

  @Test func aLaterAcknowledgedChangeReplacesAllBeforeIt() {
    var history = history()
    #expect(history.check("a", at: 40) == nil)
    history.acknowledge(history.begin("e", at: 50), at: 60)
    for value in ["a", "c"] { #expect(history.check(value, at: 70) != nil) }
    #expect(history.check("e", at: 70) == nil)
  }
}
