// The checker of ends against histories that are right, and one that is not.

import Checkers
import Testing

@Suite struct EndHistoryTests {
  private func problems(usedFrom began: Int64, as name: String = "a") -> [String] {
    var history = EndHistory()
    history.used("a", Span(began: 1, ended: 2, node: 0))
    history.ended("a", Span(began: 10, ended: 20, node: 0))
    history.ended("a", Span(began: 30, ended: 40, node: 0))
    history.used(name, Span(began: began, ended: began + 5, node: 1))
    return history.problems
  }

  @Test func whatHasEndedIsNotUsed() {
    #expect(problems(usedFrom: 15) == [] && problems(usedFrom: 20) == [] && problems(usedFrom: 50, as: "b") == [])
    #expect(problems(usedFrom: 21) == ["a was used at node 2 at 21; it had ended at 20"])
  }
}
