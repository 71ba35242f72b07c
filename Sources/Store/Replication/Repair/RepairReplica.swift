// A replica's side of repair: it answers the steps of `RepairRound`, and keeps what a complete round establishes.

import Base
import Coordinator
import Data
import Peers
import Replica
import Storage
import World

/// Loop-bound.
final class RepairReplica {
  /// What must still hold when a round finishes. It is kept in memory only: a restart may have lost repaired rows.
  private struct Session {
    var range: TokenRange
    var hosts: DataHosts
    var quarantines: UInt64
    var writesFrom: Int64
    /// The store's next sequence number when the round began.
    var sequence: UInt64
  }

  private static let bucketsAPlan = 8
  /// The size of one answer with rows, and of what is read for one answer with digests.
  private static let maxAnswerBytes = 128 << 10

  private let context: RepairContext
  private let replica: LocalReplica
  private let serial: SerialReplica
  private let begin: Call<RepairBegin, UInt64>
  private let plan: Call<PlanRequest, RepairPlan>
  private let digests: Call<DigestRequest, Digests>
  private let difference: Call<DifferenceRequest, Difference>
  private let write: Call<RepairWrite, Acknowledgement>
  private let finish: Call<RepairFinish, Acknowledgement>
  let commit: Call<RepairCommit, Acknowledgement>
  private var sessions = BoundedCache<UInt64, Session>(capacity: 4096)
  /// The date of the oldest hint or batch that is on its way to this node.
  private let oldestAwaitedSeconds: () -> Int64?
  /// A round has begun here, whichever node drives it.
  var onBegun: (RepairTarget) -> Void = { _ in }
  /// A round has changed this node's marks.
  var onMarked: () -> Void = {}

  private var store: Store { context.store }

  init(
    _ context: RepairContext, replica: LocalReplica, serial: SerialReplica, oldestAwaitedSeconds: @escaping () -> Int64?
  ) {
    self.oldestAwaitedSeconds = oldestAwaitedSeconds
    self.context = context
    self.replica = replica
    self.serial = serial
    begin = Call(.repairBegin, context.peers)
    plan = Call(.repairPlan, context.peers)
    digests = Call(.repairDigests, context.peers)
    difference = Call(.repairDifference, context.peers)
    write = Call(.repairWrite, context.peers)
    finish = Call(.repairFinish, context.peers)
    commit = Call(.repairCommit, context.peers)
    Self.serve(begin) { [unowned self] (request, answer) throws(PeerFailure) in try begin(request, answer) }
    plan.serve { [unowned self] request, _, answer in plan(request, answer) }
    digests.serve { [unowned self] request, _, answer in digests(request, answer) }
    Self.serve(difference) { [unowned self] (ask, answer) throws(PeerFailure) in answer(.success(try difference(ask))) }
    Self.serve(write) { [unowned self] (request, answer) throws(PeerFailure) in try write(request, answer) }
    Self.serve(finish) { [unowned self] (request, answer) throws(PeerFailure) in try finish(request, answer) }
    Self.serve(commit) { [unowned self] (request, answer) throws(PeerFailure) in try commit(request, answer) }
  }

  /// - Parameter handler: throws only before it has answered.
  private static func serve<Ask, Answer>(
    _ call: Call<Ask, Answer>, _ handler: @escaping (Ask, @escaping Reply<Answer>) throws(PeerFailure) -> Void
  ) {
    call.serve { request, _, answer in
      do throws(PeerFailure) { try handler(request, answer) } catch { answer(.failure(error)) }
    }
  }

  typealias Reply<Answer> = (Result<Answer, PeerFailure>) -> Void

  /// Asks a replica, this node included. Nothing completes within the call.
  func ask(_ request: RepairRound.Request, of host: UUID, completion: @escaping Reply<RepairRound.Answer>) {
    switch request {
    case .begin(let ask): begin.ask(ask, of: host) { completion($0.map { .begun(writesFrom: Int64(clamping: $0)) }) }
    case .plan(let ask): plan.ask(ask, of: host) { completion($0.map { .plan($0) }) }
    case .digests(let ask): digests.ask(ask, of: host) { completion($0.map { .digests($0.values) }) }
    case .difference(let ask): difference.ask(ask, of: host) { completion($0.map { .difference($0) }) }
    case .write(let ask): write.ask(ask, of: host) { completion($0.map { _ in .done }) }
    case .finish(let ask): finish.ask(ask, of: host) { completion($0.map { _ in .done }) }
    }
  }

  // MARK: Beginning and ending

  private func begin(_ request: RepairBegin, _ answer: @escaping Reply<UInt64>) throws(PeerFailure) {
    let target = request.target
    let table = try readable(target)
    let hosts = context.metadata.snapshot.topology
    guard hosts.transition == nil else { throw .failed("nodes are joining or leaving") }
    guard context.parts(of: table, target.range).allSatisfy({ Set($0.replicas) == Set(request.replicas) }) else {
      throw .outdated
    }
    guard context.isSettled() else { throw .failed("it is starting or stopping") }
    let skew = abs(target.startSeconds - context.nowSeconds)
    guard context.isClockTrusted(), skew <= context.configuration.skewSeconds + 1 else {
      throw .failed("it was stalled, or the nodes' clocks differ; see marquee status")
    }
    let limit = max(0, min(request.writesFrom, context.writesFrom(table), oldestAwaitedSeconds() ?? .max))
    try changeMarks(target) { $0.writesFrom = max($0.writesFrom, limit) }
    let session = Session(
      range: target.range, hosts: hosts, quarantines: store.counters.quarantines, writesFrom: limit,
      sequence: store.beginSequences(of: target.incarnation))
    sessions.set(target.round, session)
    onBegun(target)
    serial.settle(target.command(after: nil), before: limit) { [self] isSettled in
      guard isSettled else { return answer(.failure(.failed("a lightweight transaction is not settled yet"))) }
      // Writes that came before the limit was set must be readable when the comparison starts.
      answerSynced(UInt64(limit), answer)
    }
  }

  private func finish(_ request: RepairFinish, _ answer: @escaping Reply<Acknowledgement>) throws(PeerFailure) {
    let target = request.target
    _ = try readable(target)
    let session = try session(target)
    let pieces = store.marks(of: target.incarnation).pieces(within: target.range)
    guard session.quarantines == store.counters.quarantines,
      pieces.allSatisfy({ $0.mark.writesFrom >= session.writesFrom })
    else { throw .failed("it was damaged, or its clock was set back, during the repair") }
    // Recorded before any replica may purge, so that one which is damaged meanwhile distrusts its old entries.
    try changeMarks(target) { [sequence = store.beginSequences(of: target.incarnation)] mark in
      guard request.hasPurgeable else { return }
      mark.lastPurgeSeconds = max(mark.lastPurgeSeconds, target.startSeconds)
      mark.sequence = sequence
      mark.repairedSequence = session.sequence
    }
    answerSynced(Acknowledgement(), answer)
  }

  private func commit(_ request: RepairCommit, _ answer: @escaping Reply<Acknowledgement>) throws(PeerFailure) {
    let target = request.target
    _ = try replica.known(target.table, target.incarnation)
    // A node that is gaining the range may have copied the marks already.
    let session = try session(target)
    let isWhole = session.quarantines == store.counters.quarantines
    // Equal marks make one piece of the range again.
    var latest = request.mark
    let known = store.marks(of: target.incarnation).latest(within: target.range)
    latest.copiesFrom = max(latest.copiesFrom, known.copiesFrom)
    latest.lastPurgeSeconds = known.lastPurgeSeconds
    try changeMarks(target) { [context, sequence = store.beginSequences(of: target.incarnation)] mark in
      if context.isInFuture(mark.repairedSeconds) { mark.repairedSeconds = 0 }
      mark.raise(to: latest)
      guard isWhole else { return }
      mark.sequence = sequence
      mark.repairedSequence = session.sequence
    }
    if request.mark.copiesFrom > 0 { store.compactor.purge(incarnation: target.incarnation, target.range) }
    answerSynced(Acknowledgement(), answer)
  }

  /// The rounds that have begun here can neither finish nor commit.
  func abandonRounds() { sessions.removeAll() }

  private func session(_ target: RepairTarget) throws(PeerFailure) -> Session {
    guard let session = sessions.get(target.round), session.range.contains(target.range) else {
      throw .failed("it has restarted during the repair, or another replica is rebuilding")
    }
    guard session.hosts == context.metadata.snapshot.topology else { throw .outdated }
    return session
  }

  private func changeMarks(_ target: RepairTarget, _ change: (inout RepairMark) -> Void) throws(PeerFailure) {
    do throws(StorageFailure) {
      try store.changeMarks(of: target.incarnation) { $0.update(target.range, change) }
    } catch { throw PeerFailure(error) }
    onMarked()
  }

  private func answerSynced<Answer>(_ value: Answer, _ answer: @escaping Reply<Answer>) {
    store.afterSync { failure in answer(failure.map { .failure(PeerFailure($0)) } ?? .success(value)) }
  }

  // MARK: Comparing

  private func plan(_ request: PlanRequest, _ answer: @escaping Reply<RepairPlan>) {
    var plan = RepairPlan()
    var after = request.after
    inTurns(answer) { [self] () throws(PeerFailure) in
      _ = try readable(request.target)
      let rows = try read(request.target, RowSpan(after: after), maxBytes: context.configuration.bucketBytes)
      after = rows.statedEnd
      let digest = ReadResponse(partitions: rows.partitions, hasMore: false).digest
      plan.buckets.append(RepairPlan.Bucket(through: after, digest: digest))
      plan.rows += rows.entryCount
      plan.bytes += rows.byteCount
      plan.hasPurgeable = plan.hasPurgeable || rows.hasDeletions(before: request.purgeBefore)
      let isFull = plan.buckets.count >= Self.bucketsAPlan || plan.bytes >= Self.maxAnswerBytes
      return after == nil || isFull ? plan : nil
    }
  }

  private func digests(_ request: DigestRequest, _ answer: @escaping Reply<Digests>) {
    var digests = Digests(values: [])
    var after = request.after
    var ends = request.ends.prefix(Self.bucketsAPlan)
    var bytes = 0
    inTurns(answer) { [self] () throws(PeerFailure) in
      _ = try readable(request.target)
      guard let end = ends.popFirst() else { return digests }
      let rows = try read(request.target, RowSpan(after: after, through: end), maxBytes: Self.maxAnswerBytes)
      digests.values.append(rows.digest)
      bytes += rows.byteCount
      after = end
      return ends.isEmpty || bytes >= Self.maxAnswerBytes ? digests : nil
    }
  }

  /// Calls `step` once in each turn of the loop until it has the answer, so that a client waits for one bucket at most.
  private func inTurns<Answer>(_ answer: @escaping Reply<Answer>, step: @escaping () throws(PeerFailure) -> Answer?) {
    do throws(PeerFailure) {
      if let value = try step() { return answer(.success(value)) }
      context.world.timers.schedule(after: .zero) { [self] in inTurns(answer, step: step) }
    } catch { answer(.failure(error)) }
  }

  private func difference(_ request: DifferenceRequest) throws(PeerFailure) -> Difference {
    _ = try readable(request.target)
    // The reference reads less, so that the others usually reach the end of what it has read.
    let maxBytes = request.hashes.isEmpty ? Self.maxAnswerBytes / 2 : Self.maxAnswerBytes
    var rows = try read(request.target, request.span, maxBytes: maxBytes)
    let hashes = rows.entryHashes
    let own = Set(hashes)
    let theirs = Set(request.hashes)
    rows.partitions = rows.partitions { !theirs.contains(hashes[$0]) }
    return Difference(extra: rows, lacked: request.hashes.indices.filter { !own.contains(request.hashes[$0]) })
  }

  /// - Returns: rows whose `statedEnd` is set exactly if they have more.
  private func read(_ target: RepairTarget, _ span: RowSpan, maxBytes: Int) throws(PeerFailure) -> ReadResponse {
    do throws(StorageFailure) {
      var rows = try store.read(target.command(after: span.after), through: span.through, maxBytes: maxBytes)
      if rows.hasMore { rows.statedEnd = rows.end(isReversed: false) }
      return rows
    } catch { throw PeerFailure(error) }
  }

  private func write(_ request: RepairWrite, _ answer: @escaping Reply<Acknowledgement>) throws(PeerFailure) {
    let target = request.target
    let table = try replica.known(target.table, target.incarnation)
    let date = WriteDate(seconds: request.readSeconds, isCopy: true)
    var left = 1
    var failure: PeerFailure?
    let done = { (outcome: Result<Acknowledgement, PeerFailure>) in
      if case .failure(let reason) = outcome { failure = reason }
      left -= 1
      if left == 0 { answer(failure.map { .failure($0) } ?? .success(Acknowledgement())) }
    }
    // What is damaged where it comes from is left there, until compaction sets it aside.
    for partition in request.partitions.compactMap({ $0.undamaged(table) }) where failure == nil {
      let mutation = Mutation(table: table.id, incarnation: table.incarnation, partition: partition)
      left += 1
      do throws(PeerFailure) { try replica.apply(mutation, date: date, isOwn: true, completion: done) } catch {
        done(.failure(error))
      }
    }
    done(.success(Acknowledgement()))
  }

  /// - Throws: if this node does not hold all rows of the range.
  private func readable(_ target: RepairTarget) throws(PeerFailure) -> Table {
    let table = try replica.known(target.table, target.incarnation)
    guard !store.quarantine.lacks(target.command(after: nil)) else {
      throw .failed("it is rebuilding quarantined rows")
    }
    guard context.parts(of: table, target.range).allSatisfy({ $0.replicas.contains(context.localHostID) }) else {
      throw .outdated
    }
    return table
  }
}
