import Base
import Data
import Ring
import Testing

@testable import Node
@testable import Simulator

/// Machines of several nodes join, are replaced and are lost.
@Suite struct MachineTests {
  private final class Site {
    private static let rows = 40

    let site: OperatedCluster
    var cluster: SimulatedCluster { site.cluster }
    /// The newcomers of each move that has streamed data, by address.
    private(set) var moves: Set<Set<String>> = []

    init(machines: [Int], size: Int = 2) throws {
      var swarm = Swarm()
      swarm.useMachines(ofSize: size, machines: machines)
      site = OperatedCluster(SimulatedCluster(seed: 1, swarm: swarm))
      try site.settle()
      cluster.run(seconds: 3)
      let schema = [
        "CREATE KEYSPACE k WITH replication = \(swarm.replication)", "CREATE TABLE k.t (k text PRIMARY KEY)",
      ]
      let answers = site.execute(schema + (0..<Self.rows).map { "INSERT INTO k.t (k) VALUES ('\($0)')" })
      try #require(answers.allSatisfy { $0 != nil })
    }

    deinit { site.switchOff() }

    var topology: DataHosts { cluster.hosts[0].node?.metadata.snapshot.topology ?? DataHosts() }
    var hasAllRows: Bool { site.execute(["SELECT k FROM k.t"])[0]?.count == Self.rows }

    @discardableResult
    func run(seconds: Double, until condition: () -> Bool = { false }) -> Bool {
      cluster.run(seconds: seconds) {
        if let transition = topology.transition, transition.step == .filling, !transition.joining.isEmpty {
          moves.insert(Set(transition.joining.map(\.address)))
        }
        return condition()
      }
    }

    /// Seconds apart, which is too slow for nodes to join together by chance.
    func startSlowly(_ hosts: [SimulatedHost]) {
      for host in hosts {
        host.start()
        run(seconds: 4)
      }
    }

    func awaitRing(of hosts: [SimulatedHost]) -> Bool {
      run(seconds: 150) {
        topology.transition == nil && topology.ids.count == hosts.count
          && hosts.allSatisfy { $0.node.map { topology.ids.contains($0.metadata.snapshot.localHostID) } ?? false }
      }
    }
  }

  private func addresses(_ hosts: [SimulatedHost]) -> Set<String> { Set(hosts.map(\.address)) }

  @Test func aMachineJoinsInOneMove() throws {
    let site = try Site(machines: [3])
    let added = site.cluster.addMachine()
    site.startSlowly(added)
    #expect(site.awaitRing(of: site.cluster.hosts))
    #expect(site.moves == [addresses(added)])
    #expect(site.hasAllRows)
  }

  @Test func aNodeThatDoesNotStartDelaysItsMachineOnly() throws {
    let site = try Site(machines: [3])
    let added = site.cluster.addMachine()
    added[0].start()
    site.run(seconds: 20)
    #expect(site.moves.isEmpty)
    #expect(site.awaitRing(of: site.cluster.hosts.dropLast()))
    added[1].start()
    #expect(site.awaitRing(of: site.cluster.hosts))
  }

  @Test func machinesThatWaitForAMoveJoinInTheNextTogether() throws {
    let site = try Site(machines: [3])
    let dead = site.cluster.machines[2]
    for host in dead { host.loseDisk(replacesDead: true) }
    let added = site.cluster.addMachine() + site.cluster.addMachine()
    for host in added { host.start() }
    site.run(seconds: 10)
    site.startSlowly(dead)
    #expect(site.awaitRing(of: site.cluster.hosts))
    #expect(site.moves == [addresses(dead), addresses(added)])
    #expect(site.hasAllRows)
  }

  /// Holds a join in its streaming step by stopping a source.
  private func stallJoin(_ site: Site) throws -> (added: [SimulatedHost], stopped: [SimulatedHost]) {
    let added = site.cluster.addMachine()
    for host in added { host.start() }
    try #require(site.run(seconds: 30) { site.topology.transition?.step == .filling })
    for host in site.cluster.machines[2] { host.kill() }
    site.run(seconds: 8)
    try #require(site.topology.transition?.step == .filling)
    return (added, site.cluster.machines[2])
  }

  @Test func aDeadMachineIsReplacedWhileAnotherJoins() throws {
    let site = try Site(machines: [3])
    let (added, dead) = try stallJoin(site)
    for host in dead { host.loseDisk(replacesDead: true) }
    site.startSlowly(dead)
    #expect(site.awaitRing(of: site.cluster.hosts))
    #expect(site.moves == [addresses(added), addresses(added + dead)])
    // A quorum now needs a newcomer.
    for host in site.cluster.machines[1] { host.kill() }
    site.run(seconds: 8)
    #expect(site.hasAllRows)
  }

  @Test func twoDeadMachinesAreReplacedTogether() throws {
    let site = try Site(machines: [2, 2, 2])
    let dead = site.cluster.machines[3] + site.cluster.machines[5]
    for host in dead { host.loseDisk(replacesDead: true) }
    site.startSlowly(dead)
    #expect(site.awaitRing(of: site.cluster.hosts), "\(site.cluster.waiting)")
    #expect(site.moves == [addresses(dead)])
    #expect(site.hasAllRows)
  }

  @Test func aMachineAtOtherAddressesReplacesADeadOneInOneMove() throws {
    let site = try Site(machines: [3])
    let dead = site.cluster.machines[2]
    let tokens = Set(site.topology.joined.map(\.tokens))
    for host in dead { host.kill() }
    let added = site.cluster.addMachine()
    for host in added { host.replacedRack = "machine3" }
    site.startSlowly(added)
    #expect(site.awaitRing(of: site.cluster.hosts.filter { $0.machine != 2 }))
    #expect(site.moves == [addresses(added)])
    #expect(Set(site.topology.joined.map(\.tokens)) == tokens)
    // A quorum now needs the replacement.
    for host in site.cluster.machines[1] { host.kill() }
    site.run(seconds: 8)
    #expect(site.hasAllRows)
  }

  @Test(arguments: [Transition.Step.filling, .reading])
  func aDatacenterIsLostForGoodDuringAJoin(step: Transition.Step) throws {
    let site = try Site(machines: [2, 2, 2])
    for host in site.cluster.addMachine() { host.start() }
    try #require(site.run(seconds: 30) { site.topology.transition?.step == step })
    let lost = site.cluster.hosts.filter { $0.datacenter == 2 }
    let hostID = try #require(lost[0].node?.metadata.snapshot.localHostID)
    for host in lost { host.kill() }
    site.run(seconds: 8)
    // A move in its last step is completed first.
    if step == .reading { site.run(seconds: 70) { site.topology.transition == nil } }
    site.site.ask(.delete, "/lost-members/datacenter-of-\(hostID)")
    #expect(site.awaitRing(of: site.cluster.hosts.filter { $0.datacenter != 2 }), "\(site.cluster.waiting)")
    #expect(site.hasAllRows)
  }

  @Test func nothingAcknowledgedIsLostInADrill() {
    var swarm = Swarm()
    swarm.useMachines(ofSize: 2, machines: [3])
    swarm.operations = 100
    let report = SimulationRun(seed: 1, swarm: swarm).run()
    #expect(report.problems == [])
    #expect(report.figures.contains(" while ") && report.counters.acknowledgedWrites > 30, "\(report.text)")
  }
}
