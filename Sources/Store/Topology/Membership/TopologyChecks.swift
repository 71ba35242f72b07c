// Whether a topology or replication change can begin, judged by what the log does not hold: which members are up, and
// at which addresses.

import Base
import Data
import Metadata
import Ring

struct TopologyChecks {
  private let metadata: Metadata

  init(metadata: Metadata) {
    self.metadata = metadata
  }

  /// Whether rows can be fetched from all who have them, where a keyspace's copies are to be others.
  func checkRespread(_ change: SchemaChange, _ cluster: ClusterMetadata) throws(SchemaConflict) {
    // What else is wrong with it is found when it is made.
    guard case .alterKeyspace = change.action, let next = try? cluster.applying(change),
      let transition = next.topology.transition, transition.since == next.epoch
    else { return }
    try checkSources(of: TransitionHosts(transition, members: metadata.snapshot.members, schema: next.schema))
  }

  /// What a change of hosts asks for, with what only the leader knows; it knows all members.
  func checked(_ change: HostsChange) throws(SchemaConflict) -> HostsChange {
    let snapshot = metadata.snapshot
    switch change {
    case .join(var member):
      if let other = try replaceable(member.address, by: member) {
        throw SchemaConflict(.addressTaken, other: "\(other)")
      }
      if !snapshot.topology.admits(member.hostID) { member.tokens = snapshot.ring.tokens(for: member) }
      if let extended = try extending(Transition.Addition(joining: [member])) { return extended }
      try check(Transition(joining: [member], since: 0))
      return .join(member)
    case .replace(let name, var member):
      // One that has left meanwhile has no place that could be taken.
      guard let other = try replaceable(name, by: member) else { return try checked(.join(member)) }
      // Its ranges are the newcomer's, so that nothing moves between the others.
      member.tokens = snapshot.member(other)?.tokens ?? member.tokens
      let addition = Transition.Addition(joining: [member], leaving: [other], isLost: true)
      return try extending(addition) ?? .replace("\(other)", by: member)
    case .admit(let newcomers, let dead):
      let addition = Transition.Addition(joining: newcomers, leaving: dead, isLost: !dead.isEmpty)
      if let extended = try extending(addition) { return extended }
      try check(Transition(joining: newcomers, leaving: dead, isLost: !dead.isEmpty, since: 0))
    case .leave(let hostIDs, let isLost):
      guard hostIDs.allSatisfy({ snapshot.member($0) != nil }) else { throw SchemaConflict(.memberMissing) }
      // Who is still on its way here has nothing that would be missed.
      let current = snapshot.topology.transition
      if let current, hostIDs.contains(where: current.isJoining) { break }
      if isLost, hostIDs.contains(where: metadata.isAlive) { throw SchemaConflict(.memberLives) }
      let asked = Transition(leaving: hostIDs, isLost: isLost, since: 0)
      let addition = Transition.Addition(leaving: hostIDs, isLost: isLost)
      let extended = try extending(addition)
      let transition = (extended == nil ? current?.joined(by: asked) : current?.adding(addition, since: 0)) ?? asked
      if extended == nil { try check(transition) }
      if snapshot.members.count <= transition.leaving.count {
        throw SchemaConflict(.tooFewHosts, other: Schema.traces.name)
      }
      return extended ?? change
    case .abandon(let hostIDs):
      guard hostIDs.allSatisfy({ snapshot.member($0) != nil }) else { throw SchemaConflict(.memberMissing) }
      if hostIDs.contains(where: metadata.isAlive) { throw SchemaConflict(.memberLives) }
      try checkSources(of: TransitionHosts(Transition(leaving: hostIDs, isLost: true, since: 0), in: snapshot))
      return .leave(hostIDs, isLost: true)
    case .arrive, .extend, .ready, .proceed, .giveUp: break
    }
    return change
  }

  /// Whether the move that is under way could take these nodes along.
  func canExtend(by addition: Transition.Addition) -> Bool {
    let snapshot = metadata.snapshot
    return snapshot.topology.accepts(addition)
      && snapshot.topology.transition?.joining.allSatisfy { metadata.isAlive($0.hostID) } == true
  }

  /// Nil if the nodes need a move of their own.
  private func extending(_ addition: Transition.Addition) throws(SchemaConflict) -> HostsChange? {
    guard canExtend(by: addition), let current = metadata.snapshot.topology.transition else { return nil }
    do throws(SchemaConflict) { try check(current.adding(addition, since: 0)) } catch {
      // A dead node's removal does not wait for a join that is stuck. It cancels the join.
      guard addition.isLost, !current.isLost else { throw error }
      return nil
    }
    return .extend(addition, since: current.since)
  }

  /// Another member, which is away, by its host id or address.
  private func replaceable(_ name: String, by member: Member) throws(SchemaConflict) -> UUID? {
    let other = metadata.snapshot.members.first { other in
      let isThere =
        InternetAddress.areSame(other.address, name)
        && (!InternetAddress.areSame(name, member.address) || other.internodePort == member.internodePort)
      return other.hostID != member.hostID && (isThere || "\(other.hostID)" == name)
    }
    guard let other, metadata.isAlive(other.hostID) else { return other?.hostID }
    // Two cannot answer at one address: soon it is found away.
    throw SchemaConflict(InternetAddress.areSame(other.address, member.address) ? .membersMove : .memberLives)
  }

  /// Whether there would be enough nodes, and all answer from which rows are fetched.
  private func check(_ transition: Transition) throws(SchemaConflict) {
    let hosts = TransitionHosts(transition, in: metadata.snapshot)
    if let keyspace = hosts.shortened { throw SchemaConflict(.tooFewHosts, other: keyspace) }
    try checkSources(of: hosts)
  }

  private func checkSources(of hosts: TransitionHosts) throws(SchemaConflict) {
    if let away = hosts.sources.sorted().first(where: { !metadata.isAlive($0) }) {
      throw SchemaConflict(.memberAway, other: "\(away)")
    }
  }
}
