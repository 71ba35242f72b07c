// This node's write log (`Data/LoggedWrite.swift`). It is recorded only while a backup reads it: continuous backup
// through the spool, and a running base backup through a capture.
//
// It has clients' writes, hints, decided transactions, the batches in the batch log, and schema changes. Repair and
// streaming only copy rows that some node has logged already.

import Base
import Coordinator
import Data
import Peers
import Storage
import World

/// Loop-bound.
public final class WriteLog {
  public let spool: LogSpool
  /// Whether anything reads the log. Every write checks this, and nothing else unless it is true.
  private(set) var isActive = false
  private let store: Store
  private let clock: any Clock
  private let batchlog: Batchlog
  private let nowSeconds: () -> Int64
  private let cluster: () -> ClusterMetadata
  private let quorums: () -> LogQuorums
  private var loggedQuorums: LogQuorums?
  private let drainCall: Call<CaptureRequest, LogSegment>
  /// For the batch that the store writes next.
  private var pending = WriteRecords()
  private var captures: [UUID: LogCapture] = [:]

  /// - Parameter nowSeconds: since 1970, by the cluster's clock.
  public init(
    store: Store, replica: LocalReplica, batchlog: Batchlog, peers: Peers, clock: any Clock,
    nowSeconds: @escaping () -> Int64, cluster: @escaping () -> ClusterMetadata, quorums: @escaping () -> LogQuorums
  ) {
    self.store = store
    self.clock = clock
    self.batchlog = batchlog
    self.nowSeconds = nowSeconds
    self.cluster = cluster
    self.quorums = quorums
    spool = LogSpool(store: store, clock: clock, nowSeconds: nowSeconds)
    drainCall = Call(.drainCapture, peers)
    replica.writeLog = self
    batchlog.writeLog = self
    spool.onStart = { [unowned self] in
      isActive = true
      loggedQuorums = nil
      noteDefinitions()
    }
    store.willCommit.append { [unowned self] in if isActive { flush() } }
    drainCall.serve { [unowned self] request, _, answer in
      do throws(PeerFailure) { answer(.success(try drain(request))) } catch { answer(.failure(error)) }
    }
  }

  func note(_ mutation: Mutation, seconds: Int64?) { pending.append(mutation, seconds: seconds ?? nowSeconds()) }

  /// A batch is logged whole before any of its parts, so a restore never has only some of them.
  func note(batch id: UUID, body: [UInt8]) {
    pending.append(batch: body, seconds: LoggedBatchRequest.date(of: id)?.seconds ?? nowSeconds())
  }

  /// The schema, the roles or the ring may have changed.
  public func noteDefinitions() {
    guard isActive else { return }
    pending.append(cluster(), seconds: nowSeconds())
    if spool.isOn {
      let current = quorums()
      if current != loggedQuorums { pending.append(current, epoch: cluster().epoch, seconds: nowSeconds()) }
      loggedQuorums = current
    }
    // If the store takes nothing now, the record goes into its next batch.
    try? store.gather()
  }

  private func flush() {
    if !pending.isEmpty {
      spool.put(pending)
      for capture in captures.values { capture.append(pending) }
      pending.removeAll()
    }
    guard !captures.isEmpty else { return }
    captures = captures.filter { clock.now < $0.value.deadline }
    isActive = spool.isOn || !captures.isEmpty
  }

  // MARK: Captures

  /// Takes what a node, this one included, has stored since the last request. The first request starts the capture.
  public func drain(
    _ request: CaptureRequest, at hostID: UUID, completion: @escaping (Result<LogSegment, PeerFailure>) -> Void
  ) {
    drainCall.ask(request, of: hostID, completion: completion)
  }

  private func drain(_ request: CaptureRequest) throws(PeerFailure) -> LogSegment {
    captures = captures.filter { clock.now < $0.value.deadline }
    let capture = if let running = captures[request.id] { running } else { try start(request.id) }
    defer {
      if request.isLast { captures[request.id] = nil }
      isActive = spool.isOn || !captures.isEmpty
    }
    return capture.drain(received: request.received, now: clock.now, nowSeconds: nowSeconds())
  }

  private func start(_ id: UUID) throws(PeerFailure) -> LogCapture {
    guard captures.count < LogCapture.maxCount else { throw .overloaded }
    // What is stored from here on is logged; what waits for the commit would be in neither the log nor a read.
    store.commit()
    var first = WriteRecords()
    first.append(cluster(), seconds: nowSeconds())
    // These batches may be half applied.
    do throws(StorageFailure) { try batchlog.addWaiting(to: &first) } catch { throw PeerFailure(error) }
    let capture = LogCapture(fromSeconds: nowSeconds() + 1, now: clock.now)
    capture.append(first)
    captures[id] = capture
    return capture
  }
}
