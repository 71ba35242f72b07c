import Base
import Testing

@testable import Raft

/// Voters whose messages are lost, doubled and overtaken, whose disks are slow, and which lose their power: whatever
/// comes, a term has one leader, and all apply the same; and when it is over, they go on.
@Suite struct RaftChaosTests {
  @Test func allApplyTheSame() {
    for seed in 1...25 as ClosedRange<UInt64> {
      let bed = run(seed)
      #expect(bed.violations.isEmpty, "seed \(seed)")
      let voting = bed.leader.map { bed[$0].core.log.voters } ?? []
      #expect(!voting.isEmpty, "seed \(seed): nobody leads")
      for voter in voting.map({ bed[RaftBed.number($0)] }) {
        #expect(voter.applied.last == "end", "seed \(seed): \(voter.core.id) stands at \(voter.appliedThrough)")
      }
    }
  }

  /// A voter that gives a second vote after a loss of power: the checks see it, and it must have kept the first.
  @Test(arguments: [false, true]) func aVoteOutlivesALossOfPower(isForgotten: Bool) {
    var bed = RaftBed(1..<4)
    bed.forgetsVotes = isForgotten
    bed.cuts = [[1, 2], [2, 1]]
    bed.now = Instant(nanoseconds: 1_000_000_000)
    bed.tick(1)
    bed.tick(2)
    // Both hear that they would be elected, and stand in the same term.
    for (from, to) in [(1, 3), (2, 3), (3, 1), (3, 2), (1, 3), (3, 1)] { bed.deliver(from: from, to: to) }
    #expect(bed.leader == 1)
    bed.restart(3)
    for (from, to) in [(2, 3), (3, 2)] { bed.deliver(from: from, to: to) }
    #expect(bed.violations == (isForgotten ? ["1 and 2 lead in term 1"] : []))
  }

  /// The same by chance alone: three voters that stand all at once, and lose their power.
  @Test(arguments: [false, true]) func aTermHasOneLeader(areVotesForgotten: Bool) {
    let caught = (1...100 as ClosedRange<UInt64>).filter { seed in
      var random = SeededGenerator(seed: seed)
      var bed = RaftBed(1..<4)
      bed.forgetsVotes = areVotesForgotten
      for _ in 1...5_000 { elect(&bed, 1 + random.below(3), &random) }
      return !bed.violations.isEmpty
    }
    #expect(caught.isEmpty != areVotesForgotten, "seeds \(caught)")
  }

  private func elect(_ bed: inout RaftBed, _ voter: Int, _ random: inout SeededGenerator) {
    switch random.below(91) {
    case 0:
      bed.now = bed.now + .seconds(1)
      for number in 1...3 { bed.tick(number) }
    case 1..<25: if !bed.wire.isEmpty { bed.deliver(random.below(bed.wire.count)) }
    case 25..<89: bed.sync(voter)
    default: bed.restart(voter)
    }
  }

  private func run(_ seed: UInt64) -> RaftBed {
    var random = SeededGenerator(seed: seed)
    let count = 3 + 2 * random.below(2)
    var bed = RaftBed(1..<count + 1)
    for number in 1...2_000 { chance(&bed, count, number, &random) }
    bed.cuts = []
    for _ in 1...40 {
      bed.now = bed.now + .milliseconds(250)
      for number in 1...count { bed.tick(number, random: random.next()) }
      bed.settle()
    }
    if let leader = bed.leader { propose("end", leader, &bed) }
    bed.settle()
    return bed
  }

  private func propose(_ text: String, _ number: Int, _ bed: inout RaftBed) {
    let now = bed.now
    bed.step(number) { _ = $0.propose(Array(text.utf8), now: now, into: &$1) }
  }

  private func chance(_ bed: inout RaftBed, _ count: Int, _ number: Int, _ random: inout SeededGenerator) {
    let voter = 1 + random.below(count)
    switch random.below(100) {
    case 0..<25:
      bed.now = bed.now + .milliseconds(random.below(100))
      bed.tick(voter, random: random.next())
    case 25..<60: if !bed.wire.isEmpty { bed.deliver(random.below(bed.wire.count)) }
    case 60..<64: if !bed.wire.isEmpty { bed.wire.remove(at: random.below(bed.wire.count)) }
    case 64..<68: if let packet = bed.wire.last { bed.wire.append(packet) }
    case 68..<90: bed.sync(voter)
    case 90..<95: propose("\(number)", voter, &bed)
    case 95: bed.restart(voter)
    case 96: bed.compact(voter)
    case 97: bed.cuts = random.oneIn(2) ? [] : [[voter, 1 + random.below(count)]]
    case 98:
      bed.step(voter) { [now = bed.now] in $0.handOver(to: RaftBed.id(1 + random.below(count)), now: now, into: &$1) }
    default: changeVoters(&bed, voter, 1 + random.below(count))
    }
  }

  /// Takes a voter out, or in again.
  private func changeVoters(_ bed: inout RaftBed, _ leader: Int, _ other: Int) {
    let next = bed[leader].core.log.voters.symmetricDifference([RaftBed.id(other)])
    let now = bed.now
    bed.step(leader) { _ = $0.change(voters: next, now: now, into: &$1) }
  }
}
