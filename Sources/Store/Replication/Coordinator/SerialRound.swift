// One run of `Paxos/Proposer.swift`, for equal reads or for changes that depend on the same rows. The changes are
// evaluated one after the other and decided together, so that a contended partition costs one sync for many.

import Base
import Data
import Paxos
import Peers
import Ring
import World

/// Loop-bound.
final class SerialRound {
  /// So much may be decided together before another is taken in.
  private static let maxBytes = 1 << 20
  /// A home that has not answered by then may be down.
  private static let homePatience = Duration.milliseconds(500)
  /// A slower answer comes from a stalled replica, not a distant one.
  private static let maxRoundTrip = Duration.milliseconds(200)

  /// Never empty. A read is never added later: the replicas may have answered before it arrived.
  var jobs: [SerialJob]
  private(set) var isOver = false
  private unowned let line: SerialLine
  private unowned let coordinator: RequestCoordinator
  private let place: PaxosPlace
  private let deadline: Instant
  /// So many jobs were there when the rows were asked for.
  private var askedJobs = 0
  /// By a proposal's origin: for which jobs it changes something.
  private var changes: [Ballot: [Bool]] = [:]
  private var proposer: Proposer?
  /// The rows as the round leaves them, and its last change beside them: who goes by them merges the two.
  private var left = ReadResponse(partitions: [], hasMore: false)
  /// What the electorate was taken from: another one each time that the ring changes.
  private var ring: ReplicaMap?
  private var electorate = Electorate(voters: [], now: Requirement(total: 0))
  private var timer: TimerToken?
  /// The longest that a replica has taken to answer.
  private var roundTrip = Duration.zero
  private var hasSucceeded = false
  private var onEnd: ((_ hasSucceeded: Bool) -> Void)?

  init(_ jobs: [SerialJob], in line: SerialLine) {
    self.jobs = jobs
    self.line = line
    coordinator = line.coordinator
    place = line.place
    // Each read has a timer of its own, so an impatient one does not end the round for the others.
    deadline = jobs[0].isRead ? jobs.reduce(jobs[0].deadline) { max($0, $1.deadline) } : jobs[0].deadline
  }

  private var microseconds: Int64 { coordinator.timestamps.agreed(at: coordinator.clock.wallMicroseconds) }

  // MARK: Starting

  /// - Parameter onEnd: called once, possibly within this call.
  func start(onEnd: @escaping (_ hasSucceeded: Bool) -> Void) {
    self.onEnd = onEnd
    let job = jobs[0]
    guard let home = job.home, let transport = coordinator.serial else { return startProposer() }
    var isWaiting = true
    let patience = min(deadline - coordinator.clock.now, Self.homePatience)
    let timer = coordinator.timers.schedule(after: patience) { [self] in
      isWaiting = false
      startProposer()
    }
    let read = SerialRead(keyspace: job.keyspace, isLocal: job.level == .localSerial, command: job.command)
    transport.read(read, at: home) { [self] result in
      guard isWaiting else { return }
      coordinator.timers.cancel(timer)
      guard case .success(let rows) = result else { return startProposer() }
      end { succeed(jobs.map { _ in rows }) }
    }
  }

  private func startProposer() {
    let job = jobs[0]
    if !job.isRead { join() }
    if let failure = renewElectorate(job) { return end { fail(failure) } }
    guard coordinator.clock.now < deadline else { return end { report(.late) } }
    if let failure = shortage(job) { return end { fail(failure) } }
    let last = coordinator.lastDecisions.get(place).flatMap { $0.serves(job, electorate) ? $0 : nil }
    if let last { left = last.rows }
    if job.isRead { coordinator.sums.serialReadRounds += 1 }
    proposer = Proposer(
      node: coordinator.topology.localHostID, electorate: electorate, isRead: job.isRead, last: last?.proposal)
    timer = coordinator.timers.schedule(after: deadline - coordinator.clock.now) { [self] in
      timer = nil
      step { $0.expire(into: &$1) }
    }
    step { $0.start(microseconds: microseconds, into: &$1) }
  }

  /// - Returns: why there is nothing to decide about any more.
  private func renewElectorate(_ job: SerialJob) -> RequestFailure? {
    guard let found = coordinator.electorate(job.keyspace, place.key.token, job.level) else {
      return .unknownKeyspace(job.keyspace)
    }
    guard coordinator.topology.has(table: place.table, incarnation: place.incarnation) else { return .tableGone }
    electorate = found
    ring = coordinator.topology.replicaMap(keyspace: job.keyspace)
    return nil
  }

  /// Where there are fewer nodes than copies are asked for, they may decide, and be too few for the answer's level.
  private func shortage(_ job: SerialJob) -> RequestFailure? {
    guard !job.isRead, job.consistency != .any, let ring, ring.factor > electorate.voters.count else {
      return nil
    }
    return coordinator.shortage(job.keyspace, place.key.token, job.consistency)
  }

  // MARK: Directives

  private func step(_ event: (inout Proposer, inout [Proposer.Directive]) -> Void) {
    guard var proposer = proposer.take() else { return }
    var directives: [Proposer.Directive] = []
    event(&proposer, &directives)
    self.proposer = proposer
    for directive in directives { perform(directive) }
  }

  private func perform(_ directive: Proposer.Directive) {
    guard let transport = coordinator.serial else { fatalError("no way to \(directive)") }
    let sent = coordinator.clock.now
    switch directive {
    case .prepare(let round, let ballot):
      // What became of an earlier proposal may be forgotten by then.
      guard coordinator.clock.now < deadline else { return step { $0.expire(into: &$1) } }
      let request = PrepareRequest(ballot: ballot, command: jobs[0].command)
      askedJobs = jobs.count
      // A read that may not use a ballot pauses, and then looks again.
      let mayAsk = isCurrent && (ballot == nil || line.claimBallots(for: self))
      for host in electorate.asked {
        guard mayAsk else {
          promised(nil, by: host, round)
          continue
        }
        transport.prepare(request, at: host) { [self] answer in
          noteAnswer(since: sent)
          // Rows that were read further apart than the timeout may lie on either side of a purge.
          guard coordinator.clock.now <= deadline else { return step { $0.expire(into: &$1) } }
          promised(try? answer.get(), by: host, round)
        }
      }
    case .evaluate(let ballot, let rows): evaluate(ballot, rows)
    case .accept(let round, let proposal, let last):
      let request = AcceptRequest(place: place, proposal: proposal, last: last)
      let isCurrent = isCurrent
      for host in electorate.asked {
        // Nobody has it.
        guard isCurrent else {
          accepted(Acceptance(isAccepted: false, promised: .none), by: host, round)
          continue
        }
        transport.accept(request, at: host) { [self] answer in
          noteAnswer(since: sent)
          accepted(try? answer.get(), by: host, round)
        }
      }
    case .tell(let proposal, let hosts): tell(proposal, hosts ?? electorate.voters.map(\.hostID)) { _, _ in }
    case .pause(let duration):
      // A rival needs up to two round trips to finish. Proposers in different regions that retry sooner duel for long.
      let backoff = roundTrip * (100 + coordinator.nextRandom() % 200) / 100
      coordinator.timers.schedule(after: duration + backoff) { [self] in
        guard !isOver else { return }
        if let failure = renewElectorate(jobs[0]) { return end { fail(failure) } }
        step { $0.resume(electorate, microseconds: microseconds, into: &$1) }
      }
    case .wait(let round, let duration):
      coordinator.timers.schedule(after: duration) { [self] in step { $0.hurry(round: round, into: &$1) } }
    case .finish(let outcome):
      keepLast(outcome)
      end { report(outcome) }
    }
  }

  private func noteAnswer(since sent: Instant) {
    roundTrip = max(roundTrip, min(coordinator.clock.now - sent, Self.maxRoundTrip))
  }

  /// Keeps for the next change what this one has left.
  private func keepLast(_ outcome: Proposer.Outcome) {
    switch outcome {
    case .rows, .unchanged: return
    case .decided(let proposal, _) where proposer?.leavesAll ?? false:
      guard let last = LastDecision(proposal, electorate, jobs[0], rows: left) else { fallthrough }
      coordinator.lastDecisions.set(place, last)
    default: coordinator.lastDecisions.remove(place)
    }
  }

  /// False once others decide: replicas take what comes for asked under the ring that this node knows by then.
  private var isCurrent: Bool { ring != nil && coordinator.topology.replicaMap(keyspace: jobs[0].keyspace) === ring }

  private func promised(_ promise: Promise?, by host: UUID, _ round: Int) {
    let random = coordinator.nextRandom()
    step { $0.promised(promise, by: host, round: round, microseconds: microseconds, random: random, into: &$1) }
  }

  private func accepted(_ acceptance: Acceptance?, by host: UUID, _ round: Int) {
    let random = coordinator.nextRandom()
    step { $0.accepted(acceptance, by: host, round: round, microseconds: microseconds, random: random, into: &$1) }
  }

  private func end(_ answer: () -> Void) {
    isOver = true
    proposer = nil
    if let timer = timer.take() { coordinator.timers.cancel(timer) }
    answer()
    onEnd.take()?(hasSucceeded)
  }

  // MARK: Looking

  /// Takes those who can be decided together with the first.
  private func join() {
    while jobs.count < Ballot.maxWrites, let next = line.takeChange(goingWith: jobs[0]) { jobs.append(next) }
  }

  /// Asks each job what it would change, each by what those before it leave.
  /// - Parameter answers: nil: the rows are those that the last decision has left.
  private func evaluate(_ ballot: Ballot, _ answers: [ReadResponse]?) {
    do throws(DecodeError) {
      var rows = left
      if let answers { rows = try ReadResponse.merged(answers, isReversed: jobs[0].command.isReversed) }
      let newest = try rows.newestMicroseconds
      guard newest <= max(microseconds + Ballot.maxAheadMicroseconds, ballot.microseconds) else {
        return end { fail(.timestampAhead(newest)) }
      }
      guard newest < ballot.timestampMicroseconds(of: 0) else {
        return step { $0.evaluateLater(than: newest, microseconds: microseconds, into: &$1) }
      }
      // While it is not known what became of an earlier proposal, its jobs stay among themselves, and together.
      let isFirst = changes.isEmpty
      if isFirst { join() }
      var parts: [Partition] = []
      var changed: [Bool] = []
      var bytes = 0
      for (index, job) in jobs.enumerated() {
        guard bytes < Self.maxBytes || !isFirst else {
          // They need not have come before the rows were asked for: it is done again for them.
          line.putBack(jobs[index...])
          jobs.removeSubrange(index...)
          break
        }
        if rows.partitions.count > 1 { rows.partitions = [try Partition.merged(rows.partitions)] }
        let change = job.change?(rows, ballot.timestampMicroseconds(of: index))
        changed.append(change != nil)
        guard let change else { continue }
        parts.append(change)
        bytes += change.byteCount
        rows.partitions.append(change)
      }
      left = rows
      changes[ballot] = changed
      let change = parts.count > 1 ? try Partition.merged(parts) : parts.first
      step { $0.conclude(change, of: place.key, into: &$1) }
    } catch {
      end { failRead() }
    }
  }

  // MARK: Ending

  /// What replicas have answered is damaged.
  private func failRead() {
    fail(.readFailure(jobs[0].level, received: 0, required: electorate.required, failures: [], hasData: false))
  }

  private func fail(_ failure: RequestFailure) {
    for job in jobs { coordinator.answer(job, .failure(failure)) }
  }

  private func report(_ outcome: Proposer.Outcome) {
    let level = jobs[0].level
    switch outcome {
    case .rows(let answers):
      do throws(DecodeError) {
        let rows = try ReadResponse.merged(answers, isReversed: jobs[0].command.isReversed)
        succeed(jobs.map { _ in rows })
      } catch {
        failRead()
      }
    case .unchanged:
      // Where nothing is accepted, nobody says whether the rows were still so when the others came.
      line.putBack(jobs[askedJobs...])
      jobs.removeSubrange(askedJobs...)
      succeed(jobs.map { _ in ReadResponse(partitions: [], hasMore: false) })
    case .decided(let proposal, let hosts): write(proposal, acceptedBy: hosts)
    case .unavailable: fail(.unavailable(level, required: electorate.required, alive: electorate.asked.count))
    case .late: fail(jobs[0].timeout(required: electorate.required))
    case .unknown(let accepted): fail(.unknownOutcome(level, accepted: accepted, required: electorate.required))
    }
  }

  /// - Parameter results: one for each job.
  private func succeed(_ results: [ReadResponse?]) {
    hasSucceeded = true
    for (job, result) in zip(jobs, results) { coordinator.answer(job, .success(result)) }
  }

  /// The proposal is chosen. A replica that accepted it holds reads until the commit arrives (`SerialReplica.hold`).
  /// So if those replicas satisfy the consistency level, the client need not wait for the commit.
  private func write(_ proposal: Proposal, acceptedBy accepted: Set<UUID>) {
    guard let changed = changes[proposal.origin] else { fatalError("nobody has looked before \(proposal)") }
    let answers = changed.map { $0 ? nil : ReadResponse(partitions: [], hasMore: false) }
    if electorate.voters.allSatisfy({ accepted.contains($0.hostID) }) {
      for voter in electorate.voters { coordinator.serial?.decided(place, proposal.ballot, at: voter.hostID) }
      return succeed(answers)
    }
    hasSucceeded = true
    let consistency = jobs[0].consistency
    var isAnswered = false
    let answer = { [self] (failure: RequestFailure?) in
      isAnswered = true
      if let failure { fail(failure) } else { succeed(answers) }
    }
    let level = consistency == .any ? nil : coordinator.electorate(jobs[0].keyspace, place.key.token, consistency)
    let hosts = (level ?? electorate).voters.map(\.hostID)
    // A datacenter that is cut off still decides at LOCAL_SERIAL, but its replicas then hold no read back.
    let isRegional = jobs[0].level == .localSerial && Set(electorate.voters.map(\.datacenter)).count > 1
    guard let level, isRegional || !level.isEnough(accepted) else {
      for host in hosts where accepted.contains(host) { coordinator.serial?.decided(place, proposal.ballot, at: host) }
      tell(proposal, hosts.filter { !accepted.contains($0) }) { _, _ in }
      return answer(nil)
    }
    let late = { (received: Int) in
      RequestFailure.writeTimeout(consistency, received: received, required: level.required, .simple)
    }
    var received = 0
    let timer = coordinator.timers.schedule(after: coordinator.configuration.writeTimeout) { answer(late(received)) }
    tell(proposal, hosts) { [coordinator] known, isLast in
      received = known.count
      if level.isEnough(known) { answer(nil) } else if isLast { answer(late(received)) }
      if isAnswered { coordinator.timers.cancel(timer) }
    }
  }

  /// - Parameter told: who knows it so far, and whether nobody else is to be heard.
  private func tell(_ proposal: Proposal, _ hosts: [UUID], told: @escaping (Set<UUID>, _ isLast: Bool) -> Void) {
    let mutation = OutgoingMutation(
      Mutation(table: place.table, incarnation: place.incarnation, partition: proposal.change),
      date: WriteDate(seconds: proposal.origin.seconds))
    let living = hosts.filter(coordinator.topology.isAlive)
    // They get the rows when they are back; what was decided the others tell them.
    for host in hosts where !living.contains(host) && !proposal.change.entries.isEmpty {
      if coordinator.transport.keepHint(mutation, for: host, stored: nil) { coordinator.sums.hints += 1 }
    }
    guard !living.isEmpty else { return told([], true) }
    var known: Set<UUID> = []
    var left = living.count
    for host in living {
      coordinator.serial?.learn(Decision(place: place, proposal: proposal), at: host) { answer in
        if case .success = answer { known.insert(host) }
        left -= 1
        told(known, left == 0)
      }
    }
  }
}

extension ReadResponse {
  /// The newest timestamp in it.
  fileprivate var newestMicroseconds: Int64 {
    get throws(DecodeError) {
      var newest = Int64.min
      for partition in partitions {
        for entry in partition.entries { newest = max(newest, try entry.newestMicroseconds) }
      }
      return newest
    }
  }
}

extension Entry {
  fileprivate var newestMicroseconds: Int64 {
    get throws(DecodeError) {
      switch kind {
      case .partitionDeletion: return try deletion().timestampMicroseconds
      case .rangeDeletion: return try rangeDeletion().deletion.timestampMicroseconds
      case .row, .staticRow:
        let row = try row()
        var newest = row.liveness?.timestampMicroseconds ?? .min
        if let deletion = row.deletion { newest = max(newest, deletion.timestampMicroseconds) }
        for part in row.collectionDeletions { newest = max(newest, part.deletion.timestampMicroseconds) }
        for cell in row.spans { newest = max(newest, cell.timestampMicroseconds) }
        return newest
      }
    }
  }
}
