import Base
import Data
import Frames
import Ring
import Sessions
import TestWorld
import World

@testable import ExternalStore

/// Nodes that speak protocol v4 and store nothing, with a runner in front of them.
final class ScriptedCluster {
  enum Behaviour {
    case answers
    /// Its connections stay open.
    case paused
    /// It closes the connection after reading an EXECUTE.
    case dies
    case fails(ErrorMessage)
  }

  final class Member {
    let address: String
    var datacenter = "dc1"
    var token: Token
    var version = "5.0.6"
    /// It cannot prepare a statement with this word.
    var unknownWord: String?
    var behaviour = Behaviour.answers
    var prepared: Set<[UInt8]> = []
    var executions: [QueryParameters] = []
    var streams: [any ByteStream] = []
    var listener: (any Listener)?

    init(_ address: String, token: Token) {
      self.address = address
      self.token = token
    }
  }

  let net = TestNet()
  var members: [Member] = []
  private(set) var runner: ExternalRunner?

  /// The first node owns all keys, then the second, and so on.
  init(count: Int = 3) throws {
    for number in 0..<count { try add(token: .max - Token(count - number)) }
  }

  @discardableResult
  func add(token: Token) throws -> Member {
    let member = Member("127.0.0.\(101 + members.count)", token: token)
    members.append(member)
    try listen(member)
    return member
  }

  func listen(_ member: Member) throws {
    member.listener = try net.world(address: member.address).wire.listen(Endpoint(member.address, 9042)) { _ in
      ScriptedConnection(member, in: self)
    }
  }

  func kill(_ member: Member) {
    member.listener?.close()
    for stream in member.streams { stream.close() }
    net.pump()
  }

  func connect(datacenter: String = "") {
    let options = ExternalCluster.Options(
      contactPoints: [Endpoint(members[0].address, 9042)], localDatacenter: datacenter, security: .plain
    ) { nil }
    let world = net.world()
    net.onTurn = { [executor = world.spawner.executor] in while executor.run() {} }
    runner = ExternalRunner(cluster: ExternalCluster(options, world: world, log: .silent))
    runner?.cluster.start()
    net.pass(seconds: 1)
  }

  /// Nil if it has no outcome within so many seconds.
  func run(
    _ text: String, _ options: SessionOptions = SessionOptions(), seconds: Int = 1
  ) -> Result<Rows, QueryFailure>? {
    var outcome: Result<Rows, QueryFailure>?
    runner?.run(text, ["key"], options, for: .service("test")) { outcome = $0 }
    net.pump()
    for _ in 0..<10 * seconds where outcome == nil { net.pass(.milliseconds(100)) }
    return outcome
  }

  /// By node.
  var executions: [Int] { members.map(\.executions.count) }
}

private final class ScriptedConnection: StreamHandler {
  private let member: ScriptedCluster.Member
  private let cluster: ScriptedCluster
  private var stream: (any ByteStream)?
  private var frames = PieceReader()

  init(_ member: ScriptedCluster.Member, in cluster: ScriptedCluster) {
    self.member = member
    self.cluster = cluster
  }

  func opened(_ stream: any ByteStream) {
    self.stream = stream
    member.streams.append(stream)
  }

  func closed(_ failure: WireFailure?) { stream = nil }

  func received(_ bytes: RawSpan) {
    while let head = frames.peek(FrameHeader.bytes, in: bytes),
      let header = try? FrameHeader(head.bytes(in: bytes), isRequest: true),
      let frame = frames.take(FrameHeader.bytes + header.bodyBytes, in: bytes),
      let request = try? Request(
        header, body: frame.dropping(first: FrameHeader.bytes).bytes(in: bytes), limits: FrameLimits())
    {
      take(request, ResponseWriter(stream: header.stream, version: .v4))
    }
    frames.hold(bytes)
  }

  private func take(_ request: Request, _ writer: ResponseWriter) {
    var bytes = ByteWriter()
    switch request {
    case .prepare(let text, _) where member.unknownWord.map { text.contains($0) } == true:
      writer.error(ErrorMessage(.syntaxError, "no viable alternative"), to: &bytes)
    case .prepare(let text, _):
      member.prepared.insert(Array(text.utf8))
      writer.prepared(
        id: Array(text.utf8), markers: [Self.column("k", .text)], partitionKeyIndices: [0], resultColumns: nil,
        to: &bytes)
    case .execute(let id, _, _) where !member.prepared.contains(id):
      writer.error(ErrorMessage(.unprepared, "unknown", details: .unprepared(id: id)), to: &bytes)
    case .execute(_, _, let parameters):
      member.executions.append(parameters)
      if case .dies = member.behaviour { return stream?.close() ?? () }
      if case .fails(let error) = member.behaviour { writer.error(error, to: &bytes) } else { writer.void(to: &bytes) }
    case .query(let text, _): answer(text, writer, to: &bytes)
    default: writer.ready(to: &bytes)
    }
    if case .paused = member.behaviour { return }
    let frame = bytes.take()
    stream?.withOutput { $0.append(frame) }
  }

  private func answer(_ text: String, _ writer: ResponseWriter, to bytes: inout ByteWriter) {
    func place(_ member: ScriptedCluster.Member) -> [[UInt8]] {
      [Values.text(member.datacenter), Values.collection([Values.text("\(member.token)")])]
    }
    var types: [CQLType] = [.text, .set(.text)]
    var rows = [place(member)]
    if text.contains("release_version") {
      types = [.text]
      rows = [[Values.text(member.version)]]
    } else if text.contains("peers") {
      types += [.inet, .inet]
      rows = cluster.members.filter { $0 !== member }.map {
        place($0) + [[0, 0, 0, 0], InternetAddress.bytes($0.address) ?? []]
      }
    }
    var cells = ByteWriter()
    for cell in rows.joined() {
      cells.int32(Int32(cell.count))
      cells.append(cell)
    }
    writer.rows(
      columnCount: types.count, metadata: EncodedMetadata(types.map { Self.column("c", $0) }, version: .v4),
      pagingState: nil, rowCount: rows.count, cells: cells.take(), to: &bytes)
  }

  private static func column(_ name: String, _ type: CQLType) -> ResultColumn {
    ResultColumn(keyspace: "shop", table: "notes", name: name, type: type)
  }
}
