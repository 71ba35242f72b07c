// The admin routes behind `marquee snapshot`. The node that is asked passes a request on to every member.

import Base
import Data
import Metadata
import Peers
import Restoring
import Ring
import Web
import World

/// Loop-bound.
public struct SnapshotRoutes {
  public static let take = Operation<SnapshotRequest, SnapshotList>(
    .post, "/snapshots", access: .operations, listener: .admin, name: "takeSnapshot",
    summary: "Takes a snapshot on every node, or on this one.", command: ["snapshot", "take"],
    answers: [
      (201, "At least one node has taken it."), (404, "A keyspace or table does not exist."),
      (409, "The name is taken, or there are too many snapshots."), noNode,
    ])
  public static let list = Operation<NoContent, SnapshotList>(
    .get, "/snapshots", access: .operations, listener: .admin, name: "snapshots",
    summary: "Lists the snapshots of every node, or of this one.", command: ["snapshot", "list"], query: [localField],
    answers: [(200, "The snapshots."), noNode])
  public static let clearAll = Operation<NoContent, SnapshotList>(
    .delete, "/snapshots", access: .operations, listener: .admin, name: "clearSnapshots",
    summary: "Removes all snapshots from every node, or from this one.", command: ["snapshot", "clear"],
    query: [localField], answers: [(200, "The snapshots that were removed."), noNode])
  public static let clear = Operation<NoContent, SnapshotList>(
    .delete, "/snapshots/{name}", access: .operations, listener: .admin, name: "clearSnapshot",
    summary: "Removes a snapshot from every node, or from this one.", query: [localField],
    answers: [(200, "The snapshots that were removed."), (404, "No node has the snapshot."), noNode])
  public static let restore = Operation<SnapshotRestoreRequest, SnapshotRestoreProgress>(
    .post, "/snapshot-restores", access: .operations, listener: .admin, name: "startSnapshotRestore",
    summary: "Starts to copy a table from the nodes' snapshots into a new table, or into the table itself.",
    answers: [
      (202, "The restore has started."), (404, "The snapshot, its table or the new keyspace does not exist."),
      (409, "The new table exists or cannot hold the rows, or some ranges are in no reachable snapshot."),
      (429, "Too many restores are running."),
    ])
  public static let restoreProgress = Operation<NoContent, SnapshotRestoreProgress>(
    .get, "/snapshot-restores/{id:uuid}", access: .operations, listener: .admin, name: "snapshotRestoreProgress",
    summary: "Returns the progress or the result of a restore from a snapshot.",
    answers: [(200, "The restore."), (404, "This node does not know the restore; it may have restarted.")])

  private static let localField = RouteField("local", .boolean, isRequired: false, SnapshotRequest.localNote)
  private static let noNode = (status: 503, meaning: "No node could do it.")

  private unowned let node: Node
  private let services: [any Service]
  private let restores = JobList<SnapshotRestore>(of: "restore") { $0.progress.isDone }

  init(node: Node, services: [any Service]) {
    self.node = node
    self.services = services
  }

  var routes: [Route] {
    [
      Self.take.route { try await take($1) },
      Self.list.route(access: node.readingAccess) { request, _ in
        try await manage(.list, isLocal: Self.isLocal(request))
      },
      Self.clearAll.route { request, _ in try await manage(.clear(name: nil), isLocal: Self.isLocal(request)) },
      Self.clear.route { request, _ in
        let name = request.parameters["name"] ?? ""
        // Between nodes, an empty name means all snapshots.
        guard !name.isEmpty else { throw Problem.unknownSnapshot(name) }
        let removed = try await manage(.clear(name: name), isLocal: Self.isLocal(request))
        guard !removed.snapshots.isEmpty || !removed.failures.isEmpty else { throw Problem.unknownSnapshot(name) }
        return removed
      },
      Self.restore.route { try await restore($1) },
      Self.restoreProgress.route(access: node.readingAccess) { request, _ in
        try restores.job(UUID(request.parameters["id"] ?? "")).progress
      },
    ]
  }

  private static func isLocal(_ request: WebRequest) throws(Problem) -> Bool {
    try request.query.optional("local")?.boolean() ?? false
  }

  private func take(_ request: SnapshotRequest) async throws(Problem) -> SnapshotList {
    var request = request
    let name = request.name ?? "\(node.world.clock.wallMicroseconds / 1_000)"
    request.name = name
    _ = try TableSelection.tables(of: request.tables, in: node.metadata.snapshot.schema)
    try node.snapshots.checkRoom(for: name)
    return try await manage(.take(request), isLocal: request.isLocal)
  }

  private func manage(_ command: SnapshotCommand, isLocal: Bool) async throws(Problem) -> SnapshotList {
    let answers = await node.snapshotCalls.manage(command, isLocal: isLocal)
    var list = SnapshotList()
    for answer in answers {
      switch answer.result {
      case .success(let outcome):
        list.snapshots += outcome.list.snapshots
        list.exclusiveBytes += outcome.list.exclusiveBytes
      case .failure(let failure):
        list.failures.append(SnapshotList.Failure(node: answer.member.address, why: failure.snapshotText))
      }
    }
    guard list.failures.count < answers.count else {
      let reasons = list.failures.map { "\($0.node): \($0.why)" }.joined(separator: "; ")
      throw Problem(503, "snapshot-failed", "No node could do it", "\(reasons). Fix that, and try again.")
    }
    return list
  }

  private func restore(_ request: SnapshotRestoreRequest) async throws(Problem) -> SnapshotRestoreProgress {
    let plan = try await SnapshotRestorePlan(request, calls: node.snapshotCalls)
    try plan.check(in: node.metadata.snapshot.schema, personal: node.snapshots.personal)
    let restorer = TableRestorer(
      to: plan.destination,
      personal: node.snapshots.personal.original(keyspace: plan.keyspace, name: plan.table), tables: node.storedTables,
      entropy: node.world.entropy)
    let merge: SnapshotRestorePlan.Merge?
    do throws(RestoreRefusal) {
      merge = try plan.merge(in: node.metadata.snapshot.schema, nowSeconds: node.world.clock.wallSeconds)
      if merge == nil { try restorer.check(plan.source) }
    } catch { throw error.problem }
    let erased = ErasedRows(
      of: plan.original.table, personal: node.snapshots.personal, services: services, stored: node.storedTables)
    let id = node.world.entropy.uuid()
    let restore = try restores.add(id) {
      SnapshotRestore(
        id: id, plan, erased: erased, calls: node.snapshotCalls, stored: node.storedTables,
        world: node.world)
    }
    node.world.spawner.spawn {
      if let merge { await restore.run(merge) } else { await restore.run(with: restorer) }
    }
    return restore.progress
  }
}
