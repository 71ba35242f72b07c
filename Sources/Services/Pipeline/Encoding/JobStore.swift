// The encoding service's rows, in CQL through the session (tables: JobStore+Tables.swift).
//
// Query first: a job with its tasks is one partition (encode_jobs); a shard of open jobs is one partition
// (open_encode_jobs), so is what a worker was given (encode_assignments), and so are all workers (encode_workers). A
// published title is one row (encodes): writing it is what publishes.
//
// An old row read may cost an attempt too many, which does no harm: so an available session does. All replicas are
// asked where a job would else be lost: it may have been accepted by one alone.

import Base
import Media
import Sessions
import Titles
import Web
import World

extension Publication: PublishedEncode {}
extension TaskState: RowValue {}
extension MediaFailure.Code: RowValue {}

/// An encode, and where its files are.
struct PlacedTitle: Sendable {
  var videoID: String
  /// The files that name the others.
  var roots: [PublishedFile]
  /// Host ids.
  var holders: [String]
  /// When that was written, in microseconds since the Unix epoch.
  var heldAt: Int64
  var publishedAtMilliseconds: Int64?
  /// Where it waits for an editor, and for how many seconds more.
  var waiting: (publication: Publication, seconds: Int)?
}

/// Loop-bound.
final class JobStore {
  /// Partitions that the open jobs are spread over.
  static let shards = 4
  /// One more, where those with a priority are listed besides: they need not wait for their page's turn.
  static let urgentShard = shards
  /// Open jobs a page.
  static let pageJobs = 64
  /// Published titles a page.
  private static let pageTitles = 100
  /// Notes of a worker that are read; it works them off in their order.
  private static let maxAssignments = 64
  static let pool = "default"

  private let session: AvailableSession
  private let exactSession: Session
  private let clock: any Clock
  private let reader: JobReader
  private let assignmentTrimmer: QueueTrimmer
  private let jobTrimmer: QueueTrimmer
  /// Runs between publishing a title and ending its task, so a node that dies there leaves it to the next attempt.
  private let afterPublishing: (Publication) async throws(QueryFailure) -> Void

  init(session: Session, clock: any Clock, afterPublishing: @escaping (Publication) async throws(QueryFailure) -> Void)
  {
    self.afterPublishing = afterPublishing
    self.session = AvailableSession(session: session, clock: clock)
    exactSession = session
    self.clock = clock
    reader = JobReader(clock: clock)
    // A running attempt needs no row, and one that has not begun within seconds is assigned again.
    assignmentTrimmer = QueueTrimmer(
      table: "marquee.encode_assignments", partition: "worker = ?", order: .expendable, session: self.session)
    jobTrimmer = QueueTrimmer(
      table: "marquee.open_encode_jobs", partition: "shard = ?", order: .timeUUID("job_id"), session: self.session)
  }

  /// Since the Unix epoch.
  var nowMilliseconds: Int64 { clock.wallMicroseconds / 1000 }

  /// The shard that a job is listed in. A time UUID's fast bits are in the middle of its upper half.
  static func shard(of job: UUID) -> Int { Int((job.high >> 34 ^ job.high ^ job.low) % UInt64(shards)) }

  /// The serialized partition key of a shard, an INT.
  static func partitionKey(ofShard shard: Int) -> [UInt8] { [0, 0, 0, UInt8(truncatingIfNeeded: shard)] }

  /// - Parameter isExact: whether all replicas are asked, and must answer.
  private func read(_ text: String, _ values: [CQLValue], isExact: Bool) async throws(QueryFailure) -> Rows {
    guard isExact else { return try await session.execute(text, values) }
    return try await exactSession.execute(text, values, consistency: .all)
  }

  // MARK: jobs

  /// Writes a new job, lists it as open, and only then for clients: one that they find will be worked on.
  func insert(_ job: JobRecord) async throws(QueryFailure) {
    for task in job.tasks {
      try await insert(
        "INSERT INTO marquee.encode_jobs (job_id, video_id, title, upload_id, upload_node, created_at, task, state,"
          + " source_key, recipe, priority, source_path, source_version, source_bytes)"
          + " VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?)",
        [
          .uuid(job.id), .text(job.videoID), .text(job.title), .uuid(job.uploadID), .text(job.uploadNode),
          .timestamp(job.createdAt), .int(task.id.number), .text(task.state.rawValue), .text(job.source?.key),
          .text(job.recipe.json.text), .int(job.priority), .text(job.source?.path), .text(job.source?.version),
          .int(job.sourceBytes),
        ], at: job.createdAt)
    }
    // Dated now, since a trim could hide an older row. A job that is already over is simply closed again.
    try await reopen(job)
    try await insert(
      "INSERT INTO marquee.encode_jobs_by_period (period, job_id) VALUES (?, ?)",
      [.int(Self.period(of: job.createdAt)), .uuid(job.id)], at: job.createdAt)
  }

  private static let listJob = "INSERT INTO marquee.open_encode_jobs (shard, job_id) VALUES (?, ?)"

  /// One that is made again undoes nothing that has come of it since.
  private func insert(_ text: String, _ values: [CQLValue], at milliseconds: Int64) async throws(QueryFailure) {
    _ = try await session.execute([SimpleStatement(text, values)], timestampMicroseconds: milliseconds * 1000)
  }

  /// The partition that lists a job. The argument is in milliseconds since the Unix epoch.
  private static func period(of milliseconds: Int64) -> Int { Int(milliseconds / (365 * 86_400_000)) }

  /// The newest jobs, at most `pageJobs`, open or not, of this period and the two before.
  /// - Parameter last: of the page before; nil for the first.
  func newestJobs(before last: UUID?) async throws(QueryFailure) -> [JobRecord] {
    var ids: [UUID] = []
    let now = Self.period(of: nowMilliseconds)
    for period in [now, now - 1, now - 2] where ids.count < Self.pageJobs {
      let condition = last == nil ? "" : " AND job_id < ?"
      let rows = try await session.execute(
        "SELECT job_id FROM marquee.encode_jobs_by_period WHERE period = ?\(condition)"
          + " LIMIT \(Self.pageJobs - ids.count)", [.int(period)] + (last.map { [.uuid($0)] } ?? []))
      for row in rows { ids.append(try row.required("job_id")) }
    }
    guard !ids.isEmpty else { return [] }
    var jobs: [JobRecord] = []
    for (id, rows) in zip(ids, try await session.execute(ids.map { Self.page(of: $0) })) {
      if let job = try await reader.job(id, firstPage: rows, execute: readAvailable) { jobs.append(job) }
    }
    return jobs
  }

  /// Some of a job's rows, for `JobReader`.
  static func page(of job: UUID, from task: Int = 0) -> SimpleStatement {
    SimpleStatement(
      "SELECT * FROM marquee.encode_jobs WHERE job_id = ? AND task >= ? LIMIT \(JobReader.pageRows)",
      [.uuid(job), .int(task)])
  }

  private func readAvailable(_ statement: SimpleStatement) async throws(QueryFailure) -> Rows {
    try await session.execute(statement.text, statement.values)
  }

  /// A job; nil if there is none, or only a part of it has reached the replicas that answered.
  func job(_ id: UUID) async throws(QueryFailure) -> JobRecord? {
    if let job = try await reader.job(id, execute: readAvailable) { return job }
    return try? await reader.job(id) { statement throws(QueryFailure) in
      try await exactSession.execute(statement.text, statement.values, consistency: .all)
    }
  }

  /// Whether its task's own row shows that an attempt is still wanted. If not, only the whole job can tell.
  func confirms(_ assignment: Assignment) async throws(QueryFailure) -> Bool {
    let rows = try await session.execute(
      "SELECT attempt_id, outcome, given_up FROM marquee.encode_jobs WHERE job_id = ? AND task = ?",
      [.uuid(assignment.task.job), .int(assignment.task.number)])
    guard let row = rows.first else { return false }
    let attempt: UUID? = try row.optional("attempt_id")
    let ends: [String?] = [try row.optional("outcome"), try row.optional("given_up")]
    return attempt == assignment.attemptID && ends == [nil, nil]
  }

  /// A page of a shard's open jobs, the oldest first: their ids are time UUIDs.
  /// - Parameters:
  ///   - last: of the page before; nil for the first.
  ///   - isExact: whether all replicas are asked, and must answer.
  func openJobs(shard: Int, after last: UUID?, isExact: Bool = false) async throws(QueryFailure) -> [UUID] {
    let text = "SELECT job_id FROM marquee.open_encode_jobs WHERE shard = ? AND job_id > ? LIMIT \(Self.pageJobs)"
    let values: [CQLValue] = [.int(shard), .uuid(last ?? UUID(high: 0, low: 0))]
    let rows = try await read(text, values, isExact: isExact)
    return try rows.map { row throws(QueryFailure) in try row.required("job_id") }
  }

  /// All that need their clips still; nil where one is listed that cannot be read whole.
  /// - Parameter isExact: a job may be listed by one replica alone: so none may be missing.
  func allOpenJobs(isExact: Bool) async throws(QueryFailure) -> [JobRecord]? {
    var jobs: [JobRecord] = []
    for shard in 0..<Self.shards {
      var last: UUID?
      repeat {
        let page = try await openJobs(shard: shard, after: last, isExact: isExact)
        for id in page {
          guard let job = try await job(id) else { return nil }
          if !job.isOver { jobs.append(job) }
        }
        last = page.count == Self.pageJobs ? page.last : nil
      } while last != nil
    }
    return jobs
  }

  /// A job's clip stands on another node now.
  func move(_ job: JobRecord, to hostID: String) async throws(QueryFailure) {
    _ = try await session.execute(
      "UPDATE marquee.encode_jobs SET upload_node = ? WHERE job_id = ?", [.text(hostID), .uuid(job.id)])
  }

  func close(_ job: UUID) async throws(QueryFailure) {
    _ = try await session.execute(
      "DELETE FROM marquee.open_encode_jobs WHERE shard IN (?, ?) AND job_id = ?",
      [.int(Self.shard(of: job)), .int(Self.urgentShard), .uuid(job)])
    for shard in [Self.shard(of: job), Self.urgentShard] { await jobTrimmer.noteRemovals(from: [.int(shard)]) }
  }

  /// The jobs of dubs that are meant for the encode of this job.
  func dubs(waitingFor job: JobRecord) async throws(QueryFailure) -> [JobRecord] {
    let open = try await allOpenJobs(isExact: false) ?? []
    return open.filter { $0.videoID == job.videoID && $0.recipe.dub != nil && $0.createdAt > job.createdAt }
  }

  func steer(_ job: UUID, isPaused: Bool) async throws(QueryFailure) {
    try await set("paused", of: job, to: .boolean(isPaused))
  }

  func steer(_ job: UUID, priority: Int) async throws(QueryFailure) {
    try await set("priority", of: job, to: .int(priority))
    if priority > 0 { _ = try await session.execute(Self.listJob, [.int(Self.urgentShard), .uuid(job)]) }
  }

  func giveUp(_ job: UUID, as state: TaskState) async throws(QueryFailure) {
    try await set("given_up", of: job, to: .text(state.rawValue))
  }

  private func set(_ column: String, of job: UUID, to value: CQLValue) async throws(QueryFailure) {
    _ = try await session.execute("UPDATE marquee.encode_jobs SET \(column) = ? WHERE job_id = ?", [value, .uuid(job)])
  }

  // MARK: tasks

  /// Sets columns of a task's row, and when it was heard of.
  private func update(_ task: TaskID, _ columns: String, _ values: [CQLValue]) async throws(QueryFailure) {
    _ = try await session.execute(
      "UPDATE marquee.encode_jobs SET \(columns), heard_at = ? WHERE job_id = ? AND task = ?",
      values + [.timestamp(nowMilliseconds), .uuid(task.job), .int(task.number)])
  }

  /// Names a worker: the task's row first, then the worker's note.
  func assign(_ task: TaskID, _ attempt: AttemptRecord) async throws(QueryFailure) {
    try await update(
      task, "state = ?, progress_percent = 0, attempt = ?, attempt_id = ?, worker = ?",
      [.text(TaskState.assigned.rawValue), .int(attempt.number), .uuid(attempt.id), .text(attempt.worker)])
    _ = try await session.execute(
      "INSERT INTO marquee.encode_assignments (worker, job_id, task, attempt_id) VALUES (?, ?, ?, ?)",
      [.text(attempt.worker), .uuid(task.job), .int(task.number), .uuid(attempt.id)])
  }

  func assignments(of worker: String) async throws(QueryFailure) -> [Assignment] {
    let rows = try await session.execute(
      "SELECT job_id, task, attempt_id FROM marquee.encode_assignments WHERE worker = ? LIMIT \(Self.maxAssignments)",
      [.text(worker)])
    return try rows.map { row throws(QueryFailure) in
      Assignment(
        task: TaskID(job: try row.required("job_id"), number: try row.required("task")),
        attemptID: try row.required("attempt_id"))
    }
  }

  func withdraw(_ task: TaskID, worker: String) async throws(QueryFailure) {
    _ = try await session.execute(
      "DELETE FROM marquee.encode_assignments WHERE worker = ? AND job_id = ? AND task = ?",
      [.text(worker), .uuid(task.job), .int(task.number)])
    await assignmentTrimmer.noteRemovals(from: [.text(worker)])
  }

  /// Says how far an attempt is, and that it lives.
  /// - Parameter pace: of the analysis: the title's frames, and when the attempt began.
  func progress(
    _ task: TaskID, state: TaskState, percent: Int, pace: (frames: Int, beganAt: Int64)? = nil
  ) async throws(QueryFailure) {
    try await update(
      task, "state = ?, progress_percent = ?" + (pace == nil ? "" : ", frames = ?, began_at = ?"),
      [.text(state.rawValue), .int(percent)] + (pace.map { [.int($0.frames), .timestamp($0.beganAt)] } ?? []))
  }

  /// A task has made its piece. The attempt's number is the fence of its lease, and the write's timestamp: what a
  /// worker writes whose task was given to another does not replace that one's, however late it comes.
  func finish(_ task: TaskID, attempt: Int, with result: TaskResult, plan: JobPlan = .current)
    async throws(QueryFailure)
  {
    func done(_ number: Int, piece: String, chunks: Int = 0, next: NextTasks? = nil) -> SimpleStatement {
      let values: [CQLValue] = [.text(TaskState.done.rawValue), .text(piece), .int(chunks)]
      return SimpleStatement(
        "UPDATE marquee.encode_jobs SET outcome = ?, result = ?, chunks = ?\(next == nil ? "" : ", next_tasks = ?")"
          + " WHERE job_id = ? AND task = ?",
        values + (next.map { [.text($0.text)] } ?? []) + [.uuid(task.job), .int(number)])
    }
    let rank = plan.baseRank + Self.doneRank
    _ = try await session.execute(result.spared.map { done($0, piece: "") }, timestampMicroseconds: rank)
    let own = done(task.number, piece: result.piece.name, chunks: result.chunks, next: result.next)
    _ = try await session.execute([own], timestampMicroseconds: rank + Int64(attempt))
  }

  /// - Parameter beganAt: in milliseconds since the Unix epoch.
  func record(cpuSeconds: Double, beganAt: Int64, of task: TaskID) async throws(QueryFailure) {
    try await update(task, "cpu_ms = ?, began_at = ?", [.bigint(Int64(cpuSeconds * 1000)), .timestamp(beganAt)])
  }

  /// Above those of `failed` and `held`.
  private static let doneRank: Int64 = 3

  /// The attempt failed in a way that another may not, or nobody can work on it now: the task is free again.
  func release(_ task: TaskID, _ failure: MediaFailure) async throws(QueryFailure) {
    try await update(
      task, "state = ?, progress_percent = 0, failure = ?, failure_details = ?",
      [.text(TaskState.queued.rawValue), .text(failure.code.rawValue), .text(failure.details)])
  }

  /// Gives the task up, unless it is published, here or where this node has not heard of: an attempt may find the clip
  /// gone just because another has published. So this outcome is older than any other, whenever it is written.
  func fail(_ task: TaskID, _ failure: MediaFailure) async throws(QueryFailure) {
    try await update(
      task, "state = ?, failure = ?, failure_details = ?",
      [.text(TaskState.failed.rawValue), .text(failure.code.rawValue), .text(failure.details)])
    try await end(task, as: .failed, rank: 1)
    try await giveUp(task.job, as: .failed)
  }

  /// Gives a failed job's unfinished tasks their attempts back. A task that fails again has only its state to say so,
  /// because its outcome stays deleted at that rank.
  func retry(_ job: JobRecord) async throws(QueryFailure) {
    for task in job.tasks where task.state != .done && (task.attempt != nil || task.failure != nil) {
      try await update(
        task.id, "state = ?, progress_percent = 0, attempt_id = null, failure = null, failure_details = null",
        [.text(TaskState.queued.rawValue)])
      let outcome = SimpleStatement(
        "DELETE outcome FROM marquee.encode_jobs WHERE job_id = ? AND task = ?", [.uuid(job.id), .int(task.id.number)])
      _ = try await session.execute([outcome], timestampMicroseconds: 1)
    }
    try await set("given_up", of: job.id, to: .text(nil))
    try await reopen(job)
  }

  /// Lists a job as open again.
  func reopen(_ job: JobRecord) async throws(QueryFailure) {
    for shard in job.shards { _ = try await session.execute(Self.listJob, [.int(shard), .uuid(job.id)]) }
  }

  /// Keeps an encode for an editor. Older than "done", as "failed" is: no second attempt undoes an overruling.
  func hold(_ title: Publication, _ task: TaskID, plan: JobPlan = .current) async throws(QueryFailure) {
    _ = try await session.execute(
      "INSERT INTO marquee.held_encodes (job_id, publication) VALUES (?, ?)", [.uuid(task.job), .text(title.json.text)])
    let statement = SimpleStatement(
      "UPDATE marquee.encode_jobs SET quality = ? WHERE job_id = ? AND task = ?",
      [.text(title.quality.text), .uuid(task.job), .int(task.number)])
    _ = try await session.execute([statement], timestampMicroseconds: plan.baseRank + 2)
    try await end(task, as: .held, rank: plan.baseRank + 2)
  }

  /// What a job that is held would publish.
  func held(by job: JobRecord) async throws -> Publication? {
    try await session.execute("SELECT job_id, publication FROM marquee.held_encodes WHERE job_id = ?", [.uuid(job.id)])
      .first.flatMap { try Publication($0) }
  }

  /// How a title is encrypted as it is published now.
  func protection(of videoID: String) async throws(QueryFailure) -> Recipe.Protection? {
    let variants = try await session.read(EncodeTable.read(.origin, of: videoID))?.variants
    return variants?.first?["protection"]?.string.flatMap(Recipe.Protection.init)
  }

  /// The title's published encode: whether it is a quick one, and when its job was made, in Unix milliseconds.
  func published(_ videoID: String) async throws(QueryFailure) -> (isQuick: Bool, createdAt: Int64)? {
    guard let encode = try await session.read(EncodeTable.read(.origin, of: videoID)) else { return nil }
    let createdAt = try encode.jobID.flatMap { TimeUUIDs.milliseconds(of: $0) }
    return (try encode.profile == Publication.quickProfile, createdAt ?? .min)
  }

  /// Whether the title's published encode is to stay. A full encode beats a quick one; among equals the later job wins.
  func isOutdated(_ job: JobRecord) async throws(QueryFailure) -> Bool {
    guard let other = try await published(job.videoID) else { return false }
    return other.isQuick == job.recipe.isQuick ? other.createdAt > job.createdAt : job.recipe.isQuick
  }

  private func end(_ task: TaskID, as state: TaskState, rank: Int64) async throws(QueryFailure) {
    let outcome = SimpleStatement(
      "UPDATE marquee.encode_jobs SET outcome = ? WHERE job_id = ? AND task = ?",
      [.text(state.rawValue), .uuid(task.job), .int(task.number)])
    _ = try await session.execute([outcome], timestampMicroseconds: rank)
  }

  /// Replaces the tasks of a job that ended before the cutoff by their summary, in one atomic write. It runs in a
  /// background job, so the read throws without a quorum.
  func removeTasks(of id: UUID, endedBefore cutoff: Int64) async throws(QueryFailure) {
    guard (TimeUUIDs.milliseconds(of: id) ?? 0) < cutoff, let job = try await job(id), job.isOver,
      job.tasks.count > 1, job.lastHeardAt < cutoff
    else { return }
    let task = job.summary
    _ = try await session.execute(
      """
      BEGIN UNLOGGED BATCH DELETE FROM marquee.encode_jobs WHERE job_id = ? AND task > 0;
      UPDATE marquee.encode_jobs SET chunks = 0, next_tasks = null, result = null, outcome = ?, progress_percent = ?,
      frames = ?, failure = ?, failure_details = ?, quality = ?, attempt = ?, attempt_id = ?, worker = ?, heard_at = ?
      WHERE job_id = ? AND task = 0; APPLY BATCH
      """,
      [
        .uuid(id), .text(task.state.rawValue), .int(task.progressPercent), .int(task.frames.map { Int64($0) }),
        .text(task.failure?.code.rawValue), .text(task.failure?.details), .text(task.quality),
        .int(task.attempt?.number ?? 0), .uuid(task.attempt?.id), .text(task.attempt?.worker),
        .timestamp(job.lastHeardAt), .uuid(id),
      ])
  }

  // MARK: workers

  func register(_ worker: WorkerRecord, forSeconds seconds: Int) async throws(QueryFailure) {
    _ = try await session.execute(
      "INSERT INTO marquee.encode_workers (pool, worker, slots, running) VALUES (?, ?, ?, ?) USING TTL ?",
      [.text(Self.pool), .text(worker.id), .int(worker.slots), .int(worker.running), .int(seconds)])
  }

  func unregister(worker: String) async throws(QueryFailure) {
    _ = try await session.execute(
      "DELETE FROM marquee.encode_workers WHERE pool = ? AND worker = ?", [.text(Self.pool), .text(worker)])
  }

  /// In the order of their IDs.
  func workers(after id: String = "", limit: Int = Int(Int32.max)) async throws(QueryFailure) -> [WorkerRecord] {
    let rows = try await session.execute(
      "SELECT worker, slots, running FROM marquee.encode_workers WHERE pool = ? AND worker > ? LIMIT ?",
      [.text(Self.pool), .text(id), .int(limit)])
    return try rows.map { row throws(QueryFailure) in
      WorkerRecord(
        id: try row.required("worker"), slots: try row.required("slots"), running: try row.required("running"))
    }
  }

  // MARK: titles

  /// A page of all published titles.
  /// - Parameter last: video id of the page's last title before; nil for the first.
  func titles(after last: String?, isExact: Bool = false) async throws(QueryFailure) -> [PlacedTitle] {
    let page = EncodeTable.page(.files, after: last, limit: Self.pageTitles)
    let rows = try page.decode(await read(page.statement.text, page.statement.values, isExact: isExact))
    // A row that somebody has deleted in part names nothing.
    return try rows.map { row throws(QueryFailure) in
      let playlists = [try row.dashPath, try row.hlsPath, try row.trickPlayPath]
      let report = try? row.report
      return PlacedTitle(
        videoID: try row.videoID, roots: Publication.roots(playlists, report: report), holders: try row.holders,
        heldAt: try row.heldAtMicroseconds ?? 0, publishedAtMilliseconds: try row.publishedAtMilliseconds)
    }
  }

  /// Goes through all encodes that have files: those that wait for an editor, and those that are published.
  func eachTitle(isExact: Bool, _ visit: (PlacedTitle) async throws -> Void) async throws {
    try await eachHeldTitle(isExact: isExact, visit)
    var page: [PlacedTitle] = []
    repeat {
      page = try await titles(after: page.last?.videoID, isExact: isExact)
      for title in page { try await visit(title) }
    } while !page.isEmpty
  }

  private func eachHeldTitle(isExact: Bool, _ visit: (PlacedTitle) async throws -> Void) async throws {
    var last: UUID?
    while let row = try await read(
      "SELECT job_id, publication, WRITETIME(publication) AS held_at, TTL(publication) AS seconds"
        + " FROM marquee.held_encodes" + (last == nil ? "" : " WHERE token(job_id) > token(?)") + " LIMIT 1",
      last.map { [.uuid($0)] } ?? [], isExact: isExact
    ).first {
      last = try row.optional("job_id")
      guard let held = try Publication(row) else { continue }
      try await visit(
        PlacedTitle(
          videoID: held.videoID, roots: held.roots, holders: held.holders, heldAt: try row.required("held_at"),
          waiting: (held, try row.optional("seconds") ?? 0)))
    }
  }

  /// A title's files stand on other nodes now; unless it was published anew meanwhile, with others.
  func move(_ title: PlacedTitle, to holders: [String]) async throws(QueryFailure) {
    let publishedAt = title.publishedAtMilliseconds ?? title.heldAt / 1000
    var statement = EncodeTable.set(holders: holders, publishedAtMilliseconds: publishedAt, of: title.videoID)
    if case (var held, let seconds)? = title.waiting {
      held.holders = holders
      statement = SimpleStatement(
        "UPDATE marquee.held_encodes USING TTL ? SET publication = ? WHERE job_id = ?",
        [.int(seconds), .text(held.json.text), .uuid(held.jobID)])
    }
    // Each move by an earlier release has added a microsecond that `heldAt` does not show.
    _ = try await session.execute([statement], timestampMicroseconds: title.heldAt + 1_000)
  }

  /// Tells the catalog the measured length, and name and type where it has none. These are dated back, so that an
  /// editor wins whom the read has missed: to the job's start, or without a quorum to before everything.
  private func enter(_ title: Publication, as name: String) async throws(QueryFailure) {
    let read = TitleTable.name(of: title.videoID)
    let known = try? await exactSession.execute(read.statement.text, read.statement.values, consistency: .localQuorum)
    if try known.flatMap(read.decode) == nil {
      let film = TitleTable.insertFilm(title.videoID, named: name)
      try await insert(film.text, film.values, at: known == nil ? 1 : TimeUUIDs.milliseconds(of: title.jobID) ?? 1)
    }
    try await session.write(TitleTable.set(durationMilliseconds: title.durationMilliseconds, of: title.videoID))
  }

  /// Publishes: the catalog's row first, if there is a title, then the one row that makes it playable, then the task's
  /// end.
  func publish(_ title: Publication, _ task: TaskID) async throws(QueryFailure) {
    if let name = title.title { try await enter(title, as: name) }
    try await session.write(EncodeTable.insert(title, atMilliseconds: nowMilliseconds))
    try await afterPublishing(title)
    try await complete(task, quality: title.quality)
  }

  /// Ends a job's last task.
  func complete(_ task: TaskID, quality: JSON) async throws(QueryFailure) {
    try await update(
      task, "outcome = ?, quality = ?, progress_percent = 100, failure = null, failure_details = null",
      [.text(TaskState.done.rawValue), .text(quality.text)])
  }
}

extension JobRecord {
  /// Where it is listed while it is open.
  fileprivate var shards: [Int] { [JobStore.shard(of: id)] + (priority > 0 ? [JobStore.urgentShard] : []) }
}
