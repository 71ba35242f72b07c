// Writes a plan's rows into new tables. Writing them twice does no harm; a checkpoint on this node's disk only saves
// time when a restore is resumed.

import Archive
import Base
import Codec
import Data
import Web
import World

/// Loop-bound.
struct RowRestore {
  private static let checkpointPath = "restore-checkpoint"
  /// A checkpoint is saved one interval after it was reached, by when the nodes have synced its rows.
  private static let checkpointInterval = Duration.seconds(5)
  private static let chunksInTask = 16
  private static let logObjectsInTask = 256

  let work: SharedWork
  let plan: RestorePlan
  let destinations: RowDestinations
  /// False where the table may have lost rows since an earlier run.
  var isResumable = true

  private var context: BackupContext { work.context }

  /// Differs if a table was dropped and created again.
  private var identity: String {
    let tables = destinations.incarnations.map { "\($0.key) \($0.value)" }.sorted().joined(separator: " ")
    return "\(XXH3.hash(Array("\(context.clusterID) \(plan.base) \(plan.seconds) \(tables)".utf8)))"
  }

  func run() async throws {
    let steps = plan.steps(
      for: destinations.definitions.schema.tables.filter { destinations.incarnations[$0.incarnation] != nil })
    var count = isResumable ? await resumedSteps(of: steps) : 0
    let left = steps.dropFirst(count)
    let batches =
      left.filter { !$0.isLog }.batches(of: Self.chunksInTask) + left.filter(\.isLog).batches(of: Self.logObjectsInTask)
    var finished: Set<Int> = []
    var firstUnfinished = 0
    var reached = (count: count, at: context.world.clock.now)
    work.progress.begin("Writing rows")
    _ = try await work.run(
      batches.map { .writeRows($0, destinations) },
      didFinish: { index in
        finished.insert(index)
        while finished.remove(firstUnfinished) != nil {
          count += batches[firstUnfinished].count
          firstUnfinished += 1
        }
        guard context.world.clock.now - reached.at >= Self.checkpointInterval else { return }
        let synced = reached.count
        reached = (count, context.world.clock.now)
        guard synced > 0 else { return }
        let text = "\(identity) \(synced) \(steps[synced - 1].key)"
        try? await context.world.disk.replace(Self.checkpointPath, with: Array(text.utf8))
      })
  }

  private func resumedSteps(of steps: [RestoreStep]) async -> Int {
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

extension BackupResult {
  mutating func report(_ found: [Erasure]) {
    let accounts = found.filter { $0.kind == .account }
    erasures = Set(accounts.map(\.id)).count
    newestErasureMilliseconds = accounts.map { $0.seconds * 1000 }.max()
  }
}
