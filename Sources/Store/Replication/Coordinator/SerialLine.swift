// The serial reads and conditional changes of one partition that wait at this node, and the order of their rounds.
//
// Reads and changes take turns, so neither starves the other. Changes have one round at a time. Equal reads that wait
// share a round, which begins after all of them have arrived, so each is as linearizable as a read of its own. A read
// needs no ballot, so rounds for different rows run side by side.

import Base
import Data
import Paxos
import Ring
import World

/// Loop-bound.
final class SerialLine {
  private static let maxQueuedBytes = 16 << 20
  private static let maxQueuedBytesOfNode = 64 << 20
  private static let maxReadRounds = 1024
  /// Rounds of equal reads overlap where they are slow, as between regions, so that a read need not wait for a whole
  /// round before its own.
  private static let maxEqualReadRounds = 8
  private static let equalReadSpacing = Duration.milliseconds(10)
  /// A job that has seen fewer rounds complete waits for slow replicas, not for a long queue.
  private static let minRoundsOfOverload = 3

  private struct ReadKey: Hashable {
    var command: [UInt8]
    var level: Consistency
    var home: UUID?
  }

  private final class EqualReads {
    let key: ReadKey
    var waiting: [SerialJob] = []
    var rounds: [SerialRound] = []
    var nextOverlap = Instant(nanoseconds: .min)
    var timer: TimerToken?
    /// Whether it is in `readyReads`.
    var isReady = false

    init(_ key: ReadKey) { self.key = key }
  }

  let place: PaxosPlace
  unowned let coordinator: RequestCoordinator
  private var changes: [SerialJob] = []
  private var changeBacklog = Backlog()
  private var changeRound: SerialRound?
  private var reads: [ReadKey: EqualReads] = [:]
  /// Those that begin a round in the reads' next turn.
  private var readyReads: [EqualReads] = []
  private var readRoundCount = 0
  private var isTurnOfReads = false
  private weak var ballotHolder: SerialRound?
  private var queuedBytes = 0
  private var completedRounds = 0
  private var lastCompletion = Instant(nanoseconds: .min)
  private var isAdvancing = false
  private var needsAdvance = false

  init(_ place: PaxosPlace, _ coordinator: RequestCoordinator) {
    self.place = place
    self.coordinator = coordinator
  }

  /// Those under way, in no order.
  var rounds: [SerialRound] { changeRound.map { [$0] } ?? reads.values.flatMap(\.rounds) }

  private var isIdle: Bool { changeRound == nil && changes.isEmpty && reads.isEmpty }

  func add(_ job: SerialJob) {
    guard isIdle || admits(job) else { return shed(job) }
    noteQueued(job)
    if job.isRead {
      let key = ReadKey(command: job.command.encoded, level: job.level, home: job.home)
      let equal = reads[key] ?? EqualReads(key)
      reads[key] = equal
      equal.waiting.append(job)
      schedule(equal)
    } else {
      changes.append(job)
    }
    advance()
    if job.isRead || job.queued != nil { expireAtDeadline(job) }
  }

  // MARK: For rounds

  /// Takes the first waiting change, if it can be decided together with `other`.
  func takeChange(goingWith other: SerialJob? = nil) -> SerialJob? {
    while let job = changes.first, other.map(job.goes) ?? true {
      changes.removeFirst()
      if dequeue(job) { return job }
    }
    return nil
  }

  /// Returns changes that a round has taken and not proposed.
  func putBack(_ jobs: ArraySlice<SerialJob>) {
    changes.insert(contentsOf: jobs, at: 0)
    for job in jobs {
      noteQueued(job)
      expireAtDeadline(job)
    }
  }

  /// One round at a time may use ballots. Several would preempt each other.
  func claimBallots(for round: SerialRound) -> Bool {
    if ballotHolder?.isOver ?? true { ballotHolder = round }
    return ballotHolder === round
  }

  // MARK: Turns

  /// A round may end as it starts, and its completions may add jobs.
  private func advance() {
    needsAdvance = true
    guard !isAdvancing else { return }
    isAdvancing = true
    while needsAdvance, changeRound == nil {
      needsAdvance = false
      if isTurnOfReads || changes.isEmpty { beginReadRounds() }
      if readRoundCount == 0 { beginChangeRound() }
    }
    isAdvancing = false
    if isIdle { coordinator.serialLines[place] = nil }
  }

  private func beginChangeRound() {
    guard !changes.isEmpty else { return }
    needsAdvance = true
    guard let job = takeChange() else { return }
    let round = SerialRound([job], in: self)
    changeRound = round
    round.start { [self] hasSucceeded in
      changeRound = nil
      isTurnOfReads = true
      roundEnded(hasSucceeded)
    }
  }

  private func beginReadRounds() {
    isTurnOfReads = false
    let starting = Array(readyReads.prefix(Self.maxReadRounds - readRoundCount))
    readyReads.removeFirst(starting.count)
    for equal in starting { beginRound(of: equal) }
  }

  private func beginRound(of equal: EqualReads) {
    let waiting = equal.waiting
    equal.waiting = []
    let jobs = waiting.filter(dequeue)
    equal.isReady = false
    guard !jobs.isEmpty else {
      needsAdvance = true
      return schedule(equal)
    }
    let round = SerialRound(jobs, in: self)
    equal.rounds.append(round)
    equal.nextOverlap = coordinator.clock.now + Self.equalReadSpacing
    readRoundCount += 1
    schedule(equal)
    round.start { [self] hasSucceeded in
      equal.rounds.removeAll { $0 === round }
      readRoundCount -= 1
      schedule(equal)
      roundEnded(hasSucceeded)
    }
  }

  /// Makes waiting reads ready as soon as they may have another round, and forgets an entry without reads.
  private func schedule(_ equal: EqualReads) {
    guard !equal.isReady, equal.rounds.count < Self.maxEqualReadRounds else { return }
    guard !equal.waiting.isEmpty else {
      if equal.rounds.isEmpty { reads[equal.key] = nil }
      return
    }
    let now = coordinator.clock.now
    if equal.rounds.isEmpty || now >= equal.nextOverlap { return makeReady(equal) }
    guard equal.timer == nil else { return }
    equal.timer = coordinator.timers.schedule(after: equal.nextOverlap - now) { [self] in
      equal.timer = nil
      makeReady(equal)
      advance()
    }
  }

  private func makeReady(_ equal: EqualReads) {
    if let timer = equal.timer.take() { coordinator.timers.cancel(timer) }
    equal.isReady = true
    readyReads.append(equal)
  }

  private func roundEnded(_ hasSucceeded: Bool) {
    if hasSucceeded {
      completedRounds += 1
      lastCompletion = coordinator.clock.now
    }
    advance()
  }

  // MARK: Admission

  /// While rounds complete, a long wait is overload. Otherwise replicas are missing, and the failure must say that.
  private var isDraining: Bool { lastCompletion > coordinator.clock.now - coordinator.writeTimeout / 4 }

  private func admits(_ job: SerialJob) -> Bool {
    guard queuedBytes + job.byteCount <= Self.maxQueuedBytes,
      coordinator.serialQueuedBytes + job.byteCount <= Self.maxQueuedBytesOfNode
    else { return false }
    guard !job.isRead, completedRounds >= Self.minRoundsOfOverload, isDraining else { return true }
    let now = coordinator.clock.now
    let wait = Self.longestWait(of: job, since: now)
    return changeBacklog.admits(within: Backlog.Limits(burst: wait, standing: wait), now: now)
  }

  /// A round that began later would probably time out, and leave the outcome of a change unknown.
  private static func longestWait(of job: SerialJob, since: Instant) -> Duration { (job.deadline - since) * 3 / 4 }

  private func isOverdue(_ job: SerialJob) -> Bool {
    guard let queued = job.queued, completedRounds - queued.rounds >= Self.minRoundsOfOverload else { return false }
    return isDraining && coordinator.clock.now - queued.since > Self.longestWait(of: job, since: queued.since)
  }

  private func shed(_ job: SerialJob) {
    guard !job.isAnswered else { return }
    coordinator.sums.serialShed += 1
    let text = "Too many lightweight transactions and serial reads are queued for this partition; retry later"
    coordinator.answer(job, .failure(.overloaded(text)))
  }

  private func expireAtDeadline(_ job: SerialJob) {
    guard !job.isAnswered else { return }
    job.timer = coordinator.timers.schedule(after: max(.zero, job.deadline - coordinator.clock.now)) { [self] in
      job.timer = nil
      if isOverdue(job) { return shed(job) }
      let required = coordinator.electorate(job.keyspace, place.key.token, job.level)?.required ?? 0
      coordinator.answer(job, .failure(job.timeout(required: required)))
    }
  }

  private func noteQueued(_ job: SerialJob) {
    job.queued = (coordinator.clock.now, completedRounds)
    queuedBytes += job.byteCount
    coordinator.serialQueuedBytes += job.byteCount
    if !job.isRead { changeBacklog.added(now: coordinator.clock.now) }
  }

  /// - Returns: whether the job still needs a round.
  private func dequeue(_ job: SerialJob) -> Bool {
    if isOverdue(job) { shed(job) }
    job.queued = nil
    queuedBytes -= job.byteCount
    coordinator.serialQueuedBytes -= job.byteCount
    guard !job.isRead else { return !job.isAnswered }
    // From here on, only its round knows whether a change was made.
    if let timer = job.timer.take() { coordinator.timers.cancel(timer) }
    if job.isAnswered { changeBacklog.dropped(1) } else { changeBacklog.started(now: coordinator.clock.now) }
    return !job.isAnswered
  }
}
