import Checkers
import Testing

@Suite struct PurgeHistoryTests {
  private let key = CellKey(1, 2)

  private func span(_ began: Int64) -> Span { Span(began: began, ended: began + 10, node: 0) }

  private func problems(_ history: PurgeHistory, shows: Bool, at time: Int64) -> Int {
    history.check(shows ? [key] : [], partition: nil, span(time), reader: "a read").count
  }

  @Test func aRowMustStayUntilItsDeletionIsSentAndNeverComeBack() {
    var history = PurgeHistory()
    history.written(key, span(0))
    #expect(problems(history, shows: false, at: 20) == 1)
    #expect(history.check([], partition: 7, span(20), reader: "a read").isEmpty)
    history.deletionSent(key, at: 50)
    #expect(problems(history, shows: false, at: 45) + problems(history, shows: true, at: 70) == 0)
    history.deleted(key, span(50), delay: 100)
    #expect(problems(history, shows: true, at: 150) == 0)
    #expect(problems(history, shows: true, at: 170) == 1)
  }

  @Test func aLossOfPowerExcusesOnlyWhatWasNotSynced() {
    var history = PurgeHistory()
    history.written(key, span(0))
    history.deletionSent(key, at: 50)
    history.deleted(key, span(50))
    history.suffered(.powerLost(datacenter: 0, reach: 20), at: 100)
    history.suffered(.powerLost(datacenter: 0, reach: .max / 2), at: 100)
    #expect(problems(history, shows: true, at: 200) == 1)
    history.suffered(.powerLost(datacenter: 0, reach: 50), at: 100)
    #expect(problems(history, shows: true, at: 200) == 0)
    #expect(history.undeleted(writtenBefore: 200) == [key])
  }
}
