import Base
import Media
import Testing

@testable import Encoding

/// A job of a long title, whose tasks end when the test says so.
private final class LongJob {
  static let analysis = NextTasks([(.audioTimes, 1), (.frameTimes, 2), (.timeline, 1)])
  static let tracks = NextTasks([
    (.audio, 2), (.subtitles, 1), (.firstPass, 2), (.plan, 1), (.secondPass, 2), (.packaging, 2), (.thumbnails, 1),
    (.qc, 1), (.assembly, 1),
  ])

  let bed: Bed
  let id: UUID
  var store: JobStore { bed.service.context.store }

  init(on bed: Bed = Bed()) throws {
    self.bed = bed
    let upload = UUID(high: 9, low: 9)
    bed.seams.files = ["uploads/\(upload)"]
    id = bed.newID
    _ = try bed.run { [self] in
      try await bed.service.manager.createJob(id, videoID: "film", title: nil, uploadID: upload)
    }
  }

  func read() throws -> JobRecord { try bed.run { [self] in try await bed.service.manager.job(id) } }
  func due() throws -> [Stage.Kind] { try read().dueTasks.map(\.stage.kind) }

  /// Ends all due tasks of a kind.
  func finish(_ kind: Stage.Kind, next: NextTasks? = nil) throws {
    let result = TaskResult(piece: PublishedFile(sha256: String(repeating: "1", count: 64), type: "result"), next: next)
    for task in try read().dueTasks where task.stage.kind == kind {
      try bed.run { [self] in try await store.finish(task.id, attempt: 1, with: result) }
    }
  }

  func analyse() throws {
    try finish(.analysis, next: Self.analysis)
    try finish(.frameTimes)
    try finish(.audioTimes)
    try finish(.timeline, next: NextTasks([(.shotDetection, 2), (.analysis, 1)]))
    try finish(.shotDetection)
    try finish(.analysis, next: Self.tracks)
  }

  func fail(_ kind: Stage.Kind, _ code: MediaFailure.Code) throws {
    let task = try #require(try read().task(for: Stage(kind)))
    try bed.run { [self] in try await store.fail(task.id, MediaFailure(code)) }
  }

  func retry() throws -> JobRecord { try bed.run { [self] in try await bed.service.manager.retry(id) } }
}

@Suite struct LongTitleTests {
  @Test func theAnalysisAddsItsTasksStepByStep() throws {
    let job = try LongJob()
    try job.finish(.analysis, next: LongJob.analysis)
    #expect(try job.due() == [.audioTimes, .frameTimes, .frameTimes] && job.read().tasks[0].stage == Stage(.source))
    try job.finish(.frameTimes)
    #expect(try job.due() == [.audioTimes])
    try job.finish(.audioTimes)
    try job.finish(.timeline, next: NextTasks([(.shotDetection, 2), (.analysis, 1)]))
    #expect(try job.due() == [.shotDetection, .shotDetection] && job.read().state == .analysing)
  }

  @Test func theVideoDoesNotWaitForTheAudioAndProgressNeverFalls() throws {
    let job = try LongJob()
    try job.analyse()
    let shown = try job.read().shown
    #expect(shown.stage == "first_pass" && shown.stageTasks == 2 && shown.state == "searching")
    let steps: [(ends: Stage.Kind, due: Set<Stage.Kind>)] = [
      (.subtitles, [.audio, .firstPass]), (.firstPass, [.audio, .plan]), (.plan, [.audio, .secondPass]),
      (.secondPass, [.audio, .packaging]), (.packaging, [.audio, .thumbnails, .qc]),
      (.thumbnails, [.audio, .qc]), (.qc, [.audio]), (.audio, [.assembly]),
    ]
    var percents = [try job.read().progress]
    for step in steps {
      try job.finish(step.ends)
      #expect(try Set(job.due()) == step.due && !job.read().isOver)
      percents.append(try job.read().progress)
    }
    #expect(percents == percents.sorted() && percents[0] == 6 && (98..<100).contains(percents[8]))
  }

  @Test func aRetryKeepsFinishedTasksAndMayFailAgain() throws {
    let job = try LongJob()
    try job.analyse()
    #expect(throws: EncodingFailure.notRetryable("searching")) { try job.retry() }
    try job.finish(.firstPass)
    for _ in 0..<2 {
      try job.fail(.audio, .diskFailed)
      try job.bed.run { try await job.store.close(job.id) }
      #expect(try job.read().state == .failed && job.read().shown.isRetryable == true)
      #expect(try !job.retry().isOver && job.due() == [.audio, .audio, .subtitles, .plan])
      #expect(job.bed.store.rows("SELECT job_id FROM marquee.open_encode_jobs") == ["\(job.id)"])
    }
    try job.fail(.audio, .unsupported)
    #expect(throws: EncodingFailure.notRetryable("failed")) { try job.retry() }
  }

  @Test func aFailedJobsPiecesAreKeptForADay() throws {
    let job = try LongJob()
    try job.analyse()
    try job.fail(.audio, .diskFailed)
    let directory = "pieces/\(job.id)"
    job.bed.seams.files = ["pieces", directory]
    try job.bed.run { try await job.bed.service.context.pieces.sweep() }
    #expect(job.bed.seams.removed == ["\(directory)/clip"])
    job.bed.clock.advance(.seconds(86_401))
    try job.bed.run { try await job.bed.service.context.pieces.sweep() }
    #expect(job.bed.seams.removed.last == directory)
    #expect(throws: EncodingFailure.notRetryable("failed")) { try job.retry() }
  }

  @Test func onAFullDiskOnlyTheLastFailedJobKeepsItsPieces() throws {
    let bed = Bed()
    let directories = try (0..<3).map { _ in
      let job = try LongJob(on: bed)
      try job.analyse()
      try job.fail(.audio, .diskFailed)
      bed.clock.advance(.seconds(60))
      return "pieces/\(job.id)"
    }
    bed.seams.files = Set(["pieces"] + directories)
    try bed.run { try await bed.service.context.pieces.sweep() }
    #expect(bed.seams.files.isSuperset(of: directories))
    bed.seams.freeBytes = 1 << 30
    try bed.run { try await bed.service.context.pieces.sweep() }
    #expect(bed.seams.files == ["pieces", directories[2]])
  }

  @Test func trialEncodesStayUntilTheirChunksSecondPassIsDone() throws {
    let job = try LongJob()
    try job.analyse()
    try job.finish(.firstPass)
    try job.finish(.plan)
    let first = try #require(try job.read().task(for: Stage(.secondPass, 0)))
    let digest = String(repeating: "1", count: 64)
    let result = TaskResult(piece: PublishedFile(sha256: digest, type: "result"))
    try job.bed.run { try await job.store.finish(first.id, attempt: 1, with: result) }
    let trials = ["t0", "t1"].map { "pieces/\(job.id)/\(digest).\($0)" }
    job.bed.seams.files = ["pieces", "pieces/\(job.id)"]
    job.bed.seams.files.formUnion(trials)
    try job.bed.run { try await job.bed.service.context.pieces.sweep() }
    #expect(job.bed.seams.removed == [trials[0]])
  }

  @Test func whatReadsALargeSourceWholeWaitsForTheNodeThatHasIt() throws {
    let long = try LongJob()
    try long.finish(.analysis, next: LongJob.analysis)
    var job = try long.read()
    job.sourceBytes = AssignCore.largeSourceBytes
    job.tasks[0].attempt = AttemptRecord(id: job.id, number: 1, worker: "a", heardAt: 0)
    func assigned(_ workers: [WorkerRecord]) -> [String] {
      var core = AssignCore(workers: workers, nodes: long.bed.members.nodes, nowMilliseconds: 0)
      return core.look(at: [job]) { job.id }.compactMap {
        guard case .assign(let task, let attempt) = $0 else { return nil }
        return "\(job.tasks[task.number].stage.kind.rawValue) \(attempt.worker)"
      }
    }
    let other = WorkerRecord(id: "b", slots: 1, running: 0)
    #expect(assigned([WorkerRecord(id: "a", slots: 1, running: 1), other]) == ["frame_times b"])
    #expect(assigned([WorkerRecord(id: "a", slots: 1, running: 0), other]) == ["audio_times a", "frame_times b"])
    #expect(assigned([other]) == ["audio_times b"])
  }
}
