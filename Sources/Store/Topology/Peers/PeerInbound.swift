// A connection that another node made to this one: a hello both ways, then its requests, answered on the same
// connection as each is done.

import Base
import World

final class PeerInbound: StreamHandler {
  private let peers: Peers
  /// In the order of acceptance, which is the order of everything done to all connections.
  let number: UInt64
  private var stream: (any ByteStream)?
  private var messages = MessageReader()
  private var intake: Intake
  /// Nil until its hello was accepted.
  private var peer: UUID?
  private var lane = Lane.requests
  /// From the other side's number on, where the cluster has a secret.
  private var proof: PeerProof?
  private var greetingTimer: TimerToken?
  private var isFinished = false
  /// What has come of a message whose rest has not, and since when it comes.
  private var unfinishedBytes = 0
  private var unfinishedSince = Instant(nanoseconds: 0)

  init(_ peers: Peers, number: UInt64, stream: (any ByteStream)? = nil) {
    self.peers = peers
    self.number = number
    self.stream = stream
    intake = Intake(
      maxInFlight: peers.configuration.maxInFlight, maxUnsentBytes: peers.configuration.maxUnsentAnswerBytes)
  }

  func opened(_ stream: any ByteStream) {
    self.stream = stream
    peers.traffic.opened(stream, of: self)
    stream.maxQueuedBytes = peers.configuration.maxStreamBytes
    // Under TLS it opens a while after it was accepted; the listener may be closed by then.
    if isFinished { return stream.finish() }
    let timeout = peers.configuration.greetingTimeout
    greetingTimer = peers.world.timers.schedule(after: timeout) { [weak self] in
      guard let self, peer == nil else { return }
      greetingTimer = nil
      end("handshake timed out")
    }
  }

  func closed(_ failure: WireFailure?) {
    stream = nil
    peers.listener.unfinishedBytes -= unfinishedBytes
    unfinishedBytes = 0
    if let greetingTimer { peers.world.timers.cancel(greetingTimer) }
    peers.traffic.closed(self)
    peers.listener.ended(self)
  }

  func finish() {
    isFinished = true
    stream?.finish()
  }

  func end(_ event: String) {
    peers.listener.counters.connectionsRefused += 1
    peers.listener.warn("closed a peer's connection", why: event, from: stream?.peer.description ?? "")
    stream?.close()
    stream = nil
  }

  // MARK: Reading

  func received(_ bytes: RawSpan) {
    guard intake.begin() else { return }
    var hasTaken = false
    do throws(MessageProblem) {
      while let stream, intake.admits(unsentBytes: stream.queuedBytes),
        let message = try messages.next(in: bytes, maxPayloadBytes: maxPayloadBytes)
      {
        take(message.header, message.payload.bytes(in: bytes))
        hasTaken = true
      }
    } catch { refuse(error) }
    messages.hold(bytes)
    if unfinishedBytes > 0 || !messages.pieces.isBetweenPieces { countUnfinished(isNew: hasTaken) }
    if let isPaused = intake.end() { isPaused ? stream?.pauseReading() : stream?.resumeReading() }
  }

  /// - Parameter isNew: what is held now has begun to come just now.
  private func countUnfinished(isNew: Bool) {
    let bytes = messages.pieces.heldBytes
    if isNew || unfinishedBytes == 0 { unfinishedSince = peers.world.clock.now }
    peers.listener.unfinishedBytes += bytes - unfinishedBytes
    unfinishedBytes = bytes
    if peers.listener.unfinishedBytes > peers.configuration.maxUnfinishedBytes, stream != nil {
      end("the buffer limit for incomplete messages was exceeded")
    }
  }

  /// Once a second.
  func sweep(now: Instant) {
    if stream != nil, peers.isTooOld(peer) { return end("its release is too old for the cluster's feature level") }
    guard unfinishedBytes > 0, !intake.isPaused, stream != nil else { return }
    if now >= unfinishedSince + peers.configuration.messageTimeout {
      end("timed out waiting for the rest of a message")
    }
  }

  func drained() { goOn() }

  /// Takes what is held, if that is possible again.
  private func goOn() { if intake.isPaused, stream != nil { received(RawSpan()) } }

  private var maxPayloadBytes: Int {
    let limits = peers.configuration.limits
    return peer == nil ? limits.maxHelloBytes : limits.maxPayloadBytes
  }

  private func refuse(_ problem: MessageProblem) {
    switch problem {
    case .tooLong(let bytes): end("a message of \(bytes) bytes exceeds the size limit")
    case .checksum:
      peers.listener.counters.damagedMessages += 1
      end("message checksum mismatch")
    }
  }

  private func take(_ header: MessageHeader, _ payload: RawSpan) {
    if let peer { return serve(header, payload, from: peer) }
    do throws(DecodeError) { try greet(header, payload) } catch { end("invalid handshake: \(error)") }
  }

  private func greet(_ header: MessageHeader, _ payload: RawSpan) throws(DecodeError) {
    let secret = peers.configuration.secret
    switch header.verb {
    case .hello:
      guard secret.isEmpty else { return end("the peer has no cluster secret: set its cluster_secret_file") }
      var reader = ByteReader(payload)
      greeted(by: try Hello(from: &reader))
    case .challenge:
      guard !secret.isEmpty else {
        return refuse("only the connecting node has a cluster_secret_file: set it on both", of: "")
      }
      guard proof == nil else { throw .badValue("second challenge") }
      var proof = PeerProof(
        secret: secret, side: .accepts, number: peers.world.entropy.bytes(PeerProof.numberBytes))
      try proof.challenged(payload)
      self.proof = proof
      write(.challenge, proof.number)
    case .sealedHello:
      guard let proof else { throw .badValue("handshake order: no challenge was sent") }
      greeted(by: try proof.opened(payload))
    default: throw .badValue("verb")
    }
  }

  private func greeted(by theirs: Hello) {
    let ours = peers.hello(to: [theirs.hostID])
    let version: UInt8
    do throws(HelloRefusal) { version = try ours.agreedVersion(with: theirs) } catch {
      return refuse(error.reason, of: theirs.address)
    }
    if let doubt = peers.doubt(theirs, on: stream) { return refuse(doubt, of: theirs.address) }
    peers.agreed(version, with: theirs)
    peer = theirs.hostID
    lane = theirs.lane
    if let greetingTimer { peers.world.timers.cancel(greetingTimer) }
    greetingTimer = nil
    peers.listener.greeted(self)
    peers.listener.counters.connectionsMade += 1
    if let proof { write(.sealedHello, proof.sealed(ours) ?? []) } else { write(.hello, ours.encoded) }
    peers.owner.onGreeted(theirs.hostID, theirs.epoch)
  }

  /// Says why, to the other node and in the log.
  private func refuse(_ reason: String, of address: String) {
    var failure = ByteWriter()
    PeerFailure.failed(reason).encode(to: &failure)
    write(.failure, failure.take())
    peers.listener.counters.connectionsRefused += 1
    peers.listener.warn("refused a node", why: reason, from: address)
    stream?.finish()
    stream = nil
  }

  private func write(_ verb: Verb, _ payload: [UInt8]) {
    stream?.withOutput { MessageWriter.write(verb, requestID: 0, payload: payload, to: &$0) }
  }

  // MARK: Serving

  private func serve(_ header: MessageHeader, _ payload: RawSpan, from peer: UUID) {
    intake.started()
    let request = PeerRequest(connection: self, id: header.requestID, from: peer)
    if header.verb == .ping { return request.answer { _ in } }
    guard let verb = header.verb, let handler = peers.handler(verb) else {
      return request.fail(.failed("unsupported verb \(header.rawVerb)"))
    }
    guard verb.lane == lane else { return request.fail(.failed("\(verb) is not allowed on the \(lane) lane")) }
    do throws(DecodeError) {
      try handler(request, payload)
    } catch {
      request.fail(.failed("\(verb): \(error)"))
    }
  }

  func expectAnswers(_ count: Int) { if count == 0 { intake.answered() } else { intake.started(count - 1) } }

  func answer(_ verb: Verb, _ id: UInt64, _ body: (inout ByteWriter) -> Void) {
    intake.answered()
    guard let stream else { return }
    stream.withOutput { MessageWriter.write(verb, requestID: id, to: &$0, body) }
    goOn()
  }
}

/// A question of another node, as its handler holds it. The connection may be gone before it is answered.
@usableFromInline
struct PeerRequest {
  let connection: PeerInbound
  let id: UInt64
  @usableFromInline let from: UUID

  /// Says how many answers there will be, where it is not one; before the first.
  @usableFromInline func expectAnswers(_ count: Int) { connection.expectAnswers(count) }
  @usableFromInline func answer(_ body: (inout ByteWriter) -> Void) { connection.answer(.answer, id, body) }
  @usableFromInline func fail(_ failure: PeerFailure) { connection.answer(.failure, id) { failure.encode(to: &$0) } }
}

/// Reads a question and answers it, within the call or later.
@usableFromInline
typealias PeerHandler = (PeerRequest, RawSpan) throws(DecodeError) -> Void
