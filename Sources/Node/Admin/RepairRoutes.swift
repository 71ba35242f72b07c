// The admin routes behind `marquee repair`: starting a repair, and its progress.

import Base
import Metadata
import Repair
import Web
import World

/// Loop-bound.
struct RepairRoutes {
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
      Route(
        .post, "/repairs", access: .operations, listener: .admin, operation: "startRepair",
        summary: "Starts a repair of all token ranges of a table, a keyspace or the cluster.",
        body: .request(RepairRequest.self),
        answers: [
          (202, "The repair has started."), (400, "The request is malformed."),
          (404, "The keyspace or table does not exist."),
          (409, "The cluster's feature level is too low, or the node is drained."),
          (429, "Too many repairs are running."),
        ],
        result: .response(RepairProgress.self)
      ) { request in WebResponse(progress(of: try start(RepairRequest(request: request.json))), status: 202) },
      Route(
        .get, "/repairs/{id:uuid}", access: NodeRoutes.reading(at: node.configuration.listen.admin), listener: .admin,
        operation: "repairProgress", summary: "Returns the progress or the result of a repair.",
        answers: [(200, "The repair."), (404, "This node does not know the repair; it may have restarted.")],
        result: .response(RepairProgress.self)
      ) { request in WebResponse(progress(of: try runs.job(UUID(request.parameters["id"] ?? "")))) },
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
    if let refusal = node.repairs.refusal { throw Problem(409, "level", "Repair is not available yet", refusal) }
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
