// Who is there and who answers. Every interval a node raises its heartbeat and sends all it knows to a few others, a
// seed among them; of each node the newest state wins. A node is suspected by the phi accrual rule (Hayashibara et al.
// 2004; Cassandra's FailureDetector.java: exponential arrivals, phi = 0.434 t / mean), or at once when its connection
// breaks, and is believed alive again when its heartbeat goes on. A node that was held up itself has heard nobody
// meanwhile, and blames none of them (the idea of Lifeguard: Dadgar et al., 2018).
//
// What others say of a node may be old: who starts hears first of the dead, from those that remember them. So a node
// that is not known to be alive is believed so when it says something itself, or when others bring a second heartbeat
// that is newer than the first they brought (Cassandra asks it by an echo instead). And nobody is taken for a member on
// others' word alone: a stranger is told of this node, and speaks for itself; nor does it move on theirs.

import Base
import Ring

public struct GossipCore: Core {
  public struct Configuration: Sendable {
    public var intervalMilliseconds: Int64 = 500
    /// 4.6 s of silence where heartbeats come every half second.
    var phiThreshold = 4.0
    /// How many others hear from a node each interval, seeds not counted.
    var fanout = 3
    /// Further members are not taken in: each costs memory, a share of every message, and room on the ring.
    public var maxMembers = 1024

    public init() {}
  }

  public enum Directive: Equatable {
    /// Send these states (`NodeState.encode`) to a node's internode address, where a connection may be yet to be made.
    case send(address: String, port: UInt16, [NodeState])
    /// A node has spoken for the first time, or its address, place or tokens are new.
    case memberChanged(Member)
    /// Others speak of a node that has never spoken itself.
    case heardOf(Member)
    case becameAlive(hostID: UUID)
    case becameDead(hostID: UUID)
    /// A node has a newer schema than ours (or than last said).
    case schemaEpoch(UInt32, hostID: UUID)
  }

  struct Peer {
    var state: NodeState
    var isAlive: Bool
    var lastHeard: Instant
    /// A running mean of the time between heartbeats.
    var meanMilliseconds: Double
    /// Others brought a heartbeat since it was last believed dead; a second one makes it alive.
    var hasHearsay = false
    /// It has said something itself, in this life of ours or an earlier one.
    var hasSpoken = true
  }

  var configuration: Configuration
  /// Internode addresses where somebody must be: while nobody is known to live there they are gossiped to, so that two
  /// halves find each other.
  /// Without this node.
  public var seeds: [(address: String, port: UInt16)]
  public private(set) var local: NodeState
  var peers: [UUID: Peer] = [:]
  /// States of strangers that there was no room for.
  public private(set) var refusedStates: UInt64 = 0
  private var lastTick: Instant?

  public init(local: NodeState, seeds: [(address: String, port: UInt16)], configuration: Configuration = .init()) {
    self.local = local
    self.seeds = seeds.filter { $0.address != local.member.address || $0.port != local.member.internodePort }
    self.configuration = configuration
  }

  /// All known states, the local one first, then by host id.
  public var states: [NodeState] {
    [local] + peers.values.map(\.state).sorted { $0.member.hostID < $1.member.hostID }
  }

  public func state(of hostID: UUID) -> NodeState? {
    hostID == local.member.hostID ? local : peers[hostID]?.state
  }

  public func isAlive(_ hostID: UUID) -> Bool {
    hostID == local.member.hostID || peers[hostID]?.isAlive ?? false
  }

  /// Whether all that is known of a node is not what others say.
  public func hasSpoken(_ hostID: UUID) -> Bool { peers[hostID]?.hasSpoken ?? (hostID == local.member.hostID) }

  /// Tells the others of a new epoch, that this node leaves, or how much it stores.
  public mutating func setLocal(schemaEpoch: UInt32? = nil, isLeaving: Bool? = nil, loadBytes: Int64? = nil) {
    if let schemaEpoch { local.schemaEpoch = schemaEpoch }
    if let loadBytes { local.loadBytes = loadBytes }
    if let isLeaving { local.isLeaving = isLeaving }
    local.version += 1
  }

  /// Restores a member that was known before the last stop; it is dead until heard of.
  public mutating func restore(_ member: Member, now: Instant) {
    defer { assertInvariants() }
    // What was heard of it since is newer.
    guard member.hostID != local.member.hostID, peers[member.hostID] == nil else { return }
    peers[member.hostID] = Peer(
      state: NodeState(member: member, generation: 0), isAlive: false, lastHeard: now,
      meanMilliseconds: Double(configuration.intervalMilliseconds))
  }

  /// A node has left for good.
  public mutating func forget(_ hostID: UUID) { peers[hostID] = nil }

  /// Each interval.
  /// - Parameter random: a fresh random number, by which the receivers are chosen.
  public mutating func tick(now: Instant, random: UInt64, into directives: inout [Directive]) {
    defer { assertInvariants() }
    local.version += 1
    forgiveOwnDelay(now)
    suspect(now: now, into: &directives)
    var generator = SeededGenerator(seed: random)
    var targets = missingSeeds
    // One is enough where others are there to ask: a seed is no busier than other nodes.
    if !peers.isEmpty, targets.count > 1 { targets = [targets[generator.below(targets.count)]] }
    let own = local.member
    var others = peers.values.map(\.state.member).sorted { $0.hostID < $1.hostID }.filter {
      // One of before may have had this node's address.
      !$0.hasAddress(of: own)
    }
    for _ in 0..<min(configuration.fanout, others.count) {
      let chosen = others.remove(at: generator.below(others.count))
      if !targets.contains(where: { $0.address == chosen.address && $0.port == chosen.internodePort }) {
        targets.append((chosen.address, chosen.internodePort))
      }
    }
    let all = states
    for target in targets { directives.append(.send(address: target.address, port: target.port, all)) }
  }

  private var missingSeeds: [(address: String, port: UInt16)] {
    seeds.filter { seed in
      !peers.values.contains {
        $0.isAlive && $0.state.member.address == seed.address && $0.state.member.internodePort == seed.port
      }
    }
  }

  /// What this node was late with is no silence of the others.
  private mutating func forgiveOwnDelay(_ now: Instant) {
    defer { lastTick = now }
    guard let lastTick else { return }
    let late = now - lastTick - .milliseconds(configuration.intervalMilliseconds)
    guard late > .milliseconds(configuration.intervalMilliseconds) else { return }
    for (hostID, peer) in peers { peers[hostID]?.lastHeard = peer.lastHeard + late }
  }

  private mutating func suspect(now: Instant, into directives: inout [Directive]) {
    for (hostID, peer) in peers.sorted(by: { $0.key < $1.key }) where peer.isAlive {
      let silentMilliseconds = Double((now - peer.lastHeard).wholeNanoseconds) / 1e6
      if 0.434 * silentMilliseconds / peer.meanMilliseconds > configuration.phiThreshold {
        peers[hostID]?.isAlive = false
        directives.append(.becameDead(hostID: hostID))
      }
    }
  }

  /// States came from another node.
  /// - Parameter sender: who sent them: what it says of itself is no hearsay.
  public mutating func received(
    _ states: [NodeState], from sender: UUID, now: Instant, into directives: inout [Directive]
  ) {
    defer { assertInvariants() }
    for state in states {
      let hostID = state.member.hostID
      if hostID == local.member.hostID {
        // Somebody remembers a later life of ours, as when the clock went back: live past it.
        if state.generation > local.generation {
          local.generation = state.generation == .max ? .max : state.generation + 1
        }
        continue
      }
      guard let known = peers[hostID] else {
        meet(state, isDirect: hostID == sender, now: now, into: &directives)
        continue
      }
      if state.isNewer(than: known.state) {
        update(state, known: known, isDirect: hostID == sender, now: now, into: &directives)
      }
    }
  }

  private mutating func meet(_ state: NodeState, isDirect: Bool, now: Instant, into directives: inout [Directive]) {
    guard peers.count < configuration.maxMembers || isDirect && forgetRumour() else {
      refusedStates += 1
      return
    }
    let hostID = state.member.hostID
    let isAlive = isDirect && !state.isLeaving
    peers[hostID] = Peer(
      state: state, isAlive: isAlive, lastHeard: now, meanMilliseconds: Double(configuration.intervalMilliseconds),
      hasHearsay: !isDirect, hasSpoken: isDirect)
    directives.append(isDirect ? .memberChanged(state.member) : .heardOf(state.member))
    if isAlive { directives.append(.becameAlive(hostID: hostID)) }
    directives.append(.schemaEpoch(state.schemaEpoch, hostID: hostID))
  }

  /// Has one that others alone speak of give way.
  private mutating func forgetRumour() -> Bool {
    guard let rumour = peers.filter({ !$0.value.hasSpoken }).keys.min() else { return false }
    peers[rumour] = nil
    return true
  }

  private mutating func update(
    _ state: NodeState, known: Peer, isDirect: Bool, now: Instant, into directives: inout [Directive]
  ) {
    let hostID = state.member.hostID
    guard isDirect || !known.hasSpoken || state.member == known.state.member else {
      // Where it lives it says itself, to all who live; where both have moved meanwhile, one must find the other.
      let place = state.member
      if !known.isAlive { directives.append(.send(address: place.address, port: place.internodePort, [local])) }
      return
    }
    var peer = known
    peer.state = state
    // That it stops, too: else it falls silent.
    if !isDirect { peer.state.isLeaving = known.state.isLeaving && state.generation == known.state.generation }
    if known.isAlive {
      let gap = Double((now - known.lastHeard).wholeNanoseconds) / 1e6
      peer.meanMilliseconds = max(
        Double(configuration.intervalMilliseconds) / 2, 0.9 * known.meanMilliseconds + 0.1 * gap)
    } else {
      peer.meanMilliseconds = Double(configuration.intervalMilliseconds)
    }
    peer.lastHeard = now
    peer.isAlive = !peer.state.isLeaving && (known.isAlive || isDirect || known.hasHearsay)
    peer.hasHearsay = !peer.isAlive && !isDirect
    peer.hasSpoken = known.hasSpoken || isDirect
    peers[hostID] = peer
    if state.member != known.state.member || peer.hasSpoken != known.hasSpoken {
      directives.append(peer.hasSpoken ? .memberChanged(state.member) : .heardOf(state.member))
    }
    if peer.isAlive, !known.isAlive { directives.append(.becameAlive(hostID: hostID)) }
    if !peer.isAlive, known.isAlive { directives.append(.becameDead(hostID: hostID)) }
    if state.schemaEpoch != known.state.schemaEpoch || !known.isAlive {
      directives.append(.schemaEpoch(state.schemaEpoch, hostID: hostID))
    }
  }

  /// The connection to a node broke or was refused: it is dead until its heartbeat goes on.
  public mutating func connectionLost(_ hostID: UUID, into directives: inout [Directive]) {
    defer { assertInvariants() }
    // A stranger's, or a second one.
    guard let peer = peers[hostID], peer.isAlive else { return }
    peers[hostID]?.isAlive = false
    directives.append(.becameDead(hostID: hostID))
  }

  public func checkInvariants() throws(BrokenInvariant) {
    try mustHold(peers.count <= configuration.maxMembers, "\(peers.count) members, over \(configuration.maxMembers)")
    try mustHold(peers[local.member.hostID] == nil, "\(local.member) is its own peer")
    let minMeanMilliseconds = Double(configuration.intervalMilliseconds) / 2
    for (hostID, peer) in peers {
      try mustHold(peer.state.member.hostID == hostID, "\(peer) under the name of \(hostID)")
      try mustHold(!peer.isAlive || !peer.state.isLeaving && !peer.hasHearsay, "alive, and not: \(peer)")
      try mustHold(peer.meanMilliseconds >= minMeanMilliseconds, "heartbeats faster than they are sent: \(peer)")
    }
  }
}
