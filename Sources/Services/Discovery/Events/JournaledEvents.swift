// The events that a busy node has put into its journal. They are written to their partitions a little later, together.

import Base
import Journal
import World

/// Loop-bound.
final class JournaledEvents {
  private struct Waiting {
    let report: EventReport
    let receipt: HeartbeatJournal.Receipt
  }

  /// Events that are a minute old when they arrive are then still on time.
  static let interval = Duration.seconds(15)
  /// Beyond this, events are written at once.
  private static let maxWaitingBytes = 16 << 20
  private static let overheadBytes = 256

  let journal: HeartbeatJournal
  private let writer: EventWriter
  private let clock: any Clock
  private var waiting: [Waiting] = []
  private var waitingBytes = 0
  private var count: UInt64 = 0

  init(journal: HeartbeatJournal, writer: EventWriter, clock: any Clock) {
    self.journal = journal
    self.writer = writer
    self.clock = clock
    journal.replays[.events] = { entries in
      try await writer.write(entries.compactMap { try? $0.value.withReader(EventReport.init) })
    }
  }

  /// - Returns: false unless a quorum has them.
  func add(_ report: EventReport) async -> Bool {
    guard waitingBytes < Self.maxWaitingBytes else { return false }
    count += 1
    let key = JournalEntry.Key(.events, name: count.encoded)
    let entry = JournalEntry(key, timestampMicroseconds: clock.wallMicroseconds, value: report.encoded)
    guard let receipt = journal.add(entry) else { return false }
    waiting.append(Waiting(report: report, receipt: receipt))
    waitingBytes += Self.overheadBytes + 4 * entry.value.count
    return await receipt.isStored()
  }

  /// If this fails, they are replayed when the journal's period is closed.
  func writeAll() async throws {
    let written = waiting
    waiting = []
    waitingBytes = 0
    try await writer.write(written.map(\.report))
    for item in written { item.receipt.release() }
  }
}
