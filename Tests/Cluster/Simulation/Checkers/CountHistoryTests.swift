import Checkers
import Testing

@Suite struct CountHistoryTests {
  private let second: Int64 = 1_000_000_000

  @Test func aCountThatLosesOrDoublesIsNoticed() {
    var history = CountHistory()
    for thing in [1, 1, 2, 3] { history.sent(thing) }
    for thing in [1, 1, 2] { history.acknowledged(thing, Span(began: 0, ended: 1, node: thing)) }
    #expect((0...4).map { history.check($0) == nil } == [false, false, true, true, false])
    history.suffered(.processEnded(node: 2), at: second)
    #expect(history.check(1) == nil && history.check(0) != nil)
  }

  @Test func anOlderKindOfReportIsNoticed() {
    var history = PositionHistory()
    let key = PositionHistory.Key(profile: 1, title: 1)
    for change in Int64(1)...2 {
      history.sent(change, of: key, at: change * second)
      history.answered(key, Span(began: change * second, ended: change * second + 1, node: 0), isAcknowledged: true)
    }
    #expect(history.admits(key) { $0 % 2 == 0 } && !history.admits(key) { $0 % 2 == 1 })
    history.sent(3, of: key, at: 3 * second)
    #expect(history.admits(key) { $0 % 2 == 1 })
  }
}
