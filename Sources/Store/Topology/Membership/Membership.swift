// What makes a node a member: the shell around gossip's core, which finds out who is there and who answers, tells
// metadata, and says to `Peers` where each node is reached. Who is a member is kept over a restart (`NodeIdentity`).

import Base
import Gossip
import Metadata
import Peers
import Ring
import Storage
import World

/// Loop-bound.
public final class Membership {
  /// Between two lines about seeds that cannot be spoken with, at first; then ever more.
  private static let minComplaintPause = Duration.seconds(5)
  private static let maxComplaintPause = Duration.seconds(60)

  /// A larger cluster is told of a new epoch once in an interval, however many changes there were.
  private static let maxToldAtOnce = 16

  private var core: GossipCore
  private var probation = PeerProbation()
  /// The last word of each member that is heard but not reached. It brings the member up once a connection is made.
  private var awaitingConnection: [UUID: NodeStates] = [:]
  private let configuration = GossipCore.Configuration()
  private let identity: NodeIdentity
  private let metadata: Metadata
  private let peers: Peers
  private let world: World
  private let log: Logger
  private let gossip: Notice<NodeStates>
  public let vitals: VitalsExchange
  private let seedList: SeedList
  private var seeds: [Endpoint] { seedList.others }
  private var complaintPause = minComplaintPause
  private var nextComplaint: Instant
  private var timer: RepeatingTimer?
  /// Members that have neither answered nor were found away yet, since this node started.
  private var unjudged: Set<UUID> = []
  /// Members of the last life that have not been heard in this one.
  private var unheard: Set<UUID> = []
  private var settled: (() -> Void)?
  private var started: Instant
  /// The epochs that nodes said hello with, which may be sooner than gossip.
  private var greetedEpochs: [UUID: UInt32] = [:]
  private var outdated: Set<UUID> = []
  /// What the others know of this node's schema.
  public private(set) var announcedEpoch: UInt32 = 0
  private var drains = 0
  private var isAnnouncementDue = false
  /// Calls back when none of this node's requests is under way any more that are now.
  private let afterCurrentRequests: (_ done: @escaping () -> Void) -> Void
  /// Who has an older schema than the least that this node's asks for (`DataHosts`), or is no member any more.
  private let onOutdated: (_ hostIDs: Set<UUID>) -> Void
  /// A node has a newer schema than this one.
  private let onNewerSchema: (_ hostID: UUID) -> Void

  /// - Parameters:
  ///   - metadata: knows this node and the members of `identity`'s record.
  ///   - seeds: addresses that are always gossiped to.
  public init(
    identity: NodeIdentity, seeds: [Endpoint], metadata: Metadata, peers: Peers, world: World, log: Logger,
    vitals source: VitalsSource, afterCurrentRequests: @escaping (@escaping () -> Void) -> Void,
    onOutdated: @escaping (Set<UUID>) -> Void, onNewerSchema: @escaping (UUID) -> Void
  ) {
    self.afterCurrentRequests = afterCurrentRequests
    self.onOutdated = onOutdated
    self.onNewerSchema = onNewerSchema
    self.identity = identity
    self.metadata = metadata
    self.peers = peers
    self.world = world
    self.log = log
    let member = metadata.snapshot.local
    seedList = SeedList(configured: seeds, metadata: metadata, wire: world.wire)
    started = world.clock.now
    nextComplaint = started + Self.minComplaintPause
    let local = NodeState(
      member: member, generation: identity.record.generation, schemaEpoch: metadata.snapshot.epoch)
    core = GossipCore(local: local, seeds: seeds.map { ($0.host, $0.port) }, configuration: configuration)
    gossip = Notice(.gossip, peers)
    vitals = VitalsExchange(source, metadata: metadata, peers: peers, world: world, log: log)
    for member in metadata.snapshot.members {
      core.restore(member, now: world.clock.now)
      peers.setEndpoint(Endpoint(member.address, member.internodePort), of: member.hostID)
    }
    gossip.receive { [unowned self] in receive($0, from: $1) }
    announcedEpoch = metadata.snapshot.epoch
    peers.level = metadata.snapshot.level
    metadata.observe { [unowned self] in changed($0) }
  }

  private func receive(_ message: NodeStates, from: UUID) {
    peers.heard(from: from)
    guard admits(message, from: from) else { return }
    // A node that missed the push of its own removal learns of it from this node's epoch.
    if hasLeft(from), message.probe?.wantsReply == true,
      let sender = message.states.first(where: { $0.member.hostID == from })
    {
      sendLocal(to: sender.member)
    }
    // Some may not know yet who has left. And what is said of a life to come could not be outlived.
    let last = world.clock.wallSeconds + Self.maxAheadSeconds
    var message = message
    message.states.removeAll { state in
      hasLeft(state.member.hostID) || (state.member.hostID != from && state.generation > last)
    }
    step { $0.received(message, from: from, now: world.clock.now, into: &$1) }
    judgeEpochs(of: message.states.map(\.member.hostID))
  }

  private func admits(_ message: NodeStates, from sender: UUID) -> Bool {
    guard !core.isAlive(sender), metadata.snapshot.member(sender) != nil,
      let state = message.states.first(where: { $0.member.hostID == sender }), !state.isLeaving
    else { return true }
    let isReachable = peers.trouble(at: Endpoint(state.member.address, state.member.internodePort)) == nil
    // With another member down, this one may decide a quorum.
    let members = metadata.snapshot.members
    let isNeeded = members.count < 3 || members.contains { $0.hostID != sender && !metadata.isAlive($0.hostID) }
    awaitingConnection[sender] = isReachable ? nil : NodeStates([state])
    if probation.admits(
      sender, generation: state.generation, isReachable: isReachable, isNeeded: isNeeded, now: world.clock.now)
    {
      return true
    }
    if !isReachable || message.probe?.wantsReply == true {
      peers.expect(sender)
      sendLocal(to: state.member)
    }
    return false
  }

  /// Why a member is down although its gossip arrives.
  public func doubt(about hostID: UUID) -> PeerProbation.Doubt? {
    metadata.isAlive(hostID) ? nil : probation.doubt(about: hostID, now: world.clock.now)
  }

  public func greeted(by host: UUID, epoch: UInt32) {
    greetedEpochs[host] = epoch
    judgeEpochs(of: [host])
    if let message = awaitingConnection.removeValue(forKey: host) { receive(message, from: host) }
    if epoch > metadata.snapshot.epoch, metadata.snapshot.member(host) != nil { onNewerSchema(host) }
  }

  public func connectionLost(to host: UUID) {
    awaitingConnection[host] = nil
    probation.connectionLost(to: host, now: world.clock.now)
    step { $0.connectionLost(host, into: &$1) }
    judged(host)
  }

  /// No clock is as wrong as that.
  private static let maxAheadSeconds: Int64 = 365 * 86_400
  /// A member that cannot be heard nor refuses is waited for so long.
  private static let settleTimeout = Duration.seconds(5)

  /// - Parameter settled: called once, when each member that the node remembers has told its clock or was found away,
  ///   and it has the newest schema of theirs: until then too few would seem alive, and tables would be missing. A new
  ///   node waits until it hears of somebody.
  public func start(settled: @escaping () -> Void = {}) {
    self.settled = settled
    started = world.clock.now
    vitals.start()
    unjudged = Set(metadata.snapshot.members.map(\.hostID)).subtracting([metadata.snapshot.localHostID])
    judgeGhosts(of: metadata.snapshot.local)
    unheard = unjudged
    tick()
    timer = world.timers.every(.milliseconds(configuration.intervalMilliseconds)) { [unowned self] in tick() }
    settleIfJudged()
    if !isStranger { _ = world.timers.schedule(after: Self.settleTimeout) { [weak self] in self?.settle() } }
  }

  /// Whether members that seem away may only be starting, or slow to answer a node that has just started.
  public var isUnsure: Bool { !unheard.isEmpty && world.clock.now < started + Self.settleTimeout * 2 }

  /// Whether a member has answered this node's connection, but has made none of its own since this node started. Its
  /// gossip would arrive on that one. It may still have this node's old IP address, and counts this node as down.
  public var isUnreached: Bool { unheard.contains { peers.isConnected($0) && metadata.snapshot.member($0) != nil } }

  /// Who had a living node's address will neither answer nor refuse a connection.
  private func judgeGhosts(of living: Member) {
    let ghosts = metadata.snapshot.members.filter { $0.hostID != living.hostID && $0.hasAddress(of: living) }
    unjudged.subtract(ghosts.map(\.hostID))
  }

  private func judged(_ hostID: UUID) {
    if unjudged.remove(hostID) != nil { settleIfJudged() }
  }

  /// It has seeds, has never had a cluster's schema, and hears nobody: alone it would serve a second cluster. It may
  /// remember others, who have refused it.
  private var isStranger: Bool {
    let snapshot = metadata.snapshot
    let hearsOthers = snapshot.members.contains { $0.hostID != snapshot.localHostID && metadata.isAlive($0.hostID) }
    return !seeds.isEmpty && snapshot.epoch == 0 && !hearsOthers
  }

  private func settleIfJudged() {
    if unjudged.isEmpty, core.newest(above: metadata.snapshot.epoch) == nil, !isStranger { settle() }
  }

  private func settle() {
    let settled = settled
    self.settled = nil
    settled?()
  }

  /// Tells all others that this node stops, so that they need not find it out.
  /// - Parameter heard: called once, when those that live have heard it and ask nothing more, or a second has passed.
  public func stop(heard: @escaping () -> Void = {}) {
    core.setLocal(isLeaving: true)
    sendLocalToAll()
    settled = nil
    vitals.stop()
    timer?.stop()
    timer = nil
    var left = Set(metadata.snapshot.members.map(\.hostID).filter(metadata.isAlive))
    let strike = { (hostIDs: Set<UUID>) in
      guard !left.isEmpty else { return }
      left.subtract(hostIDs)
      if left.isEmpty { heard() }
    }
    // The question goes behind the news.
    let local = metadata.snapshot.localHostID
    for host in left.sorted() where host != local { vitals.ask(host) { strike([host]) } }
    world.timers.schedule(after: .seconds(1)) { strike(left) }
    strike([local])
  }

  /// The schema that a living node has; nil for another. Drivers wait until all nodes name the same one: who is away is
  /// not waited for, since it takes the newest when it comes back.
  public func schemaEpoch(of hostID: UUID) -> UInt32? {
    metadata.isAlive(hostID) ? state(of: hostID)?.schemaEpoch : nil
  }

  /// The newest schema that a node is known to have had, whether it lives or not.
  public func knownEpoch(of hostID: UUID) -> UInt32 {
    if hostID == metadata.snapshot.localHostID { return announcedEpoch }
    return max(greetedEpochs[hostID] ?? 0, state(of: hostID)?.schemaEpoch ?? 0)
  }

  private func hasLeft(_ hostID: UUID) -> Bool { metadata.snapshot.topology.left.contains(hostID) }

  private func judgeEpochs(of hostIDs: some Sequence<UUID>) {
    let changed = Set(hostIDs.filter { isOutdated($0) != outdated.contains($0) })
    guard !changed.isEmpty else { return }
    outdated.formSymmetricDifference(changed)
    onOutdated(outdated)
  }

  private func isOutdated(_ hostID: UUID) -> Bool {
    let snapshot = metadata.snapshot
    // Nobody has joined or left since the first table was made: there is one ring.
    guard snapshot.topology.leastEpoch > 0, hostID != snapshot.localHostID else { return false }
    // One that was frozen while it was removed goes on where it stopped. A node says hello before it asks.
    guard snapshot.member(hostID) != nil else { return greetedEpochs[hostID] != nil }
    return knownEpoch(of: hostID) < snapshot.topology.leastEpoch
  }

  /// About how many bytes a node stores, as it last said; nil for a stranger.
  public func loadBytes(of hostID: UUID) -> Int64? { state(of: hostID)?.loadBytes }

  private func state(of hostID: UUID) -> NodeState? { core.state(of: hostID) }

  /// Whether another node, member or not, was last heard of at this one's address.
  public func hadThisAddress(_ hostID: UUID) -> Bool {
    hostID != core.local.member.hostID && state(of: hostID)?.member.hasAddress(of: core.local.member) ?? false
  }

  /// While there is no table a node whose disk is new has lost nothing, and what it was before is forgotten. Else it
  /// would be given rows, too.
  private func forgetGhosts() {
    let snapshot = metadata.snapshot
    guard snapshot.topology.ids.isEmpty else { return }
    let living = snapshot.members.filter { metadata.isAlive($0.hostID) }
    for ghost in snapshot.members where !metadata.isAlive(ghost.hostID) && living.contains(where: ghost.hasAddress) {
      core.forget(ghost.hostID)
      metadata.remove(ghost)
    }
  }

  /// Has the others know how much this node stores.
  public func tell(loadBytes: Int64) { core.setLocal(loadBytes: loadBytes) }

  /// Whether each seed was heard or cannot be reached, and nobody who was heard has a newer schema than this node.
  public var isCurrent: Bool { isNewest(metadata.snapshot.epoch) }

  /// Whether each seed was heard or cannot be reached, and nobody who was heard has a schema newer than `epoch`.
  public func isNewest(_ epoch: UInt32) -> Bool {
    let heard = core.states.filter { core.isAlive($0.member.hostID) }
    let silent = seeds.filter { seed in
      peers.trouble(at: seed) == nil
        && !heard.contains { $0.member.address == seed.host && $0.member.internodePort == seed.port }
    }
    return unjudged.isEmpty && silent.isEmpty && heard.allSatisfy { $0.schemaEpoch <= epoch }
  }

  /// The seeds that refuse this node or cannot be reached, each with the reason. Where rows are, the log says who is a
  /// member: a seed that has left since is missed no more.
  public var seedTroubles: [(seed: Endpoint, why: String)] {
    let members = metadata.snapshot.members
    let isJoined = members.count > 1 && !metadata.snapshot.topology.ids.isEmpty
    return seeds.compactMap { seed in
      let isMember = members.contains { $0.address == seed.host && $0.internodePort == seed.port }
      return isJoined && !isMember ? nil : peers.trouble(at: seed).map { (seed, $0) }
    }
  }

  private func complain() {
    let troubles = seedTroubles
    if troubles.isEmpty { complaintPause = Self.minComplaintPause }
    guard world.clock.now >= nextComplaint else { return }
    for (seed, why) in troubles { log.warning("cannot connect to a seed", ["seed": "\(seed)", "why": why]) }
    nextComplaint = world.clock.now + complaintPause
    if !troubles.isEmpty { complaintPause = min(complaintPause * 2, Self.maxComplaintPause) }
  }

  private func tick() {
    complain()
    core.seeds = seeds.map { ($0.host, $0.port) }
    step { $0.tick(now: world.clock.now, random: world.entropy.next(), into: &$1) }
    // A pull that failed is tried again as long as somebody has more.
    if let newest = core.newest(above: metadata.snapshot.epoch, where: metadata.isAlive) { onNewerSchema(newest) }
    if isAnnouncementDue { sendLocalToAll() }
  }

  private func changed(_ change: Metadata.Change) {
    switch change {
    case .schema(let old):
      peers.level = metadata.snapshot.level
      judgeEpochs(of: outdated.union(greetedEpochs.keys).union(metadata.snapshot.members.map(\.hostID)))
      for hostID in metadata.snapshot.topology.left { core.forget(hostID) }
      if settled != nil { settleIfJudged() }
      for state in core.states where core.isAlive(state.member.hostID) { takeIn(state.member.hostID) }
      guard old.topology != metadata.snapshot.topology else { return announce() }
      // Who refuses requests under an old ring goes by what is said of the asker: so that is said when there are none.
      drains += 1
      afterCurrentRequests { [unowned self] in
        drains -= 1
        announce()
      }
    case .memberAdded(let member), .memberChanged(let member):
      peers.setEndpoint(Endpoint(member.address, member.internodePort), of: member.hostID)
      judgeEpochs(of: [member.hostID])
    case .alive(let member):
      if settled != nil { unjudged.insert(member.hostID) }
      unheard.remove(member.hostID)
      judgeGhosts(of: member)
      peers.expect(member.hostID)
      // Who has just started hears at once that this node is there; and who answers has heard that.
      sendLocal(to: member)
      vitals.ask(member.hostID) { [unowned self] in judged(member.hostID) }
    case .memberRemoved(let member):
      probation.forget(member.hostID)
      awaitingConnection[member.hostID] = nil
      remember()
      judged(member.hostID)
    case .dead(let member):
      probation.wentDown(member.hostID, generation: state(of: member.hostID)?.generation ?? 0, now: world.clock.now)
    }
  }

  /// Tells all others at once which schema this node has: drivers that wait for agreement ask any node.
  private func announce() {
    guard drains == 0 else { return }
    announcedEpoch = metadata.snapshot.epoch
    core.setLocal(schemaEpoch: announcedEpoch)
    isAnnouncementDue = true
    if metadata.snapshot.members.count <= Self.maxToldAtOnce { sendLocalToAll() }
  }

  private func sendLocal(to member: Member) {
    gossip.send(core.greeting, to: Endpoint(member.address, member.internodePort))
  }

  private func sendLocalToAll() {
    isAnnouncementDue = false
    for state in core.states where state.member.hostID != core.local.member.hostID { sendLocal(to: state.member) }
  }

  /// Gives the core an event and carries out what it says.
  private func step(_ event: (inout GossipCore, inout [GossipCore.Directive]) -> Void) {
    var directives: [GossipCore.Directive] = []
    event(&core, &directives)
    var (hasNewMembers, hasNewDead) = (false, false)
    for directive in directives {
      switch directive {
      case .send(let address, let port, let message): gossip.send(message, to: Endpoint(address, port))
      case .memberChanged(let member):
        metadata.put(member)
        metadata.setAlive(member.hostID, core.isAlive(member.hostID))
        hasNewMembers = true
      case .heardOf(let member):
        sendLocal(to: member)
        guard isBelieved(member.hostID) else { continue }
        metadata.put(member)
        hasNewMembers = true
      case .becameAlive(let hostID):
        takeIn(hostID)
        metadata.setAlive(hostID, true)
      case .becameDead(let hostID):
        metadata.setAlive(hostID, false)
        hasNewDead = true
      case .schemaEpoch(let epoch, let hostID):
        if epoch > metadata.snapshot.epoch, metadata.snapshot.member(hostID) != nil { onNewerSchema(hostID) }
      }
    }
    if hasNewMembers { remember() }
    if hasNewMembers || hasNewDead { forgetGhosts() }
  }

  /// Who has spoken itself, or stands in the log: what others say makes nobody a member.
  private func isBelieved(_ hostID: UUID) -> Bool {
    let hosts = metadata.snapshot.topology
    return core.hasSpoken(hostID) || !hosts.ids.isEmpty && hosts.admits(hostID)
  }

  /// Makes a living node a member that was left out until the schema had a place for it.
  private func takeIn(_ hostID: UUID) {
    guard !metadata.isAlive(hostID), isBelieved(hostID), metadata.snapshot.topology.admits(hostID),
      let state = state(of: hostID)
    else { return }
    metadata.put(state.member)
    metadata.setAlive(hostID, true)
    remember()
  }

  /// Who is a member is known again after a restart, before anybody is heard of.
  private func remember() {
    do throws(StorageFailure) {
      try identity.persist(metadata.snapshot.members.filter { $0.hostID != metadata.snapshot.localHostID })
    } catch {
      log.error("the member list cannot be stored", ["failure": "\(error)"])
    }
  }
}
