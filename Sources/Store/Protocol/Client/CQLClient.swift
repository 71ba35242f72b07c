// A client of a cluster: it speaks CQL's native protocol over World's wire, as a driver does. The simulator,
// `marquee migrate` and `ExternalStore` ask through it. It connects again when its connection ends; a request whose
// connection ended has no known outcome.

import Base
import Frames
import World

/// How a request ended for who sent it.
public enum ClientOutcome {
  case answered(Response)
  /// The connection ended, or no answer came in time: it may have been done or not, or be done yet.
  case unknown
}

/// One client with a connection to one node at a time. Called within a tick of its world's loop.
public final class CQLClient {
  private let world: World
  private var connection: ClientConnection?
  private let requestTimeout: Duration
  private let version: ProtocolVersion
  private let credentials: PlainCredentials?
  private let security: WireSecurity?
  /// A connection that stood has ended.
  public var onLost: () -> Void = {}
  /// Once REGISTER was sent.
  public var onEvent: (ServerEvent) -> Void = { _ in }

  /// - Parameters:
  ///   - requestTimeout: longer than any of the nodes' own timeouts, unless impatience is wanted.
  ///   - version: from v5 on a request may say what time it is.
  ///   - security: nil for the wire's own. With it, requests also wait until STARTUP is answered, as Cassandra needs.
  public init(
    world: World, requestTimeout: Duration = .seconds(20), version: ProtocolVersion = .v4,
    credentials: PlainCredentials? = nil, security: WireSecurity? = nil
  ) {
    self.security = security
    self.world = world
    self.requestTimeout = requestTimeout
    self.version = version
    self.credentials = credentials
  }

  /// Sends a request to the node at `endpoint`, connecting first where needed. The completion comes once, later.
  public func send(_ request: Request, to endpoint: Endpoint, completion: @escaping (ClientOutcome) -> Void) {
    if connection == nil || connection?.endpoint != endpoint || connection?.isOver == true {
      connection?.close()
      connection = ClientConnection(endpoint: endpoint, version, credentials, security, world: world) { [weak self] in
        self?.onLost()
      }
      connection?.onEvent = { [weak self] in self?.onEvent($0) }
    }
    connection?.send(request, timeout: requestTimeout, completion: completion)
  }

  public var isConnected: Bool { connection.map { !$0.isOver } ?? false }

  /// Why the last connection ended, where it was not this side's wish.
  public var failure: WireFailure? { connection?.failure }

  public func close() {
    connection?.close()
    connection = nil
  }
}

private final class ClientConnection: StreamHandler {
  private struct Waiting {
    var completion: (ClientOutcome) -> Void
    var timer: TimerToken
  }

  /// STARTUP's, and what answers it.
  private static let loginStream: Int16 = 0

  let endpoint: Endpoint
  private let world: World
  private let version: ProtocolVersion
  private let credentials: PlainCredentials?
  private var stream: (any ByteStream)?
  private var frames = PieceReader()
  /// From v5 on, once STARTUP is answered.
  private var segments: SegmentReader?
  private var waiting: [Int16: Waiting] = [:]
  private var nextStream: Int16 = 1
  /// Whether requests may follow; before, they are kept.
  private var isReady: Bool
  private var kept: [(request: Request, number: Int16)] = []
  private(set) var isOver = false
  private(set) var failure: WireFailure?
  private var hasOpened = false
  private let onLost: () -> Void
  var onEvent: (ServerEvent) -> Void = { _ in }

  init(
    endpoint: Endpoint, _ version: ProtocolVersion, _ credentials: PlainCredentials?, _ security: WireSecurity?,
    world: World, onLost: @escaping () -> Void
  ) {
    self.endpoint = endpoint
    self.version = version
    self.credentials = credentials
    self.world = world
    self.onLost = onLost
    // Before v5 nothing changes with the answer, so that nobody need wait for it, unless a password is asked for.
    isReady = !version.hasSegments && credentials == nil && security == nil
    if let security {
      stream = world.wire.connect(to: endpoint, security: security, handler: self, timeout: .seconds(2))
    } else {
      stream = world.wire.connect(to: endpoint, handler: self, timeout: .seconds(2))
    }
    write(.startup(options: ["CQL_VERSION": "3.0.0"]), on: Self.loginStream)
  }

  private func write(_ request: Request, on number: Int16) {
    stream?.withOutput { output in
      guard segments != nil else { return request.encode(stream: number, version: version, to: &output) }
      var frame = ByteWriter()
      request.encode(stream: number, version: version, to: &frame)
      let bytes = frame.take()
      SegmentWriter.seal(unsafe bytes.span.bytes, isCompressed: false, to: &output)
    }
  }

  func send(_ request: Request, timeout: Duration, completion: @escaping (ClientOutcome) -> Void) {
    var number: Int16
    // A slow request may still have the number when it comes round again.
    repeat {
      number = nextStream
      nextStream = nextStream == .max ? 1 : nextStream + 1
    } while waiting[number] != nil && waiting.count < Int16.max
    let timer = world.timers.schedule(after: timeout) { [self, number] in
      guard let late = waiting.removeValue(forKey: number) else { return }
      late.completion(.unknown)
      // As drivers do: a connection that does not answer is given up.
      close()
    }
    waiting[number] = Waiting(completion: completion, timer: timer)
    if isReady { write(request, on: number) } else { kept.append((request, number)) }
  }

  func close() {
    stream?.close()
    fail()
  }

  private func fail() {
    isOver = true
    stream = nil
    let ended = waiting.sorted { $0.key < $1.key }.map(\.value)
    waiting = [:]
    kept = []
    for request in ended {
      world.timers.cancel(request.timer)
      request.completion(.unknown)
    }
  }

  func opened(_ stream: any ByteStream) { hasOpened = true }

  func closed(_ failure: WireFailure?) {
    let wasLost = hasOpened && !isOver
    self.failure = failure
    fail()
    if wasLost { onLost() }
  }

  // MARK: - Reading

  func received(_ bytes: RawSpan) {
    if segments != nil { return readSegments(bytes) }
    while segments == nil, let (header, body) = nextFrame(in: bytes) { take(header, body.bytes(in: bytes)) }
    frames.hold(bytes)
    if segments != nil {
      segments = SegmentReader(isCompressed: false, continuing: frames)
      frames = PieceReader()
    }
  }

  private func readSegments(_ bytes: RawSpan) {
    do throws(SegmentReader.Problem) {
      while let payload = try segments?.next(in: bytes) {
        let inner = payload.frames.bytes(in: bytes)
        while let (header, body) = nextFrame(in: inner) { take(header, body.bytes(in: inner)) }
        frames.hold(inner)
      }
      segments?.hold(bytes)
    } catch {
      close()
    }
  }

  private func nextFrame(in bytes: RawSpan) -> (header: FrameHeader, body: PieceReader.Piece)? {
    guard let head = frames.peek(FrameHeader.bytes, in: bytes),
      let header = try? FrameHeader(head.bytes(in: bytes), isRequest: false),
      let frame = frames.take(FrameHeader.bytes + header.bodyBytes, in: bytes)
    else { return nil }
    return (header, frame.dropping(first: FrameHeader.bytes))
  }

  private func take(_ header: FrameHeader, _ body: RawSpan) {
    let answer: Response
    do throws(DecodeError) {
      answer = try ReceivedResponse(header, body: body).response
    } catch {
      // Who waits need not wait until its time is over.
      answer = .error(ErrorMessage(.protocolError, "cannot decode the response: \(error)"))
    }
    if header.stream == Self.loginStream, !isReady { return logIn(answer) }
    if case .event(let event) = answer { return onEvent(event) }
    guard let request = waiting.removeValue(forKey: header.stream) else { return }
    world.timers.cancel(request.timer)
    request.completion(.answered(answer))
  }

  // MARK: - Coming in

  private func logIn(_ answer: Response) {
    if version.hasSegments, segments == nil { segments = SegmentReader(isCompressed: false) }
    switch answer {
    case .ready, .authSuccess:
      isReady = true
      for (request, number) in kept { write(request, on: number) }
      kept = []
    case .authenticate:
      guard let credentials else {
        return refuse(ErrorMessage(.authenticationError, "a user name and password are required"))
      }
      write(.authResponse(credentials.token), on: Self.loginStream)
    case .error(let error): refuse(error)
    default: refuse(ErrorMessage(.protocolError, "unexpected response to STARTUP"))
    }
  }

  /// Nobody comes in: all who wait are told why.
  private func refuse(_ error: ErrorMessage) {
    let refused = waiting.sorted { $0.key < $1.key }.map(\.value)
    waiting = [:]
    for request in refused {
      world.timers.cancel(request.timer)
      request.completion(.answered(.error(error)))
    }
    close()
  }
}
