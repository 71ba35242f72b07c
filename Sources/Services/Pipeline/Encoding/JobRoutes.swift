// Encode jobs over HTTP.

import Base
import Media
import Web
import World

struct JobRoutes {
  let store: JobStore
  let manager: JobManager
  let sources: SourceResolver
  let uploads: UploadSweeper
  let isExposed: Bool
  let editTitle: EncodingService.EditTitle

  var routes: [Route] { jobRoutes + [steeringRoute, retryRoute, overrulingRoute] }

  private var retryRoute: Route {
    Route(
      .post, "/api/v1/encodes/{job_id:uuid}/retry", access: .content, operation: "retryEncode",
      summary: "Continues a job that failed within the last day. Its finished tasks are not repeated.",
      answers: [
        (200, "The job."), (400, "job_id is not a UUID."), (404, "No such job."),
        (409, "The job cannot be retried, or a newer encode is published."), (503, "Too few nodes are up."),
      ], result: .response(EncodeJob.self)
    ) { WebResponse(try await manager.retry($0.parameter("job_id").uuid()).shown) }
  }

  private var steeringRoute: Route {
    Route(
      .put, "/api/v1/encodes/{job_id:uuid}/steering", access: .content, operation: "steerEncode",
      summary: "Pauses, resumes or cancels a job, or changes its priority. Pausing lets running chunks finish.",
      body: .request(SteeringRequest.self),
      answers: [
        (200, "The job."), (400, "The request is malformed."), (404, "No such job."),
        (409, "The job has already ended."),
        (503, "Too few nodes are up."),
      ], result: .response(EncodeJob.self)
    ) { request in
      guard let id = UUID(request.parameters["job_id"] ?? "") else { throw EncodingFailure.noJob }
      let wanted = try SteeringRequest(request: request.json)
      let state = wanted.state.map { TaskState(rawValue: $0) ?? .queued }
      return WebResponse(try await manager.steer(id, state: state, priority: wanted.priority).shown)
    }
  }

  private var overrulingRoute: Route {
    Route(
      .post, "/api/v1/encodes/{job_id:uuid}/overruling", access: .content, operation: "overruleEncode",
      summary: "Publishes an encode that QC has held, and records the editor's name and reason.",
      body: .request(OverrulingRequest.self),
      answers: [
        (200, "The published job."), (400, "The request is malformed."), (404, "No such job."),
        (409, "The job is not held, a newer encode is published, or its files no longer exist."),
        (503, "Too few nodes are up."),
      ], result: .response(EncodeJob.self)
    ) { request in
      guard let id = UUID(request.parameters["job_id"] ?? "") else { throw EncodingFailure.noJob }
      let reason = try OverrulingRequest(request: request.json).reason
      return WebResponse(try await manager.overrule(id, by: request.bearer?.subject ?? "", reason: reason).shown)
    }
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

  private var jobRoutes: [Route] {
    [
      Route(
        .post, "/api/v1/encodes", access: .content, operation: "createEncode",
        summary: "Creates an encode job for a source that was uploaded, or is in the bucket or in a shared folder.",
        body: .request(EncodeRequest.self),
        answers: [
          (202, "The new job."), (400, "The request is malformed. The upload is removed."),
          (404, "No live node has this upload, or a dub's title has no encode."),
          (409, "The rating is milder than that of the published video."),
          (503, "The schema is not loaded, too few nodes are up, no node has fit tools, or the bucket failed."),
        ],
        result: .response(EncodeJob.self)
      ) { request in
        let job = try await createJob(request)
        var response = WebResponse(job.shown, status: 202)
        response.head.add("Location", "/api/v1/encodes/\(job.id)")
        return response
      },
      Route(
        .get, "/api/v1/encodes", access: .content, priority: .browsing, operation: "encodes",
        summary: "Lists encode jobs in any state, newest first.",
        query: [
          RouteField("before", .string, format: "uuid", isRequired: false, "The last job_id of the previous page.")
        ],
        answers: [(200, "The jobs."), (400, "before is not a job_id."), (503, "Too few nodes are up.")],
        result: .response(APIList<EncodeJob>.self)
      ) { request in
        let last = try request.query.optional("before")?.uuid()
        return WebResponse(APIList(try await manager.jobs(before: last).map(\.shown)))
      },
      Route(
        .get, "/api/v1/encodes/{job_id:uuid}", access: .content, operation: "encode",
        summary: "Returns a job's state, its progress and, if it failed, the reason.",
        answers: [(200, "The job."), (404, "No such job."), (503, "Too few nodes are up.")],
        result: .response(EncodeJob.self)
      ) { request in
        guard let id = UUID(request.parameters["job_id"] ?? "") else { throw EncodingFailure.noJob }
        return WebResponse(try await manager.job(id).shown)
      },
    ]
  }
}
