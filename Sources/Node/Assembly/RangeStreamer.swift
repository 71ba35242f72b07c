// Streams the ranges that this node gains in a move. When nodes are added to the move, streaming goes on, and
// then only the ranges that the addition has changed are streamed again. A restart begins from the start.

import Base
import Data
import Metadata
import Repair
import Replica
import Ring
import Storage
import World

/// Loop-bound.
final class RangeStreamer {
  private let refill: Refill
  private let serialCalls: SerialCalls
  private let store: Store
  private let metadata: Metadata
  private let timers: any Timers
  private let log: Logger
  private let onReady: (_ since: UInt32) -> Void
  /// The epoch of the streaming step that the rest belongs to.
  private var epoch: UInt32?
  /// Streamed, or being streamed.
  private var begun: [GainedRange] = []
  private var waiting: [GainedRange] = []
  private var isSettled = false
  private var isStreaming = false

  /// - Parameter onReady: called when all that a step gives this node is on its disk.
  init(
    refill: Refill, serialCalls: SerialCalls, store: Store, metadata: Metadata, timers: any Timers, log: Logger,
    onReady: @escaping (_ since: UInt32) -> Void
  ) {
    self.refill = refill
    self.serialCalls = serialCalls
    self.store = store
    self.metadata = metadata
    self.timers = timers
    self.log = log
    self.onReady = onReady
  }

  var filling: Filling { refill.filling }

  /// Call it at the start, and whenever the cluster metadata has changed.
  func update() {
    let snapshot = metadata.snapshot
    guard let transition = snapshot.topology.transition, transition.step != .reading else { return stop() }
    guard transition.since != epoch else { return }
    if transition.resumes != epoch { stop() }
    guard transition.step == .filling, !transition.ready.contains(snapshot.localHostID) else { return }
    let hosts = TransitionHosts(transition, in: snapshot)
    guard hosts.gaining.contains(snapshot.localHostID) else { return stop() }
    let gained = Set(tables.map(\.keyspace)).sorted().flatMap { keyspace in
      metadata.replicaMap(keyspace: keyspace).map {
        GainedRange.all(of: snapshot.localHostID, keyspace: keyspace, in: $0)
      } ?? []
    }
    let isCovered = { [begun] (range: GainedRange) in begun.contains { $0.covers(range) } }
    begun = gained.filter(isCovered)
    waiting = gained.filter { !isCovered($0) }
    epoch = transition.since
    isSettled = false
    settle(hosts.sources.sorted(), since: transition.since)
  }

  func stop() {
    refill.stop()
    epoch = nil
    begun = []
    isStreaming = false
  }

  private var tables: [Table] {
    metadata.snapshot.schema.tables + Schema.traces.tables.values.sorted { $0.name < $1.name }
  }

  /// Transactions that only the old replicas have accepted must be committed before their rows are read.
  private func settle(_ sources: [UUID], since: UInt32) {
    guard epoch == since else { return }
    serialCalls.settle(sources) { [self] isDone in
      guard epoch == since, !isSettled else { return }
      isSettled = isDone
      if isDone { return stream() }
      _ = timers.schedule(after: .seconds(1)) { [weak self] in self?.settle(sources, since: since) }
    }
  }

  private func stream() {
    guard let epoch, isSettled, !isStreaming else { return }
    guard !waiting.isEmpty else { return finish(since: epoch) }
    log.info("streaming data to this node", ["ranges": "\(waiting.count)", "kept": "\(begun.count)"])
    let shares = tables.flatMap { table in
      [false, true].map { isHeld in
        let ranges = waiting.filter { $0.keyspace == table.keyspace && $0.isHeld == isHeld }.map(\.range)
        return Filling.Share(keyspace: table.keyspace, table: table.id, ranges: ranges, isHeld: isHeld)
      }
    }
    begun += waiting
    waiting = []
    isStreaming = true
    refill.start(epoch: epoch, shares) { [unowned self] in
      isStreaming = false
      stream()
    }
  }

  /// The old replicas will delete these rows, so they must survive a power loss here.
  private func finish(since: UInt32) {
    store.afterSync { [self] failure in
      guard failure == nil else {
        stop()
        _ = timers.schedule(after: .seconds(1)) { [weak self] in self?.update() }
        return
      }
      guard epoch == since else { return }
      log.info("finished streaming data to this node", ["partitions": "\(filling.partitions)"])
      onReady(since)
    }
  }
}
