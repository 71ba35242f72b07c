// Answers a SELECT's read commands through a materialized view, whose entries are not in the table's order. Each
// candidate's row is read by itself, and counts only if it still belongs at the candidate's position.

import Base
import CQL
import Coordinator
import Data

/// One page of one execution. Loop-bound.
final class ViewReads {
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
    let table = indexer.table
    var read = ReadCommand(
      table: table.id, incarnation: table.incarnation, scope: command.scope, wantsStatics: command.wantsStatics,
      nowInSeconds: command.nowInSeconds, workload: command.workload)
    let commands = try? matches.entries.map { entry in
      let row = try IndexKey.cursor(at: entry.value[...])
      read.scope = .partition(row.key)
      if !table.clustering.isEmpty { read.ranges = [ClusteringRange(row: row.clustering ?? [])] }
      return read
    }
    guard let commands else { return answer(.failure(IndexAccess.damaged)) }
    access.read(commands[...]) { [self] result in
      guard case .success(let rows) = result else { return answer(result.map { _ in .empty }) }
      answer((try? viewRows(of: matches, rows, command)).map { .success($0) } ?? .failure(IndexAccess.damaged))
    }
  }

  /// - Parameter rows: what the table has for the first matches.
  private func viewRows(
    of matches: IndexMatches, _ rows: [ReadResponse], _ command: ReadCommand
  ) throws(DecodeError) -> ReadResponse {
    var response = ReadResponse(partitions: [], hasMore: matches.hasMore || rows.count < matches.entries.count)
    if let last = rows.indices.last { response.statedEnd = try IndexKey.cursor(at: matches.entries[last].key[...]) }
    var row = Row()
    for step in rows.indices {
      let index = command.isReversed ? rows.count - 1 - step : step
      guard let partition = rows[index].partitions.first, let entry = partition.entries.last, entry.kind == .row,
        try readLiveCells(of: entry, into: &row, nowInSeconds: command.nowInSeconds),
        let place = indexer.place(of: row, partition.key, entry.clustering), let clustering = place.clustering,
        IndexKey.position(place.key, clustering) == matches.entries[index].key,
        command.ranges.contains(where: { $0.contains(clustering) })
      else { continue }
      if response.partitions.last?.key != place.key {
        response.partitions.append(Partition(key: place.key, entries: []))
      }
      indexer.addKeyCells(to: &row, partition.key, entry.clustering)
      response.partitions[response.partitions.count - 1].entries.append(.row(clustering: clustering, row))
    }
    return response
  }

  /// - Returns: whether the row is live.
  private func readLiveCells(of entry: Entry, into row: inout Row, nowInSeconds: Int64) throws(DecodeError) -> Bool {
    try EntryCodec.decode(entry.value, into: &row)
    indexer.table.hideDropped(in: &row)
    guard row.isLive(nowInSeconds: nowInSeconds) else { return false }
    row.spans.removeAll { !$0.isLive(nowInSeconds: nowInSeconds) }
    row.liveness = Liveness(timestampMicroseconds: 0)
    row.deletion = nil
    row.collectionDeletions = []
    return true
  }
}
