// One connection to another node, from the attempt to its end: the hello both ways, then answers.

import Base
import World

final class PeerOutbound: StreamHandler {
  private weak var link: PeerLink?
  private let peers: Peers
  private(set) var stream: (any ByteStream)?
  /// Whether the other side took the connection.
  private var isOpen = false
  private(set) var isReady = false
  private var messages = MessageReader()
  /// When the last message came, or the attempt began.
  private var lastHeard: Instant
  /// Whether the peer has spoken on a connection of its own since the last sweep.
  var isHeardElsewhere = false
  private var oneWaySweeps = 0
  private let ours: Hello
  /// Nil where the cluster has no secret.
  private var proof: PeerProof?

  init(_ link: PeerLink, _ peers: Peers) {
    self.link = link
    self.peers = peers
    lastHeard = peers.world.clock.now
    var ours = peers.hello(to: link.members.sorted())
    ours.lane = link.lane
    self.ours = ours
    let secret = peers.configuration.secret
    if !secret.isEmpty {
      proof = PeerProof(secret: secret, side: .connects, number: peers.world.entropy.bytes(PeerProof.numberBytes))
    }
  }

  func connect(to endpoint: Endpoint) {
    let stream = peers.world.wire.connect(
      to: endpoint, security: peers.configuration.security, handler: self, timeout: peers.configuration.connectTimeout)
    self.stream = stream
    stream.maxQueuedBytes = peers.configuration.maxStreamBytes
    if let proof { return write(.challenge, proof.number) }
    write(.hello, ours.encoded)
  }

  private func write(_ verb: Verb, _ payload: [UInt8]) {
    stream?.withOutput { MessageWriter.write(verb, requestID: 0, payload: payload, to: &$0) }
  }

  func opened(_ stream: any ByteStream) {
    isOpen = true
    peers.traffic.opened(stream, of: self)
  }

  func closed(_ failure: WireFailure?) {
    stream = nil
    peers.traffic.closed(self)
    // A node tells nobody without the secret why it does not speak.
    let hint =
      isOpen && !isReady ? " during the handshake; check that both nodes have the same cluster_secret_file" : ""
    end((failure?.description ?? "the peer closed the connection") + hint)
  }

  /// Ends it from this side.
  func abandon(_ reason: String) {
    stream?.close()
    stream = nil
    end(reason)
  }

  /// Ends it in peace: nobody is told.
  func finish() {
    link = nil
    isReady = false
    stream?.finish()
    stream = nil
  }

  private func end(_ reason: String) {
    let link = link
    self.link = nil
    link?.lost(reason)
    isReady = false
  }

  func received(_ bytes: RawSpan) {
    lastHeard = peers.world.clock.now
    oneWaySweeps = 0
    do throws(MessageProblem) {
      while link != nil, let message = try messages.next(in: bytes, maxPayloadBytes: maxPayloadBytes) {
        take(message.header, message.payload.bytes(in: bytes))
      }
    } catch { refuse(error) }
    messages.hold(bytes)
  }

  private var maxPayloadBytes: Int {
    let limits = peers.configuration.limits
    return isReady ? limits.maxPayloadBytes : 2 * limits.maxHelloBytes
  }

  private func refuse(_ problem: MessageProblem) {
    switch problem {
    case .tooLong(let bytes): abandon("a message of \(bytes) bytes exceeds the size limit")
    case .checksum:
      peers.counters.damagedMessages += 1
      abandon("message checksum mismatch")
    }
  }

  private func take(_ header: MessageHeader, _ payload: RawSpan) {
    if isReady {
      if link?.received(header, payload) == false { abandon("a response cannot be decoded") }
      return
    }
    do throws(DecodeError) { try greet(header, payload) } catch { abandon("invalid handshake: \(error)") }
  }

  private func greet(_ header: MessageHeader, _ payload: RawSpan) throws(DecodeError) {
    var reader = ByteReader(payload)
    switch header.verb {
    case .challenge where proof != nil:
      try proof?.challenged(payload)
      if let hello = proof?.sealed(ours) { write(.sealedHello, hello) }
    case .sealedHello: if let proof { greeted(by: try proof.opened(payload)) }
    case .hello where proof == nil: greeted(by: try Hello(from: &reader))
    case .failure:
      let failure = try PeerFailure(from: &reader)
      if case .failed(let why) = failure {
        abandon("the peer refused this node: \(why)")
      } else {
        abandon("\(failure)")
      }
    default: throw .badValue("verb")
    }
  }

  private func greeted(by theirs: Hello) {
    let version: UInt8
    do throws(HelloRefusal) { version = try ours.agreedVersion(with: theirs) } catch { return abandon(error.reason) }
    if let doubt = peers.doubt(theirs, on: stream) { return abandon(doubt) }
    peers.agreed(version, with: theirs)
    isReady = true
    link?.greeted(by: theirs)
  }

  func sweep(now: Instant) {
    let configuration = peers.configuration
    let isBusy = isReady && link?.pendingCount != 0
    if isBusy, isHeardElsewhere { oneWaySweeps += 1 }
    isHeardElsewhere = false
    if !isReady {
      // The wire's own timeout is for the connection; this one is for the hello behind it.
      let patience = configuration.connectTimeout + configuration.greetingTimeout
      if now >= lastHeard + patience { abandon("handshake timed out") }
    } else if peers.isTooOld(link?.hostID) {
      abandon("its release is too old for the cluster's feature level")
    } else if let link, link.pendingCount == 0, link.lastUsed < lastHeard {
      // Nothing is owed on an idle connection, so its silence means nothing.
      lastHeard = now
    } else if now >= lastHeard + configuration.deadAfter {
      abandon("the peer stopped responding")
    } else if oneWaySweeps >= configuration.maxOneWaySweeps {
      abandon("the peer is running, but receives nothing from this node")
    } else if now >= lastHeard + (isBusy ? configuration.pingBusyAfter : configuration.pingAfter) {
      stream?.withOutput { MessageWriter.write(.ping, requestID: 0, to: &$0) }
    }
  }
}
