// Which nodes are behind: hints wait for them, or were lost. A node that has lost hints for another keeps that on disk
// until the other has it on its own disk. That one then stays behind until it has been repaired. Nodes tell each other
// in their `Vitals`.

import Base
import Gossip
import Replica
import Storage
import World

/// Loop-bound.
public final class MissedWrites {
  private static let key = Array("missed".utf8)

  private let context: RepairContext
  private let hints: HintStore
  private let batchlog: Batchlog
  /// The nodes for which this one has lost hints, each with `Vitals.Recovery.loss`.
  private var losses: [UUID: UInt64] = [:]
  private var lastLoss: UInt64
  /// When this node last learned that it has missed writes, in seconds since 1970; 0 if it has been repaired since.
  private var missedSeconds: Int64 = 0
  /// Rises each time that it learns so.
  private(set) var generation: UInt64 = 0
  private var isStored = true
  /// What each live node has said last.
  private var heard: [UUID: Vitals.Recovery] = [:]
  /// Each node's last loss that has been counted here, and the last that is on disk.
  private var countedLosses: [UUID: UInt64] = [:]
  private var storedLosses: [UUID: UInt64] = [:]
  /// When a node last came back, which is when it learns what it has missed.
  private var lastReturn: Instant
  /// The members that are behind, as far as this node knows.
  public private(set) var behind: Set<UUID> = []

  public init(_ context: RepairContext, hints: HintStore, batchlog: Batchlog) {
    self.context = context
    self.hints = hints
    self.batchlog = batchlog
    // Numbers from an earlier run of the process may have been acknowledged.
    lastLoss = context.world.entropy.next() >> 16
    lastReturn = context.world.clock.now
    load()
    context.metadata.observe { [unowned self] change in
      if case .dead(let member) = change { heard[member.hostID] = nil }
      if case .memberRemoved(let member) = change { forget(member.hostID) }
      if case .alive = change {
        lastReturn = context.world.clock.now
        update()
      }
    }
  }

  var needsRepair: Bool { missedSeconds > 0 }

  // MARK: Between nodes

  /// What this node tells another.
  public func recovery(for host: UUID) -> Vitals.Recovery {
    var recovery = Vitals.Recovery()
    recovery.isBehind = isBehind
    recovery.hintSeconds = hints.oldestSeconds(for: host) ?? 0
    recovery.batchSeconds = batchlog.oldestSeconds ?? 0
    recovery.loss = losses[host] ?? 0
    recovery.acknowledgedLoss = storedLosses[host] ?? 0
    return recovery
  }

  public func heard(_ recovery: Vitals.Recovery, from host: UUID) {
    guard context.metadata.snapshot.member(host) != nil else { return }
    heard[host] = recovery
    if recovery.loss != 0, countedLosses[host] != recovery.loss {
      countedLosses[host] = recovery.loss
      noteLoss(for: context.localHostID)
    }
    if losses[host] == recovery.acknowledgedLoss {
      losses[host] = nil
      isStored = false
    }
    update()
  }

  /// As a live member has said last: when its least recently repaired range was repaired.
  public func oldestRepairSeconds(of host: UUID) -> Int64? {
    heard[host].flatMap { $0.repairedSeconds > 0 ? $0.repairedSeconds : nil }
  }

  /// The earliest date that a hint or batch on its way to this node may have. A repair leaves room for it.
  var oldestAwaitedSeconds: Int64? {
    let stored = heard.values.flatMap { [$0.hintSeconds, $0.batchSeconds] } + [batchlog.oldestSeconds ?? 0]
    let earliest = context.nowSeconds - context.configuration.hintWindowSeconds
    let margin = context.configuration.requestTimeout.components.seconds + context.configuration.skewSeconds
    return stored.filter { $0 > 0 && $0 >= earliest }.min().map { $0 - margin }
  }

  // MARK: Losses

  /// A node, which may be this one, has missed a write that no hint will bring.
  public func noteLoss(for host: UUID) {
    if host == context.localHostID {
      if !needsRepair { context.log.warning("this node has missed writes, and is behind until it is repaired") }
      missedSeconds = max(1, context.nowSeconds)
      generation += 1
      isStored = false
    } else {
      guard context.metadata.snapshot.member(host) != nil else { return }
      lastLoss += 1
      if losses.updateValue(lastLoss, forKey: host) == nil { isStored = false }
    }
    if !behind.contains(host) { update() }
  }

  /// Whether a round that began then, by any node's clock, has brought what this node missed.
  func isCovered(byRepairAt seconds: Int64) -> Bool {
    seconds > missedSeconds + context.configuration.skewSeconds && !context.isInFuture(seconds)
  }

  /// How long until a round that begins counts as covering for a node that has just come back and is behind.
  var timeUntilCovering: Duration {
    guard behind.contains(where: context.metadata.isAlive) else { return .zero }
    return max(.zero, lastReturn + .seconds(context.configuration.skewSeconds + 2) - context.world.clock.now)
  }

  /// All this node's ranges have been repaired since `generation` had that value.
  func repaired(generation: UInt64) {
    guard needsRepair, generation == self.generation else { return }
    missedSeconds = 0
    isStored = false
    update()
  }

  private func forget(_ host: UUID) {
    heard[host] = nil
    countedLosses[host] = nil
    storedLosses[host] = nil
    if losses.removeValue(forKey: host) != nil { isStored = false }
  }

  /// Once a second.
  func tick() {
    update()
    if !isStored { store() }
  }

  private var isBehind: Bool { needsRepair || heard.values.contains { $0.hintSeconds > 0 } }

  private func update() {
    let local = context.localHostID
    let members = context.metadata.snapshot.members.map(\.hostID).filter { host in
      if host == local { return isBehind }
      return heard[host]?.isBehind == true || losses[host] != nil || hints.count(for: host) > 0
    }
    guard behind != Set(members) else { return }
    behind = Set(members)
    context.coordinator.behind = behind
  }

  // MARK: On disk

  /// If it fails, the next tick tries again.
  public func store() {
    var writer = ByteWriter()
    writer.seconds(missedSeconds)
    writer.list(losses.keys.sorted())
    isStored = (try? context.store.putLocal(Self.key, writer.take())) != nil
    guard isStored else { return }
    context.store.afterSync { [weak self, countedLosses] failure in
      if failure == nil { self?.storedLosses = countedLosses } else { self?.isStored = false }
    }
  }

  private func load() {
    // If the record is damaged, the scheduled repairs make up for it.
    try? context.store.getLocal(Self.key)?.withReader { (reader: inout ByteReader) throws(DecodeError) in
      missedSeconds = try reader.seconds()
      for _ in 0..<(try reader.count(max: reader.remaining)) { losses[try reader.uuid()] = lastLoss }
    }
  }
}
