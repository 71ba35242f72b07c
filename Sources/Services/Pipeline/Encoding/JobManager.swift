// What editors do with encode jobs: create, read, steer and overrule them. `JobRoutes` offers it over HTTP.

import Base
import Media
import Sessions
import Titles
import Web
import World

/// Loop-bound.
final class JobManager {
  /// What a job asks for where its editor says nothing.
  let defaultRecipe: Recipe
  private let context: EncodingContext
  private let uploads: UploadSweeper
  private let hasLocalWorker: Bool
  private var store: JobStore { context.store }

  init(_ context: EncodingContext, uploads: UploadSweeper, recipe: Recipe, hasLocalWorker: Bool) {
    self.context = context
    self.uploads = uploads
    self.hasLocalWorker = hasLocalWorker
    var recipe = recipe
    recipe.drmSystems = context.keyServer?.systems ?? []
    defaultRecipe = recipe
  }

  /// Makes a job of a source that was uploaded to any node, or stays where it is.
  /// - Parameter title: the title's name in the catalog; nil leaves the catalog alone.
  /// - Throws: `noUpload` without the clip; `leaving`; `noEncoder`; `store`.
  func createJob(
    _ id: UUID, videoID: String, title: String?, uploadID: UUID, source: StoredSource? = nil, sourceBytes: Int64 = 0,
    recipe: Recipe? = nil, priority: Int = 0
  ) async throws(EncodingFailure) -> JobRecord {
    let job = try await checkedJob(
      id, videoID: videoID, title: title, uploadID: uploadID, source: source, sourceBytes: sourceBytes, recipe: recipe,
      priority: priority)
    try await start(job)
    return job
  }

  /// The first half of `createJob`, which stores nothing.
  func checkedJob(
    _ id: UUID, videoID: String, title: String?, uploadID: UUID, source: StoredSource?, sourceBytes: Int64,
    recipe: Recipe?, priority: Int
  ) async throws(EncodingFailure) -> JobRecord {
    if context.shelf.isDeleted(videoID) { throw .deleted }
    if !context.shelf.holds(videoID), !context.shelf.hasRoom(for: 1) { throw .catalogFull(context.shelf.full) }
    let holder = source == nil ? await context.copies.holder(ofUpload: uploadID) : (context.localHostID, sourceBytes)
    guard let (uploadNode, sizeBytes) = holder else { throw .noUpload }
    if source == nil, context.directory.members().contains(where: { $0.hostID == uploadNode && $0.isLeaving }) {
      throw .leaving
    }
    var recipe = recipe ?? defaultRecipe
    if recipe.dub != nil { try await checkDub(of: videoID) }
    try await checkEncoders(for: recipe)
    do throws(QueryFailure) {
      // A title with a ladder is playable already.
      if recipe.isQuickFirst, try await store.published(videoID)?.isQuick == false { recipe.isQuickFirst = false }
    } catch { throw .store(error) }
    return JobRecord(
      id: id, videoID: videoID, title: title, uploadID: uploadID, uploadNode: uploadNode,
      createdAt: TimeUUIDs.milliseconds(of: id) ?? 0, tasks: [TaskRecord(id: TaskID(job: id, number: 0))],
      source: source, sourceBytes: sizeBytes, recipe: recipe, priority: priority)
  }

  func start(_ job: JobRecord) async throws(EncodingFailure) {
    do throws(QueryFailure) {
      try await store.insert(job)
      if let quick = job.quickJob { try await store.insert(quick) }
    } catch { throw .store(error) }
    context.logger.info("encode job created", ["job": job.id.description])
  }

  /// A dub may wait for an encode that is under way.
  private func checkDub(of videoID: String) async throws(EncodingFailure) {
    do throws(QueryFailure) {
      let open = try await store.allOpenJobs(isExact: false)
      if open?.contains(where: { $0.videoID == videoID && $0.recipe.dub == nil }) != false { return }
      if try await store.published(videoID) != nil { return }
    } catch { throw .store(error) }
    throw .notPublished
  }

  /// Refuses where the nodes that are meant to encode all have unfit tools. Without any such node, a job waits for one.
  private func checkEncoders(for recipe: Recipe) async throws(EncodingFailure) {
    let problem =
      context.tools.check.encoderProblem ?? (recipe.protection == nil ? nil : context.tools.check.packagerProblem)
    guard !hasLocalWorker || problem != nil else { return }
    let others: [WorkerRecord]
    do throws(QueryFailure) { others = try await store.workers().filter { $0.id != context.localHostID } } catch {
      throw .store(error)
    }
    if others.allSatisfy({ $0.slots == 0 }), !others.isEmpty || problem != nil { throw .noEncoder(problem) }
  }

  /// How far a job is.
  /// - Throws: `noJob`, `store`.
  func job(_ id: UUID) async throws(EncodingFailure) -> JobRecord {
    let job: JobRecord?
    do throws(QueryFailure) { job = try await store.job(id) } catch { throw .store(error) }
    guard let job else { throw .noJob }
    return job
  }

  /// What overruling QC would publish; nil unless the job is held.
  func heldEncode(of id: UUID) async throws -> (any PublishedEncode)? {
    let job = try await job(id)
    return job.state == .held ? try await store.held(by: job) : nil
  }

  /// Publishes what a job holds, and keeps who has said so and why.
  /// - Throws: `noJob`, `notHeld`, `outdated`, `heldFilesGone`, `replacedKeys`, and what the store does.
  func overrule(_ id: UUID, by editor: String, reason: String) async throws -> JobRecord {
    let job = try await job(id)
    guard job.state == .held else { throw EncodingFailure.notHeld }
    guard try await !store.isOutdated(job) else { throw EncodingFailure.outdated }
    guard var publication = try await store.held(by: job) else { throw EncodingFailure.heldFilesGone }
    guard try await !context.hasReplacedKeys(publication) else { throw EncodingFailure.replacedKeys }
    let staying = context.directory.members().filter { !$0.isLeaving }.map(\.hostID)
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
      await uploads.remove(usedBy: job)
    } else if let state {
      try await store.steer(id, isPaused: state == .paused)
    }
    return try await self.job(id)
  }

  /// Continues a failed job from its finished tasks.
  /// - Throws: `noJob`, `notRetryable`, `outdated`, and what the store does.
  func retry(_ id: UUID) async throws -> JobRecord {
    let job = try await job(id)
    guard job.isRetryable, job.plan != .outdated, store.nowMilliseconds < job.retryDeadline else {
      throw EncodingFailure.notRetryable(job.state.shownName)
    }
    guard try await !store.isOutdated(job) else { throw EncodingFailure.outdated }
    try await store.retry(job)
    return try await self.job(id)
  }

  /// The newest jobs; see `JobStore.newestJobs`.
  func jobs(before last: UUID?) async throws(EncodingFailure) -> [JobRecord] {
    do throws(QueryFailure) { return try await store.newestJobs(before: last) } catch { throw .store(error) }
  }
}
