// Clips that were uploaded to this node and that no job needs: of clients that died before they made a job, of jobs
// that were refused, and of jobs whose end was written where this node could not be told. The rows say who needs what,
// so a clip goes only when all open jobs could be read, of all replicas: it does not come back.

import Base
import Sessions
import Web
import World

/// Loop-bound.
final class UploadSweeper {
  /// How long a client may take from an upload's end to its job.
  private static let unusedUploadMicroseconds: Int64 = 86_400_000_000
  private static let interval = Duration.seconds(3600)

  private let context: EncodingContext
  private var due = Instant(nanoseconds: .min)
  private var world: World { context.world }
  private var store: JobStore { context.store }

  init(_ context: EncodingContext) { self.context = context }

  /// Once an hour, removes what has been here for a day and no open job needs.
  func round() async throws(QueryFailure) {
    guard world.clock.now >= due else { return }
    due = world.clock.now + Self.interval
    let latest = world.clock.wallMicroseconds - Self.unusedUploadMicroseconds
    var old: Set<UUID> = []
    for name in (try? await world.disk.list(context.paths.uploads)) ?? [] {
      // What is still coming in has another kind of name.
      guard let upload = UUID(name), let status = try? await world.disk.status("\(context.paths.uploads)/\(name)")
      else {
        continue
      }
      if status.modifiedMicroseconds < latest { old.insert(upload) }
    }
    try await removeUnused(old)
  }

  /// Makes a job, or removes the clip whose job was refused; not where the store did not answer, since the client may
  /// try again.
  func removingRefused<Job>(_ upload: UUID, _ make: () async throws -> Job) async throws -> Job {
    do { return try await make() } catch let refusal as Problem {
      do throws(QueryFailure) { try await removeUnused([upload]) } catch {
        context.logger.debug(
          "could not delete the upload of a rejected job; it is kept for a day",
          ["upload": "\(upload)", "error": error.message])
      }
      throw refusal
    }
  }

  /// Removes the clip of a job that is over, unless another has the same; in doubt it stays for its day.
  func remove(usedBy job: JobRecord) async {
    // The full encode that follows a quick one removes the source.
    guard job.source == nil, !job.recipe.isQuick, let open = try? await store.allOpenJobs(isExact: false),
      !open.contains(where: { $0.uploadID == job.uploadID && $0.id != job.id })
    else { return }
    await context.copies.removeUpload(job.uploadID, at: job.uploadNode)
  }

  private func removeUnused(_ uploads: Set<UUID>) async throws(QueryFailure) {
    guard !uploads.isEmpty, let jobs = try await store.allOpenJobs(isExact: true) else { return }
    for upload in uploads.subtracting(jobs.map(\.uploadID)) {
      context.logger.info("deleting an unused upload", ["upload": "\(upload)"])
      await context.copies.removeUpload(upload, at: context.localHostID)
    }
  }
}
