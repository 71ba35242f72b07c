import Testing

@testable import Checkers

@Suite struct PositionHistoryTests {
  let key = PositionHistory.Key(profile: 1, title: 2)

  /// Reports 1, 2, ... follow one another: number N takes from 100 N to 100 N + 50.
  func history(_ outcomes: Bool?...) -> PositionHistory {
    var history = PositionHistory(maxSkewNanoseconds: 10)
    for (index, isAcknowledged) in outcomes.enumerated() {
      let began = Int64(100 * (index + 1))
      history.sent(Int64(index + 1), of: key, at: began)
      if let isAcknowledged {
        history.answered(key, Span(began: began, ended: began + 50, node: 0), isAcknowledged: isAcknowledged)
      }
    }
    return history
  }

  func problem(_ history: PositionHistory, _ position: Int64) -> String? {
    history.check(key, position, isHealed: true)
  }

  @Test func theLatestIsFineAndAnOlderOneIsNoticed() {
    #expect(problem(history(true, true), 2) == nil)
    #expect(problem(history(true, true), 1) != nil)
    #expect(problem(history(true, true), 0) != nil, "it is lost")
    #expect(problem(history(true, true), 7) != nil, "nobody reported it")
    #expect(history(true, true).check(key, 1, isHealed: false) == nil)
  }

  @Test func whatNobodyAnsweredMayBeDoneLater() {
    #expect(problem(history(nil, true), 1) == nil)
    #expect(problem(history(false, true), 1) != nil, "a refused one was over")
    #expect(problem(history(true, nil), 1) == nil)
    #expect(problem(history(true, false), 2) == nil, "a refused one may have been written")
  }

  @Test func aReportWhoseHintsAreGoneIsOwedToNobody() {
    var history = history(true, true)
    history.suffered(.hintsDoubted(node: 0, last: 50), at: 250)
    #expect(problem(history, 1) == nil)
    #expect(problem(history, 0) != nil)
  }

  @Test func aResumeIsOwedTheLastReportOfAQuorumInItsDatacenter() {
    var history = history(true, true)
    history.suffered(.processEnded(node: 0), at: 250)
    #expect(history.checkResume(key, 2) { _ in true } == nil)
    #expect(history.checkResume(key, 1) { _ in true } != nil)
    #expect(history.checkResume(key, 1) { _ in false } == nil)
  }

  @Test func aReportThatOneReplicaTookIsOwedOnlyAfterHealing() {
    var history = history(true, nil)
    history.answered(key, Span(began: 200, ended: 250, node: 0), isAcknowledged: true, hadQuorum: false)
    #expect(history.checkResume(key, 1) { _ in true } == nil)
    #expect(history.checkStored(key, 1) != nil)
  }

  @Test func aPowerFailureExcusesOnlyTheLastReports() {
    var history = history(true, true)
    history.suffered(.powerLost(datacenter: 0, reach: 80), at: 260)
    #expect(history.checkStored(key, 1) == nil)
    #expect(history.checkStored(key, 0) != nil)
  }
}

@Suite struct EventHistoryTests {
  /// Event 0 is acknowledged, and event 1 is not.
  let history = {
    var history = EventHistory()
    let events = [history.send(), history.send()]
    history.acknowledged(events[0], Span(began: 0, ended: 10, node: 0), hadQuorum: true)
    return history
  }()

  @Test func anAcknowledgedEventIsStoredOnce() {
    #expect(history.check(stored: [0]) == nil)
    #expect(history.check(stored: [0, 1]) == nil)
    #expect(history.check(stored: [1]) == "acknowledged events are lost: [0]")
    #expect(history.check(stored: [0, 0]) == "1 events are stored twice")
  }

  @Test func sumsMayLagButNeverExceed() {
    #expect(history.check(counted: 0, isFinal: false) == nil)
    #expect(history.check(counted: 0, isFinal: true) != nil)
    #expect(history.check(counted: 2, isFinal: true) == nil)
    #expect(history.check(counted: 3, isFinal: false) != nil)
  }
}

@Suite struct JobHistoryTests {
  func problems(_ end: JobHistory.End, titles: Bool..., after damage: Damage? = nil) -> [String] {
    var history = JobHistory()
    history.accepted("j", Span(began: 10, ended: 20, node: 1))
    if let damage { history.suffered(damage, at: 30) }
    history.ended("j", end, titles: titles)
    return history.problems()
  }

  @Test func aJobEndsOneWay() {
    #expect(problems(.published, titles: true).isEmpty)
    #expect(problems(.failed(reason: "no clip"), titles: false).isEmpty)
    #expect(problems(.published, titles: false).count == 1)
    #expect(problems(.failed(reason: "no clip"), titles: true).count == 1, "both")
    #expect(problems(.failed(reason: ""), titles: false).count == 1)
    #expect(problems(.failed(reason: "the source cannot be read: it is empty"), titles: false).count == 1)
    #expect(problems(.open, titles: false).count == 1)
  }

  @Test func everyNodeKnowsOfATitleWhereHintsAreOwed() {
    #expect(problems(.published, titles: true, false).count == 1)
    // Whoever published it is not known.
    let doubt = Damage.hintsDoubted(node: 0, last: 5)
    #expect(problems(.published, titles: true, false, after: doubt).isEmpty)
    #expect(problems(.published, titles: false, false, after: doubt).count == 1)
    #expect(problems(.published, titles: false, false, after: .powerLost(datacenter: 0, reach: 100)).isEmpty)
  }

  @Test func anAcceptedJobIsNotLost() {
    #expect(problems(.gone, titles: false).count == 1)
    #expect(problems(.gone, titles: false, after: .powerLost(datacenter: 0, reach: 100)).isEmpty)
  }
}
