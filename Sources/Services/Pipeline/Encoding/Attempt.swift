// One attempt at a task, on the worker. A job's tasks (`Stage`) hand on what they have made as pieces; a title of one
// chunk is not worth that, and its first task does all.
//
// Everything stands in a directory of the attempt's own until it is whole; a piece's or a published file's name is its
// content's SHA-256, and the same clip gives the same encodes, so an attempt that runs twice, or on two nodes, does no
// harm. Only the last step changes anything that anybody sees.

import Base
import Crypto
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

/// What an attempt has come to.
enum Outcome {
  /// The piece that has its result; how many chunks there are, if it is the analysis; and tasks that are not needed.
  case piece(PublishedFile, chunks: Int? = nil, sparing: [Int] = [])
  case title(Publication)
}

/// An attempt under way. Loop-bound.
final class Attempt {
  /// How long it keeps asking for an input that is on other nodes.
  private static let maxInputWait = Duration.seconds(30)

  let job: JobRecord
  let assignment: Assignment
  let context: EncodingContext
  /// Milliseconds since the Unix epoch.
  let beganAt: Int64
  private(set) var state = TaskState.probing
  private(set) var percent = 0
  /// The title's, once they are known.
  var frames: Int?
  /// What an editor is told of it.
  var remarks: [Remark] = []
  /// What its own tools have used.
  private(set) var cost = Cost()
  /// The percents that the step in hand goes through.
  private var share = 0...0
  /// Whether other tasks do the other parts.
  private var isPart: Bool
  /// Pieces that are known to be here and whole.
  private var pieces: Set<PublishedFile> = []
  private let threads: ThreadBudget
  private let heartbeat: (Attempt) async -> Void
  private var sharedSource: SourceFolders.Found?
  private var child: (any ChildProcess)?
  private var isCancelled = false
  private var lacksRoom = false

  var world: World { context.world }
  var directory: String { "\(context.paths.work)/\(assignment.attemptID)" }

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
    isPart = assignment.task.number > 0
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
    do { result = .success(try await steps()) } catch {
      result = .failure(error as? MediaFailure ?? MediaFailure(.diskFailed, "\(error)"))
    }
    try? await world.disk.remove(directory)
    if case .failure = result, isCancelled { return nil }
    return try result.get()
  }

  /// Unwinds a cancelled attempt. `run` keeps the failure to itself.
  func goOn() throws(MediaFailure) {
    if isCancelled { throw MediaFailure(.workerDied) }
    if lacksRoom { throw MediaFailure.noRoom }
  }

  /// Outlasts a restart of the node that has the input. Otherwise one restart would fail the attempts of all workers
  /// that were fetching from it, and each would use up one of its task's few attempts.
  private func fetchInput(_ fetch: () async throws -> Void) async throws {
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

  // MARK: the stages

  private func steps() async throws -> Outcome {
    try await world.disk.makeDirectories(directory)
    switch job.stage(of: assignment.task.number) {
    case .analysis: return try await begin()
    case .probes(let chunk):
      try await step(job.probing, 0...99)
      let analysis = try await analysis()
      return .piece(try await handOn(try await probe(analysis.chunks[chunk], analysis)))
    case .plan:
      try await step(.searching, 0...99)
      let analysis = try await analysis()
      let planned = try await plan(try await findings(of: (0..<job.chunks).map(Stage.probes)), analysis)
      let settled = try await beside {
        analysis.chunks.enumerated().filter { analysis.unsettled($1, planned).isEmpty }.map(\.offset)
      }
      return .piece(try await handOn(planned), sparing: settled.map { job.number(of: .finals($0)) })
    case .finals(let chunk):
      try await step(.encoding, 0...99)
      let analysis = try await analysis()
      return .piece(try await handOn(try await settle(analysis.chunks[chunk], analysis, by: findings(of: [.plan]))))
    case .assembly:
      try await step(.packaging, 0...97)
      // Nothing would tell sound that has rotted.
      try await dropKeptCopy()
      let all = try await findings(of: [.plan] + (0..<job.chunks).map(Stage.finals))
      return .title(try await assemble(all, try await analysis()))
    }
  }

  private func begin() async throws -> Outcome {
    var analysis = try await SourceAnalyser.analyse(in: self)
    guard analysis.chunks.count == 1 else {
      (isPart, analysis.cost) = (true, cost)
      // The next task here need not fetch it again.
      if !isClipHere { try await keep("\(directory)/\(Self.clipName)", named: Self.clipName) }
      return .piece(try await handOn(analysis.encoded, with: []), chunks: analysis.chunks.count)
    }
    try await step(job.probing, Stage.probes(0).percents)
    var findings = try await plan(try await probe(analysis.shots.indices, analysis), analysis)
    try await step(.encoding, Stage.finals(0).percents)
    findings += try await settle(analysis.shots.indices, analysis, by: findings)
    try await step(.packaging, Stage.assembly.percents.clamped(to: 0...97))
    return .title(try await assemble(findings, analysis))
  }

  func step(_ next: TaskState, _ percents: ClosedRange<Int>) async throws(MediaFailure) {
    try goOn()
    (state, share, percent) = (next, percents, percents.lowerBound)
    await heartbeat(self)
    try goOn()
  }

  /// - Parameter percent: of the step in hand.
  func advance(to percent: Int) { self.percent = share.lowerBound + (share.count - 1) * percent / 100 }

  // MARK: pieces

  private var piecesDirectory: String { isPart ? context.pieces.directory(of: job.id) : directory }

  /// Makes a file of the attempt's a piece.
  func keep(_ path: String, as piece: PublishedFile) async throws {
    try await keep(path, named: piece.name)
    pieces.insert(piece)
  }

  private func keep(_ path: String, named name: String) async throws {
    try await world.disk.makeDirectories(piecesDirectory)
    try await world.disk.rename(path, to: "\(piecesDirectory)/\(name)")
  }

  /// Fetches it if need be.
  func path(of piece: PublishedFile) async throws -> String {
    if !pieces.contains(piece) {
      try await fetchInput { try await context.pieces.fetch(piece, of: job.id, through: "\(directory)/incoming") }
    }
    pieces.insert(piece)
    return "\(piecesDirectory)/\(piece.name)"
  }

  private func handOn(_ findings: Findings) async throws -> PublishedFile {
    var findings = findings
    findings.cost += cost
    return try await handOn(findings.encoded, with: findings.packs.filter(pieces.contains))
  }

  private func handOn(_ bytes: [UInt8], with packs: [PublishedFile]) async throws -> PublishedFile {
    let piece = PublishedFile(sha256: Hex.encode(SHA256.digest(bytes)), type: "result")
    try await world.disk.replace("\(directory)/result", with: bytes)
    try await keep("\(directory)/result", as: piece)
    try await context.pieces.spread(packs + [piece], of: job.id)
    return piece
  }

  /// - Returns: nil where the stage was not needed.
  private func result<Value: Sendable>(
    of stage: Stage, _ decode: @escaping @Sendable (inout ByteReader) throws(DecodeError) -> Value
  ) async throws -> Value? {
    let task = job.tasks[job.number(of: stage)]
    // Its end has reached whoever named this worker, and not the replica that was asked here.
    guard task.state == .done else { throw MediaFailure(.pieceAway, "task \(task.id.number) is not marked as done") }
    guard let piece = task.result else { return nil }
    let bytes = try await world.disk.contents(of: try await path(of: piece), maxBytes: Pieces.maxReadBytes) ?? []
    guard let value = try await beside({ try? bytes.withReader(decode) }) else {
      throw MediaFailure(.badOutput, "the result of task \(task.id.number) cannot be read")
    }
    return value
  }

  private func analysis() async throws -> Analysis {
    let found = try await result(of: .analysis) { [recipe = job.recipe] reader throws(DecodeError) in
      try Analysis(from: &reader, recipe)
    }
    guard let found, found.chunks.count == job.chunks else {
      throw MediaFailure(.badOutput, "the stored analysis does not match the job's chunks")
    }
    return found
  }

  private func findings(of stages: [Stage]) async throws -> Findings {
    var all = Findings()
    for stage in stages {
      all += try await result(of: stage) { reader throws(DecodeError) in try Findings(from: &reader) } ?? Findings()
    }
    return all
  }

  // MARK: the clip

  private static let clipName = "clip"

  /// Whether it can be read without a copy.
  private var isClipHere: Bool { job.source.map { $0.path != nil } ?? (job.uploadNode == context.localHostID) }

  /// Where it was uploaded, or its copy.
  var clipPath: String {
    isClipHere ? "\(context.paths.uploads)/\(job.uploadID)" : "\(piecesDirectory)/\(Self.clipName)"
  }

  /// Whether the clip is read from a copy that stays here from task to task, and may have rotted since.
  var hasKeptCopy: Bool { isPart && !isClipHere }

  func dropKeptCopy() async throws { if hasKeptCopy { try await world.disk.remove(clipPath) } }

  /// Fetches it if need be.
  /// - Returns: its absolute path.
  func clip() async throws -> String {
    if let found = try await findSharedSource() { return found.file.path }
    if !isClipHere, try await world.disk.status(clipPath) == nil {
      let copy = "\(directory)/\(Self.clipName)"
      try await fetchInput {
        try await world.disk.remove(copy)
        try await context.copies.fetchClip(of: job, to: try absolute(copy))
      }
      if isPart { try await keep(copy, named: Self.clipName) }
    }
    guard try await world.disk.status(clipPath)?.isDirectory == false else { throw MediaFailure(.clipGone) }
    return try absolute(clipPath)
  }

  func clipBytes() async throws -> Int64 {
    if let sharedSource { return sharedSource.file.sizeBytes }
    return try await world.disk.status(clipPath)?.sizeBytes ?? 0
  }

  /// Nil unless the source is in a shared folder.
  /// - Throws: if it is gone or has changed. Only this node may lack the mount, so another attempt is worth it.
  @discardableResult
  private func findSharedSource() async throws(MediaFailure) -> SourceFolders.Found? {
    guard let path = job.source?.path else { return nil }
    do { sharedSource = try await context.sourceFolders.find(path) } catch {
      let node = context.directory.liveAddress(ofNode: context.localHostID) ?? context.localHostID
      throw MediaFailure(.fetchFailed, "on \(node), \(path) \(error.reason)")
    }
    guard sharedSource?.file.version == job.source?.version else { throw .sourceChanged(path) }
    return sharedSource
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
    output: @escaping (String) -> Void = { _ in }
  ) async throws(MediaFailure) -> (complaint: String?, cpuSeconds: Double) {
    await threads.take()
    defer { threads.giveBack() }
    try goOn()
    var command = command
    let shared = sharedSource.flatMap { $0.file.path == input ? $0 : nil }
    // The kernel would follow a link that has replaced the file since it was resolved, and allow its target.
    if let shared { command.sandbox?.reading.replace([input], with: [shared.folder]) }
    var (errors, seconds) = (ToolErrors(input: input), 0.0)
    let result: Result<ProcessStatus, ProcessFailure> = await suspend { resume in
      do throws(ProcessFailure) {
        child = try world.processes.spawn(command) { channel, line in
          if channel == .output { output(line) } else { errors.take(line: line) }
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
    if shared != nil { try await findSharedSource() }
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
