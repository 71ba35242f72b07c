// What the node that drives a repair asks of replicas, and what they answer.

import Base
import Data

/// What a round is about. Every request names it.
struct RepairTarget: Equatable {
  /// Chosen by the driver.
  var round: UInt64
  var table: UUID
  var incarnation: UInt32
  var range: TokenRange
  /// When the round began, by the driver's clock. All replicas judge expiry by it.
  var startSeconds: Int64

  func command(after cursor: ReadCursor?) -> ReadCommand {
    ReadCommand(table: table, incarnation: incarnation, scope: .range(range, after: cursor), nowInSeconds: startSeconds)
  }
}

/// Asks a replica to refuse older writes from now on, and to settle its Paxos state. It answers with the limit that it
/// has set, which is earlier if hints or batches are still on their way to it.
struct RepairBegin: Equatable {
  var target: RepairTarget
  var writesFrom: Int64
  /// All replicas of the range, as the driver knows them.
  var replicas: [UUID]
}

/// The rows after one place, up to and including another.
struct RowSpan: Equatable {
  /// Nil: from the start of the range.
  var after: ReadCursor?
  /// Nil: to its end.
  var through: ReadCursor?
}

/// Asks the reference replica to cut the next rows into buckets.
struct PlanRequest: Equatable {
  var target: RepairTarget
  var after: ReadCursor?
  /// Tombstones from before it are counted.
  var purgeBefore: Int64
}

struct RepairPlan: Equatable {
  struct Bucket: Equatable {
    /// Nil: the end of the range.
    var through: ReadCursor?
    var digest: UInt64
  }

  var buckets: [Bucket] = []
  var rows = 0
  var bytes = 0
  var hasPurgeable = false
}

/// Asks for the digests of the same buckets. The answer may have fewer.
struct DigestRequest: Equatable {
  var target: RepairTarget
  var after: ReadCursor?
  var ends: [ReadCursor?]
}

struct Digests: Equatable {
  var values: [UInt64]
}

/// Asks how a replica's entries differ from the reference's.
struct DifferenceRequest: Equatable {
  var target: RepairTarget
  var span: RowSpan
  /// The hashes of the reference's entries, in order. Without any, the answer is everything in the span.
  var hashes: [UInt64]
}

struct Difference: Equatable {
  /// The entries with none of those hashes. It has more if the replica stopped before the span's end, and says where.
  var extra: ReadResponse
  /// Which of the hashes it has no entry for, by index.
  var lacked: [Int]
}

/// Rows that a replica lacks.
struct RepairWrite: Equatable {
  var target: RepairTarget
  /// When the first of the reads began from which they come.
  var readSeconds: Int64
  var partitions: [Partition]
}

/// Asks a replica to sync, and to confirm that nothing has happened to it since the round began. The target's range is
/// the part that was compared.
struct RepairFinish: Equatable {
  var target: RepairTarget
  var hasPurgeable: Bool
}

/// Tells a replica what a complete round has established.
struct RepairCommit: Equatable {
  var target: RepairTarget
  var mark: RepairMark
}

/// What a replica says of its tables, by incarnation.
struct ReplicaMarks: Equatable {
  struct TableMarks: Equatable {
    var marks = RepairMarks()
    var quarantined: [TokenRange] = []
  }

  var tables: [UInt32: TableMarks] = [:]
}
