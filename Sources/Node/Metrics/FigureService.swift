// Keeps this node's request history, and answers `GET /figures` by asking all members for theirs.

import Base
import Membership
import Metadata
import Peers
import Query
import Ring
import Storage
import Web
import World

private struct FigureQuery: ByteCodable {
  var sinceMilliseconds: Int64
  var wantsStatements: Bool

  init(_ query: RequestValue) throws(Problem) {
    sinceMilliseconds = try query.optional("since_ms")?.integer(in: 0...Int64.max) ?? 0
    wantsStatements = try query.optional("statements")?.boolean() ?? false
  }

  func encode(to writer: inout ByteWriter) {
    writer.varint(UInt64(sinceMilliseconds))
    writer.flag(wantsStatements)
  }

  init(from reader: inout ByteReader) throws(DecodeError) {
    sinceMilliseconds = Int64(clamping: try reader.varint())
    wantsStatements = try reader.flag()
  }
}

/// Loop-bound.
final class FigureService: Service {
  /// A frozen node delays the others' figures by no more.
  private static let patience = Duration.seconds(2)

  private unowned let node: Node
  private unowned let host: NodeHost
  private let call: Call<FigureQuery, ClusterFigures>
  private let started: Instant
  private var history = RequestHistory()
  private var timer: TimerToken?

  init(node: Node, host: NodeHost) {
    self.node = node
    self.host = host
    started = node.world.clock.now
    call = Call(.figures, node.peers)
    call.serve { [weak self] query, _, answer in
      answer(self.map { .success($0.ownFigures(query)) } ?? .failure(.unreachable))
    }
  }

  var routes: [Route] {
    [
      Route(
        .get, "/figures", access: .operations, listener: .admin, operation: "figures",
        summary: "Returns the figures of all nodes that answer: their state, and their requests of the last hour.",
        query: [
          RouteField("since_ms", .integer, isRequired: false, "Leaves out the samples that start earlier."),
          RouteField("statements", .boolean, isRequired: false, "Whether to list statements."),
        ], answers: [(200, "The figures.")], result: .response(ClusterFigures.self)
      ) { request in WebResponse(await self.gather(try FigureQuery(request.query))) }
    ]
  }

  func configure(_ options: inout DispatcherOptions, for listener: RouteListener) {
    options.compressedOperations.insert("figures")
  }

  func start() {
    let interval = RequestHistory.sampleMilliseconds
    // A timer may fire a little early by the wall clock.
    let untilNext = interval + 1000 - (node.world.clock.wallMilliseconds + 1000) % interval
    timer = node.world.timers.schedule(after: .milliseconds(untilNext)) { [weak self] in
      guard let self else { return }
      history.record(totals, nowMilliseconds: node.world.clock.wallMilliseconds)
      start()
    }
  }

  func stop() { if let timer { node.world.timers.cancel(timer) } }

  // MARK: Asking

  private func gather(_ query: FigureQuery) async -> ClusterFigures {
    let members = node.metadata.snapshot.members.sorted { $0.address < $1.address }
    let questions = members.map { member -> () async -> ClusterFigures in { await self.figures(of: member, query) } }
    return ClusterFigures(merging: await node.world.spawner.concurrently(questions))
  }

  private func figures(of member: Member, _ query: FigureQuery) async -> ClusterFigures {
    func missing(_ problem: String) -> ClusterFigures {
      ClusterFigures(nodes: [ClusterFigures.NodeLine(address: member.address, problem: problem)])
    }
    guard node.metadata.isAlive(member.hostID) else { return missing("It is down.") }
    let answer: Result<ClusterFigures, PeerFailure> = await suspend {
      call.ask(query, of: member.hostID, within: Self.patience, completion: $0)
    }
    return (try? answer.get()) ?? missing("It did not answer.")
  }

  // MARK: Answering

  private var totals: RequestSample {
    let meter = node.engine.meter
    var writes = meter.distribution(.write, .success)
    writes += meter.distribution(.batch, .success)
    var sample = RequestSample(
      reads: LatencyHistogram(meter.distribution(.read, .success)), writes: LatencyHistogram(writes))
    for operation in RequestSubject.Operation.allCases {
      for outcome in [RequestOutcome.timeout, .unavailable, .failure, .overloaded] {
        sample.failures += Int64(clamping: meter.distribution(operation, outcome).total)
      }
    }
    return sample
  }

  private func ownFigures(_ query: FigureQuery) -> ClusterFigures {
    let snapshot = node.metadata.snapshot
    var line = ClusterFigures.NodeLine(address: snapshot.local.address)
    line.version = "\(Release.version), level \(node.peers.supportedLevel.number)"
    line.uptimeSeconds = node.world.clock.now.microseconds(since: started) / 1_000_000
    line.freeBytes = Int64(clamping: node.store.shape().freeBytes)
    line.work = host.work
    for member in snapshot.members {
      guard let trip = node.membership.vitals.roundTripMicroseconds(to: member.hostID),
        trip >= (line.roundTripMicroseconds ?? 0)
      else { continue }
      line.roundTripMicroseconds = trip
      line.farthestPeer = member.address
    }
    let statements = query.wantsStatements ? node.engine.meter.statements.map(ClusterFigures.Statement.init) : []
    return ClusterFigures(
      nodes: [line], samples: history.samples(since: query.sinceMilliseconds),
      statements: ClusterFigures.costliest(statements))
  }
}
