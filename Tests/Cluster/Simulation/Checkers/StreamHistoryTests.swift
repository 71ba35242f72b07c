// What the checker of streams finds, and that it finds nothing where all is well.

import Checkers
import Testing

@Suite struct StreamHistoryTests {
  private func span(_ began: Int64, _ ended: Int64) -> Span { Span(began: began, ended: ended, node: 0) }

  /// Two of two play; the third comes when the first has left.
  private func history(_ change: (inout StreamHistory) -> Void = { _ in }) -> [String] {
    var history = StreamHistory(limit: 2, leaseNanoseconds: 100)
    history.granted(1, span(0, 10))
    history.granted(2, span(5, 12))
    change(&history)
    history.granted(3, span(60, 70))
    return history.problems
  }

  @Test func whoeverLeavesMakesRoom() {
    #expect(history { $0.left(1, at: 50) } == [])
    // Its lease has ended.
    #expect(history { $0.left(2, at: 20) } == [])
  }

  @Test func oneTooManyIsFound() {
    #expect(history() == ["devices [1, 2, 3] play at 70, and 2 may"])
    var renewed = StreamHistory(limit: 1, leaseNanoseconds: 100)
    renewed.granted(1, span(0, 10))
    renewed.granted(1, span(90, 95))
    renewed.granted(2, span(110, 120))
    #expect(renewed.problems == ["devices [1, 2] play at 120, and 1 may"])
  }

  @Test func aLeaseEndsByItself() {
    var history = StreamHistory(limit: 1, leaseNanoseconds: 100)
    history.granted(1, span(0, 10))
    history.granted(2, span(95, 101))
    #expect(history.problems == [])
  }
}
