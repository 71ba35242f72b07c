// One table on its way: slices copied, or compared and put right.

import Client
import World

struct TableMover {
  private static let changesAtOnce = 500
  /// How often a slice is compared until it is equal: more than once only where somebody writes there.
  private static let rounds = 3

  let there: TableReader
  let here: TableReader
  let writer: TableWriter
  /// What is here alone and newer than this was written by others, and stays. Nil: all of it.
  let limitMicroseconds: Int64?
  let world: World

  /// What was seen of a slice.
  struct Outcome: Equatable {
    var rows = 0
    var changedRows = 0
    /// Rows of which something is newer here.
    var newerRows = 0
    var isEqual = true

    mutating func add(_ difference: RowDifference) {
      if difference.isNewerHere { newerRows += 1 }
      guard !difference.changes.isEmpty else { return }
      isEqual = false
      changedRows += 1
    }
  }

  /// Writes all rows of a slice here, whatever stands here.
  func copy(_ slice: TokenSlice, told: (Int) -> Void) async throws(MigrationFailure) -> Outcome {
    // An interrupted run may have added some of the counts already.
    if there.table.hasCounters { return try await align(slice, limitMicroseconds: .max, told: told) }
    let stream = RowStream(there, slice, world: world)
    var outcome = Outcome()
    while let page = try await stream.page() {
      try await writer.write(page.map { .whole($0) })
      let rows = page.count { !$0.isStatic }
      outcome.rows += rows
      told(rows)
    }
    return outcome
  }

  /// What one comparison of a slice goes by, and remembers for the next.
  private struct Round {
    var limitMicroseconds: Int64?
    /// For rows without cells, of which nobody can tell how new they are.
    let bareLimitMicroseconds: Int64?
    var beganMicroseconds: Int64 = 0
    /// Keys of rows that were changed here: what is left of them has come from there.
    private var changed: Set<[[UInt8]]> = []
    /// Keys of rows without cells that were deleted as of the limit: those that are there still are newer.
    private var deleted: Set<[[UInt8]]> = []

    init(limitMicroseconds: Int64?) {
      self.limitMicroseconds = limitMicroseconds
      bareLimitMicroseconds = limitMicroseconds
    }

    mutating func difference(_ there: MovedRow?, _ here: MovedRow?, hasCounters: Bool) -> RowDifference {
      var bareLimit = bareLimitMicroseconds
      if there == nil, let here, here.cells.isEmpty {
        bareLimit = changed.contains(here.key) ? beganMicroseconds : deleted.contains(here.key) ? nil : bareLimit
      }
      let difference = RowDifference(
        there: there, here: here, limitMicroseconds: limitMicroseconds ?? .min, bareLimitMicroseconds: bareLimit,
        hasCounters: hasCounters)
      if !difference.changes.isEmpty, let row = there ?? here {
        if there == nil, row.cells.isEmpty { deleted.insert(row.key) } else { changed.insert(row.key) }
      }
      return difference
    }
  }

  /// Compares a slice and writes what differs, until nothing does.
  func align(_ slice: TokenSlice, told: (Int) -> Void) async throws(MigrationFailure) -> Outcome {
    try await align(slice, limitMicroseconds: limitMicroseconds, told: told)
  }

  private func align(_ slice: TokenSlice, limitMicroseconds: Int64?, told: (Int) -> Void) async throws(MigrationFailure)
    -> Outcome
  {
    var round = Round(limitMicroseconds: limitMicroseconds)
    var total = try await compare(slice, &round, isPutRight: true, told: told)
    for _ in 1..<Self.rounds where !total.isEqual {
      round.beganMicroseconds = world.clock.wallMicroseconds
      // Nobody else had written here, so what is here now has come with the round before.
      if total.newerRows == 0 { round.limitMicroseconds = round.beganMicroseconds }
      let again = try await compare(slice, &round, isPutRight: true) { _ in }
      total.isEqual = again.isEqual
      total.newerRows = again.newerRows
    }
    return total
  }

  /// Only says what differs, whoever wrote it.
  func verify(_ slice: TokenSlice, told: (Int) -> Void) async throws(MigrationFailure) -> Outcome {
    var round = Round(limitMicroseconds: .max)
    return try await compare(slice, &round, isPutRight: false, told: told)
  }

  private func compare(
    _ slice: TokenSlice, _ round: inout Round, isPutRight: Bool, told: (Int) -> Void
  ) async throws(MigrationFailure) -> Outcome {
    let streams = (there: RowStream(there, slice, world: world), here: RowStream(here, slice, world: world))
    var outcome = Outcome()
    var changes: [RowChange] = []
    var next = (there: try await streams.there.row(), here: try await streams.here.row())
    while next.there != nil || next.here != nil {
      let order = order(next.there?.place, next.here?.place)
      // Both sides were asked at other moments: what is over by now is left out of both.
      let now = world.clock.wallSeconds
      let difference = round.difference(
        order <= 0 ? next.there?.row.left(at: now) : nil, order >= 0 ? next.here?.row.left(at: now) : nil,
        hasCounters: there.table.hasCounters)
      if order <= 0, next.there?.row.isStatic == false {
        outcome.rows += 1
        told(1)
      }
      outcome.add(difference)
      if isPutRight { changes += difference.changes }
      if changes.count >= Self.changesAtOnce {
        try await writer.write(changes)
        changes = []
      }
      if order <= 0 { next.there = try await streams.there.row() }
      if order >= 0 { next.here = try await streams.here.row() }
    }
    try await writer.write(changes)
    return outcome
  }

  /// A side that is at its end comes last.
  private func order(_ there: RowOrder.Place?, _ here: RowOrder.Place?) -> Int {
    guard let there else { return 1 }
    guard let here else { return -1 }
    return self.there.order.compare(there, here)
  }
}
