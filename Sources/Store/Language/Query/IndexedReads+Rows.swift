// Materialized views and vector search, whose entries are not in the table's order. Each candidate's row is read by
// itself, and counts only if it still belongs at the candidate's position.

import Base
import CQL
import Coordinator
import Data

extension IndexedReads {
  /// The rows of a vector search are held until the nearest are known.
  private static let maxNearestBytes = 64 << 20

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
      let cells = row.cells.filter { $0.isLive(nowInSeconds: nowInSeconds) }
      return (entry, Row(liveness: Liveness(timestampMicroseconds: 0), cells: cells))
    }
  }

  private struct Candidates {
    var all: [Candidate]
    var hasMore: Bool
  }

  /// - Parameter place: an entry's position in the table.
  private func readCandidates(
    of lookup: IndexLookup, for command: ReadCommand, place: @escaping (IndexEntry) -> ArraySlice<UInt8>,
    _ answer: @escaping Answer, then body: @escaping (Candidates) throws(DecodeError) -> Void
  ) {
    lookUp(lookup) { [self] result in
      guard case .success(let matches) = result else { return answer(result.map { _ in .empty }) }
      guard let rows = try? matches.entries.map({ try IndexKey.cursor(at: place($0)) }) else {
        return answer(.failure(Self.damaged))
      }
      let commands = rows.map { row in
        ReadCommand(
          table: lookup.table, incarnation: lookup.incarnation, scope: .partition(row.key),
          ranges: [ClusteringRange(row: row.clustering ?? [])], wantsStatics: command.wantsStatics,
          nowInSeconds: command.nowInSeconds, workload: command.workload)
      }
      read(commands[...]) { result in
        guard case .success(let responses) = result else { return answer(result.map { _ in .empty }) }
        let all = zip(matches.entries, responses).map { Candidate(entry: $0, partition: $1.partitions.first) }
        do throws(DecodeError) {
          try body(Candidates(all: all, hasMore: matches.hasMore || all.count < commands.count))
        } catch { answer(.failure(Self.damaged)) }
      }
    }
  }

  // MARK: - Materialized views

  func read(_ command: ReadCommand, ofView indexer: Indexer, _ answer: @escaping Answer) {
    let terms = IndexLookup.Terms.between(Indexer.viewTerm, Indexer.viewTerm)
    var lookup = IndexLookup(indexer, terms: terms, positions: [], limit: nextLimit())
    switch command.scope {
    case .partition(let key):
      lookup.isReversed = command.isReversed
      lookup.positions = command.ranges.map { range in
        let end = range.end.isEmpty ? [ClusteringCodec.afterPrefix] : range.end
        return ClusteringRange(start: IndexKey.position(key, range.start), end: IndexKey.position(key, end))
      }
    case .range(let range, let cursor):
      lookup.positions = Self.positions(in: range, from: cursor.map(IndexKey.position(after:)))
    }
    let place = { (entry: IndexEntry) in entry.value[...] }
    readCandidates(of: lookup, for: command, place: place, answer) { (found) throws(DecodeError) in
      answer(.success(try Self.viewRows(of: found, indexer, command)))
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
        indexer.entries(of: row, key, entry).first?.key == Indexer.viewTerm + candidate.entry.key
      else { continue }
      if response.partitions.last?.key != place.key {
        response.partitions.append(Partition(key: place.key, entries: []))
      }
      let shown = indexer.addingKeyCells(to: row, key, entry.clustering)
      response.partitions[response.partitions.count - 1].entries.append(.row(clustering: clustering, shown))
    }
    return response
  }

  // MARK: - Vector search

  /// What a vector search looks for, and how far it has come.
  struct Nearest {
    var indexer: Indexer
    var column: Column
    var scorer: VectorScorer
    var count: Int
    /// The rows that have been confirmed, each as a partition of its own.
    var found: [Partition] = []
    var seen: Set<ArraySlice<UInt8>> = []
    var start: [UInt8] = []
  }

  /// Answers with at least the `count` nearest rows of the whole table, in no order.
  func read(_ command: ReadCommand, _ search: Nearest, _ answer: @escaping Answer) {
    let lookup = IndexLookup(
      search.indexer, terms: .nearest(to: search.scorer.vector),
      positions: [ClusteringRange(start: search.start, end: [])], limit: nextLimit())
    let rankBytes = MemoryLayout<UInt32>.size
    let place = { (entry: IndexEntry) in entry.key.dropFirst(rankBytes) }
    readCandidates(of: lookup, for: command, place: place, answer) { [self] (candidates) throws(DecodeError) in
      var search = search
      for candidate in candidates.all {
        let row = try candidate.liveRow(of: search.indexer.table, nowInSeconds: command.nowInSeconds)?.row
        let rank = row?.cells.first { $0.column == search.column.id }?.value.flatMap(search.scorer.rank)
        let claimed = candidate.entry.key.prefix(rankBytes).reduce(UInt32(0)) { $0 << 8 | UInt32($1) }
        guard rank == claimed, let partition = candidate.partition, search.seen.insert(place(candidate.entry)).inserted
        else { continue }
        search.found.append(partition)
      }
      guard search.found.count < search.count, candidates.hasMore, let last = candidates.all.last else {
        return answer(.success(ReadResponse(partitions: search.found, hasMore: false)))
      }
      guard search.found.reduce(0, { $0 + $1.byteCount }) <= Self.maxNearestBytes else {
        return answer(.failure(.overloaded("The nearest rows have more than 64 MiB: lower the LIMIT")))
      }
      search.start = last.entry.key + [ClusteringCodec.afterPrefix]
      read(command, search, answer)
    }
  }
}
