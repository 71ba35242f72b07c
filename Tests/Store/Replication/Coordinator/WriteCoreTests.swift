import Base
import Peers
import Ring
import Testing

@testable import Coordinator

@Suite struct WriteCoreTests {
  let a = UUID(high: 0, low: 1)
  let b = UUID(high: 0, low: 2)
  let c = UUID(high: 0, low: 3)
  let start = Instant(nanoseconds: 0)

  func begin(_ core: inout WriteCore, dead: UUID..., level: Consistency = .quorum) -> [WriteCore.Directive] {
    var directives: [WriteCore.Directive] = []
    let parts = [[a, b, c].map { ReplicaState(hostID: $0, isAlive: !dead.contains($0)) }]
    core.start(
      1, parts: parts, requirement: Requirement(total: level.required(replicas: 3)), consistency: level, kind: .simple,
      now: start, into: &directives)
    return directives
  }

  func reply(
    _ core: inout WriteCore, _ host: UUID, _ outcome: Result<Acknowledgement, PeerFailure> = .success(Acknowledgement())
  ) -> [WriteCore.Directive] {
    var directives: [WriteCore.Directive] = []
    core.replied(1, part: 0, from: host, outcome, into: &directives)
    return directives
  }

  @Test func aQuorumAnswersAndTheLastReplicaIsStillWaitedFor() {
    var core = WriteCore(timeout: .seconds(2))
    #expect(begin(&core) == [a, b, c].map { .send(request: 1, part: 0, to: $0) })
    #expect(reply(&core, a).isEmpty)
    #expect(reply(&core, b) == [.finish(request: 1, nil)])
    #expect(core.count == 1)
    #expect(reply(&core, c) == [.forget(request: 1)])
    #expect(core.count == 0)
  }

  @Test func aDeadReplicaGetsAHintAtOnce() {
    var core = WriteCore(timeout: .seconds(2))
    #expect(begin(&core, dead: c).contains(.hint(request: 1, part: 0, for: c)))
  }

  @Test func aBrokenConnectionGetsAHintAndTheQuorumGoesOn() {
    var core = WriteCore(timeout: .seconds(2))
    _ = begin(&core)
    #expect(reply(&core, c, .failure(.unreachable)) == [.hint(request: 1, part: 0, for: c)])
    _ = reply(&core, a)
    #expect(reply(&core, b) == [.finish(request: 1, nil), .forget(request: 1)])
  }

  @Test func silenceGetsAHintAtTheDeadlineAlthoughTheClientWasAnswered() {
    var core = WriteCore(timeout: .seconds(2))
    _ = begin(&core)
    _ = reply(&core, a)
    _ = reply(&core, b)
    var directives: [WriteCore.Directive] = []
    #expect(core.nextDeadline == start + .seconds(2))
    core.advance(now: start + .seconds(2), into: &directives)
    #expect(directives == [.hint(request: 1, part: 0, for: c), .forget(request: 1)])
    #expect(core.nextDeadline == nil)
  }

  @Test func tooFewAliveIsUnavailableAndNothingIsSent() {
    var core = WriteCore(timeout: .seconds(2))
    let expected: [WriteCore.Directive] = [
      .finish(request: 1, .unavailable(.quorum, required: 2, alive: 1)), .forget(request: 1),
    ]
    #expect(begin(&core, dead: b, c) == expected)
    #expect(core.count == 0)
  }

  @Test func theDeadlineSaysHowManyAnswered() {
    var core = WriteCore(timeout: .seconds(2))
    _ = begin(&core)
    _ = reply(&core, a)
    var directives: [WriteCore.Directive] = []
    core.advance(now: start + .seconds(3), into: &directives)
    #expect(directives.first == .finish(request: 1, .writeTimeout(.quorum, received: 1, required: 2, .simple)))
  }

  @Test func replicasThatCannotAreAWriteFailure() {
    var core = WriteCore(timeout: .seconds(2))
    _ = begin(&core)
    _ = reply(&core, a, .failure(.failed("the disk is full")))
    let directives = reply(&core, b, .failure(.overloaded))
    let failures = [FailedReplica(a, why: "the disk is full"), FailedReplica(b, why: "overloaded")]
    #expect(
      directives.contains(
        .finish(request: 1, .writeFailure(.quorum, received: 0, required: 2, failures: failures, .simple))))
  }

  @Test func anyIsContentWithAHintOnceItIsKept() {
    var core = WriteCore(timeout: .seconds(2))
    #expect(begin(&core, dead: a, b, c, level: .any) == [a, b, c].map { .hint(request: 1, part: 0, for: $0) })
    var directives: [WriteCore.Directive] = []
    core.hinted(1, part: 0, isKept: false, into: &directives)
    #expect(directives.isEmpty)
    core.hinted(1, part: 0, isKept: true, into: &directives)
    #expect(directives == [.finish(request: 1, nil)])
    core.hinted(1, part: 0, isKept: true, into: &directives)
    #expect(directives == [.finish(request: 1, nil), .forget(request: 1)])
    #expect(core.count == 0)
  }

  /// Another part's hints are kept although this one is lost.
  @Test func anyOutlivesAPartThatIsLost() {
    var core = WriteCore(timeout: .seconds(2))
    let dead = [ReplicaState(hostID: a, isAlive: false)]
    var directives: [WriteCore.Directive] = []
    core.start(
      1, parts: [dead, dead], requirement: Requirement(total: 1), consistency: .any, kind: .batch, now: start,
      into: &directives)
    directives = []
    core.hinted(1, part: 0, isKept: false, into: &directives)
    #expect(directives == [.finish(request: 1, .writeTimeout(.any, received: 0, required: 1, .batch))])
    core.hinted(1, part: 1, isKept: true, into: &directives)
    #expect(directives.last == .forget(request: 1))
  }

  @Test func aHintDoesNotReviveAWriteThatHasFailed() {
    var core = WriteCore(timeout: .seconds(2))
    var leaving = ReplicaState(hostID: a, isAlive: false)
    leaving.isNext = false
    var joining = ReplicaState(hostID: b, isAlive: true)
    joining.isNow = false
    var directives: [WriteCore.Directive] = []
    core.start(
      1, parts: [[leaving, joining]], requirement: Requirement(total: 1), next: Requirement(total: 1),
      consistency: .any, kind: .simple, now: start, into: &directives)
    core.hinted(1, part: 0, isKept: false, into: &directives)
    #expect(directives.last == .finish(request: 1, .writeTimeout(.any, received: 0, required: 1, .simple)))
    #expect(reply(&core, b, .failure(.unreachable)) == [.hint(request: 1, part: 0, for: b)])
    directives = []
    core.hinted(1, part: 0, isKept: true, into: &directives)
    #expect(directives == [.forget(request: 1)])
  }

  @Test func anyWithoutAReplicaAndWithoutAHintIsATimeout() {
    var core = WriteCore(timeout: .seconds(2))
    _ = begin(&core, dead: a, b, c, level: .any)
    var directives: [WriteCore.Directive] = []
    for _ in 0..<3 { core.hinted(1, part: 0, isKept: false, into: &directives) }
    #expect(
      directives == [
        .finish(request: 1, .writeTimeout(.any, received: 0, required: 1, .simple)), .forget(request: 1),
      ])
  }

  /// A hint is no copy that a reader finds.
  @Test func hintsCountForNoOtherLevel() {
    var core = WriteCore(timeout: .seconds(2))
    _ = begin(&core, dead: c, level: .quorum)
    var directives: [WriteCore.Directive] = []
    core.hinted(1, part: 0, isKept: true, into: &directives)
    _ = reply(&core, a)
    #expect(core.count == 1)
    #expect(directives.isEmpty)
  }

  @Test func anAnswerThatComesTwiceCountsOnce() {
    var core = WriteCore(timeout: .seconds(2))
    _ = begin(&core)
    _ = reply(&core, a)
    #expect(reply(&core, a).isEmpty)
    #expect(core.count == 1)
  }

  /// Between two sets of replicas a write needs a quorum of both, whoever that is: here c gives the range to d.
  @Test func whileTheRingChangesBothSetsHaveToHaveIt() {
    let d = UUID(high: 0, low: 4)
    func outcome(_ dead: [UUID], _ acknowledged: [UUID]) -> RequestFailure?? {
      var core = WriteCore(timeout: .seconds(2))
      var directives: [WriteCore.Directive] = []
      let replicas = [a, b, c, d].map { host in
        var state = ReplicaState(hostID: host, isAlive: !dead.contains(host))
        state.isNow = host != d
        state.isNext = host != c
        return state
      }
      core.start(
        1, parts: [replicas], requirement: Requirement(total: 2), next: Requirement(total: 2), consistency: .quorum,
        kind: .simple, now: start, into: &directives)
      for host in acknowledged { core.replied(1, part: 0, from: host, .success(Acknowledgement()), into: &directives) }
      for case .finish(_, let failure) in directives { return .some(failure) }
      return nil
    }
    #expect(outcome([], [a, c]) == nil && outcome([], [a, c, d]) == .some(nil))
    #expect(outcome([], [a, b]) == .some(nil), "neither of the two is needed")
    #expect(outcome([d], [a, b]) == .some(nil))
    #expect(outcome([a, d], []) == .some(.unavailable(.quorum, required: 2, alive: 1)))
  }
}
