// Writes the rows of attempts, and reads and erases one account's.
//
// A manifest request's row waits for the next write, so that it adds no statement to a start, and so that the starts
// that fail while the store is down are recorded once it is back. `AttemptSpool` keeps it through a restart.

import Base
import Sessions
import Titles
import Web
import World

/// Loop-bound.
final class AttemptLog {
  static let interval = Duration.seconds(1)
  private static let maxWaitingBytes = 16 << 20
  /// With the longest texts.
  private static let maxRowBytes = 1024
  private static let statementsAtOnce = 64

  private(set) var droppedRequests = 0
  private let marks: SumMarks
  private let session: AvailableSession
  private let world: World
  private let spool: AttemptSpool
  private var hasReadSpool = false
  private var waiting: [AttemptRow] = []

  init(queues: WorkQueues<SumTask>, session: AvailableSession, world: World) {
    self.session = session
    self.world = world
    marks = SumMarks(queues: queues, clock: world.clock)
    spool = AttemptSpool(world: world)
  }

  /// Whether a manifest may have named this attempt so recently that it is still counted.
  func isCurrent(_ id: UUID) -> Bool {
    guard let hour = AttemptRow.partition(of: id)?.hour else { return false }
    let now = Hour(atMilliseconds: world.clock.wallMilliseconds + EventBatch.maxAheadMilliseconds)
    return (now - Hour.maxLate...now).contains(hour)
  }

  func add(_ request: AttemptRow) {
    guard isCurrent(request.attemptID) else { return }
    guard waiting.count < Self.maxWaitingBytes / Self.maxRowBytes else {
      droppedRequests += 1
      return
    }
    waiting.append(request)
    spool.append([request])
  }

  func writeWaiting() async throws {
    if !hasReadSpool {
      let spooled = try? await spool.read(maxFileBytes: Self.maxWaitingBytes)
      let known = Set(waiting.map(\.playbackID))
      waiting += spooled?.filter { !known.contains($0.playbackID) } ?? []
      hasReadSpool = true
    }
    let rows = waiting
    guard !rows.isEmpty else { return }
    try await write(rows)
    // A second call may have written them meanwhile.
    let written = Set(rows.map(\.playbackID))
    waiting.removeAll { written.contains($0.playbackID) }
    spool.replace(with: waiting)
  }

  func write(_ rows: [AttemptRow]) async throws {
    var values: [EventPartition: [[CQLValue]]] = [:]
    for row in rows where isCurrent(row.attemptID) {
      guard let partition = AttemptRow.partition(of: row.attemptID) else { continue }
      values[partition, default: []].append(row.values(in: partition))
    }
    let partitions = values.keys.sorted()
    for start in stride(from: 0, to: partitions.count, by: Self.statementsAtOnce) {
      let some = Array(partitions[start...].prefix(Self.statementsAtOnce))
      let inserts = some.flatMap { SimpleStatement.batches(of: AttemptRow.insert, rows: values[$0] ?? []) }
      let write = try await OutagePolicy.acceptingOneReplica {
        try await marks.markAhead(some)
        _ = try await session.skippingSync.execute(inserts)
      }
      if !write.hadQuorum { try await marks.mark(some, needsAllReplicas: true) }
    }
  }

  func attempts(_ ids: [UUID], of userID: UUID) async throws -> [UUID: PlaybackAttempt] {
    let now = world.clock.wallMilliseconds
    let account = AttemptRow.account(of: userID)
    var records: [UUID: PlaybackAttempt] = [:]
    try await run(AttemptRow.select + " AND attempt_id = ? LIMIT 1000", for: ids) { reads in
      for rows in try await session.execute(reads) {
        var attempt: Attempt?
        Attempt.gather(try rows.compactMap(AttemptRow.init), open: &attempt) { _ in }
        if let attempt, attempt.account == account { records[attempt.id] = attempt.record(atMilliseconds: now) }
      }
    }
    return records
  }

  func forget(_ ids: [UUID]) async throws {
    try await run(AttemptRow.delete, for: ids) {
      _ = try await session.execute($0, timestampMicroseconds: Person.endMicroseconds(world.clock))
    }
  }

  /// Makes a statement for each attempt that may have rows.
  private func run(_ text: String, for ids: [UUID], _ execute: ([SimpleStatement]) async throws -> Void) async throws {
    // A row is kept from its write, which may be a day late, and later still after an outage.
    let oldest = Hour(atMilliseconds: world.clock.wallMilliseconds) - Int64(AttemptRow.keptDays + 2) * 24
    let statements = ids.compactMap { id -> SimpleStatement? in
      guard let partition = AttemptRow.partition(of: id), partition.hour >= oldest else { return nil }
      return SimpleStatement(text, [partition.hour.value, .int(partition.shard), .uuid(id)])
    }
    for start in stride(from: 0, to: statements.count, by: Self.statementsAtOnce) {
      try await execute(Array(statements[start...].prefix(Self.statementsAtOnce)))
    }
  }
}
