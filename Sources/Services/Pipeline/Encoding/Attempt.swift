// One attempt at a task, on the worker: its directory, its tools, its progress and its end. `TaskRunner` has the steps.
//
// Everything stands in a directory of the attempt's own until it is whole; a piece's or a published file's name is its
// content's SHA-256, and the same clip gives the same encodes, so an attempt that runs twice, or on two nodes, does no
// harm. Only the last step changes anything that anybody sees.

import Base
import Media
import World

/// Where an attempt's node keeps its files, below the disk's root.
public struct EncodingPaths: Hashable, Sendable {
  /// Clips that came in, by upload id.
  public var uploads: String
  /// Published files, by content name.
  public var media: String
  /// Work in progress, a directory an attempt; emptied at the start.
  public var work: String
  /// What the tasks of a job have made, a directory a job.
  public var pieces: String

  public init(uploads: String = "uploads", media: String = "media", work: String = "work", pieces: String = "pieces") {
    (self.uploads, self.media, self.work, self.pieces) = (uploads, media, work, pieces)
  }
}

/// What a task leaves for the later ones.
struct TaskResult {
  let piece: PublishedFile
  /// Either of these says which tasks follow.
  var chunks = 0
  var next: NextTasks?
  /// Tasks that have nothing to do.
  var spared: [Int] = []
}

/// What an attempt has come to.
enum Outcome {
  case result(TaskResult)
  case title(Publication)
  case dub(Dub)
  /// The published title has its new ladder or keys.
  case rewritten([Remark])
}

/// An attempt under way. Loop-bound.
final class Attempt {
  /// How long it keeps asking for an input that is on other nodes.
  private static let maxInputWait = Duration.seconds(30)
  private static let maxStoreTries = 4
  private static let storeRetryPause = Duration.seconds(5)

  let job: JobRecord
  let assignment: Assignment
  let context: EncodingContext
  /// Milliseconds since the Unix epoch.
  let beganAt: Int64
  private(set) var state = TaskState.probing
  private(set) var percent = 0
  /// The title's, once they are known.
  var frames: Int?
  /// Where in the title it is working, in microseconds. A failure names it.
  var position: Int64?
  /// How many of its runs have printed an error.
  private(set) var complaints = 0
  /// What its own tools have used.
  private(set) var cost = Cost()
  /// The percents that the step in hand goes through.
  private var share = 0...0
  private(set) lazy var source = SourceAccess(self)
  private(set) lazy var results = TaskResults(self)
  private let threads: ThreadBudget
  private let heartbeat: (Attempt) async -> Void
  private var child: (any ChildProcess)?
  private var isCancelled = false
  private var lacksRoom = false

  var world: World { context.world }
  var stage: Stage { job.tasks[assignment.task.number].stage }
  var directory: String { "\(context.paths.work)/\(assignment.attemptID)" }

  /// The tools for reading its source, once that has been found.
  var tools: MediaTools {
    if source.package != nil { return context.tools.allowingIMF }
    return job.recipe.dub == nil ? context.tools : context.tools.allowingAudioFiles
  }

  /// As logs name it.
  var names: KeyValuePairs<String, String> {
    ["task": assignment.task.description, "attempt": assignment.attemptID.description]
  }

  /// - Parameter heartbeat: is called at the start of each step, and may cancel the attempt.
  init(
    _ job: JobRecord, _ assignment: Assignment, context: EncodingContext, threads: ThreadBudget,
    heartbeat: @escaping (Attempt) async -> Void
  ) {
    self.job = job
    self.assignment = assignment
    self.context = context
    self.threads = threads
    self.heartbeat = heartbeat
    beganAt = context.store.nowMilliseconds
  }

  /// Ends it as soon as may be: its tool is killed, nothing is published.
  func cancel() {
    isCancelled = true
    child?.kill()
  }

  /// Makes it fail where the disk has nothing left but the store's reserve.
  func mindDisk() async {
    guard let space = try? await world.disk.space(), space.spareBytes < 0 else { return }
    lacksRoom = true
    child?.kill()
  }

  /// Runs it to its end, and removes what it left in work.
  /// - Returns: nil if the attempt was cancelled.
  func run() async throws(MediaFailure) -> Outcome? {
    let result: Result<Outcome, MediaFailure>
    do {
      try await world.disk.makeDirectories(directory)
      result = .success(try await TaskRunner(attempt: self).run())
    } catch {
      result = .failure(located(error as? MediaFailure ?? MediaFailure(.diskFailed, "\(error)")))
    }
    try? await world.disk.remove(directory)
    if case .failure = result, isCancelled { return nil }
    return try result.get()
  }

  private func located(_ failure: MediaFailure) -> MediaFailure {
    var places = failure.code == .diskFailed ? ["on \(context.localName)"] : []
    if let position, position >= 1_000_000 { places.append("at \(clockText(microseconds: position)) in the title") }
    guard !places.isEmpty else { return failure }
    let place = places.joined(separator: ", ")
    return MediaFailure(failure.code, failure.details.isEmpty ? place : "\(failure.details) (\(place))")
  }

  /// Unwinds a cancelled attempt. `run` keeps the failure to itself.
  func goOn() throws(MediaFailure) {
    if isCancelled { throw MediaFailure(.workerDied) }
    if lacksRoom { throw MediaFailure.noRoom }
  }

  /// Outlasts a restart of the node that has the input. Otherwise one restart would fail the attempts of all workers
  /// that were fetching from it, and each would use up one of its task's few attempts.
  func fetchInput(_ fetch: () async throws -> Void) async throws {
    var firstFailure: Instant?
    while true {
      do {
        return try await fetch()
      } catch let failure as MediaFailure where [.clipAway, .fetchFailed, .pieceAway].contains(failure.code) {
        let since = firstFailure ?? world.clock.now
        firstFailure = since
        guard world.clock.now - since < Self.maxInputWait else { throw failure }
      }
      try await world.spawner.sleep(.seconds(1))
      try goOn()
    }
  }

  func step(_ next: TaskState, _ percents: ClosedRange<Int>) async throws(MediaFailure) {
    try goOn()
    (state, share, percent) = (next, percents, percents.lowerBound)
    await heartbeat(self)
    try goOn()
  }

  /// - Parameter percent: of the step in hand.
  func advance(to percent: Int) { self.percent = share.lowerBound + (share.count - 1) * percent / 100 }

  /// A whole file in its directory; nil where it is larger.
  func contents(of name: String, maxBytes: Int) async throws -> [UInt8]? {
    try await world.disk.contents(of: "\(directory)/\(name)", maxBytes: maxBytes)
  }

  /// Hours of encoding are worth waiting a little for the store.
  func retrying<Value>(_ body: () async throws -> Value) async throws -> Value {
    for _ in 1..<Self.maxStoreTries {
      if let value = try? await body() { return value }
      try? await world.spawner.sleep(Self.storeRetryPause)
      try goOn()
    }
    do { return try await body() } catch { throw MediaFailure(.storeFailed, "\(error)") }
  }

  func absolute(_ path: String) throws(DiskFailure) -> String { try world.disk.absolutePath(path) }

  // MARK: work beside the loop

  func beside<Value: Sendable>(_ work: @escaping @Sendable () -> Value) async throws -> Value {
    while true {
      // Their queue is full for moments only.
      do { return try await world.workers.run(work) } catch { try await world.spawner.sleep(.milliseconds(100)) }
      try goOn()
    }
  }

  /// Runs a tool to a good end, as soon as the node has a thread for it.
  /// - Parameter code: what it means where the tool's input is at fault.
  /// - Returns: the first thing that it has complained of, and what it has cost.
  @discardableResult
  func run(
    _ command: ProcessCommand, _ input: String, for part: Cost.Part, blaming code: MediaFailure.Code = .badOutput,
    output: @escaping (String) -> Void = { _ in }, onError: @escaping () -> Void = {}
  ) async throws(MediaFailure) -> (complaint: String?, cpuSeconds: Double) {
    await threads.take()
    defer { threads.giveBack() }
    try goOn()
    let command = source.admitting(input, to: command)
    var errors = ToolErrors(input: input, memoryLimitBytes: command.limits.dataBytes)
    var seconds = 0.0
    let result: Result<ProcessStatus, ProcessFailure> = await suspend { resume in
      do throws(ProcessFailure) {
        child = try world.processes.spawn(command) { channel, line in
          guard channel == .error else { return output(line) }
          errors.take(line: line)
          onError()
        } exited: { status in
          seconds = (self.child?.cpuTime ?? .zero) / .seconds(1)
          self.child = nil
          resume(.success(status))
        }
      } catch {
        resume(.failure(error))
      }
    }
    cost.seconds[part, default: 0] += seconds
    try goOn()
    let status = try result.mapError { MediaFailure(.toolMissing, "\($0)") }.get()
    // What a tool made of a file that changed meanwhile is worthless, and so is its error.
    try await source.checkUnchanged(input)
    if errors.cause != nil { complaints += 1 }
    let cpu = CPUUse(seconds: seconds, of: command, context.tools)
    if let failure = errors.failure(status, blaming: code, cpu: cpu) { throw failure }
    return (errors.cause, seconds)
  }
}

/// How many more tools a node may run now, over all its attempts. Loop-bound.
final class ThreadBudget {
  private var free: Int
  private var waiting: [(()) -> Void] = []

  init(threads: Int) { free = threads }

  func take() async {
    if free > 0 { free -= 1 } else { await suspend { waiting.append($0) } }
  }

  func giveBack() {
    if waiting.isEmpty { free += 1 } else { waiting.removeFirst()(()) }
  }
}

extension MediaFailure {
  static let noRoom = MediaFailure(.diskFailed, "the worker's disk is full, except for the database's reserve")
}
