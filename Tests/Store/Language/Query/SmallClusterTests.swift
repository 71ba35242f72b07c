import Access
import Base
import Data
import Metadata
import Query
import Ring
import Sessions
import Testing

/// Has a replication factor of three, whatever the number of nodes.
private final class SmallCluster: StatementRunner {
  let metadata: Metadata
  var beforeRefusing = {}
  private var served: Consistency?

  init(nodes: UInt64, down: Int = 0) {
    let members = (1...nodes).map {
      Member(hostID: UUID(random: $0, $0), address: "127.0.0.\($0)", datacenter: "d", rack: "r", tokens: [Int64($0)])
    }
    let cluster = ClusterMetadata(epoch: 1, schema: Schema(keyspaces: [:]), level: .newest)
    metadata = Metadata(
      snapshot: ClusterSnapshot(clusterName: "c", localHostID: members[0].hostID, cluster: cluster, members: members))
    for member in members.dropLast(down) { metadata.setAlive(member.hostID, true) }
  }

  func run(
    _ cql: String, _ values: [CQLValue], _ options: SessionOptions, for principal: Principal,
    completion: @escaping (Result<Rows, QueryFailure>) -> Void
  ) {
    let required = [Consistency.one: 1, .localOne: 1, .all: 3][options.consistency] ?? 2
    let alive = metadata.snapshot.members.count { metadata.isAlive($0.hostID) }
    guard alive >= required else {
      beforeRefusing()
      return completion(.failure(.request(.unavailable(options.consistency, required: required, alive: alive))))
    }
    served = options.consistency
    completion(.success(.none))
  }

  func level(for wanted: Consistency) -> Consistency? {
    let session = Session(runner: SmallClusterRunner(store: self, metadata: metadata), principal: .anonymous)
    session.execute("SELECT", consistency: wanted) { _ in }
    return served
  }
}

@Suite struct SmallClusterTests {
  @Test func allReplicasThatExistMeetAnyLevel() {
    #expect(SmallCluster(nodes: 1).level(for: .quorum) == .one)
    #expect(SmallCluster(nodes: 2).level(for: .all) == .two)
    #expect(SmallCluster(nodes: 2).level(for: .quorum) == .quorum)
  }

  @Test func nodesThatAreDownNeverLowerALevel() {
    #expect(SmallCluster(nodes: 3, down: 2).level(for: .quorum) == nil)
    #expect(SmallCluster(nodes: 3, down: 1).level(for: .all) == nil)
    let returning = SmallCluster(nodes: 2, down: 1)
    returning.beforeRefusing = { [metadata = returning.metadata] in metadata.setAlive(UUID(random: 2, 2), true) }
    #expect(returning.level(for: .quorum) == nil)
  }
}
