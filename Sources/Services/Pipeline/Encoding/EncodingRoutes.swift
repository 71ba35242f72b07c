// The encoding service over HTTP: a job is made of an upload, and looked at until it is published.

import Base
import Media
import MediaStore
import Web
import World

extension EncodingFailure: ProblemConvertible {
  public var problem: Problem {
    switch self {
    case .noUpload:
      Problem(
        404, "no-upload", "No such upload", "No live node has it. Complete the upload with its checksum first.",
        pointer: "/upload_id")
    case .leaving:
      Problem(
        503, "leaving", "The node with the upload is leaving the cluster",
        "Upload the source again, to another node.")
    case .noEncoder(let problem):
      Problem(
        503, "no-encoder", "No node can encode",
        "\(problem ?? "The encoding nodes have unfit tools; marquee doctor names them"). \(ToolCheck.remedy).")
    case .level(let refusal): Problem(409, "level", "The cluster's feature level is too low", "\(refusal).")
    case .noJob: Problem(404, "no-job", "No such job")
    case .over(let state): Problem(409, "job-over", "The job has already ended", "Its state is \(state).")
    case .notHeld: Problem(409, "not-held", "The job is not held", "Only a job that QC has held can be overruled.")
    case .outdated:
      Problem(409, "outdated", "A newer encode of this title is published", "To replace it, encode this source again.")
    case .heldFilesGone:
      Problem(
        409, "held-gone", "The held encode is no longer available",
        "It is over 30 days old, or the nodes that stored it have left the cluster. Encode the source again.")
    case .store(let failure): failure.problem
    }
  }
}

extension EncodingService: Service {
  public var gauges: [ServiceGauge] {
    [
      ServiceGauge("encoding_attempts", "Encode attempts running on this node.", runningAttempts),
      ServiceGauge(
        "media_damaged_total", "Times a published file was found damaged on this node.", files.counts.damaged),
      ServiceGauge(
        "media_healed_total", "Published files restored from another node or the bucket.", files.counts.healed),
      ServiceGauge("media_scrubs_total", "Completed scrubs of this node's published files.", upkeep.counts.rounds),
      ServiceGauge(
        "media_unmended_titles", "Titles with a file that the last scrub could not repair.", upkeep.counts.lost),
      ServiceGauge(
        "media_collected_total", "Files deleted because no title referred to them.", upkeep.counts.collected),
    ]
      + TaskState.allCases.filter { !$0.isFinal }.map { state in
        ServiceGauge(
          "encode_jobs", "Unfinished encode jobs that this node schedules, by state. Only one node counts each job.",
          openJobs[state, default: 0], label: ("state", state.rawValue))
      }
  }

  public var routes: [Route] {
    jobRoutes + [steeringRoute, overrulingRoute, interimReports.route] + inbox.routes + subtitles.routes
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
      return WebResponse(try await self.steer(id, state: state, priority: wanted.priority).shown)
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
      return WebResponse(try await self.overrule(id, by: request.bearer?.subject ?? "", reason: reason).shown)
    }
  }

  /// Editors get at nothing in the bucket but clips.
  private func sourceKey(_ body: RequestValue) throws(Problem) -> String? {
    guard let value = body.optional("source_key") else { return nil }
    let key = try value.text(maxBytes: 1024)
    guard files.bucket != nil else {
      throw value.refused("This node has no bucket. Set media.s3_url, or upload the source.")
    }
    guard body.optional("upload_id") == nil else { throw value.refused("Give either source_key or upload_id.") }
    guard key.hasPrefix(Bucket.sourcesPrefix), (try? DiskPath.checked(key)) != nil else {
      throw value.refused("Use a key under \(Bucket.sourcesPrefix) without the bucket's name, as in sources/film.mkv.")
    }
    return key
  }

  private var jobRoutes: [Route] {
    [
      Route(
        .post, "/api/v1/encodes", access: .content, operation: "createEncode",
        summary: "Creates an encode job for a source that was uploaded or is stored in the bucket.",
        body: .request(EncodeRequest.self),
        answers: [
          (202, "The new job."), (400, "The request is malformed. The upload is removed."),
          (404, "No live node has this upload."), (409, "quick_first needs feature level 3."),
          (503, "The schema is not loaded, too few nodes are up, or no node has fit tools."),
        ],
        result: .response(EncodeJob.self)
      ) { request in
        let key = try self.sourceKey(request.json)
        let upload = key == nil ? try request.json["upload_id"].uuid() : request.ids.time
        let job = try await self.removingRefused(upload) {
          var wanted = EncodeRequest.blank
          // The target limits floor_vmaf even if the request names none.
          wanted.recipe.targetVMAF = self.recipe.targetVMAF
          try wanted.read(request.json)
          var recipe = self.recipe
          // A title that is encoded anew, as for its subtitles, is not to become clear by oversight.
          recipe.protection = try await self.store.protection(of: wanted.videoID)
          return try await self.createJob(
            request.ids.time, videoID: wanted.videoID, title: wanted.title, uploadID: upload, sourceKey: key,
            recipe: wanted.recipe.applied(to: recipe), priority: wanted.priority ?? 0)
        }
        var response = WebResponse(job.shown, status: 202)
        response.head.add("Location", "/api/v1/encodes/\(job.id)")
        return response
      },
      Route(
        .get, "/api/v1/encodes", access: .content, importance: .browsing, operation: "encodes",
        summary: "Lists encode jobs in any state, newest first.",
        query: [
          RouteField("before", .string, format: "uuid", isRequired: false, "The last job_id of the previous page.")
        ],
        answers: [(200, "The jobs."), (400, "before is not a job_id."), (503, "Too few nodes are up.")],
        result: .response(APIList<EncodeJob>.self)
      ) { request in
        let last = try request.query.optional("before")?.uuid()
        return WebResponse(APIList(try await self.jobs(before: last).map(\.shown)))
      },
      Route(
        .get, "/api/v1/encodes/{job_id:uuid}", access: .content, operation: "encode",
        summary: "Returns a job's state, its progress and, if it failed, the reason.",
        answers: [(200, "The job."), (404, "No such job."), (503, "Too few nodes are up.")],
        result: .response(EncodeJob.self)
      ) { request in
        guard let id = UUID(request.parameters["job_id"] ?? "") else { throw EncodingFailure.noJob }
        return WebResponse(try await self.job(id).shown)
      },
    ]
  }
}
