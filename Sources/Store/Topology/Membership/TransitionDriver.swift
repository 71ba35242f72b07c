// Takes a topology change through its steps (`Transition.Step`). The leader of the metadata log begins a step only when
// all nodes that give up ranges know the previous one and refuse requests from nodes that do not. So two nodes with
// different views of the ring never miss each other's writes. A new leader continues where the old one stopped.

import Base
import Data
import Metadata
import Ring
import World

/// Loop-bound.
public final class TransitionDriver {
  /// A joining node that is down for this long holds up writes, so its join is aborted.
  private static let newcomerPatience = Duration.seconds(5)
  /// A join that is streaming waits this long for a source that is down, so that a reboot does not waste its progress.
  /// The source can be removed or replaced meanwhile.
  private static let sourcePatience = Duration.seconds(1_800)
  /// A join waits this long for other nodes that join at the same time.
  private static let gatheringTime = Duration.seconds(1)
  /// A step waits this long even for nodes that need not know of it.
  private static let patience = Duration.seconds(5)

  private let requester: ChangeRequester
  private let voters: VoterManager
  private let downtimes: Downtimes
  private let reports: any MemberReports
  private let metadata: Metadata
  private let world: World
  private let log: Logger
  /// The last step that this node has seen (`Transition.latest`), and when.
  private var lastStep = (epoch: UInt32(0), seen: Instant(nanoseconds: 0))
  /// Computing them walks the whole ring.
  private var knownHosts: (snapshot: ClusterSnapshot, hosts: TransitionHosts)?

  init(
    requester: ChangeRequester, voters: VoterManager, downtimes: Downtimes, reports: any MemberReports,
    metadata: Metadata, world: World, log: Logger
  ) {
    self.requester = requester
    self.voters = voters
    self.downtimes = downtimes
    self.reports = reports
    self.metadata = metadata
    self.world = world
    self.log = log
  }

  /// An addition is announced as a new move of all the nodes would be. Aborting that step drops only the addition.
  private var current: Transition? {
    guard let transition = metadata.snapshot.topology.transition else { return nil }
    guard let addition = transition.addition else { return transition }
    let both = transition.adding(addition, since: addition.since)
    return Transition(joining: both.joining, leaving: both.leaving, isLost: both.isLost, since: addition.since)
  }

  /// The next step of what is under way, if this one is over.
  func advance() {
    guard let transition = current else { return }
    let hosts = hosts(of: transition)
    if transition.step != .reading, let gone = missing(of: transition, hosts) {
      let event =
        transition.respread == nil
        ? "aborting a topology change" : "a replication change is waiting for a node that is down"
      log.warning(event, ["away": "\(gone)"])
      return requester.change(.giveUp(since: transition.since))
    }
    guard unaware(of: transition, hosts).isEmpty, hadItsMoment(transition), unready(in: transition, hosts).isEmpty
    else { return }
    log.info("topology change step completed", ["behind": "\(transition.step)", "since": "\(transition.since)"])
    requester.change(.proceed(since: transition.latest))
  }

  /// - Parameter transition: the current one.
  private func hosts(of transition: Transition) -> TransitionHosts {
    let snapshot = metadata.snapshot
    if let knownHosts, knownHosts.snapshot === snapshot { return knownHosts.hosts }
    let hosts = TransitionHosts(transition, in: snapshot)
    knownHosts = (snapshot, hosts)
    return hosts
  }

  /// Without whom the next step would not be safe, as long as they do not know of this one.
  private func unaware(of transition: Transition, _ hosts: TransitionHosts) -> Set<UUID> {
    let needed =
      switch transition.step {
      // Who gains a range knows that before anything is written there, or might tidy it away.
      case .learning: hosts.gaining.union(transition.joining.map(\.hostID))
      case .writing, .filling: hosts.touched.union(hosts.gaining)
      // Who died while others took its ranges need not come back.
      case .reading: hosts.touched.filter { !downtimes.isLongDown($0) }
      }
    return needed.filter { reports.knownEpoch(of: $0) < transition.latest }
  }

  /// Whether others had time to come with a node, and to hear of a step: who need not know of it would be refused.
  private func hadItsMoment(_ transition: Transition) -> Bool {
    let now = world.clock.now
    if lastStep.epoch != transition.latest { lastStep = (transition.latest, now) }
    let isAlone = transition.step != .learning || transition.joining.isEmpty || transition.isLost
    guard isAlone || now >= lastStep.seen + Self.gatheringTime else { return false }
    let living = metadata.snapshot.members.map(\.hostID).filter(metadata.isAlive)
    return living.allSatisfy { reports.knownEpoch(of: $0) >= transition.latest } || now >= lastStep.seen + Self.patience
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
      if transition.isLost {
        return Set(transition.leaving).filter { voters.current.contains($0) || voters.next != nil }
      }
      // They have handed over what waited there for others, and no longer keep the log.
      return Set(transition.leaving).filter {
        !downtimes.isLongDown($0) && (!transition.ready.contains($0) || voters.current.contains($0))
      }
    }
  }

  /// Who has been away for too long to be waited for; or, where a dead node was to leave, that one if it is back.
  private func missing(of transition: Transition, _ hosts: TransitionHosts) -> UUID? {
    if transition.isLost, let back = transition.leaving.first(where: metadata.isAlive) { return back }
    return indispensable(to: transition, hosts).first { downtimes.isDown($0.host, for: $0.patience) }?.host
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
    let hasStreamed = transition.step == .filling || transition.resumes != nil
    let isStreamingJoin = hasStreamed && transition.leaving.isEmpty
    let patience = { (host: UUID) in
      isStreamingJoin && !hosts.gaining.contains(host) ? Self.sourcePatience : Downtimes.giveUpAfter
    }
    // So they need that of who comes: it must not keep them waiting. It can ask again.
    return transition.joining.map { ($0.hostID, Self.newcomerPatience) } + others.map { ($0, patience($0)) }
  }

  /// Whom the transition under way waits for, by host id: by the leader's rule, and what this node knows.
  public var awaited: [AwaitedMember] {
    guard let transition = current else { return [] }
    let hosts = hosts(of: transition)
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
