// Decides what a node sends, so that its work does not grow with the cluster.
//
// - It pings the two nodes that it monitors (`Neighbours`), and a few of those that are down.
// - A monitor that loses a node floods that news over the neighbours' links. Every receiver pings the suspect itself,
//   so no node is declared down on another's word.
// - Every message has the root of the sender's `ViewDigest`. Once in an interval, a node asks one sender whose root
//   differs for the states that differ. That repairs whatever a flood has missed.

import Base
import Ring

struct Prober {
  typealias Directive = GossipCore.Directive

  /// A suspect that does not answer for this long is down.
  private static let suspectTimeout = Duration.milliseconds(2_500)
  /// News about one node is passed on at most this often, which ends a flood.
  private static let floodPause = Duration.seconds(3)
  private static let downPingsPerTick = 3
  private static let maxStatesPerAnswer = 256
  private static let maxAnswersPerTick = 8

  private(set) var neighbours = Neighbours()
  private var knownLivenessChanges = -1
  private var suspectedAt: [UUID: Instant] = [:]
  private var floodedAt: [UUID: Instant] = [:]
  /// The roots that were heard in this interval and differed.
  private var otherRoots: [UUID: UInt64] = [:]
  private var answersLeft = maxAnswersPerTick
  /// Nil until the first tick, which pings all nodes that are down.
  private var downTurn: Int?
  private var bucketTurn = 0

  /// The node's own state and its peers, for the length of one call.
  struct View {
    let local: NodeState
    let peers: PeerTable

    var digest: ViewDigest {
      var digest = peers.digest
      digest.toggle(local, isAlive: true)
      return digest
    }

    func message(wantsReply: Bool) -> NodeStates {
      NodeStates([local], probe: Probe(wantsReply: wantsReply, digest: digest.root))
    }

    func send(_ message: NodeStates, to hostIDs: [UUID], into directives: inout [Directive]) {
      // An earlier member may have had this node's address.
      for case let member? in hostIDs.map({ peers[$0]?.state.member }) where !member.hasAddress(of: local.member) {
        directives.append(.send(address: member.address, port: member.internodePort, message))
      }
    }
  }

  // MARK: Each interval

  /// - Returns: the nodes that were not monitored before.
  mutating func chooseNeighbours(_ view: View) -> [UUID] {
    guard knownLivenessChanges != view.peers.livenessChanges else { return [] }
    knownLivenessChanges = view.peers.livenessChanges
    let before = neighbours.monitored
    neighbours = Neighbours(of: view.local.member.hostID, among: view.peers.live)
    return neighbours.monitored.filter { !before.contains($0) }
  }

  mutating func takeSilentSuspects(now: Instant) -> [UUID] {
    let silent = suspectedAt.filter { now - $0.value >= Self.suspectTimeout }.keys.sorted()
    for hostID in silent { suspectedAt[hostID] = nil }
    return silent
  }

  mutating func postpone(by delay: Duration) { suspectedAt = suspectedAt.mapValues { $0 + delay } }

  mutating func tick(_ view: View, now: Instant, random: inout SeededGenerator, into directives: inout [Directive]) {
    answersLeft = Self.maxAnswersPerTick
    floodedAt = floodedAt.filter { now - $0.value < Self.floodPause }
    let targets = Set(neighbours.monitored + suspectedAt.keys + nextDown(view)).sorted()
    view.send(view.message(wantsReply: true), to: targets, into: &directives)
    let digest = view.digest
    let differing = otherRoots.filter { $0.value != digest.root }.keys.sorted()
    otherRoots = [:]
    guard !differing.isEmpty else { return }
    let request = NodeStates([view.local], probe: Probe(digest: digest.root, buckets: digest.buckets))
    view.send(request, to: [differing[random.below(differing.count)]], into: &directives)
  }

  private mutating func nextDown(_ view: View) -> [UUID] {
    let down = view.peers.down.sorted()
    let turn = downTurn
    downTurn = (turn ?? 0) + Self.downPingsPerTick
    guard let turn, down.count > Self.downPingsPerTick else { return down }
    return (turn..<turn + Self.downPingsPerTick).map { down[$0 % down.count] }
  }

  // MARK: Events

  mutating func heard(from hostID: UUID) { suspectedAt[hostID] = nil }

  /// This node has just declared another down.
  mutating func lost(_ hostID: UUID, _ view: View, into directives: inout [Directive]) {
    suspectedAt[hostID] = nil
    if neighbours.monitored.contains(hostID) { flood([hostID], except: hostID, view, into: &directives) }
  }

  /// Call it after the message's states have been merged.
  mutating func received(
    _ probe: Probe, about states: [NodeState], from sender: UUID, _ view: View, now: Instant,
    into directives: inout [Directive]
  ) {
    if probe.digest != view.digest.root { otherRoots[sender] = probe.digest }
    if !probe.buckets.isEmpty, answersLeft > 0 {
      answersLeft -= 1
      view.send(differences(from: probe.buckets, view), to: [sender], into: &directives)
    }
    let news = Set(probe.suspects).filter { view.peers[$0] != nil && floodedAt[$0] == nil }.sorted()
    for hostID in news { floodedAt[hostID] = now }
    if !news.isEmpty { flood(news, except: sender, view, into: &directives) }

    var pinged: [UUID] = []
    for hostID in news + probe.down where view.peers[hostID]?.isAlive == true && suspectedAt[hostID] == nil {
      suspectedAt[hostID] = now
      pinged.append(hostID)
    }
    let down = Set(probe.down)
    for state in states where state.member.hostID != sender && !down.contains(state.member.hostID) {
      guard let known = view.peers[state.member.hostID] else { continue }
      if !known.isAlive || known.state.generation < state.generation { pinged.append(state.member.hostID) }
    }
    if !pinged.isEmpty { view.send(view.message(wantsReply: true), to: pinged, into: &directives) }
  }

  private func flood(_ suspects: [UUID], except sender: UUID, _ view: View, into directives: inout [Directive]) {
    let news = NodeStates([], probe: Probe(digest: view.digest.root, suspects: suspects))
    view.send(news, to: neighbours.all.filter { $0 != sender }, into: &directives)
  }

  /// If there are too many, the next answer begins with the first bucket that did not fit.
  private mutating func differences(from theirs: [UInt32], _ view: View) -> NodeStates {
    let digest = view.digest
    let count = ViewDigest.bucketCount
    var differing = view.peers.all.values.compactMap { peer -> (turn: Int, peer: GossipPeer)? in
      let bucket = ViewDigest.bucket(of: peer.state.member.hostID)
      return digest.buckets[bucket] == theirs[bucket] ? nil : ((bucket - bucketTurn + count) % count, peer)
    }
    differing.sort { ($0.turn, $0.peer.state.member.hostID) < ($1.turn, $1.peer.state.member.hostID) }
    if differing.count > Self.maxStatesPerAnswer {
      bucketTurn = (bucketTurn + differing[Self.maxStatesPerAnswer].turn) % count
    }
    let peers = differing.prefix(Self.maxStatesPerAnswer).map(\.peer)
    let down = peers.filter { !$0.isAlive }.map(\.state.member.hostID)
    return NodeStates([view.local] + peers.map(\.state), probe: Probe(digest: digest.root, down: down))
  }
}
