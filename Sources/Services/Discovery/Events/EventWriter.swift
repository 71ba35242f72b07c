// Stores events so that they will be counted. Those that arrive on time need nothing more, since each minute of each
// shard is swept once it has closed. For any other, the partition is marked before the event is acknowledged.

import Base
import Sessions
import World

/// Loop-bound.
final class EventWriter {
  /// After the end of a minute, its events are on time for so long. Players send theirs about every minute.
  static let onTimeMilliseconds: Int64 = 90_000
  /// A small cluster marks the first batches of each minute too, so that a few events show within seconds.
  private static let maxEagerBatches = 30
  private static let partitionsAtOnce = 64

  private let plan: ShardPlan
  private let marks: SumMarks
  private let attempts: AttemptLog
  private let session: AvailableSession
  private let clock: any Clock
  private var batches = (minute: Int64(0), count: 0, countBefore: 0)

  init(plan: ShardPlan, queues: WorkQueues<SumTask>, attempts: AttemptLog, session: AvailableSession, clock: any Clock)
  {
    self.plan = plan
    self.attempts = attempts
    self.session = session
    self.clock = clock
    marks = SumMarks(queues: queues, clock: clock)
  }

  /// Counts a report.
  /// - Returns: whether this node gets so few that each is written by itself.
  func isQuiet() -> Bool { countBatch() <= Self.maxEagerBatches }

  /// - Parameter isQuiet: as above.
  func write(_ reports: [EventReport], isQuiet: Bool = false) async throws {
    var rows: [EventPartition: [[CQLValue]]] = [:]
    for report in reports {
      for event in report.batch.events {
        let partition = EventPartition(event, of: report.batch, region: report.region)
        rows[partition, default: []].append(Quality.row(of: event, in: report, partition))
      }
    }
    let partitions = rows.keys.sorted()
    for start in stride(from: 0, to: partitions.count, by: Self.partitionsAtOnce) {
      let some = Array(partitions[start...].prefix(Self.partitionsAtOnce))
      let inserts = some.flatMap { SimpleStatement.batches(of: Quality.insertEvent, rows: rows[$0] ?? []) }
      try await write(inserts, to: some, isEager: isQuiet && plan.queueCount == 1)
    }
    try await attempts.write(reports.flatMap { AttemptRow.all(in: $0.batch) })
  }

  private func write(_ inserts: [SimpleStatement], to partitions: [EventPartition], isEager: Bool) async throws {
    let early = partitions.filter { isEager || !willBeSwept($0) }
    let write = try await OutagePolicy.acceptingOneReplica {
      try await marks.markAhead(early)
      _ = try await session.skippingSync.execute(inserts)
    }
    let isUnsure = !write.hadQuorum
    let missed = partitions.filter { isUnsure || !(early.contains($0) || willBeSwept($0)) }
    try await marks.mark(missed, needsAllReplicas: isUnsure)
  }

  private func willBeSwept(_ partition: EventPartition) -> Bool {
    guard let minute = partition.minute, plan.isSwept(bits: partition.bits, minute: minute) else { return false }
    return clock.wallMilliseconds < (minute + 1) * 60_000 + Self.onTimeMilliseconds
  }

  /// - Returns: the batches of this minute, or of the last if those were more.
  private func countBatch() -> Int {
    let minute = clock.wallMilliseconds / 60_000
    if minute != batches.minute { batches = (minute, 0, minute == batches.minute + 1 ? batches.count : 0) }
    batches.count += 1
    return max(batches.count, batches.countBefore)
  }
}
