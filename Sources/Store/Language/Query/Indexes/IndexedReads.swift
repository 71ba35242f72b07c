// Answers a SELECT's read commands through its indexes. `IndexPlanner` names candidates, and those rows are then read
// from the table at the query's consistency level, with read repair as for any read. So a stale entry or a stale
// replica costs a read, and cannot show a wrong row.

import Base
import CQL
import Coordinator
import Data

/// One page of one execution. Loop-bound.
final class IndexedReads {
  /// A short page scans fewer before.
  private static let firstScanRows = 512
  /// A scan goes on while one row in this many matches.
  private static let rowsPerMatchOfGoodScan = 16

  let planner: IndexPlanner
  private let access: IndexAccess
  /// Rows that the page needs if every candidate matches. It doubles with each read.
  private var wanted: Int
  private var scanRows: Int
  /// The rows of the last answer if it came from a scan, and the matches before them.
  private var lastScan: (rows: Int, matchedBefore: Int)?
  /// An index is not built yet or has failed, and the partition is read without it.
  private var isWithoutIndex = false

  /// Nil if no index helps.
  init?(_ access: IndexAccess, wanted: Int) {
    let request = access.request
    var conditions = request.plan.indexed?.conditions ?? []
    if case .partitions = request.plan.scope {
      guard !request.consistency.isSerial, !request.select.restrictions.namesRows else { return nil }
      conditions.removeAll { $0.indexer.isByPartition }
    }
    guard !conditions.isEmpty else { return nil }
    for condition in conditions { access.trace?.record("Using the index \(condition.indexer.name)") }
    self.access = access
    self.wanted = wanted
    scanRows = min(max(4 * wanted, 32), Self.firstScanRows)
    planner = IndexPlanner(conditions, access, wanted: wanted)
  }

  func read(_ command: ReadCommand, _ answer: @escaping IndexAccess.Answer) {
    guard !isWithoutIndex, !command.ranges.isEmpty else { return access.request.readTable(command, answer) }
    if let scan = lastScan.take(),
      (access.request.matchedRows - scan.matchedBefore) * Self.rowsPerMatchOfGoodScan < scan.rows
    {
      planner.charge(scan.rows * IndexPlanner.Cost.scannedRow)
    }
    planner.next(in: IndexRegion(command), wanted: wanted) { [self] result in
      switch (result, command.scope) {
      case (.success(let window?), _): read(window.prefix(wanted), for: command, answer)
      case (.success(nil), _): scan(command, answer)
      case (.failure(.readFailure), .partition):
        isWithoutIndex = true
        access.request.readTable(command, answer)
      case (.failure(let failure), _): answer(.failure(failure))
      }
    }
  }

  private func scan(_ command: ReadCommand, _ answer: @escaping IndexAccess.Answer) {
    var step = command
    step.rowLimit = min(command.rowLimit, scanRows)
    scanRows = min(max(2 * scanRows, Self.firstScanRows), SelectRun.maxRowsARead)
    access.request.readTable(step) { [self] result in
      if case .success(let response) = result {
        lastScan = (response.partitions.reduce(0) { $0 + $1.entries.count }, access.request.matchedRows)
      }
      answer(result)
    }
  }

  private func read(_ window: CandidateWindow, for command: ReadCommand, _ answer: @escaping IndexAccess.Answer) {
    let candidates: [ReadCursor]
    let end: ReadCursor?
    do throws(DecodeError) {
      candidates = try window.positions.map(Self.cursor)
      end = try window.last.map(Self.cursor)
    } catch { return answer(.failure(IndexAccess.damaged)) }
    wanted = min(2 * wanted, IndexLookup.maxLimit)
    planner.charge(candidates.count * IndexPlanner.Cost.rowByKey)
    let (commands, ends) = Self.commands(reading: candidates, for: command)
    access.read(commands[...]) { result in
      answer(
        result.map { responses in
          var joined = ReadResponse(partitions: [], hasMore: true)
          for response in responses {
            joined.partitions += response.partitions
            joined.statedEnd = response.hasMore ? response.end(isReversed: false) : nil
            if joined.statedEnd != nil { return joined }
          }
          joined.statedEnd = responses.count < commands.count ? ends[responses.count - 1] : end
          joined.hasMore = joined.statedEnd != nil
          return joined
        })
    }
  }

  /// A row, or a whole partition.
  private static func cursor(_ position: [UInt8]) throws(DecodeError) -> ReadCursor {
    var cursor = try IndexKey.cursor(at: position[...])
    if cursor.clustering == [] { cursor.clustering = nil }
    return cursor
  }

  /// - Returns: a command for each partition, and the last candidate that each reads.
  private static func commands(
    reading candidates: [ReadCursor], for command: ReadCommand
  ) -> (commands: [ReadCommand], ends: [ReadCursor]) {
    var commands: [ReadCommand] = []
    var ends: [ReadCursor] = []
    for candidate in candidates {
      var next = command
      next.scope = .partition(candidate.key)
      if let row = candidate.clustering {
        let range = command.ranges.partitionPoint { !$0.end.isEmpty && !row.lexicographicallyPrecedes($0.end) }
        guard range < command.ranges.count, command.ranges[range].contains(row) else { continue }
        if ends.last?.key == candidate.key {
          commands[commands.count - 1].ranges.append(ClusteringRange(row: row))
          ends[ends.count - 1] = candidate
          continue
        }
        next.ranges = [ClusteringRange(row: row)]
        next.rowLimit = .max
      } else if case .range(_, let cursor?) = command.scope, cursor.key == candidate.key {
        next = next.rest(behind: cursor)
      }
      commands.append(next)
      ends.append(candidate)
    }
    return (commands, ends)
  }
}
