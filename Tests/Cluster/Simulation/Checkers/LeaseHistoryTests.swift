// What the checker of leases finds, and that it finds nothing where all is well.

import Checkers
import Testing

@Suite struct LeaseHistoryTests {
  private func span(_ began: Int64, _ ended: Int64) -> Span { Span(began: began, ended: ended, node: 0) }

  /// Two holders, one after the other; the first one's last write is on its way when the second takes over.
  private func history() -> LeaseHistory {
    var history = LeaseHistory()
    history.granted(1, fence: 1, span(0, 10))
    history.sent(1, 100, fence: 1, began: 11)
    history.acknowledged(1, 100, span(11, 20))
    history.sent(1, 101, fence: 1, began: 21)
    history.granted(1, fence: 2, span(22, 30))
    history.acknowledged(1, 101, span(21, 40))
    history.sent(1, 102, fence: 2, began: 31)
    history.acknowledged(1, 102, span(31, 50))
    return history
  }

  @Test func whatIsInOrderIsFine() {
    #expect(history().problems(1, last: 102) == [])
    var unknown = history()
    unknown.sent(1, 103, fence: 2, began: 60)
    #expect(unknown.problems(1, last: 102) == [] && unknown.problems(1, last: 103) == [])
  }

  @Test func aFormerHoldersWriteIsFound() {
    var broken = history()
    broken.sent(1, 103, fence: 1, began: 31)
    broken.acknowledged(1, 103, span(31, 60))
    #expect(broken.problems(1, last: 102) == ["lease 1: 103 was written with fence 1 after 2 was granted"])
  }

  @Test func twoHoldersAreFound() {
    var broken = history()
    broken.granted(1, fence: 2, span(60, 70))
    #expect(broken.problems(1, last: 102) == ["lease 1 was granted twice with fence 2"])
  }

  @Test func whatIsLostIsFound() {
    #expect(history().problems(1, last: 101) == ["lease 1 holds 101: 102 was acknowledged"])
    #expect(history().problems(1, last: nil) == ["lease 1 holds nothing: 102 was acknowledged"])
    #expect(
      history().problems(1, last: 7) == ["lease 1 holds 7, which nobody wrote"])
  }
}
