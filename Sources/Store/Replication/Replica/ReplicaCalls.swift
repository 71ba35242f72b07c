// What nodes ask of each other's replicas, and who answers here. It is also the coordinators' way to replicas, this
// node's own included.

import Base
import Coordinator
import Data
import Peers
import Storage
import World

/// Loop-bound.
public final class ReplicaCalls {
  let write: Call<DatedMutation, Acknowledgement>
  let read: Call<ReadCommand, ReadResponse>
  /// The digest of what `read` would answer.
  let readDigest: Call<ReadCommand, UInt64>
  /// The same for a node that fetches ranges.
  let fetch: Call<ReadCommand, ReadResponse>
  let fetchDigest: Call<ReadCommand, UInt64>
  let forward: Call<ForwardedWrite, ForwardAnswer>
  /// A write that its replica missed.
  let handOver: Call<DatedMutation, Acknowledgement>
  /// What waits at a node that leaves, for one that is away.
  let bequeath: Call<Bequest, Acknowledgement>
  let storeBatch: Call<KeptBatch, Acknowledgement>
  let removeBatch: Call<UUID, Acknowledgement>
  let readQueue: ReadQueue
  private let localHostID: UUID
  private let tickEnd: TickEnd
  private let replica: LocalReplica
  private let hints: HintStore
  /// What is being decided here; who reads waits for it.
  unowned var decisions: SerialReplica?
  /// A node asked for a table that is not known here: its schema is newer.
  private let onUnknownTable: (_ asker: UUID) -> Void
  /// Nodes whose schema is too old for their requests to come to the right replicas, and who is no member any more.
  public var outdated: Set<UUID> = []
  /// Writes of other datacenters that this node has passed on.
  public private(set) var forwardsServed: UInt64 = 0

  public init(
    peers: Peers, replica: LocalReplica, batchlog: Batchlog, hints: HintStore,
    readTimeout: Duration = RequestCoordinator.Configuration().readTimeout, onUnknownTable: @escaping (UUID) -> Void
  ) {
    write = Call(.write, peers)
    read = Call(.read, peers)
    readDigest = Call(.readDigest, peers)
    fetch = Call(.fetch, peers)
    fetchDigest = Call(.fetchDigest, peers)
    forward = Call(.forward, peers, answerCount: { $0.others.count + 1 })
    handOver = Call(.handOver, peers)
    bequeath = Call(.bequeath, peers)
    storeBatch = Call(.storeBatch, peers)
    removeBatch = Call(.removeBatch, peers)
    readQueue = ReadQueue(scheduler: peers.world.scheduler, clock: peers.world.clock, timeout: readTimeout)
    localHostID = peers.localHostID
    tickEnd = peers.tickEnd
    self.replica = replica
    self.hints = hints
    self.onUnknownTable = onUnknownTable
    bequeath.serve { bequest, _, answer in
      hints.inherit(bequest) { isStored in
        answer(isStored ? .success(Acknowledgement()) : .failure(.failed("the hint could not be stored")))
      }
    }
    serve()
    storeBatch.serve { batch, _, answer in
      do throws(PeerFailure) { try batchlog.store(batch.id, body: batch.body, completion: answer) } catch {
        answer(.failure(error))
      }
    }
    removeBatch.serve { id, _, answer in
      batchlog.remove(id)
      answer(.success(Acknowledgement()))
    }
  }

  private func serve() {
    write.serve { [unowned self] in apply($0, $1, $2) }
    // What was missed is welcome from whoever has it.
    handOver.serve { [unowned self] hint, _, answer in apply(hint, localHostID, answer) }
    for (data, digest, lane) in [(read, readDigest, Lane.requests), (fetch, fetchDigest, .bulk)] {
      data.serve { [unowned self] in read($0, $1, lane, $2) }
      digest.serve { [unowned self] command, from, answer in read(command, from, lane) { answer($0.map(\.digest)) } }
    }
    forward.serve { [unowned self] forwarded, from, answer in
      forwardsServed += 1
      // The way to the others first: what this replica does takes its time at the tick's end.
      for hostID in forwarded.others {
        write.ask(encoded: forwarded.encoded, of: hostID) { answer(.success(ForwardAnswer(hostID, $0))) }
      }
      apply(forwarded.write, from) { [localHostID] in
        answer(.success(ForwardAnswer(localHostID, $0)))
      }
    }
  }

  private func apply(
    _ write: DatedMutation, _ asker: UUID, isOwn: Bool = false,
    _ answer: @escaping Call<Mutation, Acknowledgement>.Completion
  ) {
    do throws(PeerFailure) {
      try check(asker)
      try replica.apply(write.mutation, date: write.date, isOwn: isOwn, skipsSync: write.skipsSync, completion: answer)
    } catch {
      answer(.failure(refused(error, asker)))
    }
  }

  /// - Parameter lane: `bulk` where a node fetches ranges, from all their replicas.
  private func read(
    _ command: ReadCommand, _ asker: UUID, _ lane: Lane, _ answer: @escaping Call<ReadCommand, ReadResponse>.Completion
  ) {
    let workload = lane == .bulk ? Workload(.background, .scan) : (command.workload ?? .unspecified)
    if readQueue.scheduler.mayRun(workload) { return readInTurn(command, asker, lane, answer) }
    readQueue.enqueue(workload, bytes: command.byteCount, answer: answer) {
      self.readInTurn(command, asker, lane, answer)
    }
  }

  private func readInTurn(
    _ command: ReadCommand, _ asker: UUID, _ lane: Lane, _ answer: @escaping Call<ReadCommand, ReadResponse>.Completion
  ) {
    do throws(PeerFailure) {
      try check(asker)
    } catch { return answer(.failure(error)) }
    guard let decisions, decisions.holdsReads else { return readNow(command, asker, lane, answer) }
    let isHeld = decisions.hold(command, isFetch: lane == .bulk) { [self] isKnown in
      guard isKnown else {
        return answer(.failure(.failed("the outcome of a pending lightweight transaction is unknown")))
      }
      readNow(command, asker, lane, answer)
    }
    if !isHeld { readNow(command, asker, lane, answer) }
  }

  private func readNow(
    _ command: ReadCommand, _ asker: UUID, _ lane: Lane, _ answer: @escaping Call<ReadCommand, ReadResponse>.Completion,
    attempt: ReadAttempt = .first
  ) {
    do throws(PeerFailure) {
      let response = try replica.store.inMemory(attempt) { () throws(PeerFailure) in
        try replica.read(command, isMerged: lane == .bulk)
      }
      if let response { return answer(.success(response)) }
      try replica.retry(after: attempt) { [self] next in
        // The ring may have changed meanwhile.
        do throws(PeerFailure) { try check(asker) } catch { return answer(.failure(error)) }
        readNow(command, asker, lane, answer, attempt: next)
      }
    } catch { answer(.failure(refused(error, asker))) }
  }

  func check(_ asker: UUID) throws(PeerFailure) {
    guard !outdated.isEmpty, outdated.contains(asker) else { return }
    sometimes("request under an old ring refused")
    throw .outdated
  }

  func refused(_ failure: PeerFailure, _ asker: UUID) -> PeerFailure {
    if case .unknown = failure { onUnknownTable(asker) }
    return failure
  }
}

// Writes and reads of this node's own replica are most of all that happens: they go to it directly, and follow the rule
// of the tick's end in words of their own, since a closure that is made for any type costs allocations.
extension ReplicaCalls: ReplicaTransport {
  public func apply(
    _ mutation: OutgoingMutation, at hostID: UUID,
    completion: @escaping (Result<Acknowledgement, PeerFailure>) -> Void
  ) {
    guard hostID == localHostID else {
      return write.ask(encoded: mutation.encoded, of: hostID) { _, failure in
        completion(failure.map { .failure($0) } ?? .success(Acknowledgement()))
      }
    }
    tickEnd.begin()
    apply(mutation.dated, hostID, isOwn: !mutation.isForeign) { [tickEnd] outcome in
      if tickEnd.isWithinCall { tickEnd.wait { completion(outcome) } } else { completion(outcome) }
    }
    tickEnd.end()
  }

  public func read(
    _ command: ReadCommand, at hostID: UUID, over lane: Lane,
    completion: @escaping (Result<ReadResponse, PeerFailure>) -> Void
  ) {
    guard hostID == localHostID else {
      return (lane == .bulk ? fetch : read).ask(command, of: hostID) { payload, failure throws(DecodeError) in
        if let failure { return completion(.failure(failure)) }
        var reader = ByteReader(payload)
        completion(.success(try ReadResponse(from: &reader)))
      }
    }
    read(command, hostID, lane) { [tickEnd] outcome in tickEnd.wait { completion(outcome) } }
  }

  public func readAtOnce(_ command: ReadCommand) -> ReadResponse? {
    guard decisions?.holdsReads != true, !outdated.contains(localHostID),
      readQueue.scheduler.mayRun(command.workload ?? .unspecified)
    else { return nil }
    return try? replica.store.inMemory(.first) { () throws(PeerFailure) in try replica.read(command) }
  }

  public func readDigest(
    _ command: ReadCommand, at hostID: UUID, over lane: Lane,
    completion: @escaping (Result<UInt64, PeerFailure>) -> Void
  ) {
    guard hostID == localHostID else {
      return (lane == .bulk ? fetchDigest : readDigest).ask(command, of: hostID) {
        payload, failure throws(DecodeError) in
        if let failure { return completion(.failure(failure)) }
        var reader = ByteReader(payload)
        completion(.success(try reader.uint64()))
      }
    }
    read(command, hostID, lane) { [tickEnd] outcome in tickEnd.wait { completion(outcome.map(\.digest)) } }
  }

  public func forward(
    _ mutation: OutgoingMutation, through hostIDs: [UUID],
    completion: @escaping (UUID, Result<Acknowledgement, PeerFailure>) -> Void
  ) {
    let forwarded = ForwardedWrite(to: Array(hostIDs.dropFirst()), write: mutation.dated, encoded: mutation.encoded)
    let askDirectly = { [self] (host: UUID) in apply(mutation, at: host) { completion(host, $0) } }
    let awaited = ForwardWait(hostIDs, askDirectly: askDirectly, completion)
    forward.ask(forwarded, of: hostIDs[0]) { awaited.take($0) }
  }

  public func keepHint(_ mutation: OutgoingMutation, for hostID: UUID, stored: ((Bool) -> Void)?) -> Bool {
    guard hostID == localHostID else { return hints.keep(mutation.encoded, for: hostID, stored: stored) }
    // What the own store has not taken, it would not take as a hint either; repair brings it.
    hints.onLost(hostID)
    return false
  }
}

extension ReplicaCalls: BatchlogTransport {
  public func storeBatch(
    _ batch: OutgoingBatch, at hostID: UUID, completion: @escaping (Result<Acknowledgement, PeerFailure>) -> Void
  ) {
    storeBatch.ask(KeptBatch(id: batch.id, body: batch.body), of: hostID, completion: completion)
  }

  public func removeBatch(_ id: UUID, at hostID: UUID) { removeBatch.ask(id, of: hostID) { _ in } }
}
