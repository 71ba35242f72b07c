// A node's dealings with the others: what rooms declare that nodes ask one another (`Call`, `Notice`), the ways to all
// others, and the listener for theirs. It knows no protocol but its own hello.
//
// Each peer has a link for each lane, found by host id for questions and by address for notices, which may go to a seed
// whose host id is not known yet.
//
// Nothing completes within the call that asked for it, neither answers nor failures (`TickEnd`).

import Base
import World

/// What the connections need from their node.
public struct PeersOwner {
  /// For the hello: the epoch of what this node knows of the cluster.
  let epoch: () -> UInt32
  /// A node said hello, on either side's connection; with its epoch.
  let onGreeted: (_ hostID: UUID, _ epoch: UInt32) -> Void
  /// For the hello: the newest progress stamp that a node has sent.
  let rememberedStamp: (_ hostID: UUID) -> Int64?
  /// A node's hello names a stamp of this node. Called before any other message of that connection is handled or sent.
  let onRemembered: (_ stamp: Int64, _ by: UUID) -> Void
  /// A connection that stood is no more, or one to a node that was known could not be made.
  let onLost: (_ hostID: UUID) -> Void

  public init(
    epoch: @escaping () -> UInt32, onGreeted: @escaping (UUID, UInt32) -> Void,
    rememberedStamp: @escaping (UUID) -> Int64?, onRemembered: @escaping (Int64, UUID) -> Void,
    onLost: @escaping (UUID) -> Void
  ) {
    self.epoch = epoch
    self.onGreeted = onGreeted
    self.rememberedStamp = rememberedStamp
    self.onRemembered = onRemembered
    self.onLost = onLost
  }

  /// For connections without a node.
  public static var nobody: PeersOwner {
    PeersOwner(
      epoch: { 0 }, onGreeted: { _, _ in }, rememberedStamp: { _ in nil }, onRemembered: { _, _ in }, onLost: { _ in })
  }
}

/// Loop-bound.
public final class Peers {
  public let world: World
  let configuration: PeerConfiguration
  let logger: Logger
  private let identity: Hello
  public internal(set) var counters = PeerCounters()
  /// Over the connections of both sides.
  public internal(set) var traffic = Traffic()
  let owner: PeersOwner

  /// The cluster's. Nodes that do not support it are refused.
  public var level = FeatureLevel.oldest
  /// The newest level that each node and this one both support, as of their last hello.
  private var agreedLevels: [UUID: FeatureLevel] = [:]

  public let localHostID: UUID
  /// By verb.
  private var handlers = [PeerHandler?](repeating: nil, count: 256)
  public let tickEnd = TickEnd()

  private struct Way: Hashable {
    var endpoint: Endpoint
    var lane: Lane
  }

  private var links: [Way: PeerLink] = [:]
  /// In the order of their creation, which does not depend on hashing: a simulation must do the same each time.
  private var orderedLinks: [PeerLink] = []
  /// By lane.
  private var linkOf = [[UUID: PeerLink]](repeating: [:], count: Lane.allCases.count)
  private var lastRequestID: UInt64 = 0
  private var sweeper: RepeatingTimer?
  private(set) var isClosed = false
  private(set) lazy var listener = PeerListener(self)

  /// - Parameter identity: who this node is; the epoch is filled in for each connection.
  public init(
    world: World, identity: Hello, owner: PeersOwner, configuration: PeerConfiguration = .init(),
    logger: Logger = .silent
  ) {
    self.world = world
    self.identity = identity
    self.owner = owner
    self.configuration = configuration
    self.logger = logger
    localHostID = identity.hostID
    world.tick.onTickEnd { [tickEnd] in tickEnd.run() }
  }

  /// Listens for other nodes.
  /// - Throws: `addressInUse`, `addressNotAvailable`, `invalidAddress`, `permissionDenied`, `security`.
  public func listen(_ endpoint: Endpoint) throws(WireFailure) { try listener.listen(endpoint) }

  /// Ends all connections; what is unanswered fails.
  public func close() {
    listener.close()
    isClosed = true
    sweeper?.stop()
    for link in orderedLinks { link.close() }
  }

  var hello: Hello {
    var hello = identity
    hello.epoch = owner.epoch()
    hello.minVersion = Hello.version(of: max(level, .oldest))
    return hello
  }

  /// The hello for a connection at whose other end one of these is expected.
  func hello(to hostIDs: [UUID]) -> Hello {
    var hello = hello
    for hostID in hostIDs where hello.remembered.count < Hello.maxRemembered {
      hello.remembered[hostID] = owner.rememberedStamp(hostID)
    }
    return hello
  }

  // MARK: Feature levels

  /// The newest level that this node supports.
  public var supportedLevel: FeatureLevel { Hello.level(ofVersion: identity.maxVersion) }

  /// The newest level that a node and this one both support; nil before its first hello.
  public func agreedLevel(with hostID: UUID) -> FeatureLevel? {
    hostID == localHostID ? supportedLevel : agreedLevels[hostID]
  }

  /// Notes what an accepted hello has agreed on.
  func agreed(_ version: UInt8, with theirs: Hello) {
    agreedLevels[theirs.hostID] = Hello.level(ofVersion: version)
    if let stamp = theirs.remembered[localHostID] { owner.onRemembered(stamp, theirs.hostID) }
  }

  /// Whether the cluster's level has passed that of a connected node. Its next hello is then refused, with the remedy.
  func isTooOld(_ hostID: UUID?) -> Bool { hostID.flatMap { agreedLevels[$0] }.map { $0 < level } ?? false }

  // MARK: Declarations

  /// Declares who answers a verb here.
  @usableFromInline
  func handle(_ verb: Verb, _ handler: @escaping PeerHandler) {
    precondition(handlers[Int(verb.rawValue)] == nil, "\(verb) is declared twice")
    handlers[Int(verb.rawValue)] = handler
  }

  func handler(_ verb: Verb) -> PeerHandler? { handlers[Int(verb.rawValue)] }

  func fail(_ awaited: Awaited, _ failure: PeerFailure) {
    counters.requestsFailed += 1
    tickEnd.wait { awaited.fail(failure) }
  }

  // MARK: Ways

  /// Says where a node is. It is connected to when something is to be sent.
  public func setEndpoint(_ endpoint: Endpoint, of hostID: UUID) {
    guard hostID != localHostID else { return }
    // A member of before had this node's address: there it is not.
    let isHere = endpoint.port == identity.port && InternetAddress.areSame(endpoint.host, identity.address)
    for lane in Lane.allCases {
      let link = isHere ? nil : link(endpoint, lane)
      linkOf[Int(lane.rawValue)][hostID]?.members.remove(hostID)
      linkOf[Int(lane.rawValue)][hostID] = link
      link?.members.insert(hostID)
    }
  }

  /// The node was heard of by other ways: connecting is worth another attempt at once.
  public func expect(_ hostID: UUID) { for links in linkOf { links[hostID]?.forgetBackoff() } }

  /// A node's gossip has arrived. If it answers nothing meanwhile, the network is blocked in one direction.
  public func heard(from hostID: UUID) { linkOf[Int(Lane.requests.rawValue)][hostID]?.noteHeardElsewhere() }

  /// Requests that wait for an answer.
  public var pendingCount: Int { links.values.reduce(0) { $0 + $1.pendingCount } }
  public var connectedCount: Int { links.values.count { $0.isReady } }
  /// Ways known, whether they stand or not.
  public var linkCount: Int { links.count }
  /// Bytes waiting to be sent.
  public var queuedBytes: Int { links.values.reduce(0) { $0 + $1.queuedBytes } }
  /// Not if another node answers at its address.
  public func isConnected(_ hostID: UUID) -> Bool {
    linkOf[0][hostID].map { $0.isReady && $0.hostID == hostID } ?? false
  }

  public func hasLostConnection(to hostID: UUID) -> Bool { linkOf[0][hostID]?.trouble != nil }

  /// The age of the oldest request that a node has not answered, apart from the bulk lane.
  public func longestWait(for hostID: UUID) -> Duration {
    guard let since = linkOf[0][hostID]?.pendingSince else { return .zero }
    return world.clock.now - since
  }
  /// Why the certificate that was shown is not that of the node which speaks; nil where it is, or is not looked at.
  func doubt(_ theirs: Hello, on stream: (any ByteStream)?) -> String? {
    guard configuration.security.checksHost else { return nil }
    guard stream?.certifies(theirs.address) == true else { return "the certificate is not valid for \(theirs.address)" }
    switch stream?.certifies(host: theirs.hostID) {
    case true?: return nil
    case false?: return "the certificate was not issued for this host id"
    case nil:
      guard let known = linkOf[0][theirs.hostID]?.endpoint.host, !InternetAddress.areSame(known, theirs.address) else {
        return nil
      }
      return "host \(theirs.hostID) is known at \(known); to move, its certificate must name its id (URI:urn:uuid:…)"
    }
  }
  /// Why the node at an address cannot be spoken with, in words; nil where it can, or nobody has tried.
  public func trouble(at endpoint: Endpoint) -> String? {
    links[Way(endpoint: endpoint, lane: .requests)]?.trouble
  }

  @usableFromInline
  func send(_ verb: Verb, to hostID: UUID, _ awaited: Awaited, _ body: (inout ByteWriter) -> Void) {
    guard let link = linkOf[Int(verb.lane.rawValue)][hostID] else { return fail(awaited, .unreachable) }
    link.request(verb, to: hostID, awaited, body)
  }

  func tell(_ verb: Verb, to endpoint: Endpoint, _ body: (inout ByteWriter) -> Void) {
    _ = link(endpoint, verb.lane).tell(verb, body)
  }

  private func link(_ endpoint: Endpoint, _ lane: Lane) -> PeerLink {
    let way = Way(endpoint: endpoint, lane: lane)
    if let link = links[way] { return link }
    let link = PeerLink(endpoint, lane, self)
    links[way] = link
    orderedLinks.append(link)
    if sweeper == nil { sweeper = world.timers.every(.seconds(1)) { [weak self] in self?.sweep() } }
    return link
  }

  private func sweep() {
    let now = world.clock.now
    for link in orderedLinks { link.sweep(now: now) }
    listener.sweep(now: now)
    for link in orderedLinks where now >= link.lastUsed + configuration.forgetAfter {
      if link.members.isEmpty {
        links[Way(endpoint: link.endpoint, lane: link.lane)] = nil
        orderedLinks.removeAll { $0 === link }
        link.close()
      } else {
        link.rest()
      }
    }
  }

  // MARK: For links

  func nextRequestID() -> UInt64 {
    lastRequestID += 1
    return lastRequestID
  }

  func greeted(_ link: PeerLink, _ theirs: Hello) {
    logger.info(
      "connected to a node", ["host": "\(theirs.hostID)", "address": "\(link.endpoint)", "lane": "\(link.lane)"])
    owner.onGreeted(theirs.hostID, theirs.epoch)
  }

  func lost(_ link: PeerLink, wasReady: Bool, reason: String) {
    if wasReady {
      counters.connectionsLost += 1
      logger.warning(
        "lost the connection to a node", ["address": "\(link.endpoint)", "lane": "\(link.lane)", "why": reason])
    } else {
      logger.debug("cannot reach a node", ["address": "\(link.endpoint)", "lane": "\(link.lane)", "why": reason])
    }
    // Whether a node lives is told by the lane that gossip uses; and an old way to a node that is reached on
    // another one by now says nothing of it.
    for hostID in link.members.sorted() where link.lane == .requests { owner.onLost(hostID) }
  }
}
