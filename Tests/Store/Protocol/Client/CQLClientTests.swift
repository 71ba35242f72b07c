import Base
import Frames
import TestWorld
import Testing
import World

@testable import Client

/// A node that speaks v5 and asks for a password.
private final class GuardedNode: StreamHandler {
  static let credentials = PlainCredentials(name: "reader", password: Array("secret".utf8))

  private var stream: (any ByteStream)?
  private var frames = PieceReader()
  private var segments: SegmentReader?
  private(set) var asked: [Opcode] = []

  func opened(_ stream: any ByteStream) { self.stream = stream }
  func closed(_ failure: WireFailure?) { stream = nil }

  func received(_ bytes: RawSpan) {
    if segments == nil {
      readFrames(bytes)
      if asked == [.startup] { segments = SegmentReader(isCompressed: false) }
      return
    }
    while let payload = try? segments?.next(in: bytes) { readFrames(payload.frames.bytes(in: bytes)) }
    segments?.hold(bytes)
  }

  private func readFrames(_ bytes: RawSpan) {
    while let head = frames.peek(FrameHeader.bytes, in: bytes),
      let header = try? FrameHeader(head.bytes(in: bytes), isRequest: true),
      let frame = frames.take(FrameHeader.bytes + header.bodyBytes, in: bytes)
    {
      asked.append(header.opcode)
      var reader = ByteReader(frame.dropping(first: FrameHeader.bytes).bytes(in: bytes))
      answer(header, token: header.opcode == .authResponse ? (try? reader.longBytes()) ?? [] : [])
    }
    frames.hold(bytes)
  }

  private func answer(_ header: FrameHeader, token: [UInt8]) {
    let writer = ResponseWriter(stream: header.stream, version: .v5)
    var bytes = ByteWriter()
    switch header.opcode {
    case .startup: writer.authenticate("PasswordAuthenticator", to: &bytes)
    case .authResponse where token == Self.credentials.token: writer.authSuccess(nil, to: &bytes)
    case .authResponse: writer.error(ErrorMessage(.authenticationError, "wrong"), to: &bytes)
    default: writer.void(to: &bytes)
    }
    let frame = bytes.take()
    stream?.withOutput { output in
      if segments == nil { return output.append(frame) }
      SegmentWriter.seal(unsafe frame.span.bytes, isCompressed: false, to: &output)
    }
  }
}

@Suite struct CQLClientTests {
  private let net = TestNet()
  private let endpoint = Endpoint("127.0.0.1", 9042)

  private func answers(
    _ credentials: PlainCredentials?, count: Int = 1, of node: GuardedNode = GuardedNode()
  ) throws -> [ClientOutcome] {
    let listener = try net.world().wire.listen(endpoint) { _ in node }
    defer { listener.close() }
    let client = CQLClient(world: net.world(address: "127.0.0.2"), version: .v5, credentials: credentials)
    var outcomes: [ClientOutcome] = []
    for _ in 0..<count { client.send(.options, to: endpoint) { outcomes.append($0) } }
    net.pump()
    return outcomes
  }

  @Test(arguments: [1, 7, 64 << 10])
  func `requests wait until the password is taken`(pieceBytes: Int) throws {
    net.pieceBytes = pieceBytes
    let node = GuardedNode()
    let outcomes = try answers(GuardedNode.credentials, count: 3, of: node)
    #expect(outcomes.count == 3)
    for outcome in outcomes { if case .answered(.void) = outcome {} else { Issue.record("\(outcome)") } }
    #expect(node.asked == [.startup, .authResponse, .options, .options, .options])
  }

  @Test func `who is not let in is told why`() throws {
    for credentials in [nil, PlainCredentials(name: "reader", password: [1])] {
      guard case .answered(.error(let error))? = try answers(credentials).first else {
        Issue.record("no refusal")
        return
      }
      #expect(error.code == .authenticationError)
    }
  }

  @Test func `a node that is away has no known outcome`() {
    let client = CQLClient(world: net.world(), version: .v5)
    var outcomes: [ClientOutcome] = []
    client.send(.options, to: endpoint) { outcomes.append($0) }
    net.pump()
    guard case .unknown? = outcomes.first else {
      Issue.record("\(outcomes)")
      return
    }
    #expect(client.failure == .refused(endpoint))
  }
}
