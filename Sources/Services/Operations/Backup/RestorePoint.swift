// What an operator has asked to restore, and the mark by which an interrupted restore is resumed.

import Archive
import Data
import Restoring
import Web

public struct RestorePoint {
  /// Nil for the newest that can be restored.
  public var seconds: Int64?
  /// Nil for the newest that has the second.
  public var history: History?

  public init(seconds: Int64? = nil, history: History? = nil) {
    self.seconds = seconds
    self.history = history
  }

  func plan(from target: BackupTarget) async throws -> RestorePlan {
    let bases = try await target.bases().filter { $0.history == (history ?? $0.history) }
    for history in Set(bases.map(\.history)).sorted(by: >) {
      guard let base = bases.last(where: { $0.history == history && $0.seconds <= (seconds ?? .max) }) else { continue }
      if let plan = try await RestorePlan(of: target, base: base, seconds: seconds) { return plan }
    }
    guard let seconds, !bases.isEmpty else {
      let scope = history.map { " in history \($0): see `marquee backup list`" } ?? ""
      throw BackupFailure("\(target.address) has no complete backup\(scope)")
    }
    let windows = try await target.windows(of: bases).suffix(5).map(\.seconds).map {
      $0.count == 1 ? timeText($0.lowerBound) : "\(timeText($0.lowerBound)) to \(timeText($0.upperBound))"
    }
    let source = history.map { "history \($0)" } ?? "\(target.address)"
    throw BackupFailure(
      "\(timeText(seconds)) cannot be restored from \(source). Choose from: \(windows.joined(separator: ", "))"
        + ". If that is less than you expect, `marquee backup verify` names damaged objects")
  }

  /// Without a time, it takes the newest at which the table existed.
  /// - Parameter didRead: is called after each older base backup that lacks the table.
  public func table(_ source: TableName, from target: BackupTarget, didRead: () async throws -> Void = {}) async throws
    -> BackedUpTable
  {
    let plan = try await self.plan(from: target)
    let schema = plan.definitions.schema
    if let view = schema.keyspaces[source.keyspace]?.views[source.table]?.viewSource,
      let table = schema.table(id: view.tableID)
    {
      throw BackupFailure("\(source) is a materialized view, which stores no rows: name \(TableName(table)) instead")
    }
    if let seconds {
      guard let keyspace = schema.keyspaces[source.keyspace], let table = keyspace.tables[source.table] else {
        throw BackupFailure(
          "\(source) did not exist at \(timeText(seconds)): check the name, or leave out --at for its last state")
      }
      return BackedUpTable(plan: plan, table: table, keyspace: keyspace)
    }
    if let found = try await BackedUpTable(source, in: plan) { return found }
    let all = try await target.bases()
    let bases = all.filter { $0.history == plan.base.history }
    for (base, next) in zip(bases, bases.dropFirst()).reversed() {
      var plan = try await RestorePlan(of: target, base: base, seconds: next.seconds)
      if plan == nil { plan = try await RestorePlan(of: target, base: base, seconds: nil) }
      if let plan, let found = try await BackedUpTable(source, in: plan) { return found }
      try await didRead()
    }
    let scope = bases.count == all.count ? "\(target.address)" : "history \(plan.base.history)"
    let others = bases.count == all.count ? "" : ", or choose another with --history"
    throw BackupFailure("no backup in \(scope) has a table \(source): check the name\(others)")
  }

  /// Where the plan is not what the operator may expect.
  public func warnings(about plan: RestorePlan, isResumed: Bool = false) -> [String] {
    if isResumed { return ["This has resumed an interrupted restore, with its time and its history."] }
    var warnings: [String] = []
    if seconds == nil, plan.hasLaterGap {
      warnings.append("The write log has a gap after \(timeText(plan.seconds)), so later writes cannot be restored.")
    }
    if seconds == nil, let path = plan.damagedObject {
      warnings.append("\(path) is damaged, so writes after \(timeText(plan.seconds)) cannot be restored.")
    }
    if history == nil, plan.isSuperseded {
      let newer = seconds == nil ? "which has no base backup yet" : "and may have undone these writes"
      warnings.append(
        "\(timeText(plan.seconds)) is in history \(plan.base.history). The cluster has begun a newer one, \(newer).")
    }
    return warnings
  }
}

/// Marks a table's comment with the restore that is filling it.
struct RestoreMark: Equatable {
  private static let words = "\(SchemaScript.unfinished):"

  /// `keyspace.table`, or `cluster`.
  let source: String
  /// The ID of the backup's cluster.
  let cluster: String
  let base: BaseName
  let seconds: Int64
  let undone: Set<RevocationKind>

  init(source: String, target: BackupTarget, plan: RestorePlan, undone: Set<RevocationKind> = []) {
    self.undone = undone
    self.source = source
    cluster = target.cluster
    base = plan.base
    seconds = plan.seconds
  }

  init?(of table: Table?) {
    guard let comment = table?.options.comment, comment.hasPrefix(Self.words) else { return nil }
    let parts = comment.dropFirst(Self.words.count).split(separator: " ").map(String.init)
    guard parts.count >= 4, let base = BaseName(parts[2]), let seconds = Int64(parts[3]) else { return nil }
    source = parts[0]
    cluster = parts[1]
    self.base = base
    self.seconds = seconds
    undone = Set(parts.dropFirst(4).compactMap(RevocationKind.init))
  }

  var comment: String {
    (["\(Self.words) \(source) \(cluster) \(base) \(seconds)"] + undone.map(\.rawValue).sorted()).joined(separator: " ")
  }

  func isResumed(by source: String, from target: BackupTarget, at point: RestorePoint) -> Bool {
    source == self.source && target.cluster == cluster && (point.seconds ?? seconds) == seconds
      && (point.history ?? base.history) == base.history
  }

  /// - Returns: nil if the backup has been pruned since.
  func plan(from target: BackupTarget) async throws -> RestorePlan? {
    guard try await target.bases().contains(base) else { return nil }
    return try await RestorePlan(of: target, base: base, seconds: seconds)
  }
}
