// The encoding service over HTTP: a job is made of an upload, and looked at until it is published.

import Base
import Media
import MediaStore
import Titles
import Web
import World

extension EncodingFailure: ProblemConvertible {
  public var problem: Problem {
    switch self {
    case .noUpload:
      Problem(
        404, "no-upload", "No such upload", "Create the job on the node that received the upload or its checksum.",
        pointer: "/upload_id")
    case .leaving:
      Problem(
        503, "leaving", "This node is leaving the cluster",
        "Upload the source to another node and create the job there.")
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

extension JobRecord {
  /// What `json` has.
  static let fields = [
    RouteField("job_id", .string, format: "uuid"), RouteField("video_id", .string),
    RouteField("title", .string, isRequired: false), RouteField("upload_id", .string, format: "uuid"),
    RouteField("state", .oneOf(TaskState.allCases.map(\.shownName))),
    RouteField("progress_percent", .integer),
    RouteField("attempt", .integer, "The attempt number; 0 until a worker is assigned."),
    RouteField("worker", .string, isRequired: false, "The host ID of the node that runs the attempt."),
    RouteField("reason", .string, isRequired: false, "Why the job failed or is waiting."), EncodeFields.quality,
    RouteField("priority", .integer), RouteField("recipe", .object(Recipe.fields + Recipe.nodeFields)),
    RouteField("quick_job_id", .string, format: "uuid", isRequired: false, "With quick_first: the quick encode's job."),
    RouteField("chunks", .integer, isRequired: false, "The number of chunks that nodes encode in parallel."),
    RouteField("frames", .integer, isRequired: false), RouteField("frames_done", .integer, isRequired: false),
    RouteField(
      "frames_per_second", .number, isRequired: false, "Average speed across all nodes since the job started."),
    RouteField("seconds_left", .integer, isRequired: false),
  ]

  fileprivate static let priorityField = RouteField(
    "priority", .integer, isRequired: false, "0 (the default) to 9. Chunks of higher-priority jobs are encoded first.")

  fileprivate static func priority(_ body: RequestValue) throws(Problem) -> Int? {
    guard let value = body.optional("priority") else { return nil }
    return Int(try value.integer(in: Int64(priorities.lowerBound)...Int64(priorities.upperBound)))
  }
}

extension Recipe {
  /// What an editor may choose.
  fileprivate static let fields = [
    RouteField("profile", .oneOf(Profile.allCases.map(\.rawValue)), isRequired: false),
    RouteField("preset", .oneOf(Preset.allCases.map(\.rawValue)), isRequired: false),
    RouteField(
      "codecs", .array(of: .oneOf(VideoCodec.allCases.map(\.rawValue))), isRequired: false,
      "One bitrate ladder is encoded for each codec."),
    RouteField("target_vmaf", .integer, isRequired: false, "Target mean VMAF of the top rendition, 30 to 97."),
    RouteField(
      "floor_vmaf", .integer, isRequired: false,
      "Minimum VMAF of any shot in the top rendition, from 30 to target_vmaf. Default: 5 below the target."),
    RouteField(
      "protection", .oneOf(protections), isRequired: false,
      "Encryption scheme. Default: the scheme of the title's published encode, otherwise none."),
    RouteField("quick_first", .boolean, isRequired: false, "Publishes one fast rendition first, then replaces it."),
  ]
  fileprivate static let nodeFields = [
    RouteField("quick", .boolean, isRequired: false, "This job makes the one fast rendition of quick_first."),
    RouteField("chunk_seconds", .integer), RouteField("loudness_lufs", .integer),
    RouteField("drm_systems", .array(of: .oneOf(DRMSystem.allCases.map(\.rawValue))), isRequired: false),
  ]

  /// This one with what a request says.
  fileprivate func changed(by body: RequestValue) throws(Problem) -> Recipe {
    func choice<Value: RawRepresentable<String> & CaseIterable>(_ value: RequestValue?) throws(Problem) -> Value? {
      guard let value else { return nil }
      return Value(rawValue: try value.oneOf(Value.allCases.map(\.rawValue)))
    }
    var recipe = self
    recipe.profile = try choice(body.optional("profile")) ?? profile
    recipe.preset = try choice(body.optional("preset")) ?? preset
    recipe.isQuickFirst = try body.optional("quick_first")?.boolean() ?? false
    if let value = body.optional("protection") {
      recipe.protection = Protection(rawValue: try value.oneOf(Self.protections))
    }
    if let list = body.optional("codecs") {
      let named: [VideoCodec?] = try list.items().map(choice)
      recipe.codecs = VideoCodec.allCases.filter(named.contains)
      if recipe.codecs.isEmpty { throw list.refused("Specify at least one codec.") }
    }
    let (least, most) = (Int64(Self.vmafRange.lowerBound), Int64(Self.vmafRange.upperBound))
    let target = try body.optional("target_vmaf")?.integer(in: least...most) ?? Int64(targetVMAF)
    let floor = try body.optional("floor_vmaf")?.integer(in: least...target) ?? max(least, target - 5)
    (recipe.targetVMAF, recipe.floorVMAF) = (Int(target), Int(floor))
    if recipe.protection != nil, !drmSystems.isEmpty, recipe.licensers.isEmpty {
      throw body["protection"].refused("FairPlay is the only DRM system configured, and it requires cbcs.")
    }
    return recipe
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

  public var routes: [Route] { jobRoutes + [steeringRoute, overrulingRoute] + subtitles.routes }

  private var steeringRoute: Route {
    let states = ["running", TaskState.paused.rawValue, TaskState.cancelled.rawValue]
    return Route(
      .put, "/api/v1/encodes/{job_id:uuid}/steering", access: .content, operation: "steerEncode",
      summary: "Pauses, resumes or cancels a job, or changes its priority. Pausing lets running chunks finish.",
      body: .json([RouteField("state", .oneOf(states), isRequired: false), JobRecord.priorityField]),
      answers: [
        (200, "The job."), (400, "The request is malformed."), (404, "No such job."),
        (409, "The job has already ended."),
        (503, "Too few nodes are up."),
      ], result: .json(JobRecord.fields)
    ) { request in
      guard let id = UUID(request.parameters["job_id"] ?? "") else { throw EncodingFailure.noJob }
      let state = try request.json.optional("state")?.oneOf(states)
      let job = try await self.steer(
        id, state: state.map { TaskState(rawValue: $0) ?? .queued }, priority: JobRecord.priority(request.json))
      return WebResponse(json: job.json)
    }
  }

  private var overrulingRoute: Route {
    Route(
      .post, "/api/v1/encodes/{job_id:uuid}/overruling", access: .content, operation: "overruleEncode",
      summary: "Publishes an encode that QC has held, and records the editor's name and reason.",
      body: .json([RouteField("reason", .string, "Why the encode is acceptable, in at most 1000 bytes.")]),
      answers: [
        (200, "The published job."), (400, "The request is malformed."), (404, "No such job."),
        (409, "The job is not held, a newer encode is published, or its files no longer exist."),
        (503, "Too few nodes are up."),
      ], result: .json(JobRecord.fields)
    ) { request in
      guard let id = UUID(request.parameters["job_id"] ?? "") else { throw EncodingFailure.noJob }
      let reason = try request.json["reason"].text(maxBytes: 1000)
      if reason.allSatisfy(\.isWhitespace) {
        throw Problem.badRequest("The reason must not be blank.", pointer: "/reason")
      }
      return WebResponse(json: try await self.overrule(id, by: request.bearer?.subject ?? "", reason: reason).json)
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
        summary: "Creates an encode job for a source that was uploaded to this node or is stored in the bucket.",
        body: .json(
          [
            RouteField("video_id", .string, "1 to 128 ASCII letters, digits, hyphens, underscores or dots."),
            RouteField("upload_id", .string, format: "uuid", isRequired: false, "Required unless source_key is set."),
            RouteField("source_key", .string, isRequired: false, "The source's key in the bucket: sources/NAME."),
            RouteField("title", .string, isRequired: false, "The title's name, used if the catalogue has none."),
            JobRecord.priorityField,
          ] + Recipe.fields),
        answers: [
          (202, "The new job."), (400, "The request is malformed. The upload is removed."),
          (404, "This node has no such upload."), (409, "quick_first needs feature level 3."),
          (503, "The schema is not loaded, too few nodes are up, or no node has fit tools."),
        ],
        result: .json(JobRecord.fields)
      ) { request in
        let key = try self.sourceKey(request.json)
        let upload = key == nil ? try request.json["upload_id"].uuid() : request.ids.time
        let job = try await self.removingRefused(upload) {
          let videoID = try request.json["video_id"].text()
          if let problem = VideoID.problem(with: videoID) { throw Problem.badRequest(problem, pointer: "/video_id") }
          var recipe = self.recipe
          // A title that is encoded anew, as for its subtitles, is not to become clear by oversight.
          recipe.protection = try await self.store.protection(of: videoID)
          return try await self.createJob(
            request.ids.time, videoID: videoID,
            title: request.json.optional("title")?.text(maxBytes: VideoID.maxTitleBytes),
            uploadID: upload, sourceKey: key, recipe: recipe.changed(by: request.json),
            priority: JobRecord.priority(request.json) ?? 0)
        }
        var response = WebResponse(202, json: job.json)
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
        result: .json([RouteField("jobs", .array(of: .object(JobRecord.fields)))])
      ) { request in
        let last = try request.query.optional("before")?.uuid()
        return WebResponse(json: .object(["jobs": .array(try await self.jobs(before: last).map(\.json))]))
      },
      Route(
        .get, "/api/v1/encodes/{job_id:uuid}", access: .content, operation: "encode",
        summary: "Returns a job's state, its progress and, if it failed, the reason.",
        answers: [(200, "The job."), (404, "No such job."), (503, "Too few nodes are up.")],
        result: .json(JobRecord.fields)
      ) { request in
        guard let id = UUID(request.parameters["job_id"] ?? "") else { throw EncodingFailure.noJob }
        return WebResponse(json: try await self.job(id).json)
      },
    ]
  }
}
