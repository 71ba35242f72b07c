import Base
import TestWorld
import Testing

@testable import Raft

/// What three voters say, word for word. If a change of the protocol is meant, the new trace takes the old one's place.
@Suite struct RaftCoreTests {
  /// Three voters of which the first leads.
  func led() -> RaftBed {
    var bed = RaftBed(1..<4)
    bed.now = Instant(nanoseconds: 1_000_000_000)
    bed.tick(1)
    bed.settle()
    bed.trace = []
    return bed
  }

  func propose(_ text: String, to number: Int, _ bed: inout RaftBed) -> UInt64? {
    bed.step(number) { [now = bed.now] in $0.propose(Array(text.utf8), now: now, into: &$1) }
  }

  func expect(_ bed: RaftBed, _ trace: String) { #expect(bed.trace.joined(separator: "\n") == trace) }

  @Test func aLeaderIsElected() {
    var bed = RaftBed(1..<4)
    bed.now = Instant(nanoseconds: 1_000_000_000)
    bed.tick(1)
    bed.settle()
    expect(
      bed,
      """
      1 to 2: (1) would you vote for 0 of 0?
      1 to 3: (1) would you vote for 0 of 0?
      2 to 1: (1) yes, I would
      3 to 1: (1) yes, I would
      1 keeps term 1, its vote for 1
      1 to 2: (1) vote for 0 of 0?
      1 to 3: (1) vote for 0 of 0?
      2 keeps term 1
      2 keeps term 1, its vote for 1
      3 keeps term 1
      2 to 1: (1) yes
      3 keeps term 1, its vote for 1
      1 to 2: (1) behind 0 [blank], decided 0
      1 to 3: (1) behind 0 [blank], decided 0
      1 keeps 1: blank
      3 to 1: (1) yes
      2 keeps 1: blank
      2 to 1: (1) same through 1
      3 keeps 1: blank
      3 to 1: (1) same through 1
      1 to 2: (1) behind 1 [], decided 1
      1 to 3: (1) behind 1 [], decided 1
      2 to 1: (1) same through 1
      3 to 1: (1) same through 1
      """)
    #expect(bed.leader == 1)
  }

  @Test func aCommandIsDecidedByTwoOfThree() {
    var bed = led()
    bed.cuts = [[1, 3]]
    #expect(propose("a", to: 1, &bed) == 2)
    bed.settle()
    expect(
      bed,
      """
      1 to 2: (1) behind 1 [a], decided 1
      1 to 3: (1) behind 1 [a], decided 1
      1 keeps 2: a
      2 keeps 2: a
      2 to 1: (1) same through 2
      1 applies a
      1 to 2: (1) behind 2 [], decided 2
      2 to 1: (1) same through 2
      2 applies a
      """)
    #expect(propose("b", to: 2, &bed) == nil)
  }

  /// Another leader could still overwrite it (figure 3.7 of the Raft thesis).
  @Test func aMajorityAloneDoesNotCommitAnEntryOfAnEarlierTerm() {
    var bed = led()
    bed.cuts = [[1, 2], [1, 3]]
    #expect(propose("a", to: 1, &bed) == 2)
    bed.settle()
    bed.cuts = []
    bed.restart(1)
    bed.now = bed.now + .seconds(3)
    bed.tick(1)
    for (from, to) in [(1, 2), (2, 1), (1, 2), (2, 1)] { bed.deliver(from: from, to: to) }
    #expect(bed.leader == 1 && bed.term(1) == 2)
    func acknowledge(_ index: UInt64) {
      let answer = RaftMessage(term: 2, .appended(isSame: true, index: index))
      bed.step(1) { [now = bed.now] in $0.received(answer, from: RaftBed.id(2), now: now, into: &$1) }
    }
    acknowledge(2)
    #expect(bed[1].applied.isEmpty)
    acknowledge(3)
    #expect(bed[1].applied == ["a"])
  }

  @Test func whoLagsBehindASnapshotGetsIt() {
    var bed = led()
    bed.cuts = [[1, 3]]
    for text in ["a", "b"] { _ = propose(text, to: 1, &bed) }
    bed.settle()
    bed.compact(1)
    bed.settle()
    bed.cuts = []
    bed.trace = []
    bed.now = bed.now + .milliseconds(250)
    bed.tick(1)
    bed.settle()
    expect(
      bed,
      """
      1 to 2: (1) behind 3 [], decided 3
      1 to 3: (1) a snapshot of 3
      2 to 1: (1) same through 3
      3 keeps a snapshot of 3
      3 restores 3
      3 to 1: (1) same through 3
      1 to 3: (1) behind 3 [], decided 3
      3 to 1: (1) same through 3
      """)
    #expect(bed[3].applied == ["a", "b"])
  }

  @Test func leadershipIsHandedOverAtOnce() {
    var bed = led()
    bed.step(1) { [now = bed.now] in $0.handOver(to: RaftBed.id(2), now: now, into: &$1) }
    #expect(propose("a", to: 1, &bed) == nil)
    bed.settle()
    expect(
      bed,
      """
      1 to 2: (1) take over
      2 keeps term 2, its vote for 2
      2 to 1: (2) vote, I am called for 1 of 1?
      2 to 3: (2) vote, I am called for 1 of 1?
      1 keeps term 2
      1 keeps term 2, its vote for 2
      3 keeps term 2
      1 to 2: (2) yes
      3 keeps term 2, its vote for 2
      2 to 1: (2) behind 1 [blank], decided 1
      2 to 3: (2) behind 1 [blank], decided 1
      2 keeps 2: blank
      3 to 2: (2) yes
      1 keeps 2: blank
      1 to 2: (2) same through 2
      3 keeps 2: blank
      3 to 2: (2) same through 2
      2 to 1: (2) behind 2 [], decided 2
      2 to 3: (2) behind 2 [], decided 2
      1 to 2: (2) same through 2
      3 to 2: (2) same through 2
      """)
    #expect(bed.leader == 2)
  }

  @Test func votersChangeOneAtATime() {
    var bed = RaftBed(1..<4, others: 4..<5)
    bed.now = Instant(nanoseconds: 1_000_000_000)
    bed.tick(1)
    bed.settle()
    func change(_ numbers: [Int]) -> Bool {
      bed.step(1) { [now = bed.now] in $0.change(voters: Set(numbers.map(RaftBed.id)), now: now, into: &$1) }
    }
    #expect(change([1, 2]))
    #expect(!change([1]))
    bed.settle()
    #expect(!change([1, 4]))
    // Who is new has the log first.
    #expect(!change([1, 2, 4]))
    bed.settle()
    #expect(change([1, 2, 4]))
    bed.settle()
    #expect(bed[4].core.log == bed[1].core.log)
    // The leader counts itself out, and another is elected by those that are left.
    #expect(change([2, 4]))
    bed.settle()
    #expect(bed.leader == nil)
    bed.now = bed.now + .seconds(3)
    bed.tick(2)
    bed.settle()
    #expect(bed.leader == 2)
  }

  /// A voter that hears nobody, and is back, does not take the lead from one that is heard.
  @Test func whoWasCutOffDeposesNobody() {
    var bed = led()
    bed.cuts = [[1, 3], [2, 3]]
    for _ in 1...20 {
      bed.now = bed.now + .milliseconds(250)
      for number in 1...3 { bed.tick(number) }
      bed.settle()
    }
    bed.cuts = []
    for _ in 1...20 {
      bed.now = bed.now + .milliseconds(250)
      for number in 1...3 { bed.tick(number) }
      bed.settle()
    }
    #expect(bed.leader == 1)
    #expect(bed.leaders.count == 1)
  }

  @Test func aLeaderWithoutAMajorityStepsDown() {
    var bed = led()
    bed.cuts = [[1, 2], [2, 1], [1, 3], [3, 1]]
    bed.now = bed.now + .seconds(2)
    bed.tick(1)
    #expect(bed.leader == nil)
  }

  @Test func itFindsWhatCannotBe() {
    let core = led()[1].core
    func found(_ words: String, _ corrupt: (inout RaftCore) -> Void) -> Bool {
      corrupted(core, corrupt)?.contains(words) ?? false
    }
    #expect(corrupted(core) { _ in } == nil)
    #expect(found("decided what is not there") { $0.decided = 9 })
    #expect(found("an entry of a later term") { $0.term = 0 })
    #expect(found("a leader that voted for another") { $0.vote = nil })
    #expect(
      found("a candidate that votes for another") {
        $0.role = .candidate(votes: [])
        $0.vote = nil
      })
    #expect(found("leads not all who vote") { $0.role = .leader([:]) })
  }
}
