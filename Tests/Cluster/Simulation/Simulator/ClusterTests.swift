import Base
import Client
import Data
import Frames
import Ring
import Testing

@testable import Node
@testable import Simulator
@testable import Workloads

/// Membership and schema of whole nodes.
@Suite struct ClusterTests {
  final class Bench {
    let cluster: SimulatedCluster
    let process: SimulatedWorld
    /// One for each host.
    let clients: [CQLClient]

    init(seed: UInt64, nodes: Int = 3) {
      cluster = SimulatedCluster(seed: seed, nodes: nodes)
      process = SimulatedWorld(simulation: cluster.simulation, network: cluster.network, address: "127.0.1.1")
      clients = cluster.hosts.map { [process] _ in CQLClient(world: process.world) }
      cluster.startAll()
    }

    /// All see one another, and all keep the metadata log.
    func settle() -> Bool {
      cluster.run(
        seconds: 60,
        until: {
          cluster.isWhole && cluster.hosts.allSatisfy { $0.node?.metadataService.voters.count == cluster.hosts.count }
        })
    }

    func ask(_ text: String, host: Int, level: Consistency = .quorum) -> Response? {
      ask([(text, host)], level: level)[0]
    }

    /// All are sent before one is answered.
    func ask(_ texts: [(text: String, host: Int)], level: Consistency = .quorum) -> [Response?] {
      var outcomes = [ClientOutcome?](repeating: nil, count: texts.count)
      for (index, (text, host)) in texts.enumerated() {
        let request = Request.query(text, QueryParameters(consistency: level.rawValue))
        let endpoint = cluster.hosts[host].cqlEndpoint
        process.perform { [clients] in clients[host].send(request, to: endpoint) { outcomes[index] = $0 } }
      }
      _ = cluster.run(seconds: 60, until: { outcomes.allSatisfy { $0 != nil } })
      return outcomes.map { if case .answered(let response)? = $0 { response } else { nil } }
    }

    func epochs() -> [UInt32?] { cluster.hosts.map { $0.node?.metadata.snapshot.epoch } }

    deinit { for host in cluster.hosts { host.kill() } }
  }

  static let makeKeyspace =
    "CREATE KEYSPACE k WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 3}"

  func isSchemaChange(_ response: Response?) -> Bool { if case .schemaChange? = response { true } else { false } }

  @Test func aRestartedNodeIsWhoItWasAndKnowsTheSchema() throws {
    let bench = Bench(seed: 1)
    #expect(bench.settle())
    #expect(isSchemaChange(bench.ask(Self.makeKeyspace, host: 1)))
    let host = bench.cluster.hosts[2]
    let before = try #require(host.node?.metadata.snapshot.localHostID)
    host.kill()
    host.start()
    #expect(host.node?.metadata.snapshot.localHostID == before)
    #expect(host.node?.metadata.snapshot.schema.keyspaces["k"] != nil)
    #expect(host.node?.metadata.snapshot.members.count == 3, "members are remembered over a restart")
    #expect(bench.settle())
  }

  /// Its first answer would else be that too few replicas are alive, which a driver hands to its program.
  @Test func aRestartedNodeAnswersOnlyWhenItKnowsWhomItReaches() {
    let bench = Bench(seed: 12)
    #expect(bench.settle())
    #expect(isSchemaChange(bench.ask(Self.makeKeyspace, host: 1)))
    #expect(isSchemaChange(bench.ask("CREATE TABLE k.t (a int PRIMARY KEY)", host: 1)))
    let write = "INSERT INTO k.t (a) VALUES (1)"
    for gone in 0..<3 {
      bench.cluster.hosts[gone].kill()
      #expect(!bench.cluster.run(seconds: 1, until: { false }), "the client sees it, too")
      #expect(!isAlive(bench, gone, seenBy: (gone + 1) % 3))
      bench.cluster.hosts[gone].start()
      #expect(bench.ask(write, host: gone) == .void)
    }
    for gone in 0..<3 { bench.cluster.hosts[gone].kill() }
    #expect(!bench.cluster.run(seconds: 1, until: { false }))
    bench.cluster.hosts[1].start()
    #expect(bench.ask(write, host: 1, level: .one) == .void, "the others are found to be away")
  }

  @Test func aChangeIsEverywhereWhenItIsAnswered() {
    let bench = Bench(seed: 2)
    #expect(bench.settle())
    #expect(isSchemaChange(bench.ask(Self.makeKeyspace, host: 2)))
    #expect(bench.epochs() == [2, 2, 2])
    #expect(isSchemaChange(bench.ask("CREATE TABLE k.t (a int PRIMARY KEY)", host: 1)))
    #expect(bench.epochs() == [3, 3, 3])
  }

  /// Each pair is planned on the same schema, on two nodes; the second comes to a schema that has moved.
  @Test func changesFromTwoNodesAtOnceComeOutAsIfOneAfterTheOther() throws {
    let bench = Bench(seed: 7)
    #expect(bench.settle())
    #expect(isSchemaChange(bench.ask(Self.makeKeyspace, host: 0)))
    func both(_ first: String, _ second: String) -> [Response?] { bench.ask([(first, 1), (second, 2)]) }
    func changes(_ answers: [Response?]) -> Int { answers.count(where: isSchemaChange) }

    let make = "CREATE TABLE IF NOT EXISTS k.t (a int PRIMARY KEY)"
    let made = both(make, make)
    #expect(changes(made) == 1 && made.contains(.void), "one makes it, the other finds it")
    #expect(changes(both("ALTER TABLE k.t ADD b int", "ALTER TABLE k.t ADD c text")) == 2)
    let added = both("ALTER TABLE k.t ADD d int", "ALTER TABLE k.t ADD d text")
    #expect(changes(added) == 1)
    let refusals = added.compactMap { if case .error(let refusal)? = $0 { refusal.message } else { nil } }
    #expect(refusals == ["Column with name 'd' already exists"])
    let dropped = both("DROP TABLE k.t", "CREATE TABLE k.t (z int PRIMARY KEY)")
    let columns = bench.cluster.hosts.map { $0.node?.metadata.snapshot.schema.table("k", "t")?.columns.map(\.name) }
    #expect(columns == Array(repeating: changes(dropped) == 2 ? ["z"] : nil, count: 3))
    #expect(Set(bench.cluster.hosts.map { $0.node?.metadata.snapshot.cluster.encoded }).count == 1)
  }

  @Test func theNextSeedOrdersAndTheFirstCatchesUp() {
    let bench = Bench(seed: 3)
    #expect(bench.settle())
    bench.cluster.hosts[0].kill()
    #expect(bench.cluster.run(seconds: 60, until: { !isAlive(bench, 0, seenBy: 2) }))
    #expect(isSchemaChange(bench.ask(Self.makeKeyspace, host: 2)))
    bench.cluster.hosts[0].start()
    #expect(bench.settle())
    #expect(bench.cluster.run(seconds: 60, until: { bench.epochs() == [2, 2, 2] }))
  }

  @Test func aSeedThatWasAwayOrdersNothingAlone() {
    let bench = Bench(seed: 6)
    #expect(bench.settle())
    bench.cluster.hosts[0].kill()
    #expect(bench.cluster.run(seconds: 60, until: { !isAlive(bench, 0, seenBy: 2) }))
    #expect(isSchemaChange(bench.ask(Self.makeKeyspace, host: 2)))
    for index in [1, 2] { bench.cluster.hosts[index].kill() }
    bench.cluster.hosts[0].start()
    // Until then it sends drivers to others, which may be starting too.
    bench.cluster.run(seconds: 10)
    let other = Self.makeKeyspace.replacing("KEYSPACE k", with: "KEYSPACE other")
    guard case .error(let refused)? = bench.ask(other, host: 0) else {
      Issue.record("a second schema of one epoch")
      return
    }
    #expect(refused.code == .unavailable)
    for index in [1, 2] { bench.cluster.hosts[index].start() }
    #expect(bench.settle())
    #expect(isSchemaChange(bench.ask(other, host: 0)))
    #expect(bench.epochs() == [3, 3, 3])
    for host in bench.cluster.hosts {
      #expect(host.node?.metadata.snapshot.schema.keyspaces.keys.sorted() == ["k", "other"])
    }
  }

  private func isAlive(_ bench: Bench, _ index: Int, seenBy observer: Int) -> Bool {
    guard let metadata = bench.cluster.hosts[observer].node?.metadata,
      let member = metadata.snapshot.members.first(where: { $0.address == bench.cluster.hosts[index].address })
    else { return false }
    return metadata.isAlive(member.hostID)
  }

  @Test func truncatedRowsDoNotComeBackWithANodeThatWasAway() {
    let bench = Bench(seed: 4)
    #expect(bench.settle())
    #expect(isSchemaChange(bench.ask(Self.makeKeyspace, host: 0)))
    #expect(isSchemaChange(bench.ask("CREATE TABLE k.t (a int PRIMARY KEY, b int)", host: 0)))
    for key in 0..<20 { #expect(bench.ask("INSERT INTO k.t (a, b) VALUES (\(key), 1)", host: 0) == .void) }
    bench.cluster.hosts[2].kill()
    #expect(bench.cluster.run(seconds: 60, until: { !isAlive(bench, 2, seenBy: 0) }))
    #expect(bench.ask("INSERT INTO k.t (a, b) VALUES (100, 1)", host: 0) == .void, "leaves a hint")
    #expect(bench.ask("TRUNCATE k.t", host: 0) == .void)
    #expect(bench.ask("INSERT INTO k.t (a, b) VALUES (7, 2)", host: 0) == .void)
    bench.cluster.hosts[2].start()
    #expect(bench.settle())
    #expect(bench.cluster.run(seconds: 60, until: { bench.cluster.isSettled && bench.epochs() == [4, 4, 4] }))
    for host in 0..<3 {
      guard case .rows(let rows)? = bench.ask("SELECT a, b FROM k.t", host: host, level: .one) else {
        Issue.record("no rows from node \(host + 1)")
        continue
      }
      #expect(rows.rows == [[[0, 0, 0, 7], [0, 0, 0, 2]]], "node \(host + 1)")
    }
  }

  @Test(arguments: [1, 3]) func aNodeThatJoinsHasItsShareOfTheRows(factor: Int) throws {
    let bench = Bench(seed: 20 + UInt64(factor))
    #expect(bench.settle())
    #expect(isSchemaChange(bench.ask(Self.makeKeyspace.replacing("3}", with: "\(factor)}"), host: 0)))
    #expect(isSchemaChange(bench.ask("CREATE TABLE k.t (a int PRIMARY KEY, b int)", host: 0)))
    for key in 0..<200 { #expect(bench.ask("INSERT INTO k.t (a, b) VALUES (\(key), 1)", host: key % 3) == .void) }
    for key in 0..<20 { #expect(bench.ask("DELETE FROM k.t WHERE a = \(key)", host: key % 3) == .void) }
    let host = bench.cluster.grow()
    #expect(bench.cluster.run(seconds: 60, until: { host.node?.metadata.snapshot.topology.ids.count == 4 }))
    #expect(bench.cluster.run(seconds: 60, until: { bench.cluster.isSettled && bench.cluster.isWhole }))
    let node = try #require(host.node)
    let map = try #require(node.metadata.replicaMap(keyspace: "k"))
    let own = (0..<200).count { key in
      let token = Murmur3.token(of: [0, 0, 0, UInt8(key)])
      return map.replicas(of: token).contains { map.members[$0].hostID == node.metadata.snapshot.localHostID }
    }
    #expect(own > 10 && node.filling.partitions >= own, "\(own) partitions are its own")
    for key in 0..<200 {
      guard case .rows(let rows)? = bench.ask("SELECT b FROM k.t WHERE a = \(key)", host: key % 3, level: .one) else {
        Issue.record("no rows")
        continue
      }
      #expect(rows.rows == (key < 20 ? [] : [[[0, 0, 0, 1]]]), "\(key)")
    }
  }

  /// Every node names who is missing, and the newcomer says why it was refused as long as it is.
  @Test func aJoinThatWaitsSaysForWhom() throws {
    let bench = Bench(seed: 41)
    #expect(bench.settle())
    #expect(isSchemaChange(bench.ask(Self.makeKeyspace, host: 0)))
    #expect(isSchemaChange(bench.ask("CREATE TABLE k.t (a int PRIMARY KEY)", host: 0)))
    let newcomer = bench.cluster.grow()
    func hosts() -> DataHosts? { bench.cluster.hosts[0].node?.metadata.snapshot.topology }
    #expect(bench.cluster.run(seconds: 60, until: { hosts()?.transition != nil }))
    let gone = bench.cluster.hosts[2]
    gone.kill()
    bench.cluster.run(seconds: 20)
    let line = "\(newcomer.address) is joining; waiting for \(gone.address), which is not responding"
    for index in [0, 1, 3] {
      #expect(bench.cluster.hosts[index].node?.ringReport.waits.contains(line) ?? false, "node \(index + 1)")
    }
    #expect(bench.cluster.run(seconds: 90, until: { hosts()?.transition == nil }))
    bench.cluster.run(seconds: 5)
    let refused = try #require(newcomer.node?.ringReport)
    #expect(refused.joinTrouble?.contains("is down and its data is needed for this change") ?? false)
    #expect(refused.movement == nil && refused.waits.isEmpty)
    gone.start()
    #expect(bench.cluster.run(seconds: 90, until: { hosts()?.ids.count == 4 && bench.cluster.isSettled }))
    #expect(newcomer.node?.ringReport.joinTrouble == nil)
  }

  /// It goes on where it stopped, with a ring that is no more: what it takes would be lost.
  @Test func whoWasFrozenWhileOthersRemovedItTakesNoWrites() throws {
    let bench = Bench(seed: 31, nodes: 5)
    #expect(bench.settle())
    #expect(isSchemaChange(bench.ask(Self.makeKeyspace, host: 0)))
    #expect(isSchemaChange(bench.ask("CREATE TABLE k.t (a int PRIMARY KEY, b int)", host: 0)))
    let frozen = bench.cluster.hosts[4]
    let hostID = try #require(frozen.node?.metadata.snapshot.localHostID)
    func areLeft(_ count: Int) -> Bool {
      bench.cluster.run(seconds: 90) {
        bench.cluster.hosts[0].node?.metadata.snapshot.members.count == count
      }
    }
    #expect(bench.ask("INSERT INTO k.t (a, b) VALUES (0, 0)", host: 4) == .void, "its clients are connected")
    frozen.pause()
    #expect(bench.cluster.run(seconds: 60, until: { !isAlive(bench, 4, seenBy: 0) }))
    var refusals: [String?] = []
    bench.cluster.hosts[0].remove([hostID]) { refusals.append($0) }
    #expect(areLeft(4))
    bench.cluster.hosts[3].remove { refusals.append($0) }
    #expect(areLeft(3) && refusals == [nil, nil])
    var outcomes: [Int: ClientOutcome] = [:]
    for key in 1...60 {
      let request = Request.query(
        "INSERT INTO k.t (a, b) VALUES (\(key), 1)", QueryParameters(consistency: Consistency.quorum.rawValue))
      bench.process.perform { bench.clients[4].send(request, to: frozen.cqlEndpoint) { outcomes[key] = $0 } }
    }
    bench.cluster.run(seconds: 1)
    frozen.resume()
    #expect(bench.cluster.run(seconds: 60, until: { outcomes.count == 60 }))
    for (key, outcome) in outcomes {
      guard case .answered(.void) = outcome else { continue }
      guard case .rows(let rows)? = bench.ask("SELECT b FROM k.t WHERE a = \(key)", host: key % 3) else { continue }
      #expect(rows.rows == [[[0, 0, 0, 1]]], "\(key) was acknowledged")
    }
  }

  @Test func aQuorumIsCountedByTheFactorNotByWhoIsThere() {
    let bench = Bench(seed: 5)
    #expect(bench.settle())
    #expect(isSchemaChange(bench.ask(Self.makeKeyspace, host: 0)))
    #expect(isSchemaChange(bench.ask("CREATE TABLE k.t (a int PRIMARY KEY)", host: 0)))
    for index in [1, 2] { bench.cluster.hosts[index].kill() }
    #expect(bench.cluster.run(seconds: 60, until: { !isAlive(bench, 1, seenBy: 0) && !isAlive(bench, 2, seenBy: 0) }))
    guard case .error(let refused)? = bench.ask("INSERT INTO k.t (a) VALUES (1)", host: 0) else {
      Issue.record("a quorum of one")
      return
    }
    #expect(refused.code == .unavailable)
    #expect(bench.ask("INSERT INTO k.t (a) VALUES (1)", host: 0, level: .one) == .void)
  }
}
