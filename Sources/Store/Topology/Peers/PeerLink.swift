// The way to one node over one lane: one connection at a time, made when something is to be sent, with growing pauses
// between attempts that fail. Requests are numbered, so that many are under way at once and answers come in any order.
//
// What is asked while the connection is being made waits for the hello; what is asked during a pause fails at once,
// and so does everything that is unanswered when a connection ends: the coordinator keeps a hint or asks another.

import Base
import World

final class PeerLink {
  let endpoint: Endpoint
  let lane: Lane
  private unowned let peers: Peers
  /// The nodes that are expected at its endpoint.
  var members: Set<UUID> = []
  /// Who answered the last hello there.
  private(set) var hostID: UUID?
  private var connection: PeerOutbound?
  /// Messages for after the hello.
  private var waiting = ByteWriter()
  /// Whom they are meant for.
  private var waitingFor: Set<UUID> = []
  private var pending = AwaitedQuestions()
  private var nextAttempt = Instant(nanoseconds: .min)
  private var backoff: Duration
  /// Why the last connection ended or was not made; nil from the hello on.
  private(set) var trouble: String?
  /// When something was last to be sent.
  private(set) var lastUsed: Instant

  init(_ endpoint: Endpoint, _ lane: Lane, _ peers: Peers) {
    self.endpoint = endpoint
    self.lane = lane
    self.peers = peers
    backoff = peers.configuration.minBackoff
    lastUsed = peers.world.clock.now
  }

  var pendingCount: Int { pending.count }
  var pendingSince: Instant? { pending.firstDue.map { $0 - peers.configuration.requestTimeout } }
  var queuedBytes: Int { waiting.count + (connection?.stream?.queuedBytes ?? 0) }
  var isReady: Bool { connection?.isReady ?? false }

  // MARK: Sending

  /// - Parameter hostID: who must be there.
  func request(_ verb: Verb, to hostID: UUID, _ awaited: Awaited, _ body: (inout ByteWriter) -> Void) {
    // Each use of an unowned reference costs two atomic operations.
    let peers = peers
    if let failure = obstacle(hostID) { return peers.fail(awaited, failure) }
    let id = peers.nextRequestID()
    pending.add(id, awaited, due: peers.world.clock.now + peers.configuration.requestTimeout)
    peers.counters.requestsSent += 1
    if !isReady { waitingFor.insert(hostID) }
    output { MessageWriter.write(verb, requestID: id, to: &$0, body) }
  }

  private func obstacle(_ hostID: UUID) -> PeerFailure? {
    guard connect() else { return .unreachable }
    if isReady, self.hostID != hostID { return .unreachable }
    let peers = peers
    guard queuedBytes <= peers.configuration.maxQueuedBytes else { return .overloaded }
    return pending.count >= peers.configuration.maxPendingRequests ? .overloaded : nil
  }

  /// Sends what nobody answers, or drops it.
  func tell(_ verb: Verb, _ body: (inout ByteWriter) -> Void) -> Bool {
    guard connect(), queuedBytes <= peers.configuration.maxQueuedBytes else { return false }
    output { MessageWriter.write(verb, requestID: 0, to: &$0, body) }
    return true
  }

  private func output(_ body: (inout ByteWriter) -> Void) {
    if let connection, connection.isReady, let stream = connection.stream {
      stream.withOutput(body)
    } else {
      body(&waiting)
    }
  }

  /// Whether there is a connection or one is being made now.
  private func connect() -> Bool {
    lastUsed = peers.world.clock.now
    if connection != nil { return true }
    guard !peers.isClosed, peers.world.clock.now >= nextAttempt else { return false }
    let connection = PeerOutbound(self, peers)
    self.connection = connection
    connection.connect(to: endpoint)
    return true
  }

  // MARK: The connection's news

  func greeted(by theirs: Hello) {
    backoff = peers.configuration.minBackoff
    peers.counters.connectionsMade += 1
    if waitingFor.contains(where: { $0 != theirs.hostID }) {
      // Another node has this address now: it must not acknowledge what was meant for the old one.
      waiting.removeAll()
      failAll(.unreachable)
    }
    waitingFor = []
    hostID = theirs.hostID
    trouble = nil
    peers.greeted(self, theirs)
    let bytes = waiting.take()
    if !bytes.isEmpty { connection?.stream?.withOutput { $0.append(bytes) } }
  }

  /// The connection is no more; `connection` lets go of this link.
  func lost(_ reason: String) {
    let wasReady = isReady
    connection = nil
    trouble = reason
    waiting = ByteWriter()
    waitingFor = []
    let jitter = Double(peers.world.entropy.below(1000)) / 1000
    nextAttempt = peers.world.clock.now + backoff * (0.5 + jitter / 2)
    backoff = min(backoff * 2, peers.configuration.maxBackoff)
    failAll(.unreachable)
    peers.lost(self, wasReady: wasReady, reason: reason)
  }

  /// Attempts may begin again at once: the node was heard of.
  func forgetBackoff() {
    nextAttempt = Instant(nanoseconds: .min)
    backoff = peers.configuration.minBackoff
  }

  func noteHeardElsewhere() { connection?.isHeardElsewhere = true }

  func close() { connection?.abandon("closed") }

  /// Gives up a connection that is not needed now; the next use makes another.
  func rest() {
    guard pending.count == 0, let resting = connection, resting.isReady else { return }
    connection = nil
    resting.finish()
  }

  private func failAll(_ failure: PeerFailure) {
    for awaited in pending.takeAll() { peers.fail(awaited, failure) }
  }

  // MARK: Answers

  /// - Returns: false if the message is none that a peer may send here.
  func received(_ header: MessageHeader, _ payload: RawSpan) -> Bool {
    guard header.verb == .answer || header.verb == .failure else { return false }
    // Given up before, or an answer to a ping.
    guard var awaited = pending.take(header.requestID) else { return true }
    do throws(DecodeError) {
      if header.verb == .answer {
        try awaited.take(payload)
        if awaited.left > 0 { pending.putBack(header.requestID, awaited) }
      } else {
        var reader = ByteReader(payload)
        let failure = try PeerFailure(from: &reader)
        peers.counters.requestsFailed += 1
        awaited.fail(failure)
      }
      return true
    } catch {
      awaited.fail(.failed("cannot decode the response from \(endpoint): \(error)"))
      return false
    }
  }

  // MARK: Time

  /// Once a second.
  func sweep(now: Instant) {
    for awaited in pending.takeExpired(now: now) {
      awaited.fail(.unreachable)
    }
    connection?.sweep(now: now)
  }
}
