// Carries bytes between a stream and the HTTP connection's core, and requests between the core and the dispatcher.
//
// Handlers are `async` and take their time; the connection may be gone before they answer. So a handler holds an
// exchange and not the connection: when the connection ends the exchange is cut off, its pending read of the body
// fails, and the answer goes nowhere. Only the task of a GET or a HEAD is cancelled: a change runs to its end.

import Base
import HTTP
import Web
import World

/// One HTTP/1.1 connection's shell.
final class HTTPConnection: StreamHandler {
  /// Between two looks whether an answer has gone out.
  private static let lookInterval = Duration.milliseconds(250)
  /// Above the mark from which a stream reports `drained`.
  private static let maxQueuedBeforePartBytes = 512 << 10

  /// Its own among the listener's.
  let number: UInt64
  private let listener: HTTPListener
  private let stream: any ByteStream
  /// Whether it is under TLS.
  private let isSecure: Bool
  private var core: ConnectionCore
  private var exchange: HTTPExchange?
  private var isClosed = false
  /// Its client still took an answer when its place was wanted.
  private var isWatched = false
  private var isLookDue = false
  /// What of the answer in hand is not queued yet, and how many of its files the kernel has not taken.
  private var unsent: ArraySlice<WebBodyPart> = []
  private var filesQueued = 0
  private var isMakingPart = false
  /// Its client is told that there are too many.
  private let isTurnedAway: Bool
  private(set) var isExpendable = false

  // Directives wait here while one is carried out: pipelined requests that are answered at once would otherwise
  // recurse as deep as there are requests.
  private var pending: [ConnectionDirective] = []
  private var isPerforming = false

  private var timer: TimerToken?
  private var timerDue = Instant.never

  private var now: Instant { listener.world.clock.now }

  init(listener: HTTPListener, number: UInt64, stream: any ByteStream, isSecure: Bool, isTurnedAway: Bool) {
    self.listener = listener
    self.number = number
    self.stream = stream
    self.isSecure = isSecure
    self.isTurnedAway = isTurnedAway
    var limits = listener.limits
    if isTurnedAway { limits.maxRequests = 1 }
    core = ConnectionCore(limits: limits, now: listener.world.clock.now)
  }

  // MARK: the stream's events

  func opened(_ stream: any ByteStream) {
    stream.allowsHalfOpen = true
    rearm()
  }

  func received(_ bytes: RawSpan) {
    guard !isClosed else { return }
    if core.awaitsOutput { outputChanged() }
    core.received(bytes, now: now, into: &pending)
    perform()
  }

  func drained() {
    makeNextPart()
    outputChanged()
  }

  func ended() {
    exchange?.request.noteClientLeft()
    step { $0.peerEnded(now: $1, into: &$2) }
  }

  func closed(_ failure: WireFailure?) {
    isClosed = true
    pending = []
    if let timer { listener.world.timers.cancel(timer) }
    timer = nil
    cutOff()
    listener.ended(self)
  }

  private func cutOff() {
    unsent = []
    let exchange = exchange
    self.exchange = nil
    exchange?.cutOff()
  }

  /// Ends at once, for somebody else.
  /// - Returns: whether it does. It does not while its client still takes an answer, and says when it has taken it.
  ///   Who pipelines must be ready to ask again (RFC 9112 section 9.3.2).
  func giveWay() -> Bool {
    guard stream.queuedBytes == 0 || core.isBacklogged else {
      isWatched = true
      lookAgain()
      return false
    }
    stream.close()
    return true
  }

  /// The stream does not tell when a small answer has gone out.
  private func lookAgain() {
    guard !isLookDue, !isClosed else { return }
    isLookDue = true
    listener.world.timers.schedule(after: Self.lookInterval) { [self] in
      isLookDue = false
      if stream.queuedBytes == 0 { isWatched = false }
      outputChanged()
    }
  }

  /// A connection that asks nothing, or reads nothing, has a place as long as nobody else wants it.
  private func settlePlace() {
    guard !core.isServing || isWatched else { return }
    if !isClosed, !isWatched && core.isAtRest || core.isBacklogged { listener.waits(self) }
    if isWatched || core.awaitsOutput { lookAgain() }
  }

  func shutDown() { step { core, _, out in core.shutDown(into: &out) } }

  private func outputChanged() {
    let queued = stream.queuedBytes
    let sent = stream.sentBytes
    step { $0.outputChanged(queuedBytes: queued, sentBytes: sent, now: $1, into: &$2) }
  }

  // MARK: directives

  private func step(_ event: (inout ConnectionCore, Instant, inout [ConnectionDirective]) -> Void) {
    guard !isClosed else { return }
    event(&core, now, &pending)
    perform()
  }

  private func perform() {
    guard !isPerforming else { return }
    isPerforming = true
    var index = 0
    while index < pending.count {
      carryOut(pending[index])
      index += 1
    }
    pending.removeAll(keepingCapacity: true)
    isPerforming = false
    settlePlace()
    rearm()
  }

  private func carryOut(_ directive: ConnectionDirective) {
    switch directive {
    case .request(let head): begin(head)
    case .refuse(let refusal): answer(listener.dispatcher.answer(to: refusal))
    case .sendContinue: stream.withOutput { $0.append("HTTP/1.1 100 Continue\r\n\r\n" as StaticString) }
    case .body(let piece): exchange?.deliver(.success(piece))
    case .bodyEnd: exchange?.deliver(.success(nil))
    case .bodyFailed(let refusal): exchange?.deliver(.failure(refusal))
    case .pauseReading: stream.pauseReading()
    case .resumeReading: stream.resumeReading()
    case .finish: stream.finish()
    case .abort:
      // `closed` comes in a later tick; a handler that answers before has nobody to answer.
      cutOff()
      stream.close()
    }
  }

  private func begin(_ head: RequestHead) {
    if listener.isDraining { shutDown() }
    let hasRoom = listener.serves(self, from: stream.peer.host)
    if !hasRoom {
      return answer(listener.dispatcher.busy("Too many concurrent requests from your IP address.", head: head))
    }
    if isTurnedAway { return answer(listener.dispatcher.turnAway(head)) }
    switch listener.dispatcher.decide(head, connections: listener.use) {
    case .answer(let response):
      isExpendable = response.isShed
      answer(response)
    case .serve(let admitted):
      isExpendable = admitted.route.priority >= .browsing
      if let refusal = core.admit(maxBodyBytes: admitted.route.maxBodyBytes) {
        answer(listener.dispatcher.answer(to: refusal, head: head))
        return
      }
      let exchange = HTTPExchange(admitted, connection: self)
      self.exchange = exchange
      let body = RequestBody { completion in exchange.pull(completion) }
      let isChange = admitted.route.method != .get
      if isChange { listener.changeBegan() }
      listener.dispatcher.serve(
        admitted, head, body: body, local: stream.local, peer: stream.peer, isSecure: isSecure,
        answer: { [listener] response in
          exchange.answer(response)
          if isChange { listener.changeEnded() }
        }, started: { if !isChange { exchange.cancellableTask = $0 } })
    }
  }

  // MARK: what the handler does

  fileprivate func wantBody(of exchange: HTTPExchange) {
    precondition(exchange === self.exchange, "an exchange that is over wants a body")
    step { $0.wantBody(now: $1, into: &$2) }
  }

  fileprivate func answer(_ response: WebResponse, of exchange: HTTPExchange) {
    precondition(exchange === self.exchange, "an exchange that is over answers")
    self.exchange = nil
    answer(response)
  }

  private func answer(_ response: WebResponse) {
    let shape = core.beginAnswer(response.head, lengthBytes: response.lengthBytes)
    let date = listener.dispatcher.date
    stream.withOutput {
      $0.responseHead(
        response.head, framing: shape.framing, closes: shape.closes, saysKeepAlive: shape.saysKeepAlive, date: date)
    }
    if shape.sendsBody { unsent = response.parts[...] }
    sendRest()
  }

  private func sendRest() {
    while let part = unsent.first {
      switch part {
      case .bytes(let bytes): stream.withOutput { $0.append(bytes) }
      case .file(let file, let offset, let count): send(file, offset: offset, count: count)
      case .later:
        outputChanged()
        return makeNextPart()
      }
      unsent.removeFirst()
    }
    unsent = []
    step { [stream] core, now, out in
      core.outputChanged(queuedBytes: stream.queuedBytes, sentBytes: stream.sentBytes, now: now, into: &out)
      core.endAnswer(now: now, into: &out)
    }
    // The stream tells `drained` only of output that one send did not bring below its mark: look again after it.
    if core.awaitsOutput { listener.world.timers.schedule(after: .zero) { self.outputChanged() } }
  }

  /// A file that ends early ends the stream: the client must not take half a body for a whole one.
  private func send(_ file: any DiskFile, offset: Int64, count: Int64) {
    guard count > 0 else { return }
    filesQueued += 1
    stream.sendFile(file, offset: offset, count: count) { [self] isSent in
      filesQueued -= 1
      if isSent { makeNextPart() }
      outputChanged()
    }
  }

  /// No faster than the client takes them.
  private func makeNextPart() {
    guard !isMakingPart, filesQueued == 0, stream.queuedBytes <= Self.maxQueuedBeforePartBytes,
      case .later(_, let make)? = unsent.first
    else { return }
    isMakingPart = true
    listener.world.spawner.spawn { [self] in
      guard let parts = try? await make() else { return stream.close() }
      isMakingPart = false
      guard !unsent.isEmpty, core.isServing else { return }
      unsent = (parts + unsent.dropFirst())[...]
      sendRest()
    }
  }

  // MARK: the deadline

  /// One timer a connection, set again only where a deadline comes earlier than it: most deadlines are put off many
  /// times before they are due.
  private func rearm() {
    guard !isClosed else { return }
    let due = core.deadline
    guard due < timerDue else { return }
    if let timer { listener.world.timers.cancel(timer) }
    timerDue = due
    timer = listener.world.timers.schedule(after: due - now) { self.timeIsUp() }
  }

  private func timeIsUp() {
    timer = nil
    timerDue = .never
    guard !isClosed else { return }
    outputChanged()
    if now >= core.deadline { step { $0.tick(now: $1, into: &$2) } }
    rearm()
  }
}

/// One request under way, as its handler's task holds it.
private final class HTTPExchange {
  private var connection: HTTPConnection?
  private var completion: RequestBody.Completion?
  let request: AdmittedRequest
  var cancellableTask: SpawnedTask?

  init(_ request: AdmittedRequest, connection: HTTPConnection) {
    self.request = request
    self.connection = connection
  }

  func pull(_ completion: @escaping RequestBody.Completion) {
    guard let connection else {
      completion(.failure(.connectionClosed))
      return
    }
    precondition(self.completion == nil, "a body is read by two at once")
    self.completion = completion
    connection.wantBody(of: self)
  }

  func deliver(_ piece: Result<[UInt8]?, HTTPRefusal>) {
    let completion = completion
    self.completion = nil
    completion?(piece)
  }

  func answer(_ response: WebResponse) {
    let connection = connection
    self.connection = nil
    connection?.answer(response, of: self)
  }

  func cutOff() {
    connection = nil
    request.noteClientLeft()
    deliver(.failure(.connectionClosed))
    cancellableTask?.cancel()
  }
}
