// Collects every node's writes while a base backup reads the tables, and has them uploaded.

import Archive
import Base
import Data
import Metadata
import Ring
import Sessions
import World

/// Loop-bound.
final class WriteCapture {
  private static let pollInterval = Duration.milliseconds(250)
  /// How long the nodes have to deliver a second's writes.
  private static let patience = Duration.seconds(40)
  /// Once enough nodes have, the other live ones get so long: they may have writes that were made at ONE.
  private static let lastNodePatience = Duration.seconds(3)

  /// The names of the uploaded chunks.
  private(set) var chunks: [String] = []
  /// The newest schema and roles from before `cutSeconds`.
  private(set) var definitions = ClusterMetadata.empty
  /// By the other nodes.
  private(set) var uploadedBytes: Int64 = 0
  private var cutSeconds = Int64.max
  private let context: BackupContext
  private let target: BackupTarget
  private let progress: BackupProgress
  private let id: UUID
  private var tasks: [UUID: SpawnedTask] = [:]
  private var newest: [UUID: LogSegment] = [:]
  private var coverage = LogCoverage()
  private var waiting = WriteRecords()
  /// Nodes whose writes this node uploads for them.
  private var relayed: Set<UUID> = []
  private var uploads = 0
  private var failure: (any Error)?

  init(_ context: BackupContext, target: BackupTarget, progress: BackupProgress) {
    self.progress = progress
    self.context = context
    self.target = target
    id = context.world.entropy.uuid()
  }

  /// - Returns: a second that has begun, and from which on all writes are captured.
  func start() async throws -> Int64 {
    guard context.tables.metadata.logQuorums.areMet(by: context.liveHostIDs) else { throw gap }
    let began = try await waitForSpan { $0.last }.lowerBound
    // A table that only other nodes know yet must be read too.
    let deadline = context.world.clock.now + Self.patience
    let epoch = definitions.epoch
    while context.snapshot.epoch < epoch || context.tables.nowSeconds < began {
      guard context.world.clock.now < deadline else { throw gap }
      try await context.world.spawner.sleep(Self.pollInterval)
    }
    return began
  }

  /// - Throws: if an upload has failed.
  func check() throws {
    followRing()
    if let failure { throw failure }
  }

  private func followRing() {
    let epoch = context.snapshot.epoch
    guard coverage.rings["\(epoch)"] == nil else { return }
    let seconds = coverage.rings.isEmpty ? 0 : context.tables.nowSeconds - 1
    coverage.rings["\(epoch)"] = RingChange(seconds: seconds, epoch: epoch, quorums: context.tables.metadata.logQuorums)
    for member in context.snapshot.members where tasks[member.hostID] == nil {
      tasks[member.hostID] = context.world.spawner.spawn { await self.follow(member.hostID) }
    }
  }

  /// Called when all tables have been read.
  /// - Returns: a second that is later than every write that they had, and before which all writes are uploaded.
  func finish(began: Int64) async throws -> Int64 {
    // The second after the next, because a coordinator's clock may be slightly ahead.
    cutSeconds = context.tables.nowSeconds + 2
    take(context.snapshot.cluster.definitions)
    let until = cutSeconds + LogCoverage.marginSeconds
    _ = try await waitForSpan { $0.first { $0.lowerBound <= began && until <= $0.upperBound } }
    stop()
    try await upload()
    while uploads > 0 { try await context.world.spawner.sleep(Self.pollInterval) }
    if let failure { throw failure }
    return cutSeconds
  }

  func stop() {
    for hostID in tasks.keys.sorted() { tasks[hostID]?.cancel() }
  }

  private func waitForSpan(_ find: ([Range<Int64>]) -> Range<Int64>?) async throws -> Range<Int64> {
    let clock = context.world.clock
    var deadline = clock.now + Self.patience
    var needed: Int64?
    while true {
      try check()
      if let span = find(coverage.spans) {
        if needed == nil { deadline = clock.now + Self.lastNodePatience }
        let until = needed ?? span.upperBound
        needed = until
        let isWhole = context.host.members.allSatisfy { !$0.isLive || newest[$0.hostID]?.until ?? 0 >= until }
        if isWhole || clock.now >= deadline { return span }
      }
      guard clock.now < deadline else { throw gap }
      try await context.world.spawner.sleep(Self.pollInterval)
    }
  }

  private var gap: BackupFailure {
    let down = context.snapshot.members.filter { !context.tables.metadata.isAlive($0.hostID) }.map(\.address)
    return BackupFailure(
      "a backup needs most replicas of every token range throughout"
        + (down.isEmpty ? ", and too many restarted or stalled" : ". Down now: \(down.joined(separator: ", "))")
        + ". Run it again when they are up")
  }

  private func follow(_ hostID: UUID) async {
    var last: LogSegment?
    while !Task.isCancelled, context.snapshot.member(hostID) != nil {
      followRing()
      if let segment = try? await drain(hostID, after: last) {
        last = segment
        if Task.isCancelled { break }
        do { try await take(segment, of: hostID) } catch { failure = error }
        if segment.hasMore { continue }
      }
      try? await context.world.spawner.sleep(Self.pollInterval)
    }
    _ = try? await context.logs.drain(capture: id, at: hostID, after: last, isLast: true)
  }

  /// A segment is sent again until the next is asked for, so this node can take over at any time.
  private func drain(_ hostID: UUID, after last: LogSegment?) async throws -> LogSegment {
    if let last, hostID != context.host.hostID, !relayed.contains(hostID) {
      let order = DrainOrder(
        target: TargetReference(target, progress, context), capture: id, previous: last.withoutRecords)
      if let drained = try? await context.peers.drain(order, at: hostID) {
        if !drained.chunk.isEmpty { chunks.append(drained.chunk) }
        uploadedBytes += Int64(drained.uploadedBytes)
        return drained.segment
      }
      relayed.insert(hostID)
    }
    return try await context.logs.drain(capture: id, at: hostID, after: last, isLast: false)
  }

  private func take(_ segment: LogSegment, of hostID: UUID) async throws {
    if segment.records.hasDefinitions {
      for write in try segment.records.bytes.withReader(LoggedWrite.all) where write.seconds < cutSeconds {
        if let found = try write.definitions { take(found) }
      }
    }
    waiting.append(segment.records)
    newest[hostID] = segment
    coverage.add(LogCoverage.Stretch(hostID: hostID, from: segment.from, until: segment.until, needed: .max))
    if waiting.byteCount >= context.stores.chunkBytes { try await upload() }
  }

  private func take(_ found: ClusterMetadata) { if found.epoch > definitions.epoch { definitions = found } }

  private func upload() async throws {
    guard !waiting.isEmpty else { return }
    let bytes = waiting.bytes
    waiting = WriteRecords()
    uploads += 1
    defer { uploads -= 1 }
    let name = try await target.putChunk(bytes)
    chunks.append(name)
  }
}
