// Runs this node's repair jobs, one round at a time and in turn, so that a long job does not hold up a short one.

import Base
import Data
import Peers
import Ring
import World

/// Sums since the node started, of the rounds that it has driven.
public struct RepairCounters: Sendable {
  public var rounds: UInt64 = 0
  public var failures: UInt64 = 0
  public var totals = RepairTotals()
}

/// Loop-bound.
final class RepairQueue {
  private let context: RepairContext
  private let replica: RepairReplica
  private var jobs: [RepairJob] = []
  private var running: (job: RepairJob, driver: RepairDriver)?
  private var sums = RepairCounters()
  private var isStopped = false
  private var failureLines = LineBound()

  init(_ context: RepairContext, replica: RepairReplica) {
    self.context = context
    self.replica = replica
  }

  var counters: RepairCounters {
    var counters = sums
    if let running { counters.totals += running.driver.round.totals }
    return counters
  }

  /// A job's totals, with those of its round under way.
  func totals(of job: RepairJob) -> RepairTotals {
    var totals = job.totals
    if let running, running.job === job { totals += running.driver.round.totals }
    return totals
  }

  func add(_ job: RepairJob) {
    jobs.append(job)
    runNext()
  }

  func stop() { isStopped = true }

  private func runNext() {
    while running == nil, !isStopped, !jobs.isEmpty {
      let job = jobs.removeFirst()
      guard let item = job.items.last else { continue }
      if !start(item, of: job) {
        finishItem(of: job, table: item.table)
        jobs.append(job)
      }
    }
  }

  /// - Returns: false if there is nothing that it can do for the item.
  private func start(_ item: RepairJob.Item, of job: RepairJob) -> Bool {
    let schema = context.metadata.snapshot.schema
    guard let table = schema.table(id: item.table), let part = context.parts(of: table, item.range).first,
      !part.replicas.isEmpty
    else { return false }
    let local = context.localHostID
    let live = part.replicas.filter(context.metadata.isAlive)
    var mode = RepairRound.Mode.complete
    if let obstacle = obstacle(replicas: part.replicas) {
      job.itemFailure = obstacle
      mode = .partial
      if live.count < Consistency.majority(of: part.replicas.count) { job.noteUncompared() }
      switch job.cause {
      case .schedule, .deadData: return false
      case .operatorRequest, .missedWrites: if live.count < 2 { return false }
      }
    }
    if case .missedWrites(isRetry: true) = job.cause { mode = .partial }
    if case .operatorRequest(isDryRun: true) = job.cause { mode = .dryRun }
    let target = RepairTarget(
      round: context.world.entropy.next(), table: table.id, incarnation: table.incarnation, range: part.range,
      startSeconds: context.nowSeconds)
    let round = RepairRound(
      target, mode: mode, replicas: live.filter { $0 == local } + live.filter { $0 != local },
      isReferenceLocal: live.contains(local), writesFrom: context.writesFrom(table),
      skewSeconds: context.configuration.skewSeconds, maxBytes: context.configuration.roundBytes)
    let restFactor = if case .schedule = job.cause { 4 } else { 1 }
    let driver = RepairDriver(round, restFactor: restFactor, replica: replica, context: context)
    running = (job, driver)
    job.isRunning = true
    driver.start { [self, began = context.world.clock.now] outcome in
      job.workTime += context.world.clock.now - began
      ended(driver, of: job, outcome)
    }
    return true
  }

  /// Why no round can be complete now.
  private func obstacle(replicas: [UUID]) -> String? {
    let down = replicas.filter { !context.metadata.isAlive($0) }.map(context.address).sorted()
    if !down.isEmpty {
      let (verb, pronoun) = down.count == 1 ? ("is", "it") : ("are", "them")
      return "\(down.joined(separator: ", ")) \(verb) down; start, replace or remove \(pronoun), and repair again"
    }
    let isMoving = context.metadata.snapshot.topology.transition != nil
    return isMoving ? "nodes are joining or leaving; repair again when that has finished" : nil
  }

  private func ended(_ driver: RepairDriver, of job: RepairJob, _ outcome: RepairDriver.Outcome) {
    let table = driver.round.target.table
    running = nil
    job.isRunning = false
    job.totals += driver.round.totals
    sums.totals += driver.round.totals
    switch outcome {
    case .failure(let failure):
      job.itemFailure = note(failure, table: table)
      job.noteUncompared()
      finishItem(of: job, table: table)
    case .success(let success):
      if driver.round.mode == .complete { commit(success, by: driver, of: job) }
      if let item = job.items.last, success.range.last < item.range.last {
        job.items[job.items.count - 1].range.first = success.range.last + 1
      } else {
        finishItem(of: job, table: table)
      }
    }
    jobs.append(job)
    runNext()
  }

  private func commit(_ success: RepairRound.Success, by driver: RepairDriver, of job: RepairJob) {
    let table = driver.round.target.table
    job.openCommits += 1
    driver.commit(success) { [self] failure in
      job.openCommits -= 1
      guard let failure else {
        sums.rounds += 1
        return sometimes("range repaired")
      }
      let why = note(failure, table: table)
      if let name = name(of: table) { job.fail(name, why) }
    }
  }

  private func finishItem(of job: RepairJob, table: UUID) {
    job.items.removeLast()
    job.rangesDone += 1
    // A table that was dropped meanwhile needs no repair.
    if let why = job.itemFailure.take(), let name = name(of: table) { job.fail(name, why) }
  }

  /// Counts and logs a failure.
  /// - Returns: its cause, for an operator.
  private func note(_ failure: RepairRound.Failure, table: UUID) -> String {
    let why =
      switch failure.reason {
      case .unreachable: "it stopped answering"
      case .overloaded: "it is overloaded"
      case .outdated: "the token ring changed"
      case .expired: "another repair of the range overtook this one"
      case .unknown(let text), .failed(let text): text
      }
    let text = "failed at \(context.address(of: failure.host)): \(why)"
    guard let name = name(of: table) else { return text }
    sums.failures += 1
    if let suppressed = failureLines.pass(context.world.clock.now) {
      context.log.warning("a range was not repaired", ["table": name, "why": text, "suppressed": "\(suppressed)"])
    }
    return text
  }

  private func name(of table: UUID) -> String? {
    context.metadata.snapshot.schema.table(id: table).map { "\($0.keyspace).\($0.name)" }
  }
}
