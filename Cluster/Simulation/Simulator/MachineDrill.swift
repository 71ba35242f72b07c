// The faults of whole machines. A machine joins, leaves or is replaced under load. At a random step of that move, a
// machine or a datacenter fails, or all nodes restart at once. Half of the joins get a second machine while they
// stream. The seed's other faults go on meanwhile.

import Base
import Checkers
import Ring
import Workloads

final class MachineDrill {
  enum Move: CaseIterable {
    case join, drain, replace
  }

  enum Outage: CaseIterable {
    case machinePowerLoss, machineDiskLoss, datacenterPowerLoss, restartOfAll, powerLossOfAll
  }

  /// The outage comes then even if the move has not reached its step.
  private static let maxWaitNanoseconds: Int64 = 20_000_000_000

  private let faults: Faults
  private let move: Move
  private let outage: Outage
  private var cluster: SimulatedCluster { faults.cluster }
  /// Losing the disks of two machines could lose acknowledged writes, and the metadata log.
  private var hasLostDisks = false
  /// The machines that join or leave.
  private var movers: [Int?] = []
  private(set) var isOver = false
  /// What has happened, for the run's report.
  private(set) var events: [String] = []

  init(faults: Faults) {
    self.faults = faults
    // Fifteen consecutive seeds try every pair.
    let seed = faults.cluster.swarm.seed
    move = Move.allCases[Int(seed % UInt64(Move.allCases.count))]
    outage = Outage.allCases[Int(seed % UInt64(Outage.allCases.count))]
  }

  func start() {
    after(faults.pause(1_000, 5_000)) { [self] in
      let step = pick([Transition.Step.learning, .writing, .filling, .filling, .reading])
      begin(move)
      strike(at: step, orAt: cluster.simulation.now + Self.maxWaitNanoseconds)
    }
  }

  private func pick<Value>(_ values: [Value]) -> Value { values[faults.random.below(values.count)] }

  private func after(_ nanoseconds: Int64, _ body: @escaping () -> Void) {
    cluster.simulation.schedule(after: nanoseconds) { [self] in if !faults.isStopped { body() } }
  }

  private func note(_ event: String) {
    events.append(event)
    cluster.log.info("the machine drill acts", ["event": event])
  }

  /// A machine's nodes never start at the same moment.
  private func start(_ hosts: [SimulatedHost], after delay: Int64 = 0) {
    for host in hosts { after(delay + faults.pause(0, 2_000)) { [self] in faults.restart(host) } }
  }

  // MARK: Moves

  private func begin(_ move: Move) {
    let machine = pick(cluster.machines)
    let datacenter = machine[0].datacenter
    // The checkers count on one replica for each machine.
    let hasSpare = cluster.machines.count { $0[0].datacenter == datacenter } > cluster.swarm.factor
    if move == .drain, hasSpare {
      note("drain")
      movers.append(machine[0].machine)
      drain(machine)
    } else if move == .replace, mayLoseDisks(of: machine) {
      note("replace")
      loseDisks(of: machine)
      start(machine)
    } else {
      join(datacenter: datacenter)
      if faults.random.oneIn(2) { joinDuringMove() }
    }
  }

  private func join(datacenter: Int, isAtOnce: Bool = false) {
    note("join")
    let added = cluster.addMachine(datacenter: datacenter)
    movers.append(added[0].machine)
    if isAtOnce { for host in added { faults.restart(host) } } else { start(added) }
  }

  private func joinDuringMove() {
    guard cluster.hosts.contains(where: { $0.node?.metadata.snapshot.topology.transition != nil }) else {
      return after(10_000_000) { [self] in joinDuringMove() }
    }
    join(datacenter: pick(cluster.machines)[0].datacenter, isAtOnce: true)
  }

  /// Its nodes come back empty, and join again.
  private func drain(_ machine: [SimulatedHost]) {
    let hostIDs = machine.compactMap { $0.node?.metadata.snapshot.localHostID }
    guard hostIDs.count == machine.count else { return after(500_000_000) { [self] in drain(machine) } }
    for host in machine {
      host.onLeft = { [self, unowned host] in
        host.onLeft = {}
        cluster.simulation.schedule(after: 0) { [self] in
          faults.ended(host)
          host.loseDisk(replacesDead: false)
          host.start()
        }
      }
    }
    machine[0].remove(hostIDs) { [self] refusal in
      if refusal != nil { after(1_000_000_000) { [self] in drain(machine) } }
    }
  }

  // MARK: Outages

  private func strike(at step: Transition.Step, orAt deadline: Int64) {
    let steps = cluster.hosts.compactMap { $0.node?.metadata.snapshot.topology.transition?.step }
    let isDue = steps.contains { $0.rawValue >= step.rawValue }
    guard isDue || cluster.simulation.now >= deadline else {
      return after(10_000_000) { [self] in strike(at: step, orAt: deadline) }
    }
    // Some outages outlast the minute for which a move waits.
    let duration = faults.random.oneIn(5) ? faults.pause(65_000, 70_000) : faults.pause(300, 10_000)
    let victims = cause(outage)
    note(isDue ? "while \(step)" : "without a move")
    start(victims, after: duration)
    after(duration + 10_000_000_000) { [self] in isOver = true }
  }

  /// - Returns: the hosts that are down now.
  private func cause(_ drawn: Outage) -> [SimulatedHost] {
    let machine = pick(cluster.machines)
    let outage = drawn == .machineDiskLoss && !mayLoseDisks(of: machine) ? .machinePowerLoss : drawn
    note("\(outage)")
    switch outage {
    case .machineDiskLoss:
      loseDisks(of: machine)
      return machine
    case .machinePowerLoss: return losePower([machine])
    case .datacenterPowerLoss: return losePower(cluster.machines.filter { $0[0].datacenter == machine[0].datacenter })
    case .powerLossOfAll: return losePower(cluster.machines)
    case .restartOfAll:
      for host in cluster.hosts { _ = faults.kill(host) }
      return cluster.hosts
    }
  }

  /// A machine holds one replica of a row however many nodes it has, so the checkers are told of one loss for each.
  private func losePower(_ machines: [[SimulatedHost]]) -> [SimulatedHost] {
    for machine in machines {
      let reach = machine.map(faults.reach).max() ?? 0
      for host in machine {
        host.losePower(tornTails: faults.random.oneIn(3) ? nil : faults.random.next() | 1)
        faults.ended(host)
        faults.runner.suffer(.hintsDoubted(node: host.index, last: reach + 3_000_000_000))
      }
      if reach > 0 { faults.runner.suffer(.powerLost(datacenter: machine[0].datacenter, reach: reach)) }
    }
    return machines.flatMap(\.self)
  }

  private func mayLoseDisks(of machine: [SimulatedHost]) -> Bool {
    !hasLostDisks && !movers.contains(machine[0].machine) && !machine.contains(where: \.hasDiskTrouble)
  }

  private func loseDisks(of machine: [SimulatedHost]) {
    hasLostDisks = true
    faults.runner.suffer(.powerLost(datacenter: machine[0].datacenter, reach: .max / 2))
    for host in machine {
      faults.ended(host)
      faults.runner.suffer(.hintsDoubted(node: host.index, last: .max / 2))
      host.loseDisk(replacesDead: true)
    }
  }
}
