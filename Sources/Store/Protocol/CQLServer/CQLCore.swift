// The state of one driver's connection (v4.spec section 2.3): frames in, directives out. A value type without stream
// or clock; `CQLConnection` carries its directives out.
//
// STARTUP comes first, only OPTIONS may come before it; with an authenticator only AUTH_RESPONSE after it, until that
// succeeds; then requests, many under way at once. STARTUP's version is the connection's. A frame or segment that
// cannot be read gets a protocol error; then no more is read, what is under way is answered, and the connection ends.
// A body that is merely too long is answered with an error and passed over.
//
// Until a client is ready it is a stranger, of whom little is taken (`Stranger.swift`).
//
// Requests are asked for one at a time, so that none waits in a queue of directives: one whose answer comes within the
// call makes room for the next.

import Access
import Base
import Frames

struct CQLCore: Core {
  enum Phase { case starting, authenticating, ready, ending }

  /// What the shell is to do with a frame.
  enum Directive: Equatable {
    /// QUERY, PREPARE, EXECUTE or BATCH: have it run, answer it, then say `answered`.
    case run(Request)
    /// There were too many connections when it was accepted: say `placed` whether another gives way to it.
    case findPlace(for: Request)
    /// Answer OPTIONS.
    case tellSupported
    /// Answer STARTUP, outside of any segment: with AUTHENTICATE where there is an authenticator, else with READY.
    case tellStarted
    /// Have them checked, then say `checked` and `answered`.
    case check(PlainCredentials)
    case tellAuthenticated
    /// Answer REGISTER.
    case tellRegistered
    /// After a protocol error the connection is ending.
    case refuse(ErrorMessage)
    /// Refuse, and say that bytes were damaged on their way.
    case refuseDamaged(SegmentReader.Problem)
  }

  struct Step: Equatable {
    var stream: Int16
    /// Nil where no header could be read.
    var opcode: Opcode?
    var isTraced = false
    var directive: Directive
  }

  let configuration: CQLConfiguration
  let hasAuthenticator: Bool
  /// What its first request is answered with if no place is found for it; then it ends.
  private var refusal: ErrorMessage?
  var hasPlace: Bool { refusal == nil }
  private(set) var phase = Phase.starting
  var intake: Intake
  var stranger: Stranger

  // What was agreed upon.
  /// The last frame's version; from STARTUP on every frame's.
  var version = ProtocolVersion.newest
  /// How bodies up to v4 are compressed.
  private(set) var compression: FrameCompression?
  /// ScyllaDB's extension, which its drivers ask for (docs/dev/protocol-extensions.md): a prepared conditional write
  /// then goes to the first replica that lives, so that those for one partition meet in one line.
  static let conditionalMark = "SCYLLA_LWT_ADD_METADATA_MARK"
  private(set) var marksConditional = false
  /// Bounded by the limit on bytes before authentication.
  private(set) var startupOptions: [String: String] = [:]

  // What was received; see `CQLCore+Reading.swift`.
  var frames = PieceReader()
  /// What frames travel in from v5 on, once STARTUP was taken.
  var segments: SegmentReader?
  /// What is not taken yet of the last segment's payload.
  var payload: SegmentReader.Payload?

  // Who speaks.
  /// Whom the connection speaks for.
  private(set) var principal = Principal.anonymous
  private var isChecking = false
  private var failedAttempts = 0

  /// What USE said.
  var keyspace: String?
  private(set) var eventTypes: Set<EventType> = []
  /// Changed columns that were told on this connection, by their ids; see `CQLCore+Metadata.swift`.
  var knownColumns: Set<[UInt8]> = []

  /// - Parameters:
  ///   - maxUnsentBytes: of answers; over it the connection is not read.
  ///   - refusal: nil where there is a place for it.
  init(
    _ configuration: CQLConfiguration, hasAuthenticator: Bool, maxUnsentBytes: Int, refusal: ErrorMessage? = nil
  ) {
    self.configuration = configuration
    self.hasAuthenticator = hasAuthenticator
    self.refusal = refusal
    stranger = Stranger(configuration.stranger)
    intake = Intake(maxInFlight: configuration.maxInFlightPerConnection, maxUnsentBytes: maxUnsentBytes)
  }

  /// Whether all that was asked is answered and nothing more will be taken.
  var isOver: Bool { phase == .ending && intake.inFlight == 0 && !intake.isTaking }

  /// It may be anybody.
  var isStranger: Bool { phase == .starting || phase == .authenticating }

  var maxBodyBytes: Int { isStranger ? stranger.limits.maxBytes : configuration.limits.maxBodyBytes }

  // MARK: Events

  /// Takes no more requests; what is under way may still be answered.
  mutating func end() {
    phase = .ending
    intake.stop()
  }

  /// Something under way was answered.
  /// - Returns: whether the connection may be over, or go on after a pause.
  @discardableResult
  mutating func answered() -> Bool {
    intake.answered()
    assertInvariants()
    return intake.isPaused
  }

  /// - Returns: what the client is told; nil if the connection is ending.
  mutating func checked(_ result: Result<Principal, AuthenticationFailure>) -> Directive? {
    precondition(isChecking, "an answer to no check while \(phase)")
    isChecking = false
    guard phase == .authenticating else { return nil }
    switch result {
    case .success(let known):
      principal = known
      phase = .ready
      return .tellAuthenticated
    case .failure(let failure): return refused(failure)
    }
  }

  // MARK: Requests

  mutating func accept(_ request: consuming Request) -> Directive {
    if phase == .ready, request.isAboutStatements {
      intake.started()
      return .run(request)
    }
    if !hasPlace { return .findPlace(for: request) }
    switch (request, phase) {
    case (.options, _): return .tellSupported
    case (.startup(let options), .starting): return start(options)
    case (_, .starting):
      return refuse("Unexpected message \(request.opcode.name), expecting STARTUP or OPTIONS")
    case (.authResponse(let token), .authenticating): return check(token ?? [])
    case (_, .authenticating): return refuse("Unexpected message \(request.opcode.name), expecting SASL_RESPONSE")
    case (.startup, _), (.authResponse, _):
      return refuse("Unexpected message \(request.opcode.name), the connection is already initialized")
    case (.register(let types), _): return register(types)
    case (.query, _), (.prepare, _), (.execute, _), (.batch, _):
      preconditionFailure("\(request.opcode.name) while \(phase)")
    }
  }

  /// - Returns: what is to be done with the request that had to wait for this.
  mutating func placed(_ hasPlace: Bool, for request: consuming Request) -> Directive {
    guard let refusal else { preconditionFailure("it has a place already") }
    if hasPlace {
      self.refusal = nil
      return accept(request)
    }
    end()
    return .refuse(refusal)
  }

  private mutating func start(_ options: [String: String]) -> Directive {
    guard options["CQL_VERSION"] != nil else { return refuse("Missing value CQL_VERSION in STARTUP message") }
    var agreed: FrameCompression?
    if let name = options["COMPRESSION"], !name.isEmpty {
      agreed = FrameCompression(rawValue: name.lowercased())
      guard agreed != nil else { return refuse("Unknown compression algorithm: \(name)") }
      guard agreed != .snappy || !version.hasSegments else {
        return refuse("Snappy compression is not supported in protocol V5")
      }
    }
    startupOptions = options
    marksConditional = options[Self.conditionalMark] != nil
    phase = hasAuthenticator ? .authenticating : .ready
    if version.hasSegments { beginSegments(isCompressed: agreed != nil) } else { compression = agreed }
    return .tellStarted
  }

  private mutating func check(_ token: [UInt8]) -> Directive {
    guard !isChecking else {
      return refuse("Unexpected message AUTH_RESPONSE, the previous one is still being processed")
    }
    do throws(DecodeError) {
      let credentials = try PlainCredentials(token: token)
      isChecking = true
      intake.started()
      return .check(credentials)
    } catch {
      let text = "Credential format error: username or password is empty or contains NUL(\\0) character"
      return refused(AuthenticationFailure(.badCredentials, text))
    }
  }

  private mutating func refused(_ failure: AuthenticationFailure) -> Directive {
    failedAttempts += 1
    if failedAttempts >= configuration.maxFailedAuthentications { end() }
    let code = failure.reason == .badCredentials ? ErrorCode.authenticationError : .overloaded
    return .refuse(ErrorMessage(code, failure.message))
  }

  private mutating func register(_ types: [String]) -> Directive {
    var wanted: Set<EventType> = []
    for name in types {
      guard let type = EventType(rawValue: name) else { return refuse("Invalid value '\(name)' for Type") }
      wanted.insert(type)
    }
    eventTypes.formUnion(wanted)
    return .tellRegistered
  }

  /// Says what is wrong, and ends.
  mutating func refuse(_ message: String) -> Directive {
    end()
    return .refuse(ErrorMessage(.protocolError, message))
  }

  // MARK: What must hold

  func checkInvariants() throws(BrokenInvariant) {
    let isKnown = principal != .anonymous
    try mustHold(phase != .starting || (segments == nil && compression == nil && !isKnown), "before STARTUP: \(state)")
    try mustHold(segments == nil || (version.hasSegments && compression == nil), "segments: \(state)")
    try mustHold(payload == nil || segments != nil, "a payload without segments: \(state)")
    try mustHold(!isChecking || (intake.inFlight > 0 && phase != .ready), "a check: \(state)")
    try mustHold(phase != .ready || hasAuthenticator == isKnown, "let in as \(principal.name): \(state)")
    try mustHold(phase != .ending || intake.isPaused, "takes requests while ending: \(state)")
    try mustHold(failedAttempts <= configuration.maxFailedAuthentications, "\(failedAttempts) attempts: \(state)")
    try mustHold(!isStranger || stranger.mayHold(heldBytes), "\(heldBytes) bytes of a stranger: \(state)")
    try mustHold(knownColumns.count <= Self.maxKnownColumns, "\(knownColumns.count) known columns")
  }

  private var state: String { "\(phase), \(version), \(intake)" }
}
