// Answers a SELECT's read commands through a materialized view, whose entries are not in the table's order. Each
// candidate's row is read by itself, and counts only if it still belongs at the candidate's position.

import Base
import CQL
import Coordinator
import Data

/// One page of one execution. Loop-bound.
final class ViewReads {
  private struct Candidate {
    var entry: IndexEntry
    /// What the table has at the entry's position.
    var partition: Partition?

    /// The row with only its live cells; nil if it is not live.
    func liveRow(of table: Table, nowInSeconds: Int64) throws(DecodeError) -> (entry: Entry, row: Row)? {
      guard let entry = partition?.entries.first(where: { $0.kind == .row }) else { return nil }
      var row = try entry.row()
      table.hideDropped(in: &row)
      guard row.isLive(nowInSeconds: nowInSeconds) else { return nil }
      row.spans.removeAll { !$0.isLive(nowInSeconds: nowInSeconds) }
      row.liveness = Liveness(timestampMicroseconds: 0)
      row.deletion = nil
      row.collectionDeletions = []
      return (entry, row)
    }
  }

  private struct Candidates {
    var all: [Candidate]
    var hasMore: Bool
  }

  private let indexer: Indexer
  private let access: IndexAccess
  private let lookups: PageLookups
  /// Rows that the page needs if every candidate matches. It doubles with each lookup.
  private var wanted: Int

  init(_ indexer: Indexer, _ access: IndexAccess, wanted: Int) {
    self.indexer = indexer
    self.access = access
    self.wanted = wanted
    lookups = PageLookups(access)
  }

  func read(_ command: ReadCommand, _ answer: @escaping IndexAccess.Answer) {
    let terms = IndexLookup.Terms.between(Indexer.viewTerm, Indexer.viewTerm)
    var lookup = IndexLookup(indexer, terms: terms, positions: [IndexRegion(command).positions], limit: wanted)
    wanted = min(2 * wanted, IndexLookup.maxLimit)
    if case .partition(let key) = command.scope {
      lookup.isReversed = command.isReversed
      lookup.positions = command.ranges.map { range in
        let end = range.end.isEmpty ? [ClusteringCodec.afterPrefix] : range.end
        return ClusteringRange(start: IndexKey.position(key, range.start), end: IndexKey.position(key, end))
      }
    }
    lookups.lookUp(lookup) { [self] result in
      guard case .success(let matches) = result else { return answer(result.map { _ in .empty }) }
      read(matches, for: command, answer)
    }
  }

  private func read(_ matches: IndexMatches, for command: ReadCommand, _ answer: @escaping IndexAccess.Answer) {
    guard let rows = try? matches.entries.map({ try IndexKey.cursor(at: $0.value[...]) }) else {
      return answer(.failure(IndexAccess.damaged))
    }
    let commands = rows.map { row in
      ReadCommand(
        table: indexer.table.id, incarnation: indexer.table.incarnation, scope: .partition(row.key),
        ranges: [ClusteringRange(row: row.clustering ?? [])], wantsStatics: command.wantsStatics,
        nowInSeconds: command.nowInSeconds, workload: command.workload)
    }
    access.read(commands[...]) { [indexer] result in
      guard case .success(let responses) = result else { return answer(result.map { _ in .empty }) }
      let all = zip(matches.entries, responses).map { Candidate(entry: $0, partition: $1.partitions.first) }
      let found = Candidates(all: all, hasMore: matches.hasMore || all.count < commands.count)
      answer((try? Self.viewRows(of: found, indexer, command)).map { .success($0) } ?? .failure(IndexAccess.damaged))
    }
  }

  private static func viewRows(
    of found: Candidates, _ indexer: Indexer, _ command: ReadCommand
  ) throws(DecodeError) -> ReadResponse {
    var response = ReadResponse(partitions: [], hasMore: found.hasMore)
    response.statedEnd = try found.all.last.map { (last) throws(DecodeError) in
      try IndexKey.cursor(at: last.entry.key[...])
    }
    for candidate in command.isReversed ? found.all.reversed() : found.all {
      let place = try IndexKey.cursor(at: candidate.entry.key[...])
      guard let clustering = place.clustering, command.ranges.contains(where: { $0.contains(clustering) }),
        let key = candidate.partition?.key,
        let (entry, row) = try candidate.liveRow(of: indexer.table, nowInSeconds: command.nowInSeconds),
        indexer.place(of: row, key, entry.clustering) == place
      else { continue }
      if response.partitions.last?.key != place.key {
        response.partitions.append(Partition(key: place.key, entries: []))
      }
      let shown = indexer.addingKeyCells(to: row, key, entry.clustering)
      response.partitions[response.partitions.count - 1].entries.append(.row(clustering: clustering, shown))
    }
    return response
  }
}
