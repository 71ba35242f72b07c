// What all backup operations of a node share.

import Archive
import Base
import Crypto
import Data
import Metadata
import Query
import Ring
import Web
import World

/// Loop-bound.
final class BackupContext {
  let host: any ServiceHost
  let world: World
  let settings: BackupSettings
  let tables: StoredTables
  let logs: any WriteLogs
  let stores: BackupStores
  let erasures: ErasureOutbox
  private lazy var holder = TargetLock.Holder(hostID: host.hostID, entropy: world.entropy)

  init(host: any ServiceHost, tables: StoredTables, logs: any WriteLogs, stores: BackupStores) {
    self.host = host
    self.tables = tables
    self.logs = logs
    self.stores = stores
    world = host.world
    settings = host.settings[BackupSettings.self]
    erasures = ErasureOutbox(session: host.availableSession.acting(for: .service("backup")), clock: world.clock)
  }

  var snapshot: ClusterSnapshot { tables.metadata.snapshot }
  var hasServiceTables: Bool { snapshot.schema.keyspaces[ServiceTable.mainKeyspace] != nil }

  /// The same on all nodes, and different in a restored cluster.
  var clusterID: String {
    Hex.encode(hmacSHA256(key: snapshot.cluster.secret.bytes, Array("backup target".utf8)).prefix(8))
  }

  /// How many nodes' write logs together have every write that a quorum has acknowledged.
  var neededLogs: Int {
    let nodes = snapshot.members.count
    let factors = snapshot.schema.keyspaces.values.filter { !$0.tables.isEmpty }.map {
      $0.replication.placement?.factor ?? 1
    }
    return nodes > 1 && factors.allSatisfy { $0 > 1 } ? nodes - 1 : nodes
  }

  func checkLevel() throws(BackupFailure) {
    guard host.featureLevel < .three else { return }
    throw BackupFailure(FeatureLevel.three.refusal(of: "Backup and restore", at: host.featureLevel))
  }

  func open(_ address: TargetAddress, for use: BackupTarget.Use = .reading) async throws -> BackupTarget {
    try await BackupTarget(address, store: stores.open(address), key: stores.key, for: use, world: world)
  }

  func lock(_ kind: TargetLock.Kind, of target: BackupTarget, _ progress: BackupProgress) async throws -> TargetLock {
    try await TargetLock.take(kind, of: target, by: holder) {
      progress.begin("Waiting for a prune, or its lock to expire")
    }
  }

  /// Holds a lock during the body.
  func locking<Value>(
    _ kind: TargetLock.Kind, of target: BackupTarget, _ progress: BackupProgress,
    _ body: (TargetLock) async throws -> Value
  ) async throws -> Value {
    let lock = try await lock(kind, of: target, progress)
    progress.lock = lock
    return try await releasing(progress) { try await body(lock) }
  }

  /// Holds a shared lock if the target takes one. It may be read-only.
  func reading<Value>(
    _ target: BackupTarget, _ progress: BackupProgress, _ body: () async throws -> Value
  ) async throws -> Value {
    progress.lock = try? await lock(.shared, of: target, progress)
    return try await releasing(progress, body)
  }

  /// Releases the progress's lock after the body.
  func releasing<Value>(_ progress: BackupProgress, _ body: () async throws -> Value) async throws -> Value {
    let outcome: Result<Value, any Error>
    do { outcome = .success(try await body()) } catch { outcome = .failure(error) }
    await progress.lock?.release()
    progress.lock = nil
    return try outcome.get()
  }

  /// - Parameter seconds: nil for the newest that can be restored.
  func plan(from target: BackupTarget, at seconds: Int64?) async throws -> RestorePlan {
    let bases = try await target.bases()
    if let base = bases.last(where: { $0.seconds <= seconds ?? .max }),
      let plan = try await RestorePlan(of: target, base: base, seconds: seconds)
    {
      return plan
    }
    guard let seconds, !bases.isEmpty else { throw BackupFailure("\(target.address) has no complete backup") }
    let windows = try await target.windows(of: bases).suffix(5).map {
      $0.count == 1 ? timeText($0.lowerBound) : "\(timeText($0.lowerBound)) to \(timeText($0.upperBound))"
    }
    throw BackupFailure(
      "\(timeText(seconds)) cannot be restored from \(target.address). Choose from: \(windows.joined(separator: ", "))")
  }
}

/// As `--at` takes it.
public func timeText(_ seconds: Int64) -> String {
  CivilTime.timestampText(milliseconds: seconds * 1000, separator: "T").prefix(19) + "Z"
}

/// Words for the operator, who may see what a client may not.
func operatorText(_ error: any Error) -> String {
  if let failure = error as? BackupFailure, failure.isDamage {
    return "\(failure): `marquee backup verify` shows which backups are intact"
  }
  guard let failure = error as? QueryFailure else { return "\(error)" }
  let problem = Problem(failure)
  if problem.name == "unavailable" {
    return "this node reaches too few replicas: check `marquee status`, and run the command again"
  }
  return problem.status == 500 ? failure.message : problem.text
}

extension BackupFailure: ProblemConvertible {
  public var problem: Problem { Problem(409, "backup", "Backup failed", description) }
}
