// Jobs through their lives, on nodes that share a store and nothing else.

import Base
import Media
import Testing
import World

@testable import Encoding

@Suite struct EncodingServiceTests {
  private typealias Answer = (output: [String], error: [String], status: ProcessStatus?)

  /// Tools that read the clip and then end as `encoder` says; nil: the encoder runs for ever.
  private func tools(_ encoder: ProcessStatus?) -> (ProcessCommand, Int) -> Answer {
    { command, _ in
      if command.arguments.contains("rawvideo") { return (["frame=1"], ["Too many open files"], encoder) }
      if command.arguments.contains("framecrc") { return (surveyAnswer, [], .exited(code: 0)) }
      return (probeAnswer.split(separator: "\n").map(String.init), [], .exited(code: 0))
    }
  }

  /// Makes a job whose clip is on `bed`'s node, which then starts its service.
  private func start(_ bed: Bed) throws -> UUID {
    let upload = UUID(high: 9, low: 9)
    bed.seams.files = ["uploads/\(upload)"]
    let job = try bed.run {
      try await bed.service.manager.createJob(bed.newID, videoID: "film", title: "Film", uploadID: upload)
    }
    bed.start()
    return job.id
  }

  private func task(_ bed: Bed, _ id: UUID) throws -> TaskRecord {
    try #require(try bed.run { try await bed.service.manager.job(id) }.tasks.first)
  }

  private func openJobs(_ bed: Bed) -> Int { bed.store.rows("SELECT job_id FROM marquee.open_encode_jobs").count }

  @Test func aFinalFailureIsNotTriedAgain() throws {
    let bed = Bed()
    bed.seams.tools = { _, _ in ([], ["moov atom not found"], .exited(code: 1)) }
    let id = try start(bed)
    bed.pass(60)
    let task = try task(bed, id)
    #expect(task.state == .failed && task.reason == "the source cannot be read: moov atom not found")
    #expect(bed.seams.commands.count == 1 && openJobs(bed) == 0)
    #expect(bed.seams.removed.contains("uploads/\(UUID(high: 9, low: 9))"))
    #expect(bed.store.rows("SELECT outcome, failure FROM marquee.encode_jobs") == ["failed|unreadable"])
    #expect(bed.store.rows("SELECT * FROM marquee.encode_assignments").isEmpty)
  }

  @Test(arguments: [ProcessStatus.exited(code: 255), .exited(code: 123), .signalled(signal: 9)])
  func theCPULimitIsNamedAndNotTriedAgain(status: ProcessStatus) throws {
    let bed = Bed(cpuSeconds: 4)
    bed.seams.toolCPUTime = .seconds(4)
    bed.seams.tools = { _, _ in ([], [], status) }
    let id = try start(bed)
    bed.pass(60)
    let task = try task(bed, id)
    #expect(task.state == .failed && task.reason?.contains("more than encoding.cpu_seconds (4)") == true)
    #expect(task.failure?.code == .cpuLimit)
    #expect(bed.seams.commands.count == 1 && bed.seams.files.count == 1)
  }

  @Test func aToolThatAnOperatorStopsIsTriedAgain() throws {
    let bed = Bed(cpuSeconds: 4)
    bed.seams.toolCPUTime = .seconds(1)
    bed.seams.tools = { _, _ in ([], [], .exited(code: 255)) }
    _ = try start(bed)
    bed.pass(60)
    #expect(bed.seams.commands.count == AssignCore.maxAttempts)
  }

  @Test func aNodeThatHasJustStartedAssignsNothing() throws {
    let bed = Bed()
    bed.seams.tools = tools(nil)
    let id = try start(bed)
    bed.pass(1)
    #expect(try task(bed, id).attempt == nil)
    bed.pass(1)
    #expect(try task(bed, id).attempt?.number == 1)
  }

  @Test func aPassingFailureIsTriedAgainSomeTimes() throws {
    let bed = Bed()
    bed.seams.tools = tools(.exited(code: 1))
    let id = try start(bed)
    bed.pass(4)
    let first = try task(bed, id)
    #expect(
      first.state == .queued && first.reason == "the encoder failed: Too many open files" && first.attempt?.number == 1)
    bed.pass(60)
    let last = try task(bed, id)
    #expect(
      last.state == .failed && last.reason == "4 attempts failed; last error: the encoder failed: Too many open files")
    #expect(bed.seams.commands.count { $0.arguments.contains("rawvideo") } == AssignCore.maxAttempts)
    #expect(openJobs(bed) == 0 && bed.seams.files.count == 1)
  }

  /// A job that `a` encodes, which has the clip, and `b`, which could too.
  private func pair() throws -> (a: Bed, b: Bed, job: UUID) {
    let a = Bed()
    let b = Bed("b", beside: a)
    for bed in [a, b] { bed.seams.tools = tools(nil) }
    b.seams.answer = { _ in .success(FetchResponse(status: 200, headers: [], body: [], bodyBytes: 1)) }
    let id = try start(a)
    b.start()
    a.pass(10, with: b)
    let task = try task(a, id)
    #expect(task.state == .analysing && task.attempt?.worker == "a" && task.progressPercent > 0)
    return (a, b, id)
  }

  @Test func aWorkerThatDiesLosesTheTaskInHandToAnother() throws {
    let (_, b, id) = try pair()
    b.pass(30)
    let task = try task(b, id)
    #expect(task.state == .analysing && task.attempt?.worker == "b" && task.attempt?.number == 2)
    #expect(b.service.worker.runningAttempts == 1)
  }

  @Test func aWorkerThatComesBackGivesWayToTheOneInItsPlace() throws {
    let (a, b, id) = try pair()
    b.pass(30)
    #expect(a.service.worker.runningAttempts == 1 && b.service.worker.runningAttempts == 1)
    a.pass(30, with: b)
    let task = try task(b, id)
    #expect(task.state == .analysing && task.attempt?.worker == "b" && task.attempt?.number == 2)
    #expect(a.service.worker.runningAttempts == 0 && a.seams.killed == 1 && b.seams.killed == 0)
  }

  @Test func moreOpenJobsThanAPageAreAllLookedAt() throws {
    let bed = Bed()
    bed.seams.tools = tools(nil)
    let store = JobStore(session: bed.session, clock: bed.clock) { _ in }
    var ids: [UUID] = []
    while ids.count < 2 * JobStore.pageJobs + 1 {
      let id = bed.world.timeUUIDs.next()
      if JobStore.shard(of: id) == 0 { ids.append(id) }
    }
    // Only the youngest job's clip is where it can be had.
    bed.members.nodes[2].isLive = false
    for id in ids {
      let node = id == ids.last ? "a" : "c"
      let job = JobRecord(
        id: id, videoID: "film", title: nil, uploadID: id, uploadNode: node, createdAt: 0,
        tasks: [TaskRecord(id: TaskID(job: id, number: 0))])
      try bed.run { try await store.insert(job) }
    }
    bed.seams.files = ["uploads/\(ids[ids.count - 1])"]
    var pages: [[UUID]] = []
    while pages.last?.isEmpty != true {
      let last = pages.last?.last
      pages.append(try bed.run { try await store.openJobs(shard: 0, after: last) })
    }
    #expect(pages.map(\.count) == [JobStore.pageJobs, JobStore.pageJobs, 1, 0] && pages.flatMap(\.self) == ids)
    bed.start()
    bed.pass(6)
    #expect(try task(bed, ids[ids.count - 1]).state == .analysing)
    #expect(try task(bed, ids[0]).reason == "the node that stores the source is down")
  }

  @Test func jobsAreListedTheNewestFirst() throws {
    let bed = Bed()
    bed.seams.files = ["uploads/\(UUID(high: 9, low: 9))"]
    func jobs(before last: UUID? = nil) throws -> [String] {
      try bed.run { try await bed.service.manager.jobs(before: last) }.map(\.videoID)
    }
    #expect(try jobs() == [])
    var ids: [UUID] = []
    for number in 0..<JobStore.pageJobs + 2 {
      // They stand in two partitions.
      if number == 3 { bed.clock.advance(.seconds(365 * 86_400)) }
      ids.append(
        try bed.run {
          try await bed.service.manager.createJob(
            bed.newID, videoID: "f\(number)", title: nil, uploadID: UUID(high: 9, low: 9))
        }.id)
      bed.clock.advance(.seconds(1))
    }
    let names = ids.indices.reversed().map { "f\($0)" }
    #expect(try jobs() == Array(names.prefix(JobStore.pageJobs)))
    #expect(try jobs(before: ids[2]) == ["f1", "f0"])
  }

  static let ids: [(id: String, isGood: Bool)] = [
    ("80100172", true), ("a-B_c.1", true), (String(repeating: "x", count: 128), true), ("", false), ("a/b", false),
    ("a b", false), ("a%20", false), ("..", false), (".a", false), ("-a", false), ("ä", false), ("a\n", false),
    (String(repeating: "x", count: 129), false),
  ]

  @Test(arguments: ids) func anIDIsWhatAURLAndAFileNameBear(_ row: (id: String, isGood: Bool)) {
    #expect((VideoID.problem(with: row.id) == nil) == row.isGood)
  }

  @Test func aLateAttemptIsFencedOffAndWhatWasGivenUpStaysSo() throws {
    let bed = Bed()
    bed.seams.files = ["uploads/\(UUID(high: 9, low: 9))"]
    let (store, id) = (bed.service.context.store, bed.newID)
    _ = try bed.run {
      try await bed.service.manager.createJob(id, videoID: "film", title: nil, uploadID: UUID(high: 9, low: 9))
    }
    func finish(_ number: Int, attempt: Int, sparing: [Int] = []) throws -> JobRecord {
      let piece = PublishedFile(sha256: String(repeating: "\(attempt)", count: 64), type: "result")
      try bed.run {
        try await store.finish(
          TaskID(job: id, number: number), attempt: attempt,
          with: TaskResult(piece: piece, chunks: number == 0 ? 2 : 0, spared: sparing))
      }
      return try bed.run { try await bed.service.manager.job(id) }
    }
    _ = try finish(0, attempt: 2)
    let job = try finish(0, attempt: 1)
    #expect(job.tasks[0].result?.sha256.first == "2" && job.dueTasks.map(\.id.number) == [1, 2])
    _ = try (finish(1, attempt: 1), finish(2, attempt: 1))
    #expect(try finish(3, attempt: 1, sparing: [4]).dueTasks.map(\.id.number) == [5])
    try bed.run { try await store.fail(TaskID(job: id, number: 5), MediaFailure(.workerDied)) }
    let late = try finish(5, attempt: 4)
    #expect(
      late.isOver && late.shown.json["state"] == "failed"
        && late.shown.json["reason"] == "the worker node stopped responding")
  }

  @Test func aNodeRunsNoMoreToolsThanItHasThreads() {
    let (bed, budget) = (Bed(), ThreadBudget(threads: 2))
    var running = 0
    for _ in 0..<4 {
      bed.world.spawner.spawn {
        await budget.take()
        running += 1
      }
    }
    bed.pass(1)
    #expect(running == 2)
    budget.giveBack()
    bed.pass(1)
    #expect(running == 3)
  }

  @Test func whatComesLateUndoesNoEnd() throws {
    let bed = Bed()
    let store = JobStore(session: bed.session, clock: bed.clock) { _ in }
    let upload = UUID(high: 9, low: 9)
    bed.seams.files = ["uploads/\(upload)"]
    let id = try bed.run {
      try await bed.service.manager.createJob(bed.newID, videoID: "film", title: "Film", uploadID: upload)
    }.id
    let title = Publication(
      videoID: "film", title: "Film", jobID: id, attemptID: id, dashPath: "a.mpd", hlsPath: "a.m3u8",
      variants: .array([]), audioTracks: .array([]), subtitleTracks: .array([]), segmentMilliseconds: 2000,
      durationMilliseconds: 9000, holders: ["a", "b"])
    let task = TaskID(job: id, number: 0)
    try bed.run { try await store.release(task, MediaFailure(.diskFailed, "full")) }
    try bed.run { try await store.publish(title, task) }
    try bed.run { try await store.progress(task, state: .copying, percent: 99) }
    // Another attempt that was named before anybody there heard of this one's end.
    try bed.run { try await store.fail(task, MediaFailure(.clipGone)) }
    let json = try bed.run { try await bed.service.manager.job(id) }.shown.json
    #expect(json["state"]?.string == "published" && json["reason"] == nil)
    #expect(bed.store.rows("SELECT title, duration_ms FROM marquee.videos") == ["Film|9000"])
    #expect(bed.store.rows("SELECT dash_path, holders FROM marquee.encodes") == ["a.mpd|{'a', 'b'}"])
    // What the catalog knows stays, however old it is.
    let row =
      "INSERT INTO marquee.videos (video_id, title, type) VALUES ('known', 'Known', 'series') USING TIMESTAMP 5000"
    #expect(bed.store.error(row) == "")
    var known = title
    known.videoID = "known"
    try bed.run { try await store.publish(known, task) }
    #expect(bed.store.rows("SELECT title, type FROM marquee.videos WHERE video_id = 'known'") == ["Known|series"])
  }
}
