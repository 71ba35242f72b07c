// Writes a plan's rows into new tables. Writing them twice does no harm; a checkpoint on this node's disk only saves
// time when a restore is resumed.

import Archive
import Base
import Codec
import Data
import Metadata
import Query
import World

/// Marks a table's comment with the restore that is filling it.
struct RestoreMark: Equatable {
  private static let words = "Unfinished restore:"

  /// `keyspace.table`, or `cluster`.
  let source: String
  /// The ID of the backup's cluster.
  let cluster: String
  let base: BaseName
  let seconds: Int64

  init(source: String, target: BackupTarget, plan: RestorePlan) {
    self.source = source
    cluster = target.cluster
    base = plan.base
    seconds = plan.seconds
  }

  init?(of table: Table?) {
    guard let comment = table?.options.comment, comment.hasPrefix(Self.words) else { return nil }
    let parts = comment.dropFirst(Self.words.count).split(separator: " ").map(String.init)
    guard parts.count == 4, let base = BaseName(parts[2]), let seconds = Int64(parts[3]) else { return nil }
    source = parts[0]
    cluster = parts[1]
    self.base = base
    self.seconds = seconds
  }

  var comment: String { "\(Self.words) \(source) \(cluster) \(base) \(seconds)" }

  /// - Parameter seconds: nil if the operator has named no time.
  func isResumed(by source: String, from target: BackupTarget, at seconds: Int64?) -> Bool {
    source == self.source && target.cluster == cluster && (seconds ?? self.seconds) == self.seconds
  }

  /// - Returns: nil if the backup has been pruned since.
  func plan(from target: BackupTarget) async throws -> RestorePlan? {
    guard try await target.bases().contains(base) else { return nil }
    return try await RestorePlan(of: target, base: base, seconds: seconds)
  }
}

/// Loop-bound.
struct RowRestore {
  struct Destination {
    let copy: TableCopy
    let table: Table
  }

  private static let checkpointPath = "restore-checkpoint"
  /// A checkpoint is saved one interval after it was reached, by when the nodes have synced its rows.
  private static let checkpointInterval = Duration.seconds(5)

  let context: BackupContext
  let progress: BackupProgress
  let plan: RestorePlan
  let destinations: [Destination]
  /// Partitions that are left out.
  var isOmitted: (PartitionKey) -> Bool = { _ in false }

  /// Differs if a table was dropped and created again.
  private var identity: String {
    let tables = destinations.map { "\($0.copy.source.incarnation) \($0.table.incarnation)" }.joined(separator: " ")
    return "\(XXH3.hash(Array("\(context.clusterID) \(plan.base) \(plan.seconds) \(tables)".utf8)))"
  }

  func run() async throws {
    let byIncarnation = Dictionary(uniqueKeysWithValues: destinations.map { ($0.copy.source.incarnation, $0) })
    let sources = byIncarnation.mapValues(\.copy.source)
    let steps = plan.steps(for: destinations.map(\.copy.source))
    let first = await resumedSteps(of: steps)
    let read = { (index: Int) in context.world.spawner.begin { try await plan.read(steps[index], of: sources) } }
    var reading = first < steps.count ? read(first) : nil
    var reached = (steps: first, at: context.world.clock.now)
    progress.begin("Writing rows")
    for index in first..<steps.count {
      progress.advance(to: index, of: steps.count)
      let found = try await reading?.result().get() ?? []
      reading = index + 1 < steps.count ? read(index + 1) : nil
      for (source, partitions) in found {
        if let destination = byIncarnation[source.incarnation] { try await write(partitions, to: destination) }
      }
      try await progress.count(bytes: 0)
      guard context.world.clock.now - reached.at >= Self.checkpointInterval else { continue }
      if reached.steps > 0 {
        let text = "\(identity) \(reached.steps) \(steps[reached.steps - 1].key)"
        try? await context.world.disk.replace(Self.checkpointPath, with: Array(text.utf8))
      }
      reached = (index + 1, context.world.clock.now)
    }
  }

  private func write(_ partitions: [Partition], to destination: Destination) async throws {
    let rows = try partitions.filter { !isOmitted($0.key) }.compactMap(destination.copy.translate)
    try await context.tables.write(rows, to: destination.table)
    try await progress.count(bytes: rows.reduce(0) { $0 + $1.byteCount })
  }

  private func resumedSteps(of steps: [RestorePlan.Step]) async -> Int {
    guard let file = try? await context.world.disk.open(Self.checkpointPath, .read) else { return 0 }
    defer { file.close() }
    let parts = String(decoding: (try? await file.read(at: 0, count: 1024)) ?? [], as: UTF8.self).split(separator: " ")
    guard parts.count == 3, parts[0] == identity, let count = Int(parts[1]), count > 0, count <= steps.count,
      steps[count - 1].key == parts[2]
    else { return 0 }
    context.host.log.info("resuming a restore", ["done": "\(count)", "steps": "\(steps.count)"])
    return count
  }
}

extension BackupContext {
  /// A table that this node has just created.
  func table(_ keyspace: String, _ name: String) throws(BackupFailure) -> Table {
    guard let table = snapshot.schema.table(keyspace, name) else {
      throw BackupFailure("\(keyspace).\(name) was dropped during the restore: run the command again")
    }
    return table
  }

  /// Does nothing if it has been done before.
  func ensure(_ change: SchemaChange) async throws(QueryFailure) {
    var change = change
    change.isConditional = true
    try await tables.change(change)
  }

  /// - Parameter keyspaces: by their new names.
  /// - Returns: notes on their replication.
  func create(keyspaces: [String: Keyspace]) async throws(QueryFailure) -> [String] {
    var notes: [String] = []
    for (name, keyspace) in keyspaces.sorted(by: { $0.key < $1.key }) {
      if let note = try await create(keyspace: name, like: keyspace) { notes.append(note) }
    }
    let nodes = snapshot.members.count
    let short = keyspaces.keys.filter { snapshot.schema.keyspaces[$0]?.replication.placement?.factor ?? 1 > nodes }
    guard !short.isEmpty else { return notes }
    return notes + [
      "These keyspaces have more replicas than the cluster has nodes, so a quorum may be out of reach:"
        + " \(short.sorted().joined(separator: ", ")). Add nodes, or lower their replication with ALTER KEYSPACE."
    ]
  }

  /// Gives this cluster's new datacenters the replicas of those that it lacks.
  /// - Returns: a note if the replication differs from the source's.
  private func create(keyspace name: String, like source: Keyspace) async throws(QueryFailure) -> String? {
    var replication = source.replication
    let datacenters = Set(snapshot.members.map(\.datacenter))
    let absent = replication.factors.filter { !datacenters.contains($0.key) }
    if replication.strategy == .networkTopology, let factor = absent.values.max() {
      replication.factors = Dictionary(
        uniqueKeysWithValues: datacenters.map { ($0, replication.factors[$0] ?? factor) })
    }
    try await ensure(SchemaChange(keyspace: name, .createKeyspace(replication, durableWrites: source.durableWrites)))
    guard replication != source.replication else { return nil }
    let factors = replication.factors.sorted { $0.key < $1.key }.map { "\($0.value) in \($0.key)" }
    return "This cluster has other datacenters. Replicas of keyspace \(name): \(factors.joined(separator: ", "))."
  }
}

extension RestorePlan {
  /// For a plan of the newest second.
  var gapWarnings: [String] {
    hasLaterGap ? ["The write log has a gap after \(timeText(seconds)), so later writes cannot be restored."] : []
  }
}

extension BackupResult {
  mutating func report(_ found: [Erasure]) {
    let accounts = found.filter { $0.kind == .account }
    erasures = Set(accounts.map(\.id)).count
    newestErasureMilliseconds = accounts.map { $0.seconds * 1000 }.max()
  }
}
