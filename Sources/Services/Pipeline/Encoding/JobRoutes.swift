// Encode jobs over HTTP.

import Base
import Media
import Web
import World

public struct JobRoutes {
  let store: JobStore
  let manager: JobManager
  let sources: SourceResolver
  let uploads: UploadSweeper
  let isExposed: Bool
  let editTitle: EncodingService.EditTitle

  public static let create = Operation<EncodeRequest, EncodeJob>(
    .post, "/api/v1/encodes", access: .content, name: "createEncode",
    summary: "Creates an encode job for a source that was uploaded, or is in the bucket or in a shared folder.",
    answers: [
      (202, "The new job."), (400, "The request is malformed. The upload is removed."),
      (404, "No live node has this upload, or a dub's title has no encode."),
      (409, "The rating is milder than that of the published video."),
      (503, "The schema is not loaded, too few nodes are up, no node has fit tools, or the bucket failed."),
    ])
  public static let list = Operation<NoContent, APIList<EncodeJob>>(
    .get, "/api/v1/encodes", access: .content, name: "encodes",
    summary: "Lists encode jobs in any state, newest first.",
    command: ["jobs"],
    query: [
      RouteField(
        "before", .string, format: "uuid", isRequired: false, "The last job_id of the previous page.", option: .omitted)
    ], answers: [(200, "The jobs.")], priority: .browsing)
  public static let read = Operation<NoContent, EncodeJob>(
    .get, "/api/v1/encodes/{job_id:uuid}", access: .content, name: "encode",
    summary: "Returns a job's state, its progress and, if it failed, the reason.",
    answers: [(200, "The job."), (404, "No such job.")])
  public static let steer = Operation<SteeringRequest, EncodeJob>(
    .put, "/api/v1/encodes/{job_id:uuid}/steering", access: .content, name: "steerEncode",
    summary: "Pauses, resumes or cancels a job, or changes its priority. Pausing lets running chunks finish.",
    answers: [(200, "The job."), (404, "No such job."), (409, "The job has already ended.")])
  public static let retry = Operation<NoContent, EncodeJob>(
    .post, "/api/v1/encodes/{job_id:uuid}/retry", access: .content, name: "retryEncode",
    summary: "Continues a job that failed within the last day. Its finished tasks are not repeated.",
    command: ["job", "retry"],
    answers: [
      (200, "The job."), (400, "job_id is not a UUID."), (404, "No such job."),
      (409, "The job cannot be retried, or a newer encode is published."),
    ])
  public static let overrule = Operation<OverrulingRequest, EncodeJob>(
    .post, "/api/v1/encodes/{job_id:uuid}/overruling", access: .content, name: "overruleEncode",
    summary: "Publishes an encode that QC has held, and records the editor's name and reason.", command: ["overrule"],
    answers: [
      (200, "The published job."), (404, "No such job."),
      (409, "The job is not held, a newer encode is published, or its files no longer exist."),
    ])

  var routes: [Route] {
    [
      Self.create.rawRoute { try await createJob($0).accepted },
      Self.list.route { request, _ in
        APIList(try await manager.jobs(before: request.query.optional("before")?.uuid()).map(\.shown))
      },
      Self.read.route { request, _ in try await manager.job(jobID(in: request)).shown },
      Self.steer.route { request, wanted in
        let state = wanted.state.map { TaskState(rawValue: $0) ?? .queued }
        return try await manager.steer(jobID(in: request), state: state, priority: wanted.priority).shown
      },
      Self.retry.route { request, _ in try await manager.retry(request.parameter("job_id").uuid()).shown },
      Self.overrule.route { request, wanted in
        try await manager.overrule(jobID(in: request), by: request.bearer?.subject ?? "", reason: wanted.reason).shown
      },
    ]
  }

  private func jobID(in request: WebRequest) throws(EncodingFailure) -> UUID {
    guard let id = UUID(request.parameters["job_id"] ?? "") else { throw .noJob }
    return id
  }

  private func createJob(_ request: WebRequest) async throws -> JobRecord {
    let found = try await sources.source(in: request.json)
    let upload = found == nil ? try request.json["upload_id"].uuid() : request.ids.time
    var wanted = EncodeRequest.blank
    let job = try await uploads.removingRefused(upload) {
      // The target limits floor_vmaf even if the request names none.
      wanted.recipe.targetVMAF = manager.defaultRecipe.targetVMAF
      try wanted.read(request.json)
      var recipe = manager.defaultRecipe
      // A title that is encoded anew, as for its subtitles, is not to become clear by oversight.
      recipe.protection = try await store.protection(of: wanted.videoID)
      return try await manager.checkedJob(
        request.ids.time, videoID: wanted.videoID, title: wanted.title, uploadID: upload, source: found?.source,
        sourceBytes: found?.sizeBytes ?? 0, recipe: wanted.recipe.applied(to: recipe), priority: wanted.priority ?? 0)
    }
    let hasVideo = try await store.published(job.videoID) != nil
    if job.recipe.dub == nil, wanted.mayChangeEntry(hasVideo: hasVideo, isExposed: isExposed) {
      try await editTitle(job.videoID, request) { [wanted, isExposed] in
        try wanted.entryPatch(for: $0, hasVideo: hasVideo, isExposed: isExposed)
      }
    }
    try await manager.start(job)
    return job
  }
}

extension JobRecord {
  /// The response to the request that has created it.
  var accepted: WebResponse {
    var response = WebResponse(shown, status: 202)
    response.head.add("Location", JobRoutes.read.declaration.path(["\(id)"]))
    return response
  }
}
