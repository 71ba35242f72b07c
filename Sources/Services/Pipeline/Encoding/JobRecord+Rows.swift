// A job as its rows have it.

import Base
import Media
import Sessions
import Web

extension JobRecord {
  /// - Parameters:
  ///   - rows: a page of its partition.
  ///   - earlier: the tasks that earlier pages have given.
  init(_ id: UUID, _ rows: Rows, after earlier: [TaskRecord]? = nil) throws(QueryFailure) {
    guard let row = rows.first else { throw .invalid("no job \(id)") }
    let recipe: String? = try row.optional("recipe")
    self.init(
      id: id, videoID: try row.required("video_id"), title: try row.optional("title"),
      uploadID: try row.required("upload_id"), uploadNode: try row.required("upload_node"),
      createdAt: try row.required("created_at"), tasks: earlier ?? [TaskRecord(id: TaskID(job: id, number: 0))],
      source: try StoredSource(row), sourceBytes: try row.optional("source_bytes"),
      recipe: Recipe((try? JSON(parsing: recipe ?? "")) ?? .null), plan: JobPlan(recipe: recipe),
      priority: try row.optional("priority") ?? 0, isPaused: try row.optional("paused") ?? false,
      givenUp: try row.optional("given_up"))
    if self.recipe.isConversion || self.recipe.isRekey { source = StoredSource(location: .published) }
    try addTasks(in: rows)
  }

  /// A task has a row once something is said of it.
  mutating func addTasks(in rows: Rows) throws(QueryFailure) {
    for row in rows {
      guard let number: Int = try row.optional("task"), tasks.indices.contains(number) else { continue }
      var stage = tasks[number].stage
      // Only a task that waits for all others can add more.
      if number == tasks.count - 1 {
        let text: String? = try row.optional("next_tasks")
        let chunks: Int = try row.optional("chunks") ?? 0
        guard let next = text.map(NextTasks.init) ?? NextTasks(chunks: chunks) else {
          throw .invalid("job \(id) has tasks that this release does not know")
        }
        for added in next.stages { tasks.append(TaskRecord(id: TaskID(job: id, number: tasks.count), stage: added)) }
        if number == 0, tasks.count > 1, tasks.last?.stage.kind != .assembly { stage = Stage(.source) }
      }
      tasks[number] = try TaskRecord(row, id: tasks[number].id, stage: stage)
    }
  }
}

extension StoredSource {
  /// nil for an upload.
  fileprivate init?(_ row: ResultRow) throws(QueryFailure) {
    let version: String? = try row.optional("source_version")
    if let key: String = try row.optional("source_key") {
      self.init(location: .bucket(key), version: version)
    } else if let path: String = try row.optional("source_path") {
      self.init(location: .folder(path), version: version)
    } else {
      return nil
    }
  }
}

extension TaskRecord {
  fileprivate init(_ row: ResultRow, id: TaskID, stage: Stage) throws(QueryFailure) {
    let (state, result): (TaskState?, String?) = (try row.optional("state"), try row.optional("result"))
    self.init(
      id: id, stage: stage, state: try row.optional("outcome") ?? state ?? .queued, attempt: try AttemptRecord(row),
      progressPercent: min(max(0, try row.optional("progress_percent") ?? 0), 100), failure: try MediaFailure(row),
      quality: try row.optional("quality"), result: PublishedFile(name: result ?? ""),
      frames: try row.optional("frames"), beganAt: try row.optional("began_at"),
      cpuMilliseconds: try row.optional("cpu_ms"))
  }
}

extension AttemptRecord {
  /// nil where no worker was named yet.
  fileprivate init?(_ row: ResultRow) throws(QueryFailure) {
    guard let id: UUID = try row.optional("attempt_id") else { return nil }
    self.init(
      id: id, number: try row.required("attempt"), worker: try row.required("worker"),
      heardAt: try row.required("heard_at"))
  }
}

extension MediaFailure {
  /// nil where nothing went wrong.
  fileprivate init?(_ row: ResultRow) throws(QueryFailure) {
    guard let code: Code = try row.optional("failure") else { return nil }
    self.init(code, try row.optional("failure_details") ?? "")
  }
}
