// Carries bytes between a driver's stream and the connection's core, and requests between the core and the query
// engine.
//
// Answers go out in whatever order they are done, each written straight into the connection's output. From v5 on, what
// a tick has to say is kept and sealed in segments at the tick's end.

import Access
import Base
import Data
import Frames
import Query
import World

final class CQLConnection: StreamHandler {
  let listener: CQLListener
  private let scheduler: Scheduler
  /// In the order of acceptance, which is the order of everything done to all connections.
  let number: UInt64
  private(set) var stream: (any ByteStream)?
  /// The stream once nothing more is said on it, while its client still has to fetch what was.
  private var finishing: (any ByteStream)?
  var core: CQLCore
  /// Nil until the client may send statements.
  private(set) var session: ClientSession?
  /// Ends a stranger whose time is over.
  private var startupTimer: TimerToken?
  /// When something last came.
  private(set) var lastHeard: Instant
  /// What was sent when somebody last looked at what waits, and when that was.
  private var unread: (since: Instant, sentBytes: UInt64)?
  /// It waits in the scheduler.
  private var isPostponed = false
  /// The scheduler has chosen it, so it takes at least one request.
  private var hasTurn = false
  /// Frames that are in no segment yet.
  private var unsealed = ByteWriter()

  /// - Parameter refusal: what the client is told if no place is found for it.
  init(_ listener: CQLListener, refusal: ErrorMessage? = nil) {
    self.listener = listener
    scheduler = listener.world.scheduler
    number = listener.counters.connectionsAccepted
    lastHeard = listener.world.clock.now
    core = CQLCore(
      listener.configuration, hasAuthenticator: listener.authenticator != nil, maxUnsentBytes: listener.maxUnsentBytes,
      refusal: refusal)
  }

  var version: ProtocolVersion { core.version }

  /// For `system_views.clients`.
  var facts: ClientFacts? {
    guard let peer = stream?.peer else { return nil }
    var facts = ClientFacts(
      address: peer.host, port: peer.port,
      stage: core.phase == .starting ? "established" : core.isStranger ? "authenticating" : "ready",
      protocolVersion: Int(version.rawValue), isEncrypted: listener.configuration.security != .plain)
    if case .role(let name) = core.principal { facts.role = name } else if !core.isStranger { facts.role = "anonymous" }
    facts.keyspace = core.keyspace
    facts.requestCount = session?.requestCount ?? 0
    facts.options = core.startupOptions
    return facts
  }

  // MARK: The stream's events

  func opened(_ stream: any ByteStream) {
    self.stream = stream
    listener.traffic.opened(stream, of: self)
    // One answer may be as long as a frame.
    stream.maxQueuedBytes += FrameLimits.maxProtocolBodyBytes
    // Under TLS it opens a while after it was accepted; the listener may drain by then.
    if core.phase == .ending { return endIfOver() }
    if listener.isServing { armStartupTimer() } else { stream.pauseReading() }
  }

  /// The node serves from now on; before that nobody has read what the client says.
  func serve() {
    guard let stream else { return }
    stream.resumeReading()
    if core.isStranger { armStartupTimer() }
  }

  func received(_ bytes: RawSpan) {
    lastHeard = listener.world.clock.now
    take(bytes)
  }

  func drained() {
    listener.resultBudget.hasRoom()
    goOn()
  }

  func closed(_ failure: WireFailure?) {
    stream = nil
    finishing = nil
    core.end()
    cancelStartupTimer()
    session?.close()
    listener.traffic.closed(self)
    listener.ended(self)
    listener.resultBudget.hasRoom()
  }

  private func armStartupTimer() {
    cancelStartupTimer()
    let timeLeft = core.stranger.startTime(now: listener.world.clock.now)
    startupTimer = listener.world.timers.schedule(after: timeLeft) { [weak self] in
      self?.startupTimer = nil
      self?.drain()
    }
  }

  private func cancelStartupTimer() {
    core.stranger.stopTime(now: listener.world.clock.now)
    if let startupTimer { listener.world.timers.cancel(startupTimer) }
    startupTimer = nil
  }

  // MARK: Reading

  private func take(_ received: RawSpan) {
    guard core.beginTaking() else { return }
    while let step = core.next(in: received, unsentBytes: countedBytes) { carryOut(step) }
    if let isPaused = core.endTaking(received) {
      if isPaused, core.phase != .ending { listener.counters.pauses += 1 }
      if isPaused { stream?.pauseReading() } else { stream?.resumeReading() }
    }
    endIfOver()
  }

  var unsentBytes: Int { (stream?.queuedBytes ?? finishing?.queuedBytes ?? 0) + unsealed.count }

  /// The unsent bytes as the core is to see them: too many also where the node has no room for more of them, or where
  /// its turn is over.
  private var countedBytes: Int {
    let bytes = unsentBytes
    return takesTurn() && listener.resultBudget.admits(self, unsentBytes: bytes) ? bytes : .max
  }

  private func takesTurn() -> Bool {
    if isPostponed { return false }
    if hasTurn {
      hasTurn = false
      return true
    }
    let workload = session?.workload ?? .outside
    if scheduler.mayRun(workload) { return true }
    isPostponed = true
    scheduler.enqueue(workload) { [self] in
      isPostponed = false
      hasTurn = true
      goOn()
    }
    return false
  }

  /// Takes what is held since a pause, if there is room again.
  func goOn() {
    if core.intake.isPaused, !isPostponed, core.phase != .ending { take(RawSpan()) }
  }

  private func carryOut(_ step: CQLCore.Step) {
    let stream = step.stream
    if case .run(let request) = step.directive { return run(request, stream: stream, isTraced: step.isTraced) }
    if let opcode = step.opcode { listener.counters.count(opcode) }
    switch step.directive {
    case .run: break
    case .findPlace(let request):
      let directive = core.placed(listener.findPlace(), for: request)
      carryOut(CQLCore.Step(stream: stream, directive: directive))
    case .tellSupported: output { writer(stream).supported(listener.configuration.supported, to: &$0) }
    case .tellStarted: tellStarted(stream)
    case .check(let credentials): check(credentials, stream)
    case .tellAuthenticated:
      beginSession()
      output { writer(stream).authSuccess(nil, to: &$0) }
    case .tellRegistered: output { writer(stream).ready(to: &$0) }
    case .refuse(let error): refuse(error, stream)
    case .refuseDamaged(let problem):
      listener.counters.corruptSegments += 1
      listener.logger.warning(
        "received a corrupt segment from a client",
        ["why": problem.message, "client": self.stream?.peer.description ?? ""])
      refuse(ErrorMessage(.protocolError, problem.message), stream)
    }
  }

  private func beginSession() {
    cancelStartupTimer()
    guard let peer = stream?.peer else { return }
    session = ClientSession(core.principal, at: peer, engine: listener.engine, timers: listener.world.timers)
  }

  private func tellStarted(_ stream: Int16) {
    guard let authenticator = listener.authenticator else {
      beginSession()
      self.stream?.withOutput { writer(stream).ready(to: &$0) }
      return
    }
    self.stream?.withOutput { writer(stream).authenticate(authenticator.className, to: &$0) }
  }

  private func check(_ credentials: PlainCredentials, _ stream: Int16) {
    // The time that the check takes is ours.
    cancelStartupTimer()
    let place = InternetAddress.place(ofHost: self.stream?.peer.host ?? "")
    listener.authenticator?.authenticate(
      name: credentials.name, password: credentials.password, from: place
    ) { [self] result in
      if core.phase == .authenticating { armStartupTimer() }
      if let directive = core.checked(result) { carryOut(CQLCore.Step(stream: stream, directive: directive)) }
      answered()
    }
  }

  private func refuse(_ error: ErrorMessage, _ stream: Int16) {
    if error.code == .protocolError {
      listener.counters.protocolErrors += 1
      listener.logger.debug(
        "protocol error", ["why": error.message, "client": self.stream?.peer.description ?? ""])
    } else if error.code == .authenticationError {
      listener.counters.authenticationFailures += 1
    }
    answer(stream, error)
  }

  // MARK: Answers

  /// Something under way was answered.
  func answered() {
    guard core.answered() else { return }
    endIfOver()
    goOn()
  }

  func writer(_ stream: Int16) -> ResponseWriter {
    ResponseWriter(stream: stream, version: core.version, compression: core.compression)
  }

  func answer(_ stream: Int16, _ error: ErrorMessage) {
    listener.counters.count(error: error.code)
    output { writer(stream).error(error, to: &$0) }
  }

  func output(_ body: (inout ByteWriter) -> Void) {
    guard core.segments != nil else {
      stream?.withOutput(body)
      return
    }
    guard stream != nil else { return }
    if unsealed.isEmpty { listener.willSeal(self) }
    body(&unsealed)
  }

  /// More than this is not kept for the next tick's frames.
  private static let maxKeptBytes = 16 << 10

  /// Wraps what the tick had to say in segments.
  func seal() {
    guard !unsealed.isEmpty, let isCompressed = core.segments?.isCompressed else { return }
    let frames = unsealed.take()
    unsafe SegmentWriter.cut(frames.span.bytes, isCompressed: isCompressed) { range, isSelfContained in
      stream?.withOutput {
        unsafe SegmentWriter.append(
          frames.span.bytes.extracting(range), isSelfContained: isSelfContained, isCompressed: isCompressed, to: &$0)
      }
      // cassandra-driver 3.30 loses its connection if one of its reads ends within a segment's header.
      stream?.endRecord()
    }
    if frames.count <= Self.maxKeptBytes { unsealed = ByteWriter(emptied: frames) }
    // Sealed frames may be so few bytes that the stream has nothing to tell when they are sent.
    goOn()
  }

  func isRegistered(_ type: EventType) -> Bool { core.phase == .ready && core.eventTypes.contains(type) }

  /// Appends an event's frame.
  func push(_ frame: [UInt8]) { output { $0.append(frame) } }

  // MARK: Ending

  /// Reads no more; ends when all that is under way is answered.
  func drain() {
    core.end()
    take(RawSpan())
  }

  /// Whether it may give way to another: nothing is under way or waits to be sent, and it listens to no events.
  var isIdle: Bool {
    stream != nil && !isPostponed && core.intake.inFlight == 0 && core.eventTypes.isEmpty && unsentBytes == 0
  }

  /// Nobody knows yet who the client is.
  var isStranger: Bool { core.isStranger }

  /// Ends it at once.
  func evict(_ why: String) {
    listener.counters.connectionsEvicted += 1
    let stream = stream ?? finishing
    listener.logger.debug("closed a client's connection", ["why": why, "client": stream?.peer.description ?? ""])
    stream?.close()
  }

  /// Ends it if its client has not taken enough of what waits for it. To be called every now and then.
  func evictIfUnread(now: Instant) {
    guard let stream = stream ?? finishing, stream.queuedBytes > 0 else {
      unread = nil
      return
    }
    let configuration = listener.configuration
    guard let unread, stream.sentBytes - unread.sentBytes < configuration.minSentBytes else {
      unread = (now, stream.sentBytes)
      return
    }
    if now >= unread.since + configuration.unreadTimeout { evict("the client is not reading its responses") }
  }

  private func endIfOver() {
    guard core.isOver, let stream else { return }
    seal()
    self.stream = nil
    finishing = stream
    // A paused stream would not see the peer's end, nor what it still sends.
    stream.resumeReading()
    stream.finish()
  }
}

extension CQLConnection: ResultReceiver {
  var isGone: Bool { stream == nil }
}
