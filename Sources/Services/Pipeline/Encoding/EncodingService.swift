// The encoding service of one node: takes jobs from clients, may look after the open jobs, and works on
// those it was given. Two rounds every second, a few single-partition reads each:
//
//   assigner: on the first shard's first live replica, read a page of each shard's open jobs, name workers (AssignCore)
//   worker:   say that this node encodes; read what it was given, start and stop attempts (WorkerCore)
//
// No node talks to another about jobs: the rows are the protocol. A node that dies leaves a heartbeat that ends by
// its time to live; whoever is then the assigner names another worker.

import Base
import KeyServer
import Media
import MediaStore
import Query
import Titles
import Web
import World

/// What an operator chooses of it.
public struct EncodingOptions: Sendable {
  /// Attempts at a time; 0: this node takes no jobs (it may still look after them).
  public var workers: Int
  public var tools: MediaTools
  /// Tools at a time, over all attempts; each has one thread.
  public var threads: Int
  /// What a job that is made here asks for where its editor says nothing.
  public var recipe = Recipe()
  public var paths: EncodingPaths
  /// Bytes of the largest clip.
  public var maxUploadBytes: Int64
  /// Clips that wait on a node for one who uploads.
  public var maxUploadsBytes: Int64
  /// How often all published files are read, to find damage.
  public var scrubInterval = Duration.seconds(86_400)

  public init(
    workers: Int = 1, tools: MediaTools, paths: EncodingPaths = EncodingPaths(),
    maxUploadBytes: Int64 = 16 << 30, maxUploadsBytes: Int64 = 128 << 30
  ) {
    self.workers = max(0, workers)
    self.tools = tools
    threads = max(1, workers)
    self.paths = paths
    self.maxUploadBytes = maxUploadBytes
    self.maxUploadsBytes = maxUploadsBytes
  }
}

/// Loop-bound.
public final class EncodingService {
  /// Is given a good frame of each title, as JPEG, before the title is published; again where it throws.
  public typealias TakeStill = (_ still: [UInt8], _ videoID: String) async throws -> Void

  /// Between two rounds; after one that failed (no keyspace, no quorum) longer.
  private static let roundPause = Duration.seconds(1)
  private static let failurePause = Duration.seconds(5)
  private static let beatInterval = Duration.seconds(3)
  /// A node that has just started has yet to see the others and get its hints. It would assign running tasks again.
  private static let firstAssignmentDelay = Duration.seconds(2)
  /// Rounds between two registrations of this node as a worker.
  private static let registerRounds = 8
  /// Rounds between two in which all replicas are asked for open jobs.
  private static let exactRounds = 60
  /// Between two looks for clips that nobody needs.
  private static let uploadsInterval = Duration.seconds(3600)

  let world: World
  let localHostID: String
  let tools: MediaTools
  let recipe: Recipe
  let threads: ThreadBudget
  let pieces: Pieces
  let keys: TitleKeys
  let keyServer: KeyServer?
  let paths: EncodingPaths
  let copies: Copies
  let store: JobStore
  let files: FileStore
  let upkeep: Upkeep
  private let scrubInterval: Duration
  let workerCount: Int
  let subtitles: SubtitleFiles
  let inbox: EncodeInbox
  let interimReports: InterimReports
  let takeStill: TakeStill
  private let holdings: Holdings
  private let directory: any EncodingDirectory
  let logger: Logger
  /// By shard, the job behind which the next round goes on; none: with the oldest.
  private var marks: [Int: UUID] = [:]
  private var worker: WorkerCore
  private var attempts: [UUID: Attempt] = [:]
  private var task: SpawnedTask?
  private var rounds = 0
  private var assignerRounds = 0
  /// How many jobs the last round looked at, by state.
  private(set) var openJobs: [TaskState: Int] = [:]
  private var uploadsDue = Instant(nanoseconds: .min)
  private var registered: WorkerRecord?

  public init(
    session: Session, world: World, directory: any EncodingDirectory, localHostID: String, files: FileStore,
    options: EncodingOptions, keyServer: KeyServer?, logger: Logger, takeStill: @escaping TakeStill
  ) {
    self.world = world
    self.localHostID = localHostID
    self.directory = directory
    self.logger = logger
    self.takeStill = takeStill
    tools = options.tools
    workerCount = options.workers
    var recipe = options.recipe
    recipe.drmSystems = keyServer?.systems ?? []
    (self.recipe, threads) = (recipe, ThreadBudget(threads: options.threads))
    keys = TitleKeys(session: StrongSession(session: session), entropy: world.entropy)
    self.keyServer = keyServer
    paths = options.paths
    store = JobStore(session: session, clock: world.clock)
    store.fewNodes = {
      let count = directory.members().count
      return count < directory.replicationFactor && !directory.isStoreExternal ? count : nil
    }
    subtitles = SubtitleFiles(
      session: AvailableSession(session: session, clock: world.clock), workers: world.workers)
    worker = WorkerCore(slots: options.tools.check.encoderProblem == nil ? options.workers : 0)
    copies = Copies(
      world: world, directory: directory, files: files, localHostID: localHostID, paths: options.paths,
      maxUploadBytes: options.maxUploadBytes)
    pieces = Pieces(world: world, others: files.others, copies: copies, store: store, root: options.paths.pieces)
    inbox = EncodeInbox(session: AvailableSession(session: session, clock: world.clock), store: store)
    interimReports = InterimReports(world: world, store: store, pieces: pieces, work: options.paths.work)
    holdings = Holdings(
      world: world, directory: directory, localHostID: localHostID, paths: options.paths, copies: copies, files: files,
      store: store,
      logger: logger)
    (self.files, scrubInterval) = (files, options.scrubInterval)
    upkeep = Upkeep(world: world, files: files, store: store, localHostID: localHostID, logger: logger)
  }

  // MARK: life

  private static let jobName = "schedule_encodes"

  /// Begins the rounds. Work that an earlier life left is removed first.
  public func start() {
    precondition(task == nil, "the encoding service was started twice")
    world.jobs.register(Self.jobName)
    task = world.spawner.spawn { await self.live() }
  }

  public var jobs: [BackgroundJob] {
    upkeep.backgroundJobs(scrubbingEvery: scrubInterval) + [
      BackgroundJob("replicate_media", every: Self.roundPause) { _ in try await self.holdings.keep() },
      BackgroundJob("sweep_encode_pieces", every: Self.failurePause) { _ in try await self.pieces.sweep() },
    ]
  }

  /// Ends the rounds and kills what runs; the jobs go to other nodes when the heartbeats have ended.
  public func stop() {
    task?.cancel()
    for attempt in attempts.values { attempt.cancel() }
  }

  public var isOwing: Bool { holdings.isOwing }

  private var mediaBackup: MediaBackup {
    MediaBackup(
      world: world, directory: directory, localHostID: localHostID, files: files, copies: copies, store: store)
  }

  public func backUp(filesTo archive: any FileArchive) async throws { try await mediaBackup.backUp(to: archive) }
  public func restore(filesFrom archive: any FileArchive) async throws { try await mediaBackup.restore(from: archive) }

  /// Attempts under way here, for metrics.
  public var runningAttempts: Int { attempts.count }

  private func live() async {
    let firstAssignment = world.clock.now + Self.firstAssignmentDelay
    try? await world.disk.remove(paths.work)
    while !Task.isCancelled {
      var pause = Self.roundPause
      while directory.isRestoring { do { try await world.spawner.sleep(pause) } catch { return } }
      do throws(QueryFailure) {
        try await workerRound()
        if world.clock.now >= firstAssignment { try await assignerRound() }
        if world.clock.now >= uploadsDue {
          uploadsDue = world.clock.now + Self.uploadsInterval
          try await removeOldUploads()
        }
        rounds += 1
        world.jobs.succeeded(Self.jobName)
      } catch {
        world.jobs.report(error, of: Self.jobName)
        pause = Self.failurePause
      }
      do { try await world.spawner.sleep(pause) } catch { return }
    }
  }

  // MARK: for clients

  /// Makes a job of a clip that was uploaded to any node, or is stored in the bucket.
  /// - Parameter title: the title's name in the catalog; nil leaves the catalog alone.
  /// - Throws: `noUpload` without the clip; `leaving`; `level`; `noEncoder`; `store`.
  func createJob(
    _ id: UUID, videoID: String, title: String?, uploadID: UUID, sourceKey: String? = nil, recipe: Recipe? = nil,
    priority: Int = 0
  ) async throws(EncodingFailure) -> JobRecord {
    let uploadNode = sourceKey == nil ? await copies.holder(ofUpload: uploadID) : localHostID
    guard let uploadNode else { throw .noUpload }
    if directory.members().contains(where: { $0.hostID == uploadNode && $0.isLeaving }) { throw .leaving }
    var recipe = recipe ?? self.recipe
    if recipe.isQuickFirst, directory.featureLevel < .three {
      throw .level(FeatureLevel.three.refusal(of: "quick_first", at: directory.featureLevel))
    }
    recipe.scoresOnTwoScreens = directory.featureLevel >= .three
    recipe.has720pAlternate = directory.featureLevel >= .three
    try await checkEncoders(for: recipe)
    do throws(QueryFailure) {
      // A title with a ladder is playable already.
      if recipe.isQuickFirst, try await store.published(videoID)?.isQuick == false { recipe.isQuickFirst = false }
    } catch { throw .store(error) }
    let job = JobRecord(
      id: id, videoID: videoID, title: title, uploadID: uploadID, uploadNode: uploadNode,
      createdAt: TimeUUIDs.milliseconds(of: id) ?? 0, tasks: [TaskRecord(id: TaskID(job: id, number: 0))],
      sourceKey: sourceKey, recipe: recipe, priority: priority)
    do throws(QueryFailure) {
      try await store.insert(job)
      if let quick = job.quickJob { try await store.insert(quick) }
    } catch { throw .store(error) }
    logger.info("encode job created", ["job": job.id.description])
    return job
  }

  /// Refuses where the nodes that are meant to encode all have unfit tools. Without any such node, a job waits for one.
  private func checkEncoders(for recipe: Recipe) async throws(EncodingFailure) {
    let problem = tools.check.encoderProblem ?? (recipe.protection == nil ? nil : tools.check.packagerProblem)
    guard worker.slots == 0 || problem != nil else { return }
    let others: [WorkerRecord]
    do throws(QueryFailure) { others = try await store.workers().filter { $0.id != localHostID } } catch {
      throw .store(error)
    }
    if others.allSatisfy({ $0.slots == 0 }), !others.isEmpty || problem != nil { throw .noEncoder(problem) }
  }

  /// How far a job is.
  /// - Throws: `noJob`, `store`.
  public func job(_ id: UUID) async throws(EncodingFailure) -> JobRecord {
    let job: JobRecord?
    do throws(QueryFailure) { job = try await store.job(id) } catch { throw .store(error) }
    guard let job else { throw .noJob }
    return job
  }

  /// What overruling QC would publish; nil unless the job is held.
  public func heldEncode(of id: UUID) async throws -> (any PublishedEncode)? {
    let job = try await job(id)
    return job.state == .held ? try await store.held(by: job) : nil
  }

  /// Publishes what a job holds, and keeps who has said so and why.
  /// - Throws: `noJob`, `notHeld`, `outdated`, `heldFilesGone`, and what the store does.
  func overrule(_ id: UUID, by editor: String, reason: String) async throws -> JobRecord {
    let job = try await job(id)
    guard job.state == .held else { throw EncodingFailure.notHeld }
    guard try await !store.isOutdated(job) else { throw EncodingFailure.outdated }
    guard var publication = try await store.held(by: job) else { throw EncodingFailure.heldFilesGone }
    let staying = directory.members().filter { !$0.isLeaving }.map(\.hostID)
    publication.holders = publication.holders.filter(staying.contains)
    guard !publication.holders.isEmpty else { throw EncodingFailure.heldFilesGone }
    let overruling = QualityReport.Overruling(editor: editor, reason: reason, atMilliseconds: store.nowMilliseconds)
    publication.quality = publication.quality.adding([JSON.Member("overruled", overruling.json)])
    try await store.publish(publication, job.lastTask.id)
    return try await self.job(id)
  }

  /// Changes how a job that is not over goes on.
  /// - Parameter state: `paused`, `cancelled`, or any other for one that is to run.
  /// - Throws: `noJob`, `over`, and what the store does.
  func steer(_ id: UUID, state: TaskState?, priority: Int?) async throws -> JobRecord {
    let job = try await job(id)
    if job.state == .cancelled, state == .cancelled { return job }
    guard !job.isOver else { throw EncodingFailure.over(job.state.shownName) }
    if let priority { try await store.steer(id, priority: priority) }
    if state == .cancelled {
      if let quick = job.quickJob { try await store.giveUp(quick.id, as: .cancelled) }
      try await store.giveUp(id, as: .cancelled)
      await removeClip(of: job)
    } else if let state {
      try await store.steer(id, isPaused: state == .paused)
    }
    return try await self.job(id)
  }

  /// The newest jobs; see `JobStore.newestJobs`.
  func jobs(before last: UUID?) async throws(EncodingFailure) -> [JobRecord] {
    do throws(QueryFailure) { return try await store.newestJobs(before: last) } catch { throw .store(error) }
  }

  // MARK: naming workers

  private func assignerRound() async throws(QueryFailure) {
    // One node for all shards: priorities hold among what one node sees.
    let isMine = directory.isFirstLiveReplica(ofPartition: JobStore.partitionKey(ofShard: 0))
    var jobs: [JobRecord] = []
    var next: [Int: UUID] = [:]
    for shard in 0...JobStore.urgentShard where isMine {
      let page = try await openJobs(shard)
      if page.count == JobStore.pageJobs { next[shard] = page.last }
      for id in page where !jobs.contains(where: { $0.id == id }) {
        if let job = try await store.job(id) { jobs.append(job) }
      }
    }
    marks = next
    assignerRounds += 1
    openJobs = Dictionary(grouping: jobs.filter { !$0.isOver }, by: \.state).mapValues(\.count)
    guard !jobs.isEmpty else { return }
    var core = AssignCore(
      workers: try await store.workers(), nodes: directory.members(), nowMilliseconds: store.nowMilliseconds)
    for directive in core.look(at: jobs, draw: { world.entropy.uuid() }) { try await carryOut(directive) }
    // The oldest come first again as soon as all workers are busy.
    if !core.hasRoom { marks = [:] }
  }

  /// The next page of a shard. Now and then all replicas are asked, if they are there: what one alone was told becomes
  /// known to the others so.
  private func openJobs(_ shard: Int) async throws(QueryFailure) -> [UUID] {
    let last = marks[shard]
    let isExact = assignerRounds % Self.exactRounds == 0
    if isExact, let page = try? await store.openJobs(shard: shard, after: last, isExact: true) { return page }
    return try await store.openJobs(shard: shard, after: last)
  }

  private func carryOut(_ directive: AssignDirective) async throws(QueryFailure) {
    switch directive {
    case .assign(let task, let attempt):
      logger.info(
        "encode task assigned to a worker",
        ["task": task.description, "worker": attempt.worker, "attempt": "\(attempt.number)"])
      try await store.assign(task, attempt)
    case .withdraw(let task, let worker): try await store.withdraw(task, worker: worker)
    case .release(let task, let failure):
      logger.info("encode task is waiting", ["task": task.description, "reason": "\(failure)"])
      try await store.release(task, failure)
    case .fail(let task, let failure): try await fail(task, failure)
    case .close(let job): try await store.close(job)
    }
  }

  /// Gives a task up, and the job with it. A clip that is not at fault stays for its day, for another job.
  private func fail(_ task: TaskID, _ failure: MediaFailure) async throws(QueryFailure) {
    logger.warning("encode task failed", ["task": task.description, "reason": "\(failure)"])
    try await store.fail(task, failure)
    guard failure.code.isFinal else { return }
    if let job = try await store.job(task.job) { await removeClip(of: job) }
  }

  // MARK: working

  private func workerRound() async throws(QueryFailure) {
    // A node with unfit tools registers without slots, which tells the others why no job would be taken.
    guard worker.slots > 0 || tools.check.encoderProblem != nil else { return }
    let notes = try await store.assignments(of: localHostID)
    for directive in worker.assignments(notes) { try await carryOut(directive) }
    let record = WorkerRecord(id: localHostID, slots: worker.slots, running: worker.given)
    if record != registered || rounds % Self.registerRounds == 0 {
      try await store.register(record)
      registered = record
    }
  }

  private func carryOut(_ directive: WorkerDirective) async throws(QueryFailure) {
    switch directive {
    case .start(let assignment):
      // One that cannot be read now is given out again: its slot must not stay taken.
      guard let job = try? await store.job(assignment.task.job), job.wants(assignment) else {
        for directive in worker.ended(assignment) { try await carryOut(directive) }
        return
      }
      begin(Attempt(job, assignment, service: self))
    case .cancel(let assignment): attempts[assignment.attemptID]?.cancel()
    case .forget(let assignment):
      // The note may be a newer attempt's already.
      guard try await store.assignments(of: localHostID).contains(assignment) else { return }
      try await store.withdraw(assignment.task, worker: localHostID)
    }
  }

  private func begin(_ attempt: Attempt) {
    let assignment = attempt.assignment
    attempts[assignment.attemptID] = attempt
    logger.info("encode attempt started", attempt.names)
    let beats = world.timers.every(Self.beatInterval) { [weak self] in
      guard let self else { return }
      world.spawner.spawn { await self.beat(attempt) }
    }
    world.spawner.spawn {
      let result: Result<Outcome?, MediaFailure>
      do throws(MediaFailure) { result = .success(try await attempt.run()) } catch { result = .failure(error) }
      beats.stop()
      self.attempts[assignment.attemptID] = nil
      await self.settle(attempt, result)
      for directive in self.worker.ended(assignment) {
        do throws(QueryFailure) { try await self.carryOut(directive) } catch {
          self.logger.debug("could not remove a task assignment; will retry", attempt.names)
        }
      }
    }
  }

  /// Says that an attempt lives and how far it is; finds out whether it is still wanted.
  func beat(_ attempt: Attempt) async {
    let assignment = attempt.assignment
    guard attempts[assignment.attemptID] != nil else { return }
    await attempt.mindDisk()
    do throws(QueryFailure) {
      let job = try await store.job(assignment.task.job)
      let directives = worker.job(job, of: assignment)
      for directive in directives { try await carryOut(directive) }
      guard directives.isEmpty, attempts[assignment.attemptID] != nil else { return }
      try await store.progress(
        assignment.task, state: attempt.state, percent: attempt.percent,
        pace: attempt.frames.map { ($0, attempt.beganAt) })
    } catch {
      // Without a quorum the work goes on: it may be there again before the work is done.
      logger.debug("encode heartbeat failed", ["task": assignment.task.description, "error": error.message])
    }
  }

  /// Writes an attempt's end into the store, trying again for a while: the work is done.
  private func settle(_ attempt: Attempt, _ result: Result<Outcome?, MediaFailure>) async {
    for _ in 0..<12 {
      do throws(QueryFailure) {
        try await settleOnce(attempt, result)
        return
      } catch {
        logger.warning(
          "could not record the result of an encode attempt",
          ["task": attempt.assignment.task.description, "error": error.message])
      }
      do { try await world.spawner.sleep(Self.failurePause) } catch { return }
    }
  }

  private func settleOnce(
    _ attempt: Attempt, _ result: Result<Outcome?, MediaFailure>
  ) async throws(QueryFailure) {
    let job = attempt.job
    let task = attempt.assignment.task
    switch result {
    case .success(nil): break
    case .success(.piece(let piece, let chunks, let spared)):
      let number = job.tasks[task.number].attempt?.number ?? 0
      try await store.finish(task, attempt: number, with: piece, chunks: chunks, sparing: spared)
    case .success(.title(let publication)) where publication.isHeld:
      try await store.hold(publication, task)
      logger.warning("encode held by QC", ["job": job.id.description, "video": job.videoID])
      await removeClip(of: job)
    case .success(.title(let publication)):
      // Its last heartbeat may be a while ago. And jobs overtake one another: the later one's title stays.
      if try await store.job(job.id)?.state == .cancelled { return }
      if try await store.isOutdated(job) { return try await fail(task, MediaFailure(.outdated)) }
      try await store.publish(publication, task)
      logger.info("title published", ["job": job.id.description, "video": publication.dashPath])
      await removeClip(of: job)
    case .failure(let failure):
      logger.warning("encode attempt failed", ["task": task.description, "reason": "\(failure)"])
      // What became of the task since is not this attempt's to undo.
      guard let job = try await store.job(job.id), job.wants(attempt.assignment) else { return }
      if failure.code.isFinal {
        try await fail(task, failure)
      } else {
        try await store.release(task, failure)
      }
    }
  }
}
