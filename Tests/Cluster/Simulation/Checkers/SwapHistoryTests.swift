// What the checker of conditional writes finds in histories that were corrupted by hand.

import Testing

@testable import Checkers

@Suite struct SwapHistoryTests {
  private func span(_ began: Int64, _ ended: Int64) -> Span { Span(began: began, ended: ended, node: 0) }

  /// 1, 2 and 3 after one another, each read once.
  private func history() -> SwapHistory {
    var history = SwapHistory()
    for value in 1...3 as ClosedRange<Int64> {
      history.swapped(
        5, from: value == 1 ? nil : value - 1, to: value, span(value * 10, value * 10 + 2), isApplied: true)
      history.saw(5, value, span(value * 10 + 4, value * 10 + 6))
    }
    return history
  }

  @Test func whatHappenedInOrderIsFine() {
    var history = history()
    #expect(history.problems(5, last: 3).isEmpty)
    // One that nobody answered may be there or not, and be read from when it began.
    history.swapped(5, from: 3, to: 4, span(40, 41), isApplied: false)
    #expect(history.problems(5, last: 3).isEmpty)
    history.saw(5, 4, span(50, 51))
    #expect(history.problems(5, last: 4).isEmpty)
  }

  @Test func eachBrokenPromiseIsFound() {
    for (corrupt, last, problem) in [
      ({ $0.saw(5, 1, self.span(28, 29)) }, 3, "came after"), ({ $0.saw(5, nil, self.span(15, 16)) }, 3, "came after"),
      ({ $0.saw(5, 9, self.span(50, 51)) }, 3, "not in the chain"), ({ _ in }, 2, "not in the chain"),
      ({ $0.swapped(5, from: 2, to: 4, self.span(40, 41), isApplied: true) }, 3, "not in the chain"),
      ({ _ in }, 8, "nobody wrote"),
      // Read before it was begun.
      ({ $0.saw(5, 3, self.span(25, 26)) }, 3, "came after"),
    ] as [((inout SwapHistory) -> Void, Int64, String)] {
      var history = history()
      corrupt(&history)
      #expect(history.problems(5, last: last).contains { $0.contains(problem) }, "\(problem)")
    }
  }
}
