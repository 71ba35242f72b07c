// The admin routes behind `marquee compact`: starting a compaction, flush or cleanup on this node, and its progress.

import Base
import Data
import Metadata
import Storage
import Web
import World

/// Loop-bound.
public struct CompactionRoutes {
  public static let start = Operation<CompactionRequest, CompactionProgress>(
    .post, "/compactions", access: .operations, listener: .admin, name: "startCompaction",
    summary: "Starts a compaction of a table, a keyspace or all data on this node, or a flush or cleanup.",
    command: ["compact"],
    answers: [
      (202, "The compaction has started."), (404, "The keyspace or table does not exist."),
      (409, "A cleanup cannot run now; see detail."), (429, "Too many compactions are running."),
    ])
  public static let progress = Operation<NoContent, CompactionProgress>(
    .get, "/compactions/{id:uuid}", access: .operations, listener: .admin, name: "compactionProgress",
    summary: "Returns the progress or the result of a compaction.",
    answers: [(200, "The compaction."), (404, "This node does not know the compaction; it may have restarted.")])

  private struct Run {
    var id: UUID
    var request: CompactionRequest
    var job: CompactionJob
    var incarnations: [UInt32]
    var bytesBefore: Int64
  }

  private unowned let node: Node
  private let runs = JobList<Run>(of: "compaction") { $0.job.isDone }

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
      let failure = Self.failure(of: run.job)
      return WorkItem(
        .compaction, "\(run.id)", .init(isDone: run.job.isDone, hasFailed: failure != nil), detail: failure)
    }
  }

  var running: [CompactionStatistics.Job] {
    runs.all.filter { !$0.job.isDone }.map { run in
      CompactionStatistics.Job(
        id: "\(run.id)", kind: run.request.kind, keyspace: run.request.selection.keyspaceName,
        table: run.request.selection.tableName, bytesScanned: Int64(run.job.scannedBytes))
    }
  }

  private func start(_ request: CompactionRequest) throws(Problem) -> Run {
    let schema = node.metadata.snapshot.schema
    let named = try request.selection.tables(in: schema)
    let tables = named ?? (schema.tables + Schema.traces.tables.values.sorted { $0.name < $1.name })
    let incarnations = tables.map(\.incarnation)
    if request.kind == .cleanup, !node.tidy() {
      throw Problem(
        409, "ring-changing", "Cannot clean up now",
        "The ring is changing, or this node is rebuilding. It cleans up automatically afterwards; see marquee status.")
    }
    let id = node.world.entropy.uuid()
    return try runs.add(id) {
      let bytesBefore = bytes(of: incarnations)
      let job =
        switch request.kind {
        case .compaction: node.store.compactor.compact(incarnations: incarnations, includesRecords: named == nil)
        case .flush: node.store.rewriter.flush()
        case .cleanup: node.store.remover.cleanUp()
        }
      return Run(id: id, request: request, job: job, incarnations: incarnations, bytesBefore: bytesBefore)
    }
  }

  /// A table that has been dropped counts as empty.
  private func bytes(of incarnations: [UInt32]) -> Int64 {
    let schema = node.metadata.snapshot.schema
    let existing = incarnations.filter { schema.table(incarnation: $0) != nil }
    return existing.reduce(0) { $0 + Int64(clamping: node.store.usage(incarnation: $1).sizeBytes) }
  }

  private func progress(of run: Run) -> CompactionProgress {
    let job = run.job
    return CompactionProgress(
      id: "\(run.id)", isDone: job.isDone, tables: run.incarnations.count, bytesScanned: Int64(job.scannedBytes),
      bytesBefore: run.bytesBefore, bytesAfter: bytes(of: run.incarnations),
      tombstonesPurged: Int(job.purgedTombstones),
      hasSkipped: job.hasSkipped, failure: Self.failure(of: job))
  }

  private static func failure(of job: CompactionJob) -> String? {
    job.isInterrupted ? "the ring has changed" : job.failure.map(text)
  }

  /// A full disk's description says how much space is needed.
  private static func text(of failure: StorageFailure) -> String {
    if case .diskFull = failure { failure.description } else { failure.reason }
  }
}
