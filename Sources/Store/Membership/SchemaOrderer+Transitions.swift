// How nodes join a cluster that holds data, and leave it. Somebody asks; then whoever leads the metadata log takes one
// step (`Transition.Step`) after the other, each when all who give ranges up know the one before, and refuse whoever
// does not. So of two nodes that hold different views of who has what, neither misses what the other has written. A
// new leader goes on where the old one was.

import Base
import Data
import Metadata
import Ring

extension SchemaOrderer {
  /// What cannot go on without a node that is away for so long is given up, or goes on without it.
  private static let giveUpAfter = Duration.seconds(60)
  private static let newcomerPatience = Duration.seconds(5)
  /// Others may come with a node: it waits for them a moment.
  private static let gatheringTime = Duration.seconds(1)

  /// Who need not know of a step is waited for so long all the same.
  private static let patience = Duration.seconds(5)

  // MARK: Asking

  /// A node that holds rows itself and is left out by others is of another cluster, which goes on as it is.
  var holdsRows: Bool {
    let schema = metadata.snapshot.schema
    return schema.hasTables && schema.dataHosts.ids.contains(metadata.snapshot.localHostID)
  }

  /// Asks for a share of the rows. Until it is granted, this is done again with each schema that leaves this node out.
  func join() {
    let snapshot = metadata.snapshot
    guard !isJoining, !isUnable else { return }
    isJoining = true
    if !hasAsked { log.info("requesting to join the cluster", ["tokens": "\(snapshot.local.tokens.count)"]) }
    hasAsked = true
    let local = snapshot.local
    change(replacedNode.map { .replace($0, by: local) } ?? .join(local)) { [self] outcome in
      isJoining = false
      if outcome != .changed { onRefused(outcome) }
    }
  }

  /// Has nodes leave: this one, alone or with others, or some that are dead. They have left when the schema says so.
  /// - Parameters:
  ///   - hostIDs: none: this node.
  ///   - completion: whether they have begun to.
  public func remove(_ hostIDs: [UUID] = [], completion: @escaping (SchemaOutcome) -> Void) {
    change(leave(hostIDs), completion: completion)
  }

  /// What `remove` would answer if this node led the log; changes nothing.
  public func outcome(ofRemoving hostIDs: [UUID] = []) -> SchemaOutcome {
    let snapshot = metadata.snapshot
    do throws(SchemaConflict) {
      let change = SchemaChange(keyspace: "", .hosts(try checked(leave(hostIDs))))
      return try snapshot.schema.applying(change, members: snapshot.members) === snapshot.schema ? .unchanged : .changed
    } catch { return .conflict(error) }
  }

  private func leave(_ hostIDs: [UUID]) -> HostsChange {
    let local = metadata.snapshot.localHostID
    let isLost = !hostIDs.isEmpty && !hostIDs.contains(local)
    return .leave(hostIDs.isEmpty ? [local] : hostIDs, isLost: isLost)
  }

  /// This node stores nothing: while it joins, writes would fail with it. It asks again when it can.
  public func giveUpJoining() {
    let snapshot = metadata.snapshot
    guard let transition = snapshot.schema.dataHosts.transition, transition.step != .reading,
      transition.isJoining(snapshot.localHostID)
    else { return }
    isUnable = true
    change(.giveUp(since: transition.since))
  }

  public func storesAgain() {
    guard isUnable else { return }
    isUnable = false
    if isLeftOut { join() }
  }

  /// This node has done its part of a step: has what it gains, or has handed over what it owed.
  public func isReady(since epoch: UInt32) {
    // Started again with an older schema it would tidy away what it has gained.
    guard identity.record.schema.epoch >= epoch else {
      _ = world.timers.schedule(after: .seconds(1)) { [weak self] in self?.isReady(since: epoch) }
      return
    }
    change(.ready(metadata.snapshot.localHostID, since: epoch)) { [self] outcome in
      switch outcome {
      case .failed, .noLeader, .undecided, .overloaded: isReady(since: epoch)
      case .changed, .unchanged, .conflict: break
      }
    }
  }

  func change(_ change: HostsChange, completion: @escaping (SchemaOutcome) -> Void = { _ in }) {
    self.change(SchemaChange(keyspace: "", .hosts(change)), completion: completion)
  }

  // MARK: Leading

  /// Whether rows can be fetched from all who have them, where a keyspace's copies are to be others.
  func checkRespread(_ change: SchemaChange, _ schema: Schema) throws(SchemaConflict) {
    // What else is wrong with it is found when it is made.
    guard case .alterKeyspace = change.action, let next = try? schema.applying(change),
      let transition = next.dataHosts.transition, transition.since == next.epoch
    else { return }
    try checkSources(of: TransitionHosts(transition, members: metadata.snapshot.members, schema: next))
  }

  /// What a change of hosts asks for, with what only the leader knows; it knows all members.
  func checked(_ change: HostsChange) throws(SchemaConflict) -> HostsChange {
    let snapshot = metadata.snapshot
    switch change {
    case .join(var member):
      if let other = try replaceable(member.address, by: member) {
        throw SchemaConflict(.addressTaken, other: "\(other)")
      }
      if !snapshot.schema.dataHosts.admits(member.hostID) { member.tokens = snapshot.ring.tokens(for: member) }
      try check(Transition(joining: [member], since: 0))
      return .join(member)
    case .replace(let name, var member):
      // One that has left meanwhile has no place that could be taken.
      guard let other = try replaceable(name, by: member) else { return try checked(.join(member)) }
      // Its ranges are the newcomer's, so that nothing moves between the others.
      member.tokens = snapshot.member(other)?.tokens ?? member.tokens
      return .replace("\(other)", by: member)
    case .leave(let hostIDs, let isLost):
      guard hostIDs.allSatisfy({ snapshot.member($0) != nil }) else { throw SchemaConflict(.memberMissing) }
      // Who is still on its way here has nothing that would be missed.
      let current = snapshot.schema.dataHosts.transition
      if let current, hostIDs.contains(where: current.isJoining) { break }
      if isLost, hostIDs.contains(where: metadata.isAlive) { throw SchemaConflict(.memberLives) }
      let asked = Transition(leaving: hostIDs, isLost: isLost, since: 0)
      let transition = current?.joined(by: asked) ?? asked
      try check(transition)
      if snapshot.members.count <= transition.leaving.count {
        throw SchemaConflict(.tooFewHosts, other: Schema.traces.name)
      }
    case .abandon(let hostIDs):
      guard hostIDs.allSatisfy({ snapshot.member($0) != nil }) else { throw SchemaConflict(.memberMissing) }
      if hostIDs.contains(where: metadata.isAlive) { throw SchemaConflict(.memberLives) }
      try checkSources(of: TransitionHosts(Transition(leaving: hostIDs, isLost: true, since: 0), in: snapshot))
      return .leave(hostIDs, isLost: true)
    case .ready, .proceed, .giveUp: break
    }
    return change
  }

  /// Another member, which is away, by its host id or address.
  private func replaceable(_ name: String, by member: Member) throws(SchemaConflict) -> UUID? {
    let other = metadata.snapshot.members.first { other in
      let isThere = other.address == name && (name != member.address || other.internodePort == member.internodePort)
      return other.hostID != member.hostID && (isThere || "\(other.hostID)" == name)
    }
    guard let other, metadata.isAlive(other.hostID) else { return other?.hostID }
    // Two cannot answer at one address: soon it is found away.
    throw SchemaConflict(other.address == member.address ? .membersMove : .memberLives)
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

  /// The next step of what is under way, if this one is over.
  func continueTransition() {
    guard let transition = metadata.snapshot.schema.dataHosts.transition else { return }
    let hosts = TransitionHosts(transition, in: metadata.snapshot)
    if transition.step != .reading, let gone = missing(of: transition, hosts) {
      let event =
        transition.respread == nil
        ? "aborting a topology change" : "a replication change is waiting for a node that is down"
      log.warning(event, ["away": "\(gone)"])
      return change(.giveUp(since: transition.since))
    }
    guard unaware(of: transition, hosts).isEmpty, hadItsMoment(transition), unready(in: transition, hosts).isEmpty
    else { return }
    log.info("topology change step completed", ["behind": "\(transition.step)", "since": "\(transition.since)"])
    change(.proceed(since: transition.latest))
  }

  /// Without whom the next step would not be safe, as long as they do not know of this one.
  private func unaware(of transition: Transition, _ hosts: TransitionHosts) -> Set<UUID> {
    let needed =
      switch transition.step {
      // Who gains a range knows that before anything is written there, or might tidy it away.
      case .learning: hosts.gaining.union(transition.joining.map(\.hostID))
      case .writing, .filling: hosts.touched.union(hosts.gaining)
      // Who died while others took its ranges need not come back.
      case .reading: hosts.touched.filter { !isLongAway($0) }
      }
    return needed.filter { knownEpoch($0) < transition.latest }
  }

  /// Whether others had time to come with a node, and to hear of a step: who need not know of it would be refused.
  private func hadItsMoment(_ transition: Transition) -> Bool {
    let now = world.clock.now
    if lastStep.epoch != transition.latest { lastStep = (transition.latest, now) }
    let isAlone = transition.step != .learning || transition.joining.isEmpty || transition.isLost
    guard isAlone || now >= lastStep.seen + Self.gatheringTime else { return false }
    let living = metadata.snapshot.members.map(\.hostID).filter(metadata.isAlive)
    return living.allSatisfy { knownEpoch($0) >= transition.latest } || now >= lastStep.seen + Self.patience
  }

  /// Who has not done yet what a step asks of it.
  private func unready(in transition: Transition, _ hosts: TransitionHosts) -> Set<UUID> {
    switch transition.step {
    case .learning, .writing: return []
    case .filling:
      // Who leaves says when its services have nothing that others have not.
      return hosts.gaining.union(transition.isLost ? [] : transition.leaving).subtracting(transition.ready)
    case .reading:
      // A dead node's vote has passed to another: else the next to die could be one too many.
      if transition.isLost { return Set(transition.leaving).filter { voters.contains($0) || nextVoters != nil } }
      // They have handed over what waited there for others, and no longer keep the log.
      return Set(transition.leaving).filter {
        !isLongAway($0) && (!transition.ready.contains($0) || voters.contains($0))
      }
    }
  }

  /// Who has been away for too long to be waited for; or, where a dead node was to leave, that one if it is back.
  private func missing(of transition: Transition, _ hosts: TransitionHosts) -> UUID? {
    if transition.isLost, let back = transition.leaving.first(where: metadata.isAlive) { return back }
    return indispensable(to: transition, hosts).first { isAway($0.host, for: $0.patience) }?.host
  }

  /// Who must answer before the last step, and for how long it may be away until it is given up without it.
  private func indispensable(
    to transition: Transition, _ hosts: TransitionHosts
  ) -> [(host: UUID, patience: Duration)] {
    if transition.respread != nil {
      // Writes need the word of who gets new copies. These begin anew when all are there, however long that takes.
      return transition.step == .learning ? [] : hosts.gaining.sorted().map { ($0, Self.newcomerPatience) }
    }
    let others = hosts.gaining.union(hosts.sources).union(transition.isLost ? [] : transition.leaving).sorted()
    // So they need that of who comes: it must not keep them waiting. It can ask again.
    return transition.joining.map { ($0.hostID, Self.newcomerPatience) } + others.map { ($0, Self.giveUpAfter) }
  }

  func isLongAway(_ hostID: UUID) -> Bool { isAway(hostID, for: Self.giveUpAfter) }

  private func isAway(_ hostID: UUID, for duration: Duration) -> Bool {
    awaySince[hostID].map { world.clock.now >= $0 + duration } ?? false
  }

  // MARK: Telling

  /// This node wants to join, and is none of the others: they have not taken it in yet, or have given it up.
  public var isKeptOut: Bool {
    let snapshot = metadata.snapshot
    return isLeftOut && !(snapshot.schema.dataHosts.transition?.leaving.contains(snapshot.localHostID) ?? false)
  }

  /// Whom the transition under way waits for, by host id: by the leader's rule, and what this node knows.
  public var awaited: [AwaitedMember] {
    guard let transition = metadata.snapshot.schema.dataHosts.transition else { return [] }
    let hosts = TransitionHosts(transition, in: metadata.snapshot)
    let unaware = unaware(of: transition, hosts)
    var all = unaware.isEmpty ? unready(in: transition, hosts) : unaware
    if transition.step != .reading {
      // Rows are fetched from all who have them.
      let needed = hosts.sources.union(indispensable(to: transition, hosts).map(\.host))
      all.formUnion(needed.filter { !metadata.isAlive($0) })
    }
    return all.sorted().map { host in
      let isBusy = transition.leaving.contains(host) ? AwaitedMember.Reason.handingOver : .fetching
      let reason = unaware.contains(host) ? .unaware : isBusy
      return AwaitedMember(hostID: host, reason: metadata.isAlive(host) ? reason : .away)
    }
  }
}

/// A node that a join, a leave or a keyspace's new copies wait for.
public struct AwaitedMember: Equatable, Sendable {
  public enum Reason: Sendable {
    /// It does not answer.
    case away
    /// It does not know of the step under way yet.
    case unaware
    /// It has not fetched all of its rows.
    case fetching
    /// It leaves, and has something still that others lack.
    case handingOver
  }

  public var hostID: UUID
  public var reason: Reason
}
