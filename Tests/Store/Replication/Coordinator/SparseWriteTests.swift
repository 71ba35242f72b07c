import Base
import Ring
import TestWorld
import Testing

@testable import Coordinator

@Suite struct SparseWriteTests {
  private let quorum = Requirement(total: 5)
  private let localQuorum = Requirement(total: 2, only: 0)

  /// Replicas 0 to 2 are local, and 3 to 5 and 6 to 8 are in two other datacenters.
  private func chosen(_ requirement: Requirement, turn: UInt64 = 0, dead: Set<UInt64> = []) -> [UInt64]? {
    let all = (UInt64(0)..<9).map {
      ReplicaState(hostID: UUID(high: 0, low: $0), isAlive: !dead.contains($0), datacenter: Int($0 / 3))
    }
    return SparseWrite.replicas(among: all, for: requirement, local: 0, turn: turn)?.map(\.hostID.low)
  }

  @Test func aQuorumCrossesToOneDatacenterAndReachesAllReplicasInTurn() throws {
    let writes = try (0..<6).map { try #require(chosen(quorum, turn: $0)) }
    #expect(writes.allSatisfy { $0.count == 5 && $0.prefix(3) == [0, 1, 2] && $0[3] / 3 == $0[4] / 3 })
    #expect(Set(writes.joined()).count == 9)
    #expect(chosen(localQuorum) == [0, 1, 2])
  }

  @Test func deadReplicasAreLeftOutUntilNoneIsToSpare() {
    #expect(chosen(quorum, dead: [3, 4, 5]) == [0, 1, 2, 6, 7])
    #expect(chosen(quorum, dead: [3, 4]) == [0, 1, 2, 5, 6])
    #expect(chosen(quorum, dead: [3, 4, 5, 6]) == nil)
    #expect(chosen(localQuorum, dead: [1]) == nil)
  }

  @Test(arguments: ["fast", "slow", "failed", "both failed"]) func aSlowOrFailedWriteGoesToAll(_ fate: String) {
    let loop = TestLoop()
    var wide: [(RequestFailure?) -> Void] = []
    var answers: [RequestFailure?] = []
    let write = SparseWrite(
      timers: loop.world.timers, writeToAll: { wide.append($0) }, completion: { answers.append($0) })
    let failure = RequestFailure.overloaded("test")
    if fate == "slow" { loop.pass(SparseWrite.patience) }
    write.ended(fate.hasSuffix("failed") ? failure : nil)
    loop.pass(SparseWrite.patience)
    #expect(wide.count == (fate == "fast" ? 0 : 1))
    #expect(answers.isEmpty == fate.hasSuffix("failed"))
    wide.first?(fate == "failed" ? nil : failure)
    #expect(answers == [fate == "both failed" ? failure : nil])
  }
}
