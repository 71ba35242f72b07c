// Answers a SELECT's read commands through an index or a materialized view. The replicas' indexes name candidates, and
// those rows are then read from the table at the query's consistency level, with read repair as for any read. So a
// stale entry or a stale replica costs a read, and cannot show a wrong row.

import Base
import CQL
import Coordinator
import Data

/// One page of one execution. Loop-bound.
final class IndexedReads {
  typealias Answer = (Result<ReadResponse, RequestFailure>) -> Void
  typealias LookUp = (IndexLookup, @escaping (Result<IndexMatches, RequestFailure>) -> Void) -> Void

  /// Rows that the page needs if every candidate matches. It doubles with each lookup.
  private var wanted: Int
  let lookUp: LookUp
  private let readTable: SelectRun.Read
  /// The indexes have turned out to be unselective.
  private var isScanning = false

  init(wanted: Int, lookUp: @escaping LookUp, read: @escaping SelectRun.Read) {
    self.wanted = wanted
    self.lookUp = lookUp
    readTable = read
  }

  func nextLimit() -> Int {
    defer { wanted = min(2 * wanted, IndexLookup.maxLimit) }
    return wanted
  }

  static func positions(in tokens: TokenRange, from start: [UInt8]?) -> [ClusteringRange] {
    let end = tokens.last == .max ? [] : IndexKey.position(tokens.last + 1)
    return [ClusteringRange(start: start ?? IndexKey.position(tokens.first), end: end)]
  }

  static var damaged: RequestFailure { .readFailure(.one, received: 0, required: 1, failures: [], hasData: false) }

  /// Reads side by side, a few at a time.
  /// - Parameter completion: gets the answers to the first commands. It ends early where they have grown long.
  func read(
    _ commands: ArraySlice<ReadCommand>, after found: [ReadResponse] = [], bytes: Int = 0,
    _ completion: @escaping (Result<[ReadResponse], RequestFailure>) -> Void
  ) {
    let wave = commands.prefix(SelectRun.maxReadsAtOnce)
    guard !wave.isEmpty, bytes < ReadResponse.portionBytes else { return completion(.success(found)) }
    var results = [Result<ReadResponse, RequestFailure>?](repeating: nil, count: wave.count)
    var left = wave.count
    for (index, command) in wave.enumerated() {
      readTable(command) { [self] result in
        results[index] = result
        left -= 1
        guard left == 0 else { return }
        do throws(RequestFailure) {
          let responses = try results.compactMap(\.self).map { (result) throws(RequestFailure) in try result.get() }
          let bytes = responses.flatMap(\.partitions).reduce(bytes) { $0 + $1.byteCount }
          read(commands.dropFirst(wave.count), after: found + responses, bytes: bytes, completion)
        } catch { completion(.failure(error)) }
      }
    }
  }

  // MARK: - Indexes

  /// A single partition is read as it is without an index.
  func read(_ command: ReadCommand, by conditions: [IndexPlan.Condition], _ answer: @escaping Answer) {
    guard case .range(let range, let cursor) = command.scope, !isScanning else { return readTable(command, answer) }
    let tokens = TokenRange(first: max(range.first, cursor?.key.token ?? .min), last: range.last)
    let limit = nextLimit()
    let lookups = conditions.map { condition in
      let start = cursor.map { cursor in
        let isWithin = condition.indexer.isByPartition && cursor.clustering != nil
        return isWithin ? IndexKey.position(cursor.key) : IndexKey.position(after: cursor)
      }
      return IndexLookup(
        condition.indexer, tokens: tokens, terms: .between(condition.first, condition.last),
        positions: Self.positions(in: tokens, from: start), limit: limit)
    }
    choose(among: lookups[...]) { [self] result in
      guard case .success(let (choice, matches)) = result else { return answer(result.map { _ in .empty }) }
      isScanning = matches.isUnselective
      if isScanning { return readTable(command, answer) }
      guard var candidates = try? matches.entries.map({ try IndexKey.cursor(at: $0.key[...]) }) else {
        return answer(.failure(Self.damaged))
      }
      if conditions[choice].indexer.isByPartition {
        candidates = candidates.map { ReadCursor(key: $0.key, clustering: nil) }
      }
      read(candidates, for: command, after: cursor, hasMore: matches.hasMore, answer)
    }
  }

  /// Any one index names all matching rows. The best is the one whose answer is shortest, or else reaches farthest.
  private func choose(
    among lookups: ArraySlice<IndexLookup>,
    _ completion: @escaping (Result<(Int, IndexMatches), RequestFailure>) -> Void
  ) {
    let index = lookups.startIndex
    lookUp(lookups[index]) { [self] result in
      guard case .success(let own) = result, lookups.count > 1, own.isUnselective || own.entries.count > 1 else {
        return completion(result.map { (index, $0) })
      }
      choose(among: lookups.dropFirst()) { other in
        completion(other.map { own.isBetter(than: $0.1) ? (index, own) : $0 })
      }
    }
  }

  /// - Parameter candidates: rows, or whole partitions.
  private func read(
    _ candidates: [ReadCursor], for command: ReadCommand, after cursor: ReadCursor?, hasMore: Bool,
    _ answer: @escaping Answer
  ) {
    var commands: [ReadCommand] = []
    var ends: [ReadCursor] = []
    for candidate in candidates {
      var next = command
      next.scope = .partition(candidate.key)
      if let row = candidate.clustering {
        guard command.ranges.contains(where: { $0.contains(row) }) else { continue }
        let isSamePartition = ends.last?.key == candidate.key
        next.ranges = (isSamePartition ? commands.removeLast().ranges : []) + [ClusteringRange(row: row)]
        next.rowLimit = .max
        if isSamePartition { ends.removeLast() }
      } else if let cursor, cursor.key == candidate.key {
        next = next.rest(behind: cursor)
      }
      commands.append(next)
      ends.append(candidate)
    }
    read(commands[...]) { result in
      answer(
        result.map { responses in
          var joined = ReadResponse(partitions: [], hasMore: true)
          for response in responses {
            joined.partitions += response.partitions
            joined.statedEnd = response.hasMore ? response.end(isReversed: false) : nil
            if joined.statedEnd != nil { return joined }
          }
          joined.hasMore = hasMore || responses.count < commands.count
          joined.statedEnd = responses.count < commands.count ? ends[responses.count - 1] : candidates.last
          return joined
        })
    }
  }
}

extension ReadResponse {
  static var empty: ReadResponse { ReadResponse(partitions: [], hasMore: false) }
}

extension IndexMatches {
  fileprivate func isBetter(than other: IndexMatches) -> Bool {
    if isUnselective || other.isUnselective { return !isUnselective }
    if hasMore != other.hasMore { return !hasMore }
    guard hasMore, let last = entries.last, let others = other.entries.last else {
      return entries.count <= other.entries.count
    }
    return others.key.lexicographicallyPrecedes(last.key)
  }
}
