// Compacts a table after ALTER TABLE DROP, so that the column's values leave the disk.
//
// The local record "swept-columns/" and an incarnation holds the times of the drops that have been compacted away, so
// a compaction that a restart interrupts begins again.

import Base
import Data
import Metadata
import Storage
import World

/// Loop-bound.
final class DroppedColumnSweeps {
  private static let prefix = Array("swept-columns/".utf8)
  private static let retryPause = Duration.seconds(600)

  private let store: Store
  private let metadata: Metadata
  private let clock: any Clock
  private var running: (table: Table, job: CompactionJob)?
  /// The last epoch at which nothing was left to do.
  private var finishedEpoch: UInt32?
  private var nextAttempt: Instant

  init(store: Store, metadata: Metadata, clock: any Clock) {
    self.store = store
    self.metadata = metadata
    self.clock = clock
    nextAttempt = clock.now
  }

  /// Once a second.
  func tick() {
    if let (table, job) = running {
      guard job.isDone else { return }
      running = nil
      if job.failure != nil || job.hasSkipped || (try? store.putLocal(Self.key(table), Self.drops(table))) == nil {
        nextAttempt = clock.now + Self.retryPause
      }
      return
    }
    guard finishedEpoch != metadata.snapshot.epoch, clock.now >= nextAttempt else { return }
    let next = metadata.snapshot.schema.tables.first {
      !$0.droppedColumns.isEmpty && (try? store.getLocal(Self.key($0))) != Self.drops($0)
    }
    running = next.map { ($0, store.compactor.compact(incarnations: [$0.incarnation], includesRecords: false)) }
    if next == nil { finishedEpoch = metadata.snapshot.epoch }
  }

  private static func key(_ table: Table) -> [UInt8] { prefix + table.incarnation.encoded }

  private static func drops(_ table: Table) -> [UInt8] {
    table.droppedColumns.flatMap { UInt64(bitPattern: $0.timestampMicroseconds).encoded }
  }
}
