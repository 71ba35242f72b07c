// What other nodes send: messages in a row, each a header and a payload by verb. A checksum that does not fit is
// passed over, or the fuzzer would see nothing behind it.
//
// What an answer holds is known to who asked, not to the message. Here it is told by the numbers that answers had
// before they shared one, which no node knows any more, or by one from 230 on, which none will have.

import Base
import Data
import Gossip
import Metadata
import Paxos
import Peers
import Raft
import Ring

func fuzz(_ bytes: [UInt8]) {
  var voter = Voter()
  var rest = bytes[...]
  while rest.count >= MessageHeader.bytes {
    let head = Array(rest.prefix(MessageHeader.bytes))
    guard let header = try? MessageHeader(head.span.bytes) else { return }
    rest = rest.dropFirst(MessageHeader.bytes)
    // As a node does with what comes after the last whole message: it is a payload here, however long it says it is.
    let payload = Array(rest.prefix(header.payloadBytes))
    rest = rest.dropFirst(payload.count)
    _ = header.matches(payload.span.bytes)
    guard let verb = header.verb else {
      readAnswer(header.rawVerb, payload)
      continue
    }
    read(verb, payload, &voter)
    var writer = ByteWriter()
    MessageWriter.write(verb, requestID: header.requestID, payload: payload, to: &writer)
    let one = writer.take()
    MessageWriter.write(verb, requestID: header.requestID, to: &writer) { $0.append(payload) }
    let other = writer.take()
    require(one == other, "a message is written in two ways")
    let sent = try? MessageHeader(Array(one.prefix(MessageHeader.bytes)).span.bytes)
    require(sent?.matches(payload.span.bytes) == true, "a message of ours does not fit its checksum")
  }
}

private func read(_ verb: Verb, _ payload: [UInt8], _ voter: inout Voter) {
  switch verb {
  case .hello: if let hello = checked(Hello.self, in: payload) { greet(hello) }
  case .failure: if let failure = checked(PeerFailure.self, in: payload) { precondition(!failure.description.isEmpty) }
  case .write, .handOver: if let mutation = checked(Mutation.self, in: payload) { readEntries(of: mutation.partition) }
  case .read, .readDigest, .fetch, .fetchDigest:
    if let command = checked(ReadCommand.self, in: payload) { precondition(command.byteCount >= command.ranges.count) }
  case .gossip: _ = checked(NodeStates.self, in: payload)
  case .vitals: _ = checked(Vitals.self, in: payload)
  case .pushSchema: readSchema(payload)
  case .relaySchema: if let push = value(RelayedPush.self, in: payload) { readSchema(push.cluster.bytes) }
  case .shareRead: _ = checked(SharedReadRequest.self, in: payload)
  case .recallRows: _ = checked(RecallRequest.self, in: payload)
  case .sharePage: _ = checked(SharedPageRequest.self, in: payload)
  case .orderSchema: changeSchema(payload)
  // Behind the id of the log.
  case .log: if let message = checked(RaftMessage.self, in: Array(payload.dropFirst(16))) { voter.hear(message) }
  case .forward: readForwarded(payload)
  case .storeBatch: readBatch(payload)
  case .removeBatch: _ = checked(UUID.self, in: payload)
  case .bequeath: _ = checked(Bequest.self, in: payload)
  case .prepare: _ = checked(PrepareRequest.self, in: payload)
  case .accept: if let request = checked(AcceptRequest.self, in: payload) { decide(request) }
  case .learn: _ = checked(Decision.self, in: payload)
  case .decided, .findMissed: _ = checked(DecidedBallots.self, in: payload)
  case .readSerially: _ = checked(SerialRead.self, in: payload)
  case .decide: _ = checked(ConditionalOrder.self, in: payload)
  case .updateCounters:
    _ = try? checked(CounterUpdate.self, in: payload)?.applied(
      to: ReadResponse(partitions: [], hasMore: false), timestampMicroseconds: 1)
  case .lookUpIndex: _ = value(IndexLookup.self, in: payload)
  case .repairBegin: _ = checked(RepairBegin.self, in: payload)
  case .repairPlan: _ = checked(PlanRequest.self, in: payload)
  case .repairDigests: _ = checked(DigestRequest.self, in: payload)
  case .repairDifference: _ = checked(DifferenceRequest.self, in: payload)
  case .repairWrite: checked(RepairWrite.self, in: payload)?.partitions.forEach(readEntries)
  case .repairFinish: _ = checked(RepairFinish.self, in: payload)
  case .repairCommit: _ = checked(RepairCommit.self, in: payload)
  case .repairMarks, .sharedSettings: _ = checked(UInt32.self, in: payload)
  case .drainCapture: _ = value(CaptureRequest.self, in: payload)
  case .findSnapshot: _ = value(SnapshotQuery.self, in: payload)
  case .readSnapshot: _ = value(SnapshotRead.self, in: payload)
  // JSON, which is read like an operator's request.
  case .manageSnapshots: break
  // An integer and a flag.
  case .figures: break
  // Two IDs and a count, for a service that is not linked here.
  case .failures: break
  // Bytes for the backup service, which is not linked here.
  case .backupRequest: break
  // An HTTP request, for the node's server, which is not linked here.
  case .forwardRequest: break
  case .progress: _ = checked(UInt64.self, in: payload)
  case .answer, .pullSchema, .ping, .challenge, .settle: break
  case .sealedHello: open(payload)
  }
}

/// As it comes, which nobody's seal fits, and with the right one.
private func open(_ payload: [UInt8]) {
  let number = [UInt8](repeating: 7, count: PeerProof.numberBytes)
  var ours = PeerProof(secret: [1], side: .accepts, number: number)
  var theirs = PeerProof(secret: [1], side: .connects, number: number)
  try? ours.challenged(number.span.bytes)
  try? theirs.challenged(number.span.bytes)
  let opened: Hello? = try? ours.opened(payload.span.bytes)
  require(opened == nil, "a stranger's hello was taken")
  guard let hello = checked(Hello.self, in: Array(payload.dropFirst(32))), let sealed = theirs.sealed(hello) else {
    return
  }
  require((try? ours.opened(sealed.span.bytes)) == hello, "a sealed hello is not taken")
}

private func readAnswer(_ number: UInt8, _ payload: [UInt8]) {
  switch number {
  case 6:
    for partition in checked(ReadResponse.self, in: payload)?.partitions ?? [] {
      readEntries(of: partition)
      _ = partition.liveRows(nowInSeconds: 1_700_000_000)
    }
  case 9: readSchema(payload)
  case 11: _ = checked(UInt32.self, in: payload)
  case 13: _ = checked(SchemaOutcome.self, in: payload)
  case 17: _ = checked(UInt64.self, in: payload)
  case 19: _ = checked(ForwardAnswer.self, in: payload)
  case 230: _ = checked(Promise.self, in: payload)
  case 231: _ = checked(Acceptance.self, in: payload)
  case 232: _ = checked(RepairPlan.self, in: payload)
  case 233: _ = checked(Digests.self, in: payload)
  case 234: _ = checked(Difference.self, in: payload)
  case 235: _ = checked(ReplicaMarks.self, in: payload)
  case 236: _ = value(LogSegment.self, in: payload)
  case 237: _ = checked(IndexMatches.self, in: payload)
  default: break
  }
}

/// What was promised is kept, whatever is proposed then.
private func decide(_ request: AcceptRequest) {
  var state = Acceptor()
  if let last = request.last { _ = state.learn(last) }
  let promised = state.promised
  let isAccepted = state.accept(request.proposal, behind: request.behind)
  require(isAccepted || state.promised == promised, "a promise went with what was refused")
  require(state.promised >= promised, "a promise was taken back")
}

/// One of three who keep the metadata log. Whatever the others say, it goes on and what must hold holds.
private struct Voter {
  private let ids = (1...3).map { UUID(high: 0, low: $0) }
  private var core: RaftCore
  private var now = Instant(nanoseconds: 0)

  init() {
    core = RaftCore(id: ids[0], term: 1, vote: nil, log: .begun(voters: Set(ids), state: []), decided: 1, now: now)
  }

  mutating func hear(_ message: RaftMessage) {
    var directives: [RaftCore.Directive] = []
    now = now + .seconds(1)
    core.tick(now: now, random: message.term, into: &directives)
    core.received(message, from: ids[1], now: now, into: &directives)
    var done = 0
    while done < directives.count {
      if case .send(let own, to: ids[0]) = directives[done] {
        core.received(own, from: ids[0], now: now, into: &directives)
      }
      done += 1
    }
    do throws(BrokenInvariant) { try core.checkInvariants() } catch { fatalError("\(error)") }
  }
}

private func greet(_ hello: Hello) {
  for name in [hello.clusterName, "another"] {
    let own = Hello(
      clusterName: name, hostID: UUID(high: 1, low: 2), epoch: 1, address: "127.0.0.1", port: 7000)
    guard let version = try? own.agreedVersion(with: hello) else { continue }
    require(version >= hello.minVersion && version <= hello.maxVersion, "a version is agreed that one does not speak")
  }
}

/// As who stores and who merges them does.
private func readEntries(of partition: Partition) {
  for entry in partition.entries {
    switch entry.kind {
    case .partitionDeletion:
      guard let deletion = try? entry.deletion() else { continue }
      require((try? Entry.partitionDeletion(deletion).deletion()) == deletion, "a deletion is read as another")
    case .rangeDeletion:
      guard let range = try? entry.rangeDeletion() else { continue }
      require((try? Entry.rangeDeletion(range).rangeDeletion()) == range, "a range deletion is read as another")
    case .staticRow:
      guard let row = try? entry.row() else { continue }
      require((try? Entry.staticRow(row).row()) == row, "a static row is read as another")
    case .row:
      guard let row = try? entry.row() else { continue }
      require((try? Entry.row(clustering: entry.clustering, row).row()) == row, "a row is read as another")
    }
  }
}

/// A mutation is passed on as the bytes that came, so they must be what the receiver itself reads.
private func readForwarded(_ bytes: [UInt8]) {
  guard let read = value(ForwardedWrite.self, in: bytes) else { return }
  let again = value(ForwardedWrite.self, in: written(read))
  require(
    again?.others == read.others && again?.write == read.write && again?.encoded == read.encoded,
    "a forwarded write is another after it was written")
}

/// Who keeps a batch reads it when its coordinator is gone.
private func readBatch(_ bytes: [UInt8]) {
  guard let batch = value(KeptBatch.self, in: bytes), let read = mutations(of: batch) else { return }
  var body = ByteWriter()
  LoggedBatch(id: batch.id, mutations: read).encodeMutations(to: &body)
  let again = value(KeptBatch.self, in: written(KeptBatch(id: batch.id, body: body.take())))
  require(again?.id == batch.id && again.flatMap(mutations) == read, "a batch is another after it was written")
}

private func mutations(of batch: KeptBatch) -> [Mutation]? {
  try? batch.body.withReader { (reader: inout ByteReader) throws(DecodeError) in
    try LoggedBatch.decodeMutations(from: &reader)
  }
}

/// Not `encoded`, which a forwarded write has of its own.
private func written(_ value: some ByteCodable) -> [UInt8] {
  var writer = ByteWriter()
  value.encode(to: &writer)
  return writer.take()
}

/// Whatever was read applies or conflicts, and the schema after it is read as it was written.
private func changeSchema(_ bytes: [UInt8]) {
  guard let command = checked(SchemaCommand.self, in: bytes) else { return }
  guard let made = try? ClusterMetadata.empty.applying(command.change) else { return }
  require((try? ClusterMetadata(encoded: made.encoded))?.encoded == made.encoded, "a changed schema is read as another")
}

private func readSchema(_ bytes: [UInt8]) {
  guard let schema = try? ClusterMetadata(encoded: bytes) else { return }
  let again = try? ClusterMetadata(encoded: schema.encoded)
  require(again?.encoded == schema.encoded, "a schema is read as another after it was written")
}
