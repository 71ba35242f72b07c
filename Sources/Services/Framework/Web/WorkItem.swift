// One entry of `GET /jobs`: a background job, a repair, a compaction, a stream of data, an encode or a backup.

public struct WorkItem: APIObject {
  public enum Kind: String, CaseIterable, APIValue { case background, repair, compaction, stream, encode, backup }
  public enum State: String, CaseIterable, APIValue { case idle, queued, running, paused, failed, done }

  public static var blank: WorkItem { WorkItem(.background, "", .idle) }

  public var kind: Kind
  public var name: String
  public var state: State
  public private(set) var done: Int64?
  public private(set) var total: Int64?
  public var detail: String?
  var isPausable = false
  public internal(set) var failures: Int64?
  var lastSuccessMilliseconds: Int64?

  public init(_ kind: Kind, _ name: String, _ state: State, detail: String? = nil) {
    self.kind = kind
    self.name = name
    self.state = state
    self.detail = detail
  }

  public mutating func setProgress(_ done: some BinaryInteger, of total: some BinaryInteger) {
    self.done = Int64(clamping: done)
    self.total = Int64(clamping: total)
  }

  public mutating func list(_ field: inout APIFields) {
    field("kind", &kind)
    field("name", &name, "A background job's name, or the ID of other work.")
    field("state", &state)
    field("done", &done, "Steps that have ended. For a background job, those of its latest round.")
    field("total", &total, "All steps that are known so far.")
    field("detail", &detail, "What it works on, what it waits for, or why it failed.")
    field("is_pausable", &isPausable, "Whether PUT /jobs/{name}/pause applies to it.")
    field("failures", &failures, "A background job's failed rounds since this node started.")
    field("last_success_ms", &lastSuccessMilliseconds, "When a background job's round last succeeded on this node.")
  }
}

public struct WorkList: APIObject {
  public static var blank: WorkList { WorkList() }

  public internal(set) var jobs: [WorkItem] = []
  public internal(set) var problems: [String] = []

  public mutating func list(_ field: inout APIFields) {
    field("jobs", &jobs)
    field("problems", &problems, "Why the list is incomplete. Empty if it is complete.")
  }
}
