// A driver's connection without a wire: bytes in, and in words what the shell is told to do.

import Access
import Data
import Frames
import Sessions
import Testing

@testable import Base
@testable import CQLServer

private struct Script {
  var core: CQLCore
  let version: ProtocolVersion

  init(_ version: ProtocolVersion = .v4, hasAuthenticator: Bool = false, maxInFlight: Int = 1024) {
    self.version = version
    var configuration = CQLConfiguration()
    configuration.maxInFlightPerConnection = maxInFlight
    core = CQLCore(configuration, hasAuthenticator: hasAuthenticator, maxUnsentBytes: 1000)
  }

  /// Past STARTUP, with nobody asked for a password.
  static func ready(_ version: ProtocolVersion = .v4, maxInFlight: Int = 1024) -> Script {
    var script = Script(version, maxInFlight: maxInFlight)
    #expect(script.receive(script.startup(stream: 1)) == ["1 started"])
    return script
  }

  mutating func receive(_ bytes: [UInt8] = [], unsentBytes: Int = 0) -> [String] {
    var lines: [String] = []
    let received = bytes.span.bytes
    guard core.beginTaking() else { return ["taking already"] }
    while let step = core.next(in: received, unsentBytes: unsentBytes) {
      lines.append(Self.words(step))
      core.assertInvariants()
    }
    if let isPaused = core.endTaking(received) { lines.append(isPaused ? "pause" : "resume") }
    if core.isOver { lines.append("over") }
    return lines
  }

  /// Answers so many requests, and goes on.
  mutating func answer(_ count: Int = 1, unsentBytes: Int = 0) -> [String] {
    for _ in 0..<count { core.answered() }
    return receive(unsentBytes: unsentBytes)
  }

  mutating func checked(_ result: Result<Principal, AuthenticationFailure>) -> [String] {
    let directive = core.checked(result)
    core.answered()
    return (directive.map { [Self.words(CQLCore.Step(stream: 0, directive: $0))] } ?? []) + receive()
  }

  private static func words(_ step: CQLCore.Step) -> String {
    let words =
      switch step.directive {
      case .run(let request): "run \(request.opcode.name)"
      case .findPlace(let request): "find a place for \(request.opcode.name)"
      case .tellSupported: "supported"
      case .tellStarted: "started"
      case .check(let credentials): "check \(credentials.name)"
      case .tellAuthenticated: "authenticated"
      case .tellRegistered: "registered"
      case .refuse(let error): "\(error.code): \(error.message)"
      case .refuseDamaged(let problem): "damaged: \(problem)"
      }
    return "\(step.stream) \(words)"
  }

  // MARK: Bytes

  func frame(_ request: Request, stream: Int16) -> [UInt8] {
    var writer = ByteWriter()
    request.encode(stream: stream, version: version, to: &writer)
    return writer.bytes
  }

  func startup(stream: Int16) -> [UInt8] { frame(.startup(options: ["CQL_VERSION": "3.0.0"]), stream: stream) }

  func queries(_ streams: ClosedRange<Int16>, _ text: String = "SELECT") -> [UInt8] {
    streams.flatMap { frame(.query(text, QueryParameters(consistency: 1)), stream: $0) }
  }

  func password(_ name: String, stream: Int16) -> [UInt8] {
    frame(.authResponse(PlainCredentials(name: name, password: [0x70]).token), stream: stream)
  }

  static func segments(_ frames: [UInt8]) -> [UInt8] {
    var writer = ByteWriter()
    SegmentWriter.seal(frames.span.bytes, isCompressed: false, to: &writer)
    return writer.bytes
  }
}

@Suite struct CQLCoreTests {
  @Test func startupComesFirst() {
    var script = Script()
    let options = script.frame(.options, stream: 1)
    #expect(
      script.receive(options + script.startup(stream: 2) + options) == ["1 supported", "2 started", "1 supported"])
    #expect(script.receive(script.frame(.register(eventTypes: ["STATUS_CHANGE"]), stream: 3)) == ["3 registered"])
    #expect(
      script.receive(script.startup(stream: 4) + options) == [
        "4 protocolError: Unexpected message STARTUP, the connection is already initialized", "pause", "over",
      ])

    var hasty = Script()
    #expect(
      hasty.receive(hasty.queries(1...2)) == [
        "1 protocolError: Unexpected message QUERY, expecting STARTUP or OPTIONS", "pause", "over",
      ])
  }

  @Test func pausesAndGoesOnWhereItStopped() {
    var script = Script.ready(maxInFlight: 4)
    #expect(
      script.receive(script.queries(1...7)) == ["1 run QUERY", "2 run QUERY", "3 run QUERY", "4 run QUERY", "pause"])
    // TLS hands on what it has decrypted already.
    #expect(script.receive(script.queries(8...8)) == [])
    #expect(script.answer() == [])
    #expect(script.answer() == ["5 run QUERY", "6 run QUERY"])
    #expect(script.answer(2, unsentBytes: 1001) == [])
    #expect(script.receive(unsentBytes: 1000) == ["7 run QUERY", "8 run QUERY"])
    #expect(script.answer(2) == ["resume"])
  }

  /// However the bytes come, also where a client does not wait for the answer to STARTUP.
  /// As in `MessageTests`: what is held has one owner.
  @Test func aLongFrameIsNotCopiedWithEachReceive() {
    var script = Script.ready()
    let frame = script.queries(1...1, String(repeating: " ", count: 8 << 20))
    var places: Set<Int> = []
    var lines: [String] = []
    for start in stride(from: 0, to: frame.count, by: 64 << 10) {
      lines += script.receive(Array(frame[start..<min(start + (64 << 10), frame.count)]))
      places.insert(unsafe script.core.frames.held.withUnsafeBytes { Int(bitPattern: $0.baseAddress) })
    }
    #expect(lines == ["1 run QUERY"])
    #expect(places.count < 20, "it grows by doubling")
  }

  @Test func framesComeOutOfSegmentsAtEverySplit() {
    let script = Script(.v5)
    let long = script.queries(4...4, String(repeating: "x", count: 140_000))
    let bytes =
      script.startup(stream: 1) + Script.segments(script.queries(2...3)) + Script.segments(long)
      + Script.segments(script.queries(5...6))
    let expected = ["1 started"] + (2...6).map { "\($0) run QUERY" }
    for split in Array(0...300) + Array((bytes.count - 300)...bytes.count) + [131_100, 131_200, 131_300] {
      var script = Script(.v5)
      let lines = script.receive(Array(bytes[..<split])) + script.receive(Array(bytes[split...]))
      #expect(lines == expected, "split at \(split)")
    }
  }

  @Test func aPauseWithinASegmentKeepsTheRestOfIt() {
    var script = Script.ready(.v5, maxInFlight: 2)
    let bytes = Script.segments(script.queries(1...3)) + Script.segments(script.queries(4...5))
    #expect(script.receive(bytes) == ["1 run QUERY", "2 run QUERY", "pause"])
    #expect(script.answer() == ["3 run QUERY"])
    #expect(script.answer(2) == ["4 run QUERY", "5 run QUERY"])
    #expect(script.answer(2) == ["resume"])
  }

  @Test func aSelfContainedSegmentHoldsWholeFrames() {
    for cut in [3, 9, 12] {
      var script = Script.ready(.v5)
      let frame = script.queries(1...1)
      #expect(
        script.receive(Script.segments(frame + Array(frame[..<cut]))) == [
          "1 run QUERY", "0 damaged: boundary", "pause",
        ], "cut at \(cut)")
      #expect(script.answer() == ["over"])
    }
  }

  @Test func nothingButThePasswordMayFollow() {
    var script = Script(hasAuthenticator: true)
    #expect(script.receive(script.startup(stream: 1)) == ["1 started"])
    #expect(
      script.receive(script.queries(2...2)) == [
        "2 protocolError: Unexpected message QUERY, expecting SASL_RESPONSE", "pause", "over",
      ])

    var early = Script(hasAuthenticator: true)
    #expect(
      early.receive(early.password("ada", stream: 1)) == [
        "1 protocolError: Unexpected message AUTH_RESPONSE, expecting STARTUP or OPTIONS", "pause", "over",
      ])
  }

  @Test func aPasswordIsCheckedOnceAtATime() {
    var script = Script(hasAuthenticator: true)
    #expect(
      script.receive(script.startup(stream: 1) + script.password("ada", stream: 2)) == ["1 started", "2 check ada"])
    #expect(
      script.receive(script.password("ada", stream: 3)) == [
        "3 protocolError: Unexpected message AUTH_RESPONSE, the previous one is still being processed", "pause",
      ])
    // Too late: the connection is ending.
    #expect(script.checked(.success(.role("ada"))) == ["over"])
    #expect(script.core.principal == .anonymous)
  }

  @Test func threeWrongPasswordsEndIt() {
    let wrong = AuthenticationFailure(.badCredentials, "no")
    var script = Script(hasAuthenticator: true)
    #expect(script.receive(script.startup(stream: 1)) == ["1 started"])
    #expect(script.receive(script.password("a", stream: 2)) == ["2 check a"])
    #expect(script.checked(.failure(wrong)) == ["0 authenticationError: no"])
    #expect(script.receive(script.password("a", stream: 3)) == ["3 check a"])
    // It may have been right or wrong.
    #expect(script.checked(.failure(AuthenticationFailure(.overloaded, "busy"))) == ["0 overloaded: busy"])
    var other = script
    #expect(script.receive(script.password("a", stream: 5)) == ["5 check a"])
    #expect(script.checked(.failure(wrong)) == ["0 authenticationError: no", "pause", "over"])

    #expect(other.receive(other.password("a", stream: 5)) == ["5 check a"])
    #expect(other.checked(.success(.role("a"))) == ["0 authenticated"])
    #expect(other.core.principal == .role("a"))
    #expect(other.receive(other.queries(6...6)) == ["6 run QUERY"])
  }

  @Test func strangersAskAFewTimes() {
    var script = Script(hasAuthenticator: true)
    let options = script.frame(.options, stream: 1)
    #expect(script.receive(script.startup(stream: 1)) == ["1 started"])
    #expect(script.receive((0..<15).flatMap { _ in options }).count == 15)
    var other = script
    #expect(
      script.receive(options) == [
        "1 protocolError: More than 16 requests before the connection is ready", "pause", "over",
      ])
    // Who is ready asks as often as it likes.
    other.core.stranger = Stranger(.init())
    #expect(other.receive(other.password("a", stream: 2)) == ["2 check a"])
    #expect(other.checked(.success(.role("a"))) == ["0 authenticated"])
    #expect(other.receive((0..<100).flatMap { _ in options }).count == 100)
  }

  @Test func strangersThatReadNothingAreNotRead() {
    var script = Script()
    let options = script.frame(.options, stream: 1)
    #expect(script.receive(options, unsentBytes: 1000) == ["1 supported"])
    #expect(script.receive(options, unsentBytes: 65 << 10) == ["pause"])
    #expect(script.receive(unsentBytes: 65 << 10) == [])
  }

  @Test func whatACheckTakesIsNotTheStrangersTime() {
    func at(_ seconds: Int64) -> Instant { Instant(nanoseconds: seconds * 1_000_000_000) }
    var stranger = Stranger(.init())
    #expect(stranger.startTime(now: at(100)) == .seconds(10))
    stranger.stopTime(now: at(104))
    stranger.stopTime(now: at(105))
    #expect(stranger.startTime(now: at(200)) == .seconds(6))
    stranger.stopTime(now: at(300))
    #expect(stranger.startTime(now: at(400)) == .zero)
  }

  @Test func drainingAnswersWhatIsUnderWay() {
    var script = Script.ready()
    #expect(script.receive(script.queries(1...2)) == ["1 run QUERY", "2 run QUERY"])
    script.core.end()
    #expect(script.receive(script.queries(3...3)) == ["pause"])
    #expect(script.answer() == [])
    #expect(script.answer() == ["over"])
  }
}

/// After a table has got a column.
@Suite struct CQLCoreMetadataTests {
  private static func columns(_ names: [String], changedStatement: [UInt8]? = nil) -> ResultColumns {
    ResultColumns(
      names.map { ResultColumn(keyspace: "k", table: "t", name: $0, type: .int) }, isPrepared: true,
      changedStatement: changedStatement)
  }
  private let old = columns(["a"])
  private let new = columns(["a", "b"], changedStatement: [7])

  @Test(arguments: [ProtocolVersion.v3, .v4])
  func anOlderClientPreparesAgain(version: ProtocolVersion) {
    var core = Script.ready(version).core
    #expect(core.metadata(of: old, isSkipped: true, knownID: nil) == .leftOut)
    #expect(core.metadata(of: new, isSkipped: true, knownID: nil) == .unprepared(statement: [7]))
    #expect(core.metadata(of: new, isSkipped: false, knownID: nil) == .told(newID: nil))
    core.prepared(new)
    #expect(core.metadata(of: new, isSkipped: true, knownID: nil) == .leftOut)
    // What one connection was told another does not know.
    #expect(Script.ready(version).core.metadata(of: new, isSkipped: true, knownID: nil) == .unprepared(statement: [7]))
    for index in 0..<2000 { core.prepared(Self.columns(["c\(index)"], changedStatement: [8])) }
    core.assertInvariants()
    #expect(core.metadata(of: new, isSkipped: true, knownID: nil) == .unprepared(statement: [7]))
  }

  @Test func v5PreparesAgainOnceAndIsToldWithTheRowsThen() {
    var core = Script.ready(.v5).core
    #expect(core.metadata(of: old, isSkipped: true, knownID: old.id) == .leftOut)
    for isSkipped in [true, false] {
      #expect(core.metadata(of: new, isSkipped: isSkipped, knownID: old.id) == .unprepared(statement: [7]))
    }
    core.prepared(new)
    #expect(core.metadata(of: new, isSkipped: true, knownID: old.id) == .told(newID: new.id))
    #expect(core.metadata(of: new, isSkipped: false, knownID: new.id) == .told(newID: nil))
    // DESCRIBE's answer has no id, so it is told each time.
    let described = ResultColumns([])
    #expect(core.metadata(of: described, isSkipped: true, knownID: old.id) == .told(newID: []))
    #expect(core.metadata(of: described, isSkipped: true, knownID: nil) == .told(newID: nil))
  }
}
