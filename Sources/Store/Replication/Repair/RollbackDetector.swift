// Notices that this node's data directory has gone back in time, as when it was restored from a copy or a snapshot.
//
// While a node is written to, it puts ever greater *stamps* on its disk, and tells the other nodes each one that has
// been synced. They keep the last, and name it in every handshake. The stamps of one run of the process form an
// interval, and they follow the wall clock, so the intervals have holes between them. A directory that was rolled back
// has a hole where the lost stamps were: a peer that names a stamp in a hole has seen a state that this disk never had.

import Base
import Peers
import Storage
import World

/// The intervals of stamps that a data directory has been through.
struct StampHistory: Equatable {
  private static let maxIntervals = 256
  /// Far beyond any clock, and far from where sums overflow.
  private static let maxStamp: Int64 = 1 << 60

  private(set) var intervals: [ClosedRange<Int64>] = []

  var last: Int64 { intervals.last?.upperBound ?? 0 }

  func contains(_ stamp: Int64) -> Bool { intervals.contains { $0.contains(stamp) } }

  /// Begins the interval of a new run.
  /// - Parameter jitter: keeps two runs from one copy apart while the clock is behind their stamps.
  mutating func beginRun(microseconds: Int64, jitter: Int64) {
    let first = max(last + 1 + jitter, min(microseconds, Self.maxStamp))
    intervals.append(first...first)
    guard intervals.count > Self.maxIntervals else { return }
    intervals.replaceSubrange(0...1, with: [intervals[0].lowerBound...intervals[1].upperBound])
  }

  mutating func advance(microseconds: Int64) {
    guard let run = intervals.popLast() else { return }
    intervals.append(run.lowerBound...max(run.upperBound + 1, min(microseconds, Self.maxStamp)))
  }

  /// Closes all holes, once the node has made up for whatever was in them.
  mutating func forgive(through stamp: Int64) { intervals = [0...max(last, min(stamp, Self.maxStamp))] }
}

extension StampHistory: ByteCodable {
  func encode(to writer: inout ByteWriter) {
    writer.list(intervals) { writer, interval in
      writer.varint(UInt64(interval.lowerBound))
      writer.varint(UInt64(interval.upperBound - interval.lowerBound))
    }
  }

  init(from reader: inout ByteReader) throws(DecodeError) {
    for _ in 0..<(try reader.count(max: Self.maxIntervals)) {
      let first = Int64(try reader.count(max: 1 << 61))
      intervals.append(first...first + Int64(try reader.count(max: 1 << 61)))
    }
  }
}

/// Loop-bound.
public final class RollbackDetector {
  private static let prefix = Array("stamps/".utf8)
  private static let ownKey = prefix + Array("own".utf8)
  private static let peerPrefix = prefix + Array("peer/".utf8)
  /// In one tick. A node that takes few writes has few to lose, and tells fewer peers.
  private static let toldAtOnce = 2...8
  private static let writesPerNotice = 8
  /// A notice may be lost, so all are repeated now and then.
  private static let repeatInterval = Duration.seconds(10)

  private let context: RepairContext
  private let notice: Notice<UInt64>
  private var history = StampHistory()
  /// The stamp that is on its way to the disk, and its batch once that is written.
  private var unsynced: (stamp: Int64, write: UInt64?)?
  private var syncedStamp: Int64 = 0
  /// The store's count of writes at the last stamp; nil if a stamp is due in any case.
  private var stampedWrites: UInt64?
  private var writesAtLastTick: UInt64 = 0
  private var told: [UUID: Int64] = [:]
  /// The index of the member that was considered last.
  private var turn = 0
  private var nextRepeat: Instant
  private var remembered: [UUID: Int64] = [:]
  /// The peers whose stamps the next tick stores, with one sync for all.
  private var unstored: Set<UUID> = []
  /// A peer's stamp that showed a rollback, until the quarantine is on disk.
  private var evidence: Int64?
  private var timer: RepeatingTimer?
  /// How often a rollback was noticed since the process started.
  public private(set) var rollbacks: UInt64 = 0
  /// All rows and records have just been quarantined.
  private let onRollback: () -> Void

  private var store: Store { context.store }

  public init(_ context: RepairContext, onRollback: @escaping () -> Void) {
    self.onRollback = onRollback
    self.context = context
    notice = Notice(.progress, context.peers)
    nextRepeat = context.world.clock.now
    load()
    history.beginRun(
      microseconds: context.world.clock.wallMicroseconds, jitter: Int64(context.world.entropy.below(1_000_000)))
    notice.receive { [unowned self] stamp, host in remember(Int64(clamping: stamp), of: host) }
    context.metadata.observe { [unowned self] change in
      if case .alive(let member) = change { told[member.hostID] = nil }
      if case .memberRemoved(let member) = change { forget(member.hostID) }
    }
  }

  /// It may be called again.
  public func start() {
    guard timer == nil else { return }
    tick()
    timer = context.world.timers.every(context.configuration.progressInterval) { [unowned self] in tick() }
  }

  /// Tells all other nodes a last stamp. It waits for the disk.
  public func stop() {
    guard let timer else { return }
    timer.stop()
    storeRemembered()
    history.advance(microseconds: context.world.clock.wallMicroseconds)
    guard evidence == nil, (try? store.persistLocal(Self.ownKey, history.encoded)) != nil else {
      return
    }
    syncedStamp = history.last
    tell(atMost: .max)
  }

  /// The newest stamp that has been synced, and the newest that another node has sent.
  public var stamp: Int64 { syncedStamp }
  public func stamp(of host: UUID) -> Int64? { remembered[host] }

  // MARK: Noticing

  /// Quarantines everything if a peer remembers a stamp that this node's disk does not have.
  public func check(_ stamp: Int64, rememberedBy host: UUID) {
    guard stamp > 0, !history.contains(stamp) else { return }
    let isNews = evidence == nil
    evidence = max(evidence ?? 0, stamp)
    guard isNews else { return }
    rollbacks += 1
    sometimes("rollback noticed")
    context.log.error(
      "this node's data directory is older than what a peer has seen; it rebuilds from the other replicas",
      ["peer": context.address(of: host)])
    quarantine()
  }

  private func quarantine() {
    guard let stamp = evidence, (try? store.quarantine.coverEverything()) != nil else { return }
    evidence = nil
    history.forgive(through: stamp)
    stampedWrites = nil
    onRollback()
  }

  /// After damage to the node's records, which is made up for in any case: older stamps in their place are no rollback.
  /// - Throws: why the store takes no writes.
  public func rewriteIfDamaged() throws(StorageFailure) {
    guard store.quarantine.gaps.hasRecords(prefix: Self.prefix) else { return }
    history.forgive(through: history.last)
    try store.putLocal(Self.ownKey, history.encoded)
  }

  // MARK: Stamping

  private func tick() {
    storeRemembered()
    if evidence != nil { return quarantine() }
    if let (stamp, write) = unsynced, let write, store.lastSyncedWrite >= write {
      syncedStamp = stamp
      unsynced = nil
    }
    let writes = store.counters.mutations + store.counters.localWrites
    let newWrites = Int(clamping: writes - writesAtLastTick)
    writesAtLastTick = writes
    if unsynced == nil { stampIfWritten() }
    if context.world.clock.now >= nextRepeat {
      nextRepeat = context.world.clock.now + Self.repeatInterval
      told = told.mapValues { _ in 0 }
    }
    tell(atMost: min(max(newWrites / Self.writesPerNotice, Self.toldAtOnce.lowerBound), Self.toldAtOnce.upperBound))
  }

  private func stampIfWritten() {
    let writes = store.counters.mutations + store.counters.localWrites
    guard writes != stampedWrites, (try? store.gather()) != nil else { return }
    stampedWrites = writes
    history.advance(microseconds: context.world.clock.wallMicroseconds)
    store.putGathered(Self.ownKey, history.encoded)
    unsynced = (history.last, nil)
    store.afterStored { [weak self] failure in
      guard let self else { return }
      unsynced?.write = store.lastWrite
      guard failure != nil else { return }
      unsynced = nil
      stampedWrites = nil
    }
  }

  /// The members are told in turn. Only a connection whose handshake has been checked may carry a stamp.
  private func tell(atMost limit: Int) {
    guard syncedStamp > 0 else { return }
    let members = context.metadata.snapshot.members
    var left = limit
    for _ in members.indices where left > 0 {
      turn = (turn + 1) % members.count
      let hostID = members[turn].hostID
      guard told[hostID] != syncedStamp, context.peers.isConnected(hostID) else { continue }
      notice.send(UInt64(syncedStamp), to: Endpoint(members[turn].address, members[turn].internodePort))
      told[hostID] = syncedStamp
      left -= 1
    }
  }

  // MARK: Other nodes' stamps

  private func remember(_ stamp: Int64, of host: UUID) {
    guard stamp > remembered[host] ?? 0, context.metadata.snapshot.member(host) != nil else { return }
    remembered[host] = stamp
    unstored.insert(host)
  }

  private func storeRemembered() {
    // Gathered records do not count as writes, or two nodes would keep each other stamping.
    guard !unstored.isEmpty, (try? store.gather()) != nil else { return }
    for host in unstored.sorted() {
      if let stamp = remembered[host] { store.putGathered(Self.peerPrefix + host.bytes, UInt64(stamp).encoded) }
    }
    unstored = []
  }

  private func forget(_ host: UUID) {
    told[host] = nil
    if remembered.removeValue(forKey: host) != nil { _ = try? store.deleteLocal(Self.peerPrefix + host.bytes) }
  }

  /// What cannot be read is damaged, and `rewriteIfDamaged` follows.
  private func load() {
    for record in (try? store.scanLocal(prefix: Self.prefix, limit: .max)) ?? [] {
      try? record.value.withReader { (reader: inout ByteReader) throws(DecodeError) in
        if record.key == Self.ownKey {
          history = try StampHistory(from: &reader)
        } else if let host = UUID(bytes: Array(record.key.dropFirst(Self.peerPrefix.count))) {
          remembered[host] = Int64(clamping: try reader.uint64())
        }
      }
    }
  }
}
