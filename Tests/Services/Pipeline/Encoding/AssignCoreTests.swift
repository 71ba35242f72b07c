import Base
import Media
import Testing

@testable import Encoding

private func id(_ number: UInt64) -> UUID { UUID(high: 0, low: number) }
private func task(_ job: UInt64, _ number: Int = 0) -> TaskID { TaskID(job: id(job), number: number) }

private let now: Int64 = 1_000_000

/// A task whose worker was last heard of `silence` milliseconds ago.
private func record(
  _ task: TaskID, _ state: TaskState = .queued, worker: String = "a", attempt: Int = 0, silence: Int64 = 0,
  failure: MediaFailure? = nil
) -> TaskRecord {
  let last = AttemptRecord(id: id(100 + UInt64(attempt)), number: attempt, worker: worker, heardAt: now - silence)
  return TaskRecord(id: task, state: state, attempt: attempt == 0 ? nil : last, failure: failure)
}

private func job(_ number: UInt64, upload: String = "u", _ tasks: TaskRecord...) -> JobRecord {
  JobRecord(
    id: id(number), videoID: "v\(number)", title: nil, uploadID: id(1000 + number), uploadNode: upload,
    createdAt: Int64(number), tasks: tasks.isEmpty ? [record(task(number))] : tasks)
}

/// A job of two chunks, with so many tasks done.
private func chunked(done: Int) -> JobRecord {
  var job = job(1)
  job.tasks = ([Stage(.analysis)] + NextTasks(chunks: 2).stages).enumerated().map { number, stage in
    var task = number < done ? record(task(1, number), .done, attempt: 1) : record(task(1, number))
    task.stage = stage
    return task
  }
  return job
}

private func workers(_ all: (String, Int)..., slots: Int = 2) -> [WorkerRecord] {
  all.map { WorkerRecord(id: $0.0, slots: slots, running: $0.1) }
}

private func assign(_ task: TaskID, _ worker: String, attempt: Int = 1, id number: UInt64 = 501) -> AssignDirective {
  .assign(task, AttemptRecord(id: id(number), number: attempt, worker: worker, heardAt: now))
}

@Suite struct AssignCoreTests {
  private func round(
    _ jobs: [JobRecord], _ workers: [WorkerRecord], live: Set<String> = ["u", "a", "b", "c"]
  ) -> [AssignDirective] {
    let nodes = ["u", "a", "b", "c"].map { MediaNode(hostID: $0, httpAddress: $0, isLive: live.contains($0)) }
    var core = AssignCore(workers: workers, nodes: nodes, nowMilliseconds: now)
    var next: UInt64 = 500
    return core.look(at: jobs) {
      next += 1
      return id(next)
    }
  }

  @Test(arguments: [0, 1]) func aRekeyNeverRunsBesideItsTitlesOtherJobs(rekey: Int) {
    var jobs = [job(1), job(2)]
    jobs[1].videoID = jobs[0].videoID
    jobs[rekey].recipe.isRekey = true
    #expect(round(jobs, workers(("a", 0))) == [assign(task(1), "a")])
    jobs[0].isPaused = true
    #expect(round(jobs, workers(("a", 0))) == [assign(task(2), "a")])
  }

  @Test func theLeastBusyGetsTheOldestJob() {
    #expect(
      round([job(2), job(1), job(3)], workers(("a", 1), ("b", 0))) == [
        assign(task(1), "b"), assign(task(2), "a", id: 502), assign(task(3), "b", id: 503),
      ])
  }

  @Test func amongEqualsTheOneThatHasTheClip() {
    #expect(round([job(1, upload: "b")], workers(("a", 0), ("b", 0), ("c", 0))) == [assign(task(1), "b")])
  }

  @Test func withoutAFreeSlotJobsWait() {
    #expect(round([job(1)], workers(("a", 2), ("b", 3))).isEmpty)
    #expect(round([job(1)], []).isEmpty)
    #expect(round([job(1)], workers(("a", 0), slots: 0)).isEmpty)
    // A worker that is down has no slots.
    #expect(round([job(1)], workers(("a", 0)), live: ["u"]).isEmpty)
  }

  @Test func whatAWorkerWasGivenCountsBeforeItSaysSo() {
    let given = [job(1, record(task(1), .assigned, attempt: 1)), job(2, record(task(2), .encoding, attempt: 1))]
    #expect(round(given + [job(3)], workers(("a", 0), ("b", 1))) == [assign(task(3), "b")])
    #expect(round(given + [job(3)], workers(("a", 0))).isEmpty)
  }

  @Test func aJobsTasksAreWorkedOnSideBySide() {
    for (done, due) in [(1, [1, 2]), (2, [2]), (3, [3]), (4, [4, 5]), (6, [6])] {
      let expected = zip(due, zip(["a", "b"], 501...)).map { assign(task(1, $0), $1.0, id: $1.1) }
      #expect(round([chunked(done: done)], workers(("a", 0), ("b", 0))) == expected)
    }
    // One that failed is the end of all.
    let broken = job(1, record(task(1, 0), .failed, attempt: 1), record(task(1, 1)))
    #expect(round([broken], workers(("a", 0))) == [.close(job: id(1))])
  }

  @Test func aHigherPriorityComesFirstAndAPausedJobNot() {
    var (urgent, paused, cancelled) = (job(3), job(1), job(4))
    (urgent.priority, paused.isPaused, cancelled.givenUp) = (1, true, .cancelled)
    #expect(round([paused, job(2), urgent], workers(("a", 1))) == [assign(task(3), "a")])
    #expect(round([paused, cancelled], workers(("a", 0))) == [.close(job: id(4))])
  }

  @Test func aPieceIsWaitedForWhileANodeIsDown() {
    let away = MediaFailure(.pieceAway)
    let waiting = job(1, record(task(1), attempt: AssignCore.maxAttempts, silence: now, failure: away))
    #expect(round([waiting], workers(("a", 0)), live: ["u", "a"]) == [assign(task(1), "a", attempt: 4)])
    #expect(round([waiting], workers(("a", 0))).last == .fail(task(1), away))
  }

  @Test func aTaskThatFoundAFullDiskWaitsForAnotherWorker() {
    let failed = job(1, record(task(1), attempt: 1, silence: now, failure: MediaFailure(.diskFailed)))
    #expect(round([failed], workers(("a", 0), ("b", 2))).isEmpty)
    #expect(round([failed], workers(("a", 0), ("b", 1))).last == assign(task(1), "b", attempt: 2))
    #expect(round([failed], workers(("a", 0))) == [assign(task(1), "a", attempt: 2)])
  }

  @Test func aLivingAttemptIsLeftAlone() {
    let silence = AssignCore.maxSilenceMilliseconds - 1
    #expect(round([job(1, record(task(1), .encoding, attempt: 1, silence: silence))], workers(("b", 0))).isEmpty)
  }

  @Test func aSilentAttemptIsGivenToAnother() {
    let silent = job(1, record(task(1), .encoding, attempt: 1, silence: AssignCore.maxSilenceMilliseconds))
    #expect(
      round([silent], workers(("a", 0), ("b", 0))) == [
        .withdraw(task(1), worker: "a"), assign(task(1), "b", attempt: 2),
      ])
  }

  @Test func aWorkerThatNeverBeganUsesUpNoAttempt() {
    func waiting(_ silence: Int64) -> JobRecord { job(1, record(task(1), .assigned, attempt: 3, silence: silence)) }
    #expect(round([waiting(AssignCore.maxStartMilliseconds - 1)], workers(("a", 0))).isEmpty)
    #expect(
      round([waiting(AssignCore.maxStartMilliseconds)], workers(("a", 0))) == [assign(task(1), "a", attempt: 3)])
  }

  @Test func aFailedAttemptRestsLongerEachTime() {
    for attempt in 1..<AssignCore.maxAttempts {
      let rest = AssignCore.restMilliseconds * Int64(attempt)
      func failed(_ silence: Int64) -> JobRecord {
        job(1, record(task(1), attempt: attempt, silence: silence, failure: MediaFailure(.encoderFailed)))
      }
      #expect(round([failed(rest - 1)], workers(("a", 0), ("b", 0))).isEmpty)
      #expect(
        round([failed(rest)], workers(("a", 0), ("b", 0))) == [
          .withdraw(task(1), worker: "a"), assign(task(1), "b", attempt: attempt + 1),
        ])
    }
  }

  @Test func afterSomeAttemptsATaskHasFailed() {
    let full = MediaFailure(.diskFailed, "the disk is full")
    let tired = job(1, record(task(1), attempt: AssignCore.maxAttempts, failure: full))
    #expect(round([tired], workers(("b", 0))) == [.withdraw(task(1), worker: "a"), .fail(task(1), full)])
    // What the attempt before failed of is not what the last one died of.
    let silence = AssignCore.maxSilenceMilliseconds
    let dead = record(task(1), .encoding, attempt: AssignCore.maxAttempts, silence: silence, failure: full)
    #expect(
      round([job(1, dead)], workers(("b", 0))) == [
        .withdraw(task(1), worker: "a"), .fail(task(1), MediaFailure(.workerDied)),
      ])
  }

  @Test func aTaskWaitsForTheNodeThatHasItsClip() {
    let away = MediaFailure(.clipAway)
    let dead = job(1, record(task(1), .encoding, worker: "u", attempt: 4, silence: AssignCore.maxSilenceMilliseconds))
    #expect(round([dead], workers(("b", 0)), live: ["b"]) == [.release(task(1), away)])
    #expect(round([job(1)], workers(("b", 0)), live: ["b"]) == [.release(task(1), away)])
    // Once said, it just waits, however long, and uses up nothing.
    let waiting = job(2, record(task(2), worker: "u", attempt: 1, silence: now, failure: away))
    #expect(round([waiting], workers(("b", 0)), live: ["b"]).isEmpty)
    #expect(round([waiting], workers(("b", 0)), live: ["b", "u"]).last == assign(task(2), "b", attempt: 2))
  }

  @Test func aClipWhoseNodeIsNoMemberAnyMoreIsGone() {
    var lost = job(1)
    lost.uploadNode = "x"
    #expect(round([lost], workers(("b", 0))) == [.fail(task(1), MediaFailure(.clipGone))])
  }

  @Test func whoLeavesGetsNothingNew() {
    let nodes = ["u", "a"].map { MediaNode(hostID: $0, httpAddress: $0, isLive: true, isLeaving: $0 == "a") }
    var core = AssignCore(workers: workers(("a", 0), ("u", 1)), nodes: nodes, nowMilliseconds: now)
    #expect(core.look(at: [job(1)]) { id(501) } == [assign(task(1), "u")])
  }

  @Test func whatIsOverIsTakenOffTheList() {
    let over = [job(1, record(task(1), .done, attempt: 1)), job(2, record(task(2), .failed))]
    #expect(round(over, workers(("a", 0))) == [.close(job: id(1)), .close(job: id(2))])
  }
}

@Suite struct WorkerCoreTests {
  private func note(_ job: UInt64, _ attempt: UInt64) -> Assignment {
    Assignment(task: task(job), attemptID: id(attempt))
  }

  @Test func startsWhatItHasSlotsFor() {
    var core = WorkerCore(slots: 2)
    #expect(core.assignments([note(1, 11), note(2, 12), note(3, 13)]) == [.start(note(1, 11)), .start(note(2, 12))])
    #expect(core.given == 3)
    #expect(core.assignments([note(1, 11), note(2, 12), note(3, 13)]).isEmpty)
    #expect(core.ended(note(1, 11)) == [.forget(note(1, 11))])
    #expect(core.given == 2)
    #expect(core.assignments([note(2, 12), note(3, 13)]) == [.start(note(3, 13))])
    // What runs takes its slot, whether its note is still there or not.
    #expect(core.assignments([]).isEmpty && core.given == 2)
  }

  @Test func twoTasksOfAJobRunSideBySide() {
    var core = WorkerCore(slots: 2)
    let notes = [0, 1].map { Assignment(task: task(1, $0), attemptID: id(11 + UInt64($0))) }
    #expect(core.assignments(notes) == notes.map(WorkerDirective.start))
  }

  @Test func aNoteThatStaysIsForgottenAgainAndNotRunAgain() {
    var core = WorkerCore(slots: 1)
    #expect(core.assignments([note(1, 11)]) == [.start(note(1, 11))])
    _ = core.ended(note(1, 11))
    #expect(core.assignments([note(1, 11)]) == [.forget(note(1, 11))])
    #expect(core.given == 0)
    // Given back under a new attempt it runs.
    #expect(core.assignments([note(1, 12)]) == [.start(note(1, 12))])
  }

  @Test func anotherAttemptOfARunningTaskCancelsTheOldFirst() {
    var core = WorkerCore(slots: 1)
    _ = core.assignments([note(1, 11)])
    #expect(core.assignments([note(1, 12)]) == [.cancel(note(1, 11))])
    #expect(core.ended(note(1, 11)) == [.forget(note(1, 11))])
    #expect(core.assignments([note(1, 12)]) == [.start(note(1, 12))])
  }

  @Test func aTaskThatIsSomebodyElsesIsStopped() {
    var core = WorkerCore(slots: 1)
    _ = core.assignments([note(1, 101)])
    func row(_ state: TaskState, attempt: Int) -> JobRecord { job(1, record(task(1), state, attempt: attempt)) }
    #expect(core.job(row(.encoding, attempt: 1), of: note(1, 101)).isEmpty)
    #expect(core.job(row(.assigned, attempt: 2), of: note(1, 101)) == [.cancel(note(1, 101))])
    #expect(core.job(row(.failed, attempt: 1), of: note(1, 101)) == [.cancel(note(1, 101))])
    #expect(core.job(nil, of: note(1, 101)) == [.cancel(note(1, 101))])
    // An answer that comes after the attempt's end stops nothing.
    _ = core.ended(note(1, 101))
    #expect(core.job(nil, of: note(1, 101)).isEmpty)
  }
}

@Suite struct JobRecordTests {
  @Test func theAPIShowsStateProgressAndReason() {
    var last = record(task(7), .failed, attempt: 2, failure: MediaFailure(.unreadable, "moov atom not found"))
    last.progressPercent = 12
    let json = job(7, last).shown.json
    #expect(json["job_id"]?.string == "00000000-0000-0000-0000-000000000007")
    #expect(json["state"]?.string == "failed" && json["progress_percent"]?.integer == 12)
    #expect(json["reason"]?.string == "the source cannot be read: moov atom not found")
    #expect(json["worker"]?.string == "a" && json["attempt"]?.integer == 2)
    #expect(json["title"] == nil)
  }

  @Test func aPassingFailureThatEndedAJobIsSaidToBeTheLastOfSome() {
    let last = record(task(1), .failed, attempt: 4, failure: MediaFailure(.workerDied))
    #expect(
      job(1, last).shown.json["reason"]?.string == "4 attempts failed; last error: the worker node stopped responding")
  }

  @Test func aJobIsPublishedWhenAllItsTasksAreDone() {
    let done = record(task(1, 0), .done, attempt: 1)
    #expect(job(1, done).shown.json["state"]?.string == "published" && job(1, done).isOver)
    var half = chunked(done: 2)
    (half.tasks[0].frames, half.tasks[0].beganAt) = (1000, now - 41_000)
    #expect(half.shown.json["state"] == "searching" && half.shown.json["progress_percent"] == 41 && !half.isOver)
    #expect(half.shown.json["frames_per_second"] == .number(10) && half.shown.json["seconds_left"] == 59)
    #expect(chunked(done: 7).shown.json["state"] == "published" && !chunked(done: 6).isOver)
  }

  @Test func shardsAreWithinBoundsAndKeysAreInts() {
    for number in 0..<100 as Range<UInt64> {
      let shard = JobStore.shard(of: UUID(high: 1, low: UInt64.max - number))
      #expect((0..<JobStore.shards).contains(shard))
      #expect(JobStore.partitionKey(ofShard: shard) == [0, 0, 0, UInt8(shard)])
    }
  }
}
