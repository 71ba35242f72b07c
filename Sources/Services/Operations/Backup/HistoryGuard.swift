// Decides whether this node may add to the target of continuous backup, and in which history.
//
// A node syncs the time of each upload to its disk first. So a later object with its host ID, or any object of a newer
// history, comes from another copy of its data directory. The node then ships nothing, and watches. If more such
// objects appear, the original is running, and this cluster is a copy until an operator adopts the target. If none
// do, the cluster has gone back in time, and begins a new history.
//
// Two copies may start at once. So a node first ships an empty object and looks again, and a cluster begins to ship
// only when most of its nodes have found nothing.

import Archive
import Base
import Data
import Metadata
import Ring
import Sessions
import Web
import World

/// What the nodes of a cluster agree on: each takes the greatest that it hears of.
struct Lineage: Comparable {
  var history = History.first
  var isCopy = false

  static func < (a: Lineage, b: Lineage) -> Bool {
    a.history == b.history ? !a.isCopy && b.isCopy : a.history < b.history
  }
}

/// Loop-bound.
final class HistoryGuard {
  enum Status: UInt8 { case unchecked, suspicious, checked, cleared }

  /// What nodes tell one another.
  struct Report {
    let target: String
    let lineage: Lineage
    let status: Status
  }

  /// On the node's disk.
  fileprivate struct Record {
    var lineage = Lineage()
    var uploadSeconds: Int64 = 0
    var nodeAddress = ""
  }

  /// What the node has found holds for so long.
  private static let validity = Duration.seconds(30)
  /// The uploads of a process that was just killed may still arrive for so long.
  private static let settling = Duration.seconds(8)
  /// How long the other copy must be silent.
  private static let silence = Duration.seconds(30)
  /// A cluster with new addresses is probably the copy, so it lets the original go first.
  private static let delayAfterMove = Duration.seconds(60)

  let address: TargetAddress
  private unowned let context: BackupContext
  private var record: Record
  private var found = Status.unchecked
  private var lookedAt: Instant
  private var watchingSince: Instant
  private var hasOtherSecret = false
  /// Objects up to this second have been accounted for.
  private var floorSeconds: Int64
  /// This process's later uploads, with their seconds.
  private var ownKeys: [String: Int64] = [:]
  private var foreignKeys: Set<String> = []

  init(_ context: BackupContext, address: TargetAddress) {
    self.context = context
    self.address = address
    record = (try? context.logs.shipperState()?.withReader(Record.init(from:))) ?? Record()
    floorSeconds = record.uploadSeconds
    lookedAt = context.world.clock.now
    watchingSince = lookedAt
  }

  var history: History { record.lineage.history }
  var isCopy: Bool { record.lineage.isCopy || hasOtherSecret }
  var isInDoubt: Bool { isCopy || found == .suspicious }
  var isCleared: Bool { status == .cleared && !isCopy }
  private var status: Status { now - lookedAt > Self.validity ? .unchecked : found }
  private var now: Instant { context.world.clock.now }

  /// Why the node is not cleared.
  var refusal: BackupFailure {
    if isCopy { return .copy(of: address, because: hasOtherSecret ? .otherSecret : .otherWriter) }
    guard found == .suspicious else {
      return BackupFailure("most nodes must be up and reach \(address) first: see `marquee status`, and try again")
    }
    return BackupFailure(
      "\(address) has writes that this node's data directory lacks. Unless another copy of the cluster still writes"
        + " there, a new history begins within two minutes")
  }

  // MARK: Checking

  /// Must precede each round of shipping.
  func check(_ target: BackupTarget) async throws {
    hasOtherSecret = ![nil, context.secretCheck].contains(target.secretCheck)
    try context.checkMarker(of: target)
    try await take(Lineage(history: target.firstHistory))
    if status != found { set(.unchecked) }
    let others = isCleared ? [] : try await exchange()
    guard !isCopy, try await look(at: target, among: others.count + 1) else { return }
    if found == .unchecked {
      guard now - watchingSince >= delay || others.contains(.cleared) else { return }
      let probe = LogSegment(
        number: context.world.entropy.below(1 << 32), from: 0, until: 0, records: WriteRecords(), hasMore: false)
      try await ship(probe, to: target, needed: 0)
      try await context.world.spawner.sleep(.seconds(1))
      guard try await look(at: target, among: others.count + 1) else { return }
      set(.checked)
    }
    if found == .checked {
      let others = try await exchange()
      let isAgreed = !others.contains(.suspicious) && isMajority(others.count { $0 == .checked } + 1)
      if found == .checked, isAgreed || others.contains(.cleared) { set(.cleared) }
    }
    if isCleared { try await target.claim(secretCheck: context.secretCheck) }
  }

  private var delay: Duration {
    ["", context.snapshot.local.address].contains(record.nodeAddress) ? .zero : Self.delayAfterMove
  }

  /// Half will do while the others are down.
  private func isMajority(_ count: Int) -> Bool {
    let members = context.host.members
    return count * 2 > members.count || (count * 2 == members.count && count >= members.count(where: \.isLive))
  }

  private func set(_ status: Status) {
    found = status
    watchingSince = now
    foreignKeys = []
  }

  /// - Parameter nodes: how many have just agreed on the lineage.
  /// - Returns: whether no other copy has written.
  private func look(at target: BackupTarget, among nodes: Int) async throws -> Bool {
    let seconds = context.tables.nowSeconds
    let objects = try await target.lastLogObjects(since: floorSeconds + 1).filter { $0.history >= history }
    lookedAt = now
    let known = Set(context.snapshot.members.map(\.hostID) + context.snapshot.topology.left)
    let areAllReplaced = found != .cleared && !objects.contains { known.contains($0.hostID) }
    let foreign = objects.filter {
      $0.history > history || areAllReplaced || (mustBeOwn($0) && !hasShipped($0))
    }
    guard foreign.isEmpty else {
      try await watch(foreign, mayDecide: isMajority(nodes))
      return false
    }
    if found == .suspicious { set(.unchecked) }
    floorSeconds = max(floorSeconds, seconds - LogShipper.listingSlackSeconds)
    ownKeys = ownKeys.filter { $0.value > floorSeconds }
    return true
  }

  /// Known for the last minute.
  func hasShipped(_ object: LogObject) -> Bool { ownKeys[object.key] != nil }

  /// An earlier release has kept no record of its uploads.
  private func mustBeOwn(_ object: LogObject) -> Bool {
    object.hostID == context.host.hostID && (object.namedHistory != nil || object.shippedSeconds > context.startSeconds)
  }

  private func watch(_ foreign: [LogObject], mayDecide: Bool) async throws {
    if found != .suspicious { set(.suspicious) }
    let new = foreign.filter { foreignKeys.insert($0.key).inserted }
    guard now - watchingSince >= Self.settling else { return }
    if new.contains(where: { !$0.isEmpty }) {
      try await announce(Lineage(history: history, isCopy: true))
    } else if !new.isEmpty {
      watchingSince = now
    } else if mayDecide, now - watchingSince >= Self.silence + delay {
      try await beginHistory(after: foreign.map(\.history))
    }
  }

  // MARK: Writing

  func ship(_ segment: LogSegment, to target: BackupTarget, needed: Int) async throws {
    let object = LogObject(
      segment, hostID: context.host.hostID, history: history, needed: needed,
      shippedSeconds: context.tables.nowSeconds)
    record.uploadSeconds = max(record.uploadSeconds, object.shippedSeconds)
    record.nodeAddress = context.snapshot.local.address
    ownKeys[object.key] = object.shippedSeconds
    try await context.logs.save(shipperState: record.encoded)
    try await target.ship(segment.records, as: object)
    // Another copy would see the object, so a long backlog needs no new check.
    if status == .cleared { lookedAt = now }
  }

  /// Any other copy that still writes will then find that it is the copy.
  func adopt(_ target: BackupTarget) async throws {
    try await beginHistory(after: [try await target.newestHistory()])
    hasOtherSecret = false
  }

  private func beginHistory(after others: [History]) async throws {
    let next = History(
      after: others.reduce(history, max), nowSeconds: context.tables.nowSeconds,
      random: UInt16(context.world.entropy.below(1 << 16)))
    try await announce(Lineage(history: next))
  }

  // MARK: Agreeing

  private var report: Report { Report(target: "\(address)", lineage: record.lineage, status: status) }

  func answer(_ other: Report) async throws -> Report {
    guard other.target == "\(address)" else { throw BackupFailure("this node has another backup.target") }
    try await take(other.lineage)
    return report
  }

  private func announce(_ lineage: Lineage) async throws {
    try await take(lineage)
    _ = try await exchange()
  }

  /// - Returns: the statuses of the other nodes that answer.
  private func exchange() async throws -> [Status] {
    let reports = try await context.peers.exchange(report)
    for other in reports { try await take(other.lineage) }
    return reports.map(\.status)
  }

  private func take(_ lineage: Lineage) async throws {
    guard record.lineage < lineage else { return }
    record.lineage = lineage
    if lineage.isCopy {
      context.host.log.error("continuous backup has stopped", ["why": "\(refusal)"])
    } else {
      record.nodeAddress = ""
      context.host.log.info("continuous backup goes on in a new history", ["history": "\(history)"])
    }
    if found != .cleared || lineage.isCopy { set(.unchecked) }
    try await context.logs.save(shipperState: record.encoded)
  }
}

extension Lineage: ByteCodable {
  func encode(to writer: inout ByteWriter) {
    history.encode(to: &writer)
    writer.flag(isCopy)
  }

  init(from reader: inout ByteReader) throws(DecodeError) {
    self.init(history: try History(from: &reader), isCopy: try reader.flag())
  }
}

extension HistoryGuard.Record: ByteCodable {
  func encode(to writer: inout ByteWriter) {
    lineage.encode(to: &writer)
    writer.seconds(uploadSeconds)
    writer.lengthPrefixed(nodeAddress)
  }

  init(from reader: inout ByteReader) throws(DecodeError) {
    lineage = try Lineage(from: &reader)
    uploadSeconds = try reader.seconds()
    nodeAddress = try reader.lengthPrefixedString()
  }
}

extension HistoryGuard.Report: ByteCodable {
  func encode(to writer: inout ByteWriter) {
    writer.lengthPrefixed(target)
    lineage.encode(to: &writer)
    writer.uint8(status.rawValue)
  }

  init(from reader: inout ByteReader) throws(DecodeError) {
    target = try reader.lengthPrefixedString()
    lineage = try Lineage(from: &reader)
    status = HistoryGuard.Status(rawValue: try reader.uint8()) ?? .unchecked
  }
}

extension BackupFailure {
  enum SignOfCopy: String {
    case otherSecret = "its cluster secret has changed"
    case otherWriter = "another copy of it has been writing there"
  }

  static func copy(of address: TargetAddress, because sign: SignOfCopy) -> BackupFailure {
    BackupFailure(
      "this cluster may not write to \(address), because \(sign.rawValue). If it is a clone, give it a target of its"
        + " own. If it is the real one, run `marquee backup adopt \(address)`")
  }
}
