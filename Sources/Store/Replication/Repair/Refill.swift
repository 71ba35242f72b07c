// Fetching a range that this node has held before, or that it was written to unchecked: after damage, after a rollback,
// or when it gains the range. Its old entries may be rows whose tombstones the other replicas have purged, and merging
// them would bring those rows back.
//
// So it first copies the other replicas' repair marks. Where they have purged something, it hides its entries that a
// complete repair has covered, fetches the range, and only then deletes them. Nothing is hidden unless another replica
// is whole there, so the last copy of a row is never dropped for this.

import Base
import Data
import Peers
import Replica
import Storage
import World

/// Answers and asks for `ReplicaMarks`. Loop-bound.
public final class MarksExchange {
  /// The question is the asker's schema epoch.
  let call: Call<UInt32, ReplicaMarks>

  public convenience init(_ context: RepairContext, repairs: Repairs) { self.init(context, replica: repairs.replica) }

  init(_ context: RepairContext, replica: RepairReplica) {
    call = Call(.repairMarks, context.peers)
    call.serve { epoch, _, answer in
      // A replica that knows of the asker's move lets no further repair set its marks.
      guard context.metadata.snapshot.epoch >= epoch else { return answer(.failure(.outdated)) }
      // Nor may a round that is waiting to commit: the asker would get neither its limit nor the tombstones below it.
      replica.abandonRounds()
      var all = ReplicaMarks()
      for table in context.tables {
        all.tables[table.incarnation] = ReplicaMarks.TableMarks(
          marks: context.store.marks(of: table.incarnation),
          quarantined: context.store.quarantine.gaps.tokens(incarnation: table.incarnation))
      }
      answer(.success(all))
    }
  }
}

/// Loop-bound.
public final class Refill {
  private final class Run {
    let epoch: UInt32
    let shares: [Filling.Share]
    let completion: () -> Void
    /// Nil until the other replicas have been heard.
    var distrusted: [DistrustedRange]?

    init(epoch: UInt32, shares: [Filling.Share], completion: @escaping () -> Void) {
      self.epoch = epoch
      self.shares = shares
      self.completion = completion
    }
  }

  private static let retryPause = Duration.milliseconds(250)

  public let filling: Filling
  private let exchange: MarksExchange
  private let context: RepairContext
  private var run: Run?
  /// A replica did not answer, and is asked again.
  public var onWaiting: () -> Void = {}

  public init(_ filling: Filling, exchange: MarksExchange, context: RepairContext) {
    self.filling = filling
    self.exchange = exchange
    self.context = context
  }

  /// Whether every entry that must not reach another node is hidden.
  public var hasHidden: Bool { run?.distrusted != nil }

  /// As `Filling.start`.
  public func start(epoch: UInt32, _ shares: @autoclosure () -> [Filling.Share], completion: @escaping () -> Void) {
    guard run?.epoch != epoch else { return }
    stop()
    let run = Run(epoch: epoch, shares: shares(), completion: completion)
    self.run = run
    askForMarks(run)
  }

  public func stop() {
    filling.stop()
    context.store.stopDistrusting(run?.distrusted ?? [])
    run = nil
  }

  /// The parts of the shares that need checking, each with its other replicas that are not lost for good. A range that
  /// this node holds and serves needs none.
  private func parts(of run: Run) -> [(table: Table, range: TokenRange, others: [UUID])] {
    let schema = context.metadata.snapshot.schema
    let lost = context.metadata.snapshot.topology.transition.map { $0.isLost ? $0.leaving : [] } ?? []
    return run.shares.flatMap { share -> [(table: Table, range: TokenRange, others: [UUID])] in
      guard let table = schema.table(id: share.table) else { return [] }
      let ranges =
        share.isHeld
        ? context.store.quarantine.gaps.tokens(incarnation: table.incarnation, within: share.ranges) : share.ranges
      return ranges.flatMap { context.parts(of: table, $0) }.map { part in
        (table, part.range, part.replicas.filter { $0 != context.localHostID && !lost.contains($0) })
      }
    }
  }

  private func askForMarks(_ run: Run) {
    guard run === self.run else { return }
    let parts = parts(of: run)
    let hosts = Set(parts.flatMap(\.others)).sorted()
    var answers: [UUID: ReplicaMarks] = [:]
    var left = hosts.count
    guard left > 0 else { return fetch(run, distrusting: []) }
    for host in hosts {
      exchange.call.ask(context.metadata.snapshot.epoch, of: host) { [self] answer in
        answers[host] = try? answer.get()
        left -= 1
        guard left == 0, run === self.run else { return }
        if answers.count == hosts.count, let distrusted = try? inherit(answers, parts) {
          return fetch(run, distrusting: distrusted)
        }
        if hosts.contains(where: { !context.metadata.isAlive($0) }) { onWaiting() }
        context.world.timers.schedule(after: Self.retryPause) { [weak self] in self?.askForMarks(run) }
      }
    }
  }

  /// Raises this node's marks to the others'.
  /// - Returns: the entries to hide.
  private func inherit(
    _ answers: [UUID: ReplicaMarks], _ parts: [(table: Table, range: TokenRange, others: [UUID])]
  ) throws(StorageFailure) -> [DistrustedRange] {
    var distrusted: [DistrustedRange] = []
    for part in parts {
      let incarnation = part.table.incarnation
      let sequence = context.store.beginSequences(of: incarnation)
      let others = part.others.compactMap { answers[$0]?.tables[incarnation] }
      try context.store.changeMarks(of: incarnation) { marks in
        let limits = Self.inherit(&marks, within: part.range, from: others, sequence: sequence)
        distrusted += limits.map { DistrustedRange(incarnation: incarnation, range: $0.range, belowSequence: $0.below) }
      }
    }
    return distrusted
  }

  /// - Parameter sequence: the store's next.
  /// - Returns: where entries are distrusted, and below which sequence number.
  static func inherit(
    _ marks: inout RepairMarks, within range: TokenRange, from others: [ReplicaMarks.TableMarks], sequence: UInt64
  ) -> [(range: TokenRange, below: UInt64)] {
    var bounds = marks.starts + others.flatMap(\.marks.starts)
    for gap in others.flatMap(\.quarantined) { bounds += [gap.first, gap.last == .max ? .min : gap.last + 1] }
    let starts = Set(bounds.filter(range.contains) + [range.first]).sorted()
    var distrusted: [(range: TokenRange, below: UInt64)] = []
    for (index, start) in starts.enumerated() {
      let piece = TokenRange(first: start, last: index + 1 < starts.count ? starts[index + 1] - 1 : range.last)
      var mark = marks.mark(at: start)
      let own = mark
      for other in others { mark.raise(to: other.marks.mark(at: start)) }
      // This disk has missed a round that purged, or its commit, so none of its entries is known to be safe.
      if mark.lastPurgeSeconds > own.lastPurgeSeconds || mark.copiesFrom > own.copiesFrom { mark.sequence = sequence }
      if own.hasMissedPurge(of: mark) { mark.repairedSequence = sequence }
      marks.update(piece) { $0 = mark }
      let whole = others.filter { other in !other.quarantined.contains { $0.contains(start) } }
      let hasWitness = whole.contains { $0.marks.mark(at: start).lastPurgeSeconds == mark.lastPurgeSeconds }
      // If another replica is damaged too, an acknowledged write may be on these two only.
      let below = whole.count < others.count ? mark.repairedSequence : mark.sequence
      if mark.lastPurgeSeconds > 0, hasWitness { distrusted.append((piece, below)) }
    }
    return distrusted
  }

  private func fetch(_ run: Run, distrusting distrusted: [DistrustedRange]) {
    run.distrusted = distrusted
    context.store.distrust(distrusted)
    filling.start(epoch: run.epoch, run.shares) { [self] in
      guard !distrusted.isEmpty else { return finish(run) }
      sometimes("distrusted entries discarded")
      context.store.remover.discard(distrusted)
      finishOnceDiscarded(run)
    }
  }

  private func finishOnceDiscarded(_ run: Run) {
    context.world.timers.schedule(after: .milliseconds(20)) { [weak self] in
      guard let self, run === self.run else { return }
      if context.store.remover.isDiscarding { finishOnceDiscarded(run) } else { finish(run) }
    }
  }

  private func finish(_ run: Run) {
    stop()
    run.completion()
  }
}

extension RepairMark {
  /// Whether a purge was committed for a round that this disk did not finish, which only a rollback explains.
  fileprivate func hasMissedPurge(of latest: RepairMark) -> Bool {
    latest.copiesFrom > copiesFrom && lastPurgeSeconds < min(latest.lastPurgeSeconds, latest.repairedSeconds)
  }
}
