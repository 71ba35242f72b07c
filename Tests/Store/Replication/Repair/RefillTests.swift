import Base
import Data
import Storage
import Testing

@testable import Repair

@Suite struct RefillTests {
  private func marks(purgedAt seconds: Int64, sequence: UInt64 = 7, within range: TokenRange = .all) -> RepairMarks {
    var marks = RepairMarks()
    marks.update(range) { mark in
      mark.lastPurgeSeconds = seconds
      mark.purgeBefore = seconds / 2
      mark.sequence = sequence
    }
    return marks
  }

  private func other(purgedAt seconds: Int64, quarantined: [TokenRange] = []) -> ReplicaMarks.TableMarks {
    ReplicaMarks.TableMarks(marks: marks(purgedAt: seconds, sequence: 1_000), quarantined: quarantined)
  }

  /// With one other replica. A node that has missed a purge distrusts all; one that knows of it, what it covered.
  @Test(
    arguments: [(0, 0, []), (100, 100, [7]), (100, 200, [50]), (0, 200, [50]), (200, 100, [])]
      as [(Int64, Int64, [UInt64])])
  func whatIsDistrusted(own: Int64, theirs: Int64, below: [UInt64]) {
    var found = marks(purgedAt: own)
    let distrusted = Refill.inherit(&found, within: .all, from: [other(purgedAt: theirs)], sequence: 50)
    #expect(distrusted.map(\.below) == below && distrusted.allSatisfy { $0.range == .all })
    #expect(found == marks(purgedAt: max(own, theirs), sequence: theirs > own ? 50 : 7))
  }

  /// A row written between a round's end and its commit is shadowed only by a tombstone that is about to be discarded.
  @Test func aNodeThatMissedOnlyTheCommitDistrustsAll() {
    var found = marks(purgedAt: 100)
    var committed = other(purgedAt: 100)
    committed.marks.update(.all) { $0.copiesFrom = 103 }
    #expect(Refill.inherit(&found, within: .all, from: [committed], sequence: 50).map(\.below) == [50])
  }

  /// Both may have acknowledged a write during the last round, or since, that the whole replica has missed.
  @Test(arguments: [(100, 0, 3), (100, 103, 3), (200, 0, 3), (200, 203, 50)] as [(Int64, Int64, UInt64)])
  func twoDamagedReplicasKeepWhatWasNotRepaired(purgedAt: Int64, copiesFrom: Int64, below: UInt64) {
    var found = marks(purgedAt: 100)
    found.update(.all) { $0.repairedSequence = 3 }
    var whole = other(purgedAt: purgedAt)
    whole.marks.update(.all) { mark in
      mark.copiesFrom = copiesFrom
      mark.repairedSeconds = copiesFrom > 0 ? purgedAt : 0
    }
    let others = [whole, other(purgedAt: 100, quarantined: [.all])]
    #expect(Refill.inherit(&found, within: .all, from: others, sequence: 50).map(\.below) == [below])
    // The rebuild starts again, with the marks that it has inherited.
    #expect(Refill.inherit(&found, within: .all, from: others, sequence: 60).map(\.below) == [below])
  }

  @Test func nothingIsDistrustedWithoutACurrentWitness() {
    let damaged = other(purgedAt: 200, quarantined: [.all])
    for others in [[], [damaged], [damaged, other(purgedAt: 100)]] {
      var found = marks(purgedAt: 100)
      #expect(Refill.inherit(&found, within: .all, from: others, sequence: 50).isEmpty)
    }
  }

  @Test func onlyTokensWithAWitnessAreDistrusted() {
    var found = RepairMarks()
    let range = TokenRange(first: 0, last: 99)
    let witness = other(
      purgedAt: 200, quarantined: [TokenRange(first: 10, last: 19), TokenRange(first: 90, last: .max)])
    let distrusted = Refill.inherit(&found, within: range, from: [witness], sequence: 50)
    #expect(distrusted.map(\.range) == [TokenRange(first: 0, last: 9), TokenRange(first: 20, last: 89)])
    #expect(found == marks(purgedAt: 200, sequence: 50, within: range))
  }
}
