// The JSON of the routes for encode jobs.

import Base
import Media
import Titles
import Web

public struct EncodeJob: APIListItem {
  public static var blank: Self { Self() }
  public static let listName = "jobs"
  public var id = ""
  public var videoID = ""
  var title: String?
  public var state = ""
  public var progressPercent = 0
  var createdAtMilliseconds: Int64 = 0
  var attempt = 0
  public var uploadID = ""
  public var priority = 0
  public var recipe = RecipeSettings.blank
  public var quickJobID: String?
  var chunks: Int?
  var sourceKey: String?
  var sourcePath: String?
  var worker: String?
  public var reason: String?
  public var quality: APIVerbatim<QualityReport>?
  public var frames: Int?
  public var framesDone: Int?
  public var framesPerSecond: Double?
  public var secondsLeft: Int64?
  public var stage: String?
  public var stageTasks: Int?
  public var stageTasksDone: Int?
  public var isRetryable: Bool?

  public mutating func list(_ field: inout APIFields) {
    field("job_id", &id, format: "uuid")
    field("video_id", &videoID)
    field("title", &title)
    field("state", &state, kind: .oneOf(TaskState.allCases.map(\.shownName)))
    field("progress_percent", &progressPercent)
    field("created_at_ms", &createdAtMilliseconds)
    field("attempt", &attempt, "The attempt number; 0 until a worker is assigned.")
    field("upload_id", &uploadID, format: "uuid")
    field("source_key", &sourceKey, "The source's key, if it is in the bucket.")
    field("source_path", &sourcePath, "The source's path, if it is in a shared folder.")
    field("priority", &priority)
    field("recipe", &recipe)
    field("quick_job_id", &quickJobID, "With quick_first: the quick encode's job.", format: "uuid")
    field("chunks", &chunks, "The number of chunks that nodes encode in parallel.")
    field("worker", &worker, "The host ID of the node that runs the attempt.")
    field("reason", &reason, "Why the job failed or is waiting.")
    field("quality", &quality, QualityReport.note)
    field("frames", &frames)
    field("frames_done", &framesDone)
    field("frames_per_second", &framesPerSecond, "Average speed across all nodes since the job started.")
    field("seconds_left", &secondsLeft)
    field("stage", &stage, "The kind of tasks that are running.", kind: .oneOf(Stage.Kind.allCases.map(\.rawValue)))
    field("stage_tasks", &stageTasks, "How many tasks that stage has.")
    field("stage_tasks_done", &stageTasksDone)
    field("retryable", &isRetryable, "The job has failed, and can continue from its finished tasks for a day.")
  }
}

public struct EncodeRequest: APIObject, Sendable {
  public static let blank = Self()
  public static let maxRatingBytes = 32
  public var videoID = ""
  public var uploadID: UUID?
  public var sourceKey: String?
  public var sourcePath: String?
  public var title: String?
  public var rating: String?
  public var publishes: Bool?
  public var priority: Int?
  public var recipe = RecipeSettings.blank

  public mutating func list(_ field: inout APIFields) {
    field("video_id", &videoID, "1 to 128 ASCII letters, digits, hyphens, underscores or dots.") {
      let id = try $0.text()
      if let problem = VideoID.problem(with: id) { throw $0.refused(problem) }
      return id
    }
    field("upload_id", &uploadID, "Required unless source_key or source_path is set.")
    field("source_key", &sourceKey, "An object in the bucket, as sources/NAME or s3://BUCKET/sources/NAME.") {
      try $0.text(maxBytes: 1024)
    }
    field("source_path", &sourcePath, "The absolute path of a file below one of encoding.source_folders.") {
      try $0.text(maxBytes: 1024)
    }
    field("title", &title, "The title's name, used if the catalogue has none.") {
      try $0.text(maxBytes: VideoID.maxTitleBytes)
    }
    field("maturity_rating", &rating, "Sets the title's rating at once, such as PG-13 or FSK 12.") {
      try $0.text(maxBytes: Self.maxRatingBytes)
    }
    field(
      "publish", &publishes,
      "If true, a new title, or a draft without video, goes live with this encode. If false, a new title is a draft."
        + " That is the default, unless all listeners and the public URL are on loopback.")
    recipe.list(&field)
    field.priority(&priority)
  }
}

public struct SteeringRequest: APIObject, Sendable {
  public static let blank = Self()
  private static let states = ["running", TaskState.paused.rawValue, TaskState.cancelled.rawValue]
  var state: String?
  var priority: Int?

  public init(state: String? = nil, priority: Int? = nil) {
    self.state = state
    self.priority = priority
  }

  public mutating func list(_ field: inout APIFields) {
    field("state", &state, kind: .oneOf(Self.states)) { try $0.oneOf(Self.states) }
    field.priority(&priority)
  }
}

public struct OverrulingRequest: APIObject, Sendable {
  public static let blank = Self()
  var reason = ""

  public mutating func list(_ field: inout APIFields) {
    field("reason", &reason, "Why the encode is acceptable, in at most 1000 bytes.") { try $0.text(maxBytes: 1000) }
  }

  public func validate(_ request: RequestValue) throws(Problem) {
    if reason.allSatisfy(\.isWhitespace) { throw request["reason"].refused("The reason must not be blank.") }
  }
}

extension APIFields {
  fileprivate mutating func priority(_ value: inout Int?) {
    self("priority", &value, "0 (the default) to 9. Chunks of higher-priority jobs are encoded first.") {
      try $0.int(in: JobRecord.priorities)
    }
  }
}

public struct UploadedSubtitles: APIObject {
  public static var blank: Self { Self() }
  public var tracks: [String] = []

  public mutating func list(_ field: inout APIFields) { field("tracks", &tracks) }
}
