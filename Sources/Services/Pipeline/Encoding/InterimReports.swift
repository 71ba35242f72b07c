// The report of a job that is still running, from the pieces that its finished tasks have made.

import Base
import Media
import Titles
import Web
import World

struct InterimReport: APIObject, Sendable {
  struct Shot: APIObject, Sendable {
    static let blank = Self()
    var fromMilliseconds: Int64 = 0
    var toMilliseconds: Int64 = 0
    var bitrate: Int?
    var vmaf: Double?

    mutating func list(_ field: inout APIFields) {
      field("from_ms", &fromMilliseconds)
      field("to_ms", &toMilliseconds)
      field("bitrate", &bitrate, "In kbit/s, in the top rendition. Absent until the shot has been encoded once.")
      field("vmaf", &vmaf, "Planned, or else measured on the last trial encode.")
    }
  }

  static let blank = Self()
  var shots: [Shot] = []
  var findings: [QualityReport.Finding] = []

  mutating func list(_ field: inout APIFields) {
    field("shots", &shots, "Empty until the source has been analysed, and once the job has ended.")
    field("remarks", &findings, "The QC findings so far.")
  }
}

extension InterimReport {
  init(_ analysis: Analysis, _ found: Findings) {
    findings = analysis.plan.remarks.map(QualityReport.Finding.init)
    shots = analysis.shots.indices.map { shot in
      let top = analysis.place(shot, ladder: 0, rung: 0)
      let point = found.planned[top] ?? found.takes[top]?.last?.point
      let start = analysis.startSeconds(of: shot)
      return Shot(
        fromMilliseconds: Int64((start * 1000).rounded(.up)),
        toMilliseconds: Int64(((start + analysis.seconds(shot)) * 1000).rounded(.up)),
        bitrate: point.map { Int($0.kbps.rounded()) },
        vmaf: analysis.plan.recipe.profile == .fixed ? nil : point.map { ($0.vmaf * 10).rounded() / 10 })
    }
  }
}

/// Loop-bound.
final class InterimReports {
  /// Each holds a title's analysis in memory.
  private static let maxRequests = 2

  private let world: World
  private let store: JobStore
  private let pieces: Pieces
  private let work: String
  private var requests = 0

  /// - Parameter work: a directory that is emptied when the node starts.
  init(world: World, store: JobStore, pieces: Pieces, work: String) {
    self.world = world
    self.store = store
    self.pieces = pieces
    self.work = work
  }

  var route: Route {
    Route(
      .get, "/api/v1/encodes/{job_id:uuid}/interim-report", access: .content, priority: .browsing,
      operation: "interimReport", summary: "Returns the shots and QC findings that a running job has so far.",
      answers: [
        (200, "The report."), (400, "job_id is not a UUID."), (404, "No such job."),
        (503, "Too many reports at once, or the nodes that have the job's results are down."),
      ], result: .response(InterimReport.self)
    ) { WebResponse(try await self.report(of: $0.parameter("job_id").uuid())) }
  }

  func report(of id: UUID) async throws -> InterimReport {
    guard requests < Self.maxRequests else { throw Problem.busy("Other reports are being read.") }
    requests += 1
    defer { requests -= 1 }
    guard let job = try await store.job(id) else { throw EncodingFailure.noJob }
    guard !job.isOver, job.chunks > 0, job.plan != .outdated else { return InterimReport() }
    let analysis = try await result(of: Stage(.analysis), in: job) { [recipe = job.recipe] reader throws(DecodeError) in
      try Analysis(from: &reader, recipe)
    }
    guard let analysis else { return InterimReport() }
    let isPlanned = job.task(for: Stage(.plan))?.state == .done
    var all = Findings()
    for stage in isPlanned ? [Stage(.plan)] : (0..<job.chunks).map({ Stage(.firstPass, $0) }) {
      all +=
        try await result(of: stage, in: job) { reader throws(DecodeError) in try Findings(from: &reader) }
        ?? Findings()
    }
    return try await world.workers.run { [all] in InterimReport(analysis, all) }
  }

  /// Nil while the task is not done.
  private func result<Value: Sendable>(
    of stage: Stage, in job: JobRecord, _ decode: @escaping @Sendable (inout ByteReader) throws(DecodeError) -> Value
  ) async throws -> Value? {
    guard let task = job.task(for: stage), let piece = task.result else { return nil }
    let scratch = "\(work)/\(world.entropy.uuid())"
    defer { world.disk.remove(scratch) { _ in } }
    try await world.disk.makeDirectories(work)
    do { try await pieces.fetch(piece, of: job.id, from: task.attempt?.worker, through: scratch) } catch is MediaFailure
    {
      throw Problem.busy("No node that has this job's results can be reached.")
    }
    let path = "\(pieces.directory(of: job.id))/\(piece.name)"
    let bytes = try await world.disk.contents(of: path, maxBytes: Pieces.maxReadBytes) ?? []
    return try await world.workers.run { try? bytes.withReader(decode) }
  }
}
