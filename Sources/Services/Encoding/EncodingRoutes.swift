// The encoding service over HTTP: a job is made of an upload, and looked at until it is published.

import Base
import Web

extension EncodingFailure: ProblemConvertible {
  public var problem: Problem {
    switch self {
    case .noUpload:
      Problem(
        404, "no-upload", "No such upload", "This node has no such upload: make the job where the clip was sent.",
        pointer: "/upload_id")
    case .leaving:
      Problem(503, "leaving", "This node leaves the cluster", "Send the clip to another node, and make the job there.")
    case .noJob: Problem(404, "no-job", "No such job")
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
    RouteField("progress_percent", .integer), RouteField("attempt", .integer, "0: no worker has begun."),
    RouteField("worker", .string, isRequired: false, "The host id of the node that encodes."),
    RouteField("reason", .string, isRequired: false, "Why it failed or waits."),
  ]
}

extension EncodingService: Service {
  public var gauges: [ServiceGauge] {
    [ServiceGauge("encoding_attempts", "Encodes under way here.", runningAttempts)]
      + TaskState.allCases.filter { !$0.isFinal }.map { state in
        ServiceGauge(
          "encode_jobs", "Open jobs that this node looks after, by state; each is counted by one node.",
          openJobs[state, default: 0], label: ("state", state.rawValue))
      }
  }

  public var routes: [Route] { jobRoutes + subtitles.routes }

  private var jobRoutes: [Route] {
    [
      Route(
        .post, "/api/v1/encodes", access: .content, operation: "createEncode",
        summary: "Makes a job of a clip that was uploaded to this node.",
        body: .json([
          RouteField("video_id", .string, "1 to 128 letters, digits, - _ and ."),
          RouteField("upload_id", .string, format: "uuid"),
          RouteField("title", .string, isRequired: false, "The title's name, if the catalog has none for it."),
        ]),
        answers: [
          (202, "The job, as GET shows it."), (400, "The request is malformed. The upload is removed."),
          (404, "This node has no such upload."),
          (503, "The schema is not loaded, or too few nodes are up."),
        ],
        result: .json(JobRecord.fields)
      ) { request in
        let upload = try request.json["upload_id"].uuid()
        let job = try await self.removingRefused(upload) {
          let videoID = try request.json["video_id"].text()
          if let problem = VideoID.problem(with: videoID) { throw Problem.badRequest(problem, pointer: "/video_id") }
          return try await self.createJob(
            request.ids.time, videoID: videoID,
            title: request.json.optional("title")?.text(maxBytes: VideoID.maxTitleBytes),
            uploadID: upload)
        }
        var response = WebResponse(202, json: job.json)
        response.head.add("Location", "/api/v1/encodes/\(job.id)")
        return response
      },
      Route(
        .get, "/api/v1/encodes", access: .content, importance: .browsing, operation: "encodes",
        summary: "The newest jobs, open or not.",
        query: [
          RouteField("before", .string, format: "uuid", isRequired: false, "A page's last job_id: asks for the next.")
        ],
        answers: [(200, "The jobs."), (400, "before is not a job_id."), (503, "Too few nodes are up.")],
        result: .json([RouteField("jobs", .array(of: .object(JobRecord.fields)))])
      ) { request in
        let last = try request.query.optional("before")?.uuid()
        return WebResponse(json: .object(["jobs": .array(try await self.jobs(before: last).map(\.json))]))
      },
      Route(
        .get, "/api/v1/encodes/{job_id:uuid}", access: .content, operation: "encode",
        summary: "How far a job is: its state, progress_percent, and the reason of a failure.",
        answers: [(200, "The job."), (404, "No such job."), (503, "Too few nodes are up.")],
        result: .json(JobRecord.fields)
      ) { request in
        guard let id = UUID(request.parameters["job_id"] ?? "") else { throw EncodingFailure.noJob }
        return WebResponse(json: try await self.job(id).json)
      },
    ]
  }
}
