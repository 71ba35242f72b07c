// Marks the partitions that this node writes to, so that they are counted again.

import Base
import Sessions
import World

/// Loop-bound.
final class SumMarks {
  /// By then the writes that a mark stands for have ended.
  static let writeTime = Duration.seconds(40)
  /// A mark is good for the writes that begin within so long.
  private static let span = Duration.seconds(15)

  private let queues: WorkQueues<SumTask>
  private let clock: any Clock
  /// The partitions that this node has marked since `markedSince`.
  private var marked: Set<EventPartition> = []
  private var markedSince: Instant

  init(queues: WorkQueues<SumTask>, clock: any Clock) {
    self.queues = queues
    self.clock = clock
    markedSince = clock.now
  }

  /// Before a write.
  func markAhead(_ partitions: [EventPartition]) async throws(QueryFailure) {
    guard !partitions.isEmpty else { return }
    if clock.now - markedSince > Self.span {
      marked = []
      markedSince = clock.now
    }
    let since = markedSince
    let unmarked = partitions.filter { !marked.contains($0) }
    try await mark(unmarked, needsAllReplicas: false)
    if since == markedSince { marked.formUnion(unmarked) }
  }

  func mark(_ partitions: [EventPartition], needsAllReplicas: Bool) async throws(QueryFailure) {
    try await queues.post(partitions.map { SumTask.count($0, needsAllReplicas: needsAllReplicas) })
  }
}
