// What nodes ask one another, declared by the room that answers it. A call is both ends of a question: the handler that
// runs here when another node asks, and the way to ask others. A node that asks itself takes the shortcut: no bytes, no
// message, the same handler.
//
// Inlinable, so that each call is compiled for its own types where it is declared.

import Base
import World

/// One kind of question between nodes. Loop-bound.
public final class Call<Ask: ByteCodable, Answer: ByteCodable> {
  /// Called on the loop, once for each answer.
  public typealias Completion = (Result<Answer, PeerFailure>) -> Void
  /// Answers a question. `from` is the asking node's host id. The completion may be called within the call or later;
  /// what it answers after the connection is gone goes nowhere.
  public typealias Handler = (_ ask: Ask, _ from: UUID, _ completion: @escaping Completion) -> Void

  @usableFromInline let verb: Verb
  @usableFromInline let peers: Peers
  @usableFromInline let answerCount: ((Ask) -> Int)?
  @usableFromInline var handler: Handler = { _, _, completion in
    completion(.failure(.failed("no handler is registered")))
  }

  /// - Parameter answerCount: where a question has several answers, how many.
  public init(_ verb: Verb, _ peers: Peers, answerCount: ((Ask) -> Int)? = nil) {
    self.verb = verb
    self.peers = peers
    self.answerCount = answerCount
  }

  /// Says who answers here; once.
  @inlinable
  public func serve(_ handler: @escaping Handler) {
    self.handler = handler
    peers.handle(verb) { [answerCount] (request: PeerRequest, payload: RawSpan) throws(DecodeError) in
      var reader = ByteReader(payload)
      let ask = try Ask(from: &reader)
      if let answerCount { request.expectAnswers(answerCount(ask)) }
      handler(ask, request.from) { answer in
        switch answer {
        case .success(let answer): request.answer { answer.encode(to: &$0) }
        case .failure(let failure): request.fail(failure)
        }
      }
    }
  }

  /// Asks a node, this one included. Nothing completes within this call.
  @inlinable
  public func ask(_ ask: Ask, of hostID: UUID, completion: @escaping Completion) {
    if hostID == peers.localHostID { return askHere(ask, completion) }
    peers.send(verb, to: hostID, Awaited(answerCount?(ask) ?? 1, Self.reply(completion))) { ask.encode(to: &$0) }
  }

  /// The same with a time limit, after which it fails as `unreachable`. A node that hangs keeps its connections.
  public func ask(_ ask: Ask, of hostID: UUID, within limit: Duration, completion: @escaping Completion) {
    let timers = peers.world.timers
    var isOver = false
    let timer = timers.schedule(after: limit) {
      isOver = true
      completion(.failure(.unreachable))
    }
    self.ask(ask, of: hostID) { result in
      guard !isOver else { return }
      timers.cancel(timer)
      completion(result)
    }
  }

  /// The same for another node and a question that is kept as bytes; it has one answer.
  @inlinable
  public func ask(encoded: [UInt8], of hostID: UUID, completion: @escaping Completion) {
    peers.send(verb, to: hostID, Awaited(1, Self.reply(completion))) { $0.append(encoded) }
  }

  /// The same for who reads the answer's payload itself: a closure for no type of ours costs an allocation less.
  @inlinable
  public func ask(encoded: [UInt8], of hostID: UUID, reply: @escaping PeerReply) {
    peers.send(verb, to: hostID, Awaited(1, reply)) { $0.append(encoded) }
  }

  @inlinable
  public func ask(_ ask: Ask, of hostID: UUID, reply: @escaping PeerReply) {
    peers.send(verb, to: hostID, Awaited(1, reply)) { ask.encode(to: &$0) }
  }

  /// The completion as a link keeps it, which knows no types.
  @inlinable
  static func reply(_ completion: @escaping Completion) -> PeerReply {
    { (payload: RawSpan, failure: PeerFailure?) throws(DecodeError) in
      if let failure { return completion(.failure(failure)) }
      var reader = ByteReader(payload)
      completion(.success(try Answer(from: &reader)))
    }
  }

  @inlinable
  func askHere(_ ask: Ask, _ completion: @escaping Completion) {
    peers.tickEnd.after(completion) { handler(ask, peers.localHostID, $0) }
  }
}

/// Something that nodes tell one another and nobody answers. Loop-bound.
public final class Notice<Message: ByteCodable> {
  private let verb: Verb
  private unowned let peers: Peers

  public init(_ verb: Verb, _ peers: Peers) {
    self.verb = verb
    self.peers = peers
  }

  /// Says who hears it here; once.
  public func receive(_ handler: @escaping (_ message: Message, _ from: UUID) -> Void) {
    peers.handle(verb) { (request: PeerRequest, payload: RawSpan) throws(DecodeError) in
      var reader = ByteReader(payload)
      let message = try Message(from: &reader)
      request.expectAnswers(0)
      handler(message, request.from)
    }
  }

  /// Sends it to who listens at an address, whose host id need not be known; if there is no way now, it is dropped.
  public func send(_ message: Message, to endpoint: Endpoint) {
    peers.tell(verb, to: endpoint) { message.encode(to: &$0) }
  }
}
