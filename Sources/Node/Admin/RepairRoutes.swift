// The admin routes behind `marquee repair`: starting a repair, and its progress.

import Base
import Metadata
import Repair
import Web
import World

/// Loop-bound.
public struct RepairRoutes {
  public static let start = Operation<RepairRequest, RepairProgress>(
    .post, "/repairs", access: .operations, listener: .admin, name: "startRepair",
    summary: "Starts a repair of all token ranges of a table, a keyspace or the cluster.", command: ["repair"],
    answers: [
      (202, "The repair has started."), (404, "The keyspace or table does not exist."), (409, "The node is drained."),
      (429, "Too many repairs are running."),
    ])
  public static let progress = Operation<NoContent, RepairProgress>(
    .get, "/repairs/{id:uuid}", access: .operations, listener: .admin, name: "repairProgress",
    summary: "Returns the progress or the result of a repair.",
    answers: [(200, "The repair."), (404, "This node does not know the repair; it may have restarted.")])

  private struct Run {
    var id: UUID
    var job: RepairJob
    var isDryRun: Bool
  }

  private unowned let node: Node
  private let runs = JobList<Run>(of: "repair") { $0.job.isDone }

  init(node: Node) { self.node = node }

  var routes: [Route] {
    [
      Self.start.route { _, request in progress(of: try start(request)) },
      Self.progress.route(access: node.readingAccess) { request, _ in
        progress(of: try runs.job(UUID(request.parameters["id"] ?? "")))
      },
    ]
  }

  var work: [WorkItem] {
    runs.all.map { run in
      let failure = run.job.failures.first?.why
      var item = WorkItem(
        .repair, "\(run.id)", .init(isDone: run.job.isDone, hasFailed: failure != nil),
        detail: failure ?? (run.isDryRun ? "dry run" : nil))
      item.setProgress(run.job.rangesDone, of: run.job.ranges)
      return item
    }
  }

  private func start(_ request: RepairRequest) throws(Problem) -> Run {
    let tables = try request.selection.tables(in: node.metadata.snapshot.schema)
    let isDryRun = request.isDryRun
    if node.isShuttingDown { throw .drained }
    let id = node.world.entropy.uuid()
    return try runs.add(id) {
      Run(id: id, job: node.repairs.start(tables: tables, isDryRun: isDryRun), isDryRun: isDryRun)
    }
  }

  private func progress(of run: Run) -> RepairProgress {
    let job = run.job
    let totals = node.repairs.totals(of: job)
    return RepairProgress(
      id: "\(run.id)", isDone: job.isDone, ranges: job.ranges, rangesDone: job.rangesDone,
      rangesRepaired: run.isDryRun ? 0 : job.rangesRepaired, rowsCompared: totals.rowsCompared,
      rowsDiffering: totals.rowsDiffering, rowsSent: totals.rowsSent, bytesSent: Int64(totals.bytesSent),
      failures: job.failures.map { RepairProgress.Failure(table: $0.table, ranges: $0.ranges, why: $0.why) })
  }
}
