// Whole nodes with damaged files, wrong clocks, and at the ends of their lives.

import Access
import Base
import Data
import Frames
import Query
import Ring
import Testing

@testable import Node
@testable import Simulator
@testable import Workloads

@Suite struct MishapTests {
  private typealias Bench = ClusterTests.Bench

  private func bench(nodes: Int = 3, factor: Int = 3) -> Bench {
    let bench = Bench(seed: 1, nodes: nodes)
    #expect(bench.cluster.run(seconds: 60, until: { bench.cluster.isWhole }))
    bench.cluster.run(seconds: 5)
    #expect(isDone(bench.ask(ClusterTests.makeKeyspace.replacing("3", with: "\(factor)"), host: 0)))
    #expect(isDone(bench.ask("CREATE TABLE k.t (a int PRIMARY KEY, b int)", host: 0)))
    return bench
  }

  private func isDone(_ response: Response?) -> Bool { response != nil && code(response) == nil }
  private func code(_ response: Response?) -> Int32? {
    if case .error(let error)? = response { error.code.rawValue } else { nil }
  }
  private static let overloaded: Int32 = 0x1001

  private func value(_ bench: Bench, host: Int, level: Consistency = .quorum) -> [UInt8]? {
    guard case .rows(let answer)? = bench.ask("SELECT b FROM k.t WHERE a = 0", host: host, level: level) else {
      return nil
    }
    return answer.rows.first?.first ?? []
  }

  /// All that it has written in this life is gone.
  private func loseLog(_ host: SimulatedHost, _ bench: Bench) {
    bench.cluster.run(seconds: 2)
    host.kill()
    for path in host.disk.files where path.hasSuffix(".log") { host.disk.remove(path) }
    #expect(!host.start())
    host.hasOperator = true
  }

  private func settles(_ bench: Bench) -> Bool {
    bench.cluster.run(seconds: 60, until: { bench.cluster.isWhole && bench.cluster.isSettled })
  }

  // MARK: Damage

  @Test func aSalvagedNodeHasNoWordUntilItHasWhatWasDecided() {
    let bench = bench()
    let hosts = bench.cluster.hosts
    let before = hosts[0].node?.metadata.snapshot.localHostID
    hosts[2].kill()
    #expect(isDone(bench.ask("INSERT INTO k.t (a, b) VALUES (0, 1) IF NOT EXISTS", host: 0)))
    loseLog(hosts[0], bench)
    hosts[1].kill()
    for host in [0, 2] { hosts[host].start() }
    bench.cluster.run(seconds: 15)
    #expect(hosts[0].node?.metadata.snapshot.localHostID == before)
    for level in [Consistency.quorum, .serial] { #expect(value(bench, host: 2, level: level) == nil) }
    #expect(!isDone(bench.ask("INSERT INTO k.t (a, b) VALUES (0, 2) IF NOT EXISTS", host: 2)))
    #expect(!isDone(bench.ask("CREATE TABLE k.u (a int PRIMARY KEY)", host: 2)), "it votes")
    hosts[1].start()
    #expect(settles(bench), "\(bench.cluster.waiting)")
    hosts[1].kill()
    bench.cluster.run(seconds: 5)
    #expect(value(bench, host: 2, level: .serial) == Values.int(1))
    #expect(isDone(bench.ask("CREATE TABLE k.v (a int PRIMARY KEY)", host: 2)))
  }

  /// Most of who kept the metadata log, and a quorum of the rows' replicas.
  @Test(arguments: [(nodes: 3, damaged: 2), (3, 3), (2, 1), (1, 1)])
  func nobodyWaitsForEver(nodes: Int, damaged: Int) {
    let bench = bench(nodes: nodes, factor: nodes)
    #expect(isDone(bench.ask("INSERT INTO k.t (a, b) VALUES (0, 1) IF NOT EXISTS", host: 0, level: .all)))
    for host in bench.cluster.hosts.prefix(damaged) { loseLog(host, bench) }
    bench.cluster.startAll()
    bench.cluster.run(seconds: 30)
    #expect(isDone(bench.ask("CREATE TABLE k.u (a int PRIMARY KEY)", host: 0)), "\(bench.cluster.waiting)")
    #expect(isDone(bench.ask("INSERT INTO k.u (a) VALUES (0) IF NOT EXISTS", host: 0)))
    #expect(value(bench, host: 0) == (damaged < nodes ? Values.int(1) : []))
  }

  private func flipTable(of host: SimulatedHost, _ bench: Bench) {
    let before = host.node?.store.counters.damagedTables
    guard
      let (path, bytes) = host.disk.image.filter({ $0.key.hasSuffix(".ldb") }).max(by: {
        $0.value.count < $1.value.count
      })
    else { return }
    host.disk.flip(path, offset: bytes.count / 2, mask: 1)
    #expect(bench.cluster.run(seconds: 10, until: { host.node?.store.counters.damagedTables != before }))
  }

  /// Rows that take most of each node's first table, and stand in nothing else.
  private func fillTable(_ bench: Bench) {
    #expect(isDone(bench.ask("CREATE TABLE k.long (a int PRIMARY KEY, b blob)", host: 0)))
    var random = SeededGenerator(seed: 1)
    for key in 0..<40 {
      let blob = Hex.encode((0..<1_000).map { _ in UInt8(random.below(256)) })
      #expect(isDone(bench.ask("INSERT INTO k.long (a, b) VALUES (\(key), 0x\(blob))", host: 0, level: .all)))
    }
    for host in bench.cluster.hosts { host.kill() }
    bench.cluster.startAll()
    #expect(settles(bench))
  }

  private func longRows(_ bench: Bench, level: Consistency) -> Int? {
    if case .rows(let answer)? = bench.ask("SELECT a FROM k.long", host: 0, level: level) {
      answer.rows.count
    } else {
      nil
    }
  }

  @Test func damageBehindARebuildThatIsUnderWayIsRebuiltToo() {
    let bench = bench()
    let hosts = bench.cluster.hosts
    fillTable(bench)
    loseLog(hosts[0], bench)
    hosts[0].start()
    #expect(bench.cluster.run(seconds: 30, until: { hosts[0].node?.rebuilding.refill.filling.partitions == 40 }))
    hosts[2].pause()
    flipTable(of: hosts[0], bench)
    hosts[2].resume()
    #expect(settles(bench))
    #expect(longRows(bench, level: .one) == 40)
  }

  @Test func rowsThatNobodyHasAreNotPassedOnAsWhole() {
    let bench = bench(nodes: 1, factor: 1)
    fillTable(bench)
    flipTable(of: bench.cluster.hosts[0], bench)
    bench.cluster.grow()
    bench.cluster.run(seconds: 30)
    _ = bench.ask(ClusterTests.makeKeyspace.replacing("CREATE", with: "ALTER").replacing("3", with: "2"), host: 0)
    bench.cluster.run(seconds: 30)
    #expect(longRows(bench, level: .one) == nil)
  }

  /// Each needs the other: the newcomer its rows, and it an end of waiting for the one that the newcomer was.
  @Test func aNodeIsRebuiltWhileAnotherIsReplaced() {
    // Three of five still have the metadata log.
    let bench = bench(nodes: 5)
    let hosts = bench.cluster.hosts
    hosts[2].loseDisk(replacesDead: true)
    hosts[2].start()
    #expect(bench.cluster.run(seconds: 30, until: { hosts[1].node?.metadata.snapshot.members.count == 6 }))
    hosts[2].pause()
    loseLog(hosts[1], bench)
    hosts[2].resume()
    hosts[1].start()
    #expect(settles(bench), "\(bench.cluster.waiting)")
  }

  // MARK: Clocks

  @Test func aClockThatIsAheadAtADamageLeavesNoPromiseForTheFuture() {
    let bench = bench()
    let hosts = bench.cluster.hosts
    loseLog(hosts[2], bench)
    hosts[2].skewMicroseconds += 3_600_000_000
    hosts[2].start()
    #expect(settles(bench))
    hosts[2].skewMicroseconds = 0
    hosts[1].kill()
    bench.cluster.run(seconds: 5)
    #expect(isDone(bench.ask("INSERT INTO k.t (a, b) VALUES (0, 1) IF NOT EXISTS", host: 0)))
    bench.cluster.run(seconds: 1)
    #expect(isDone(bench.ask("UPDATE k.t SET b = 2 WHERE a = 0", host: 0)))
    #expect(value(bench, host: 0) == Values.int(2))
  }

  @Test(arguments: [3_600, -3_600] as [Int64], [false, true])
  func aWrongClockLosesNoWrite(seconds: Int64, fromItsStart: Bool) {
    let bench = bench()
    let victim = bench.cluster.hosts[2]
    var count: Int32 = 0
    /// Through each node in turn; says which have taken it.
    func round() -> [Bool] {
      [0, 2, 1, 2, 0].map { host in
        count += 1
        let response = bench.ask("UPDATE k.t SET b = \(count) WHERE a = 0", host: host)
        guard code(response) != Self.overloaded else { return false }
        #expect(value(bench, host: 1) == Values.int(count))
        return true
      }
    }
    func isWarned(_ host: SimulatedHost) -> Bool {
      host.node?.ringReport.lines.map(\.isSkewed) == [false, false, true]
    }
    #expect(!round().contains(false))
    victim.skewMicroseconds += seconds * 1_000_000
    if fromItsStart {
      victim.kill()
      victim.start()
    }
    #expect(round() == [true, false, true, false, true])
    #expect(bench.cluster.run(seconds: 5, until: { bench.cluster.hosts.allSatisfy(isWarned) }))
    for key in 0..<6 { #expect(isDone(bench.ask("UPDATE k.t SET b = -1 WHERE a = \(key) IF b != -2", host: 2))) }
    bench.cluster.run(seconds: 1)
    #expect(round() == [true, false, true, false, true], "behind a conditional write")
    victim.skewMicroseconds -= seconds * 1_000_000
    #expect(!round().contains(false))
    #expect(bench.cluster.run(seconds: 5, until: { !bench.cluster.hosts.contains(where: isWarned) }))
  }

  // MARK: Starting and stopping

  @Test func whoHasNotHeardFromOthersYetSendsDriversElsewhere() {
    let bench = bench()
    let hosts = bench.cluster.hosts
    hosts[0].kill()
    for host in hosts.dropFirst() { host.pause() }
    hosts[0].start()
    bench.cluster.run(seconds: 4)
    #expect(code(bench.ask("SELECT a FROM k.t", host: 0)) == Self.overloaded)
    bench.cluster.run(seconds: 10)
    #expect(code(bench.ask("SELECT a FROM k.t", host: 0)) == 0x1000)
  }

  @Test func aDriverReadsAllEventsOfATraceWhoseSessionItFinds() {
    let bench = bench()
    let count = { (table: Table?, host: SimulatedHost) -> Int in
      guard let table else { return 0 }
      let all = ReadCommand(
        table: table.id, incarnation: table.incarnation, scope: .range(.all, after: nil), nowInSeconds: 0)
      return (try? host.node?.store.read(all).partitions.count) ?? 0
    }
    let (sessions, events) = (Schema.traces.tables["sessions"], Schema.traces.tables["events"])
    let hosts = bench.cluster.hosts
    hosts[0].process?.perform {
      var options = QueryOptions(principal: .anonymous)
      options.isTraced = true
      hosts[0].node?.engine.execute("SELECT a FROM k.t", options) { _ in }
    }
    #expect(bench.cluster.run(seconds: 5, until: { hosts.contains { count(sessions, $0) > 0 } }))
    #expect(hosts.count { count(events, $0) > 0 } == 2)
  }
}
