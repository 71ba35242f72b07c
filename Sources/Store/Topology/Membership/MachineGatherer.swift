// On the leader of the metadata log, collects the requests of a machine's new nodes, so that they join in one move and
// no row is streamed to one of them only to move on to the next. Nodes repeat their requests every second, so nothing
// here is stored: a new leader collects them again.

import Base
import Data
import Metadata
import Ring
import World

/// Loop-bound.
final class MachineGatherer {
  /// A machine's nodes wait this long for the rest of them.
  private static let patience = Duration.seconds(30)
  /// A request that is not repeated for this long is forgotten.
  private static let maxSilence = Duration.seconds(15)
  /// Further machines have to ask again. With `Arrival`'s limits, this bounds the memory used.
  private static let maxMachines = 256

  private struct Request {
    var member: Member
    var heard: Instant
  }

  private struct Machine {
    let addresses: [String]
    let began: Instant
    var replaced: [String] = []
    /// By address.
    var requests: [String: Request] = [:]
    /// Shared by the machines that join together.
    var proposal: Proposal?
    /// The dead nodes that it replaces in the proposal.
    var proposedDead: [UUID] = []
  }

  private final class Proposal {
    var move: MachineMove
    /// The members among which the tokens are chosen.
    let basis: [UUID]
    /// The answer for all newcomers but the first, whose request stands for the move.
    var refusal = SchemaConflict(.membersMove)

    init(_ move: MachineMove, basis: [UUID]) {
      self.move = move
      self.basis = basis
    }
  }

  private let checks: TopologyChecks
  private let metadata: Metadata
  private let world: World
  private var machines: [Machine] = []
  private var isPlacing = false

  init(checks: TopologyChecks, metadata: Metadata, world: World) {
    self.checks = checks
    self.metadata = metadata
    self.world = world
  }

  /// - Returns: the change to propose.
  /// - Throws: `membersMove` while the node has to wait, or why it cannot join.
  func take(_ arrival: Arrival) throws(SchemaConflict) -> HostsChange {
    let member = arrival.member
    if metadata.snapshot.topology.admits(member.hostID) { throw SchemaConflict(.membersMove) }
    forgetOldRequests()
    let index = try note(arrival)
    guard isComplete(machines[index]) else { throw SchemaConflict(.membersMove) }
    // Judged again with each request, because a node that was to be replaced may be back.
    let own = try move(of: machines[index])
    guard let proposal = machines[index].proposal, isCurrent(proposal), own.replaced == machines[index].proposedDead,
      proposal.move.newcomers.contains(where: { $0.hostID == member.hostID })
    else {
      propose(own, of: index)
      throw SchemaConflict(.membersMove)
    }
    let move = proposal.move
    guard move.unplaced.isEmpty, move.placed.first?.hostID == member.hostID else { throw proposal.refusal }
    do throws(SchemaConflict) {
      proposal.refusal = SchemaConflict(.membersMove)
      return try checks.checked(.admit(move.placed, replacing: move.replaced))
    } catch {
      proposal.refusal = error
      throw error
    }
  }

  private func forgetOldRequests() {
    let now = world.clock.now
    let joining = Set(metadata.snapshot.topology.transition?.newcomers.map(\.hostID) ?? [])
    for index in machines.indices {
      machines[index].requests = machines[index].requests.filter { _, request in
        now < request.heard + Self.maxSilence && !joining.contains(request.member.hostID)
      }
    }
    machines.removeAll { $0.requests.isEmpty }
  }

  /// - Returns: the machine's index.
  private func note(_ arrival: Arrival) throws(SchemaConflict) -> Int {
    guard arrival.machine.contains(arrival.member.address) else { throw SchemaConflict(.memberMissing) }
    let index = machines.firstIndex { $0.addresses == arrival.machine } ?? machines.count
    guard index < Self.maxMachines else { throw SchemaConflict(.membersMove) }
    if index == machines.count { machines.append(Machine(addresses: arrival.machine, began: world.clock.now)) }
    machines[index].replaced = arrival.replaced
    machines[index].requests[arrival.member.address] = Request(member: arrival.member, heard: world.clock.now)
    return index
  }

  /// Whether each of its nodes has asked or is a live member already, or it has waited long enough.
  private func isComplete(_ machine: Machine) -> Bool {
    if world.clock.now >= machine.began + Self.patience { return true }
    let silent = Set(machine.addresses.filter { machine.requests[$0] == nil })
    return silent.isEmpty
      || silent.isSubset(of: metadata.snapshot.members.filter { metadata.isAlive($0.hostID) }.map(\.address))
  }

  private func move(of machine: Machine) throws(SchemaConflict) -> MachineMove {
    let snapshot = metadata.snapshot
    let arrivals = machine.requests.values.filter { snapshot.member($0.member.hostID) == nil }
      .map { Arrival($0.member, machine: machine.addresses, replaced: machine.replaced) }
    return try MachineMove(arrivals, members: snapshot.members, isAlive: metadata.isAlive)
  }

  /// Whether the ring is unchanged, its newcomers still want to join, and those that they replace are still down.
  private func isCurrent(_ proposal: Proposal) -> Bool {
    let asking = Set(machines.filter { $0.proposal === proposal }.flatMap(\.requests.values).map(\.member.hostID))
    return proposal.basis == metadata.snapshot.members.map(\.hostID)
      && asking.isSuperset(of: proposal.move.newcomers.map(\.hostID))
      && !proposal.move.replaced.contains(where: metadata.isAlive)
  }

  /// Plans the machine's move, which takes along other waiting machines of its kind. Two replacements could not run one
  /// after the other, because each has the other's dead nodes among its sources.
  private func propose(_ own: MachineMove, of index: Int) {
    let snapshot = metadata.snapshot
    let isJoin = own.replaced.isEmpty
    let fits = { [checks] (newcomers: [Member]) in
      guard snapshot.topology.transition == nil else {
        return checks.canExtend(by: Transition.Addition(joining: newcomers))
      }
      return newcomers.count <= max(Transition.maxMovers, own.newcomers.count)
    }
    guard !isJoin || fits(own.newcomers), !isPlacing || own.unplaced.isEmpty else { return }
    let proposal = Proposal(own, basis: snapshot.members.map(\.hostID))
    machines[index].proposal = proposal
    machines[index].proposedDead = own.replaced
    for other in machines.indices where other != index && isComplete(machines[other]) {
      guard let move = try? move(of: machines[other]), move.replaced.isEmpty == isJoin,
        !move.overlaps(proposal.move), !isPlacing || move.unplaced.isEmpty,
        !isJoin || fits(proposal.move.newcomers + move.newcomers)
      else { continue }
      proposal.move.add(move)
      machines[other].proposal = proposal
      machines[other].proposedDead = move.replaced
    }
    guard !proposal.move.unplaced.isEmpty else { return }
    let place = { @Sendable [move = proposal.move, members = snapshot.members] in move.placing(among: members) }
    do {
      try world.workers.run(place) { [weak self] placed in
        proposal.move = placed
        self?.isPlacing = false
      }
      isPlacing = true
    } catch {
      // The workers are busy. The next request tries again.
      for other in machines.indices where machines[other].proposal === proposal { machines[other].proposal = nil }
    }
  }
}
