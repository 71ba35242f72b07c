// The nearest rows that a vector search has confirmed so far. The vector index names candidates in the order of their
// ranks. Each is read from the table, and counts if its row passes the filter and still has that rank.

import Base
import CQL
import Coordinator
import Data

/// For one read command. Loop-bound.
final class NearestRows {
  enum Outcome {
    /// No other row among those that were searched can be nearer.
    case complete
    /// The search goes on from this position.
    case continues([UInt8])
    /// Reading all rows that match is cheaper.
    case givenUp
    case failed(RequestFailure)
  }

  private struct Found {
    var rank: UInt32
    var partition: Partition
    /// Several if the vector is static.
    var rows: Int
  }

  /// The rows are held until the nearest are known.
  private static let maxBytes = 64 << 20
  private static let rankBytes = MemoryLayout<UInt32>.size

  private(set) var rowsRead = 0
  private let command: ReadCommand
  private let nearest: BoundNearest
  private let scorer: VectorScorer
  private let access: IndexAccess
  private let wanted: Int
  /// By rank.
  private var found: [Found] = []
  private var foundRows = 0
  private var foundBytes = 0
  private var confirmed: Set<ArraySlice<UInt8>> = []

  init(_ command: ReadCommand, _ nearest: BoundNearest, _ scorer: VectorScorer, _ access: IndexAccess) {
    self.command = command
    self.nearest = nearest
    self.scorer = scorer
    self.access = access
    wanted = access.request.plan.limit ?? 0
  }

  /// Each row as a partition of its own.
  var response: ReadResponse { ReadResponse(partitions: found.map(\.partition), hasMore: false) }

  /// If rows go on matching as they have so far.
  var likelyFurtherReads: Int { max(0, wanted - foundRows) * rowsRead / (foundRows + 1) }

  /// One lookup, and reads of as many of its candidates as are needed.
  /// - Parameter maxEntries: as `IndexLookup.maxEntries`.
  func search(
    among fingerprints: [UInt32]?, from start: [UInt8], limit: Int, maxEntries: Int,
    _ completion: @escaping (Outcome) -> Void
  ) {
    var lookup = IndexLookup(
      nearest.indexer, tokens: IndexRegion(command).tokens, terms: .nearest(to: scorer.vector),
      positions: [ClusteringRange(start: start, end: [])], limit: limit)
    lookup.fingerprints = fingerprints
    lookup.maxEntries = maxEntries
    lookup.nowInSeconds = command.nowInSeconds
    access.lookUp(lookup) { [self] result in
      switch result {
      case .failure(let failure): completion(.failed(failure))
      case .success(let matches) where matches.isUnselective: completion(.givenUp)
      case .success(let matches):
        let next = matches.hasMore ? matches.entries.last.map { $0.key + [ClusteringCodec.afterPrefix] } : nil
        read(matches.entries[...], next: next, completion)
      }
    }
  }

  private static func rank(of key: [UInt8]) -> UInt32 { key.prefix(rankBytes).reduce(0) { $0 << 8 | UInt32($1) } }

  private func isTooFar(_ key: [UInt8]) -> Bool {
    foundRows >= wanted && Self.rank(of: key) >= (found.last?.rank ?? 0)
  }

  /// - Parameter next: where the entries after these begin; nil if there are none.
  private func read(_ entries: ArraySlice<IndexEntry>, next: [UInt8]?, _ completion: @escaping (Outcome) -> Void) {
    // The more rows have been read in vain, the more are read at once.
    let count = max(wanted - foundRows, min(rowsRead / 2, SelectRun.maxReadsAtOnce), 1)
    var wave: [(key: [UInt8], command: ReadCommand)] = []
    var ends: [Int] = []
    for index in entries.indices where wave.count < count {
      let key = entries[index].key
      if isTooFar(key) { break }
      guard let row = try? IndexKey.cursor(at: key.dropFirst(Self.rankBytes)) else {
        return completion(.failed(IndexAccess.damaged))
      }
      guard !confirmed.contains(key.dropFirst(Self.rankBytes)), let command = command(reading: row) else { continue }
      wave.append((key, command))
      ends.append(index + 1)
    }
    guard !wave.isEmpty else { return completion(next.flatMap { isTooFar($0) ? nil : .continues($0) } ?? .complete) }
    access.read(wave.map(\.command)[...]) { [self, wave, ends] result in
      do throws(RequestFailure) {
        let responses = try result.get()
        for (candidate, response) in zip(wave, responses) where try !take(response, for: candidate.key) {
          return completion(.givenUp)
        }
        read(entries[ends[responses.count - 1]...], next: next, completion)
      } catch { completion(.failed(error)) }
    }
  }

  /// Nil if the statement does not want that row.
  private func command(reading row: ReadCursor) -> ReadCommand? {
    if case .partition(let key) = command.scope, key != row.key { return nil }
    var read = command
    read.scope = .partition(row.key)
    read.rowLimit = nearest.indexer.isByPartition ? wanted : .max
    guard !nearest.indexer.isByPartition else { return read }
    let clustering = row.clustering ?? []
    read.ranges = [ClusteringRange(row: clustering)]
    return command.ranges.contains { $0.contains(clustering) } ? read : nil
  }

  /// - Returns: false if the answer lacks rows that share a static vector.
  private func take(_ response: ReadResponse, for key: [UInt8]) throws(RequestFailure) -> Bool {
    rowsRead += 1
    guard let partition = response.partitions.first else { return !nearest.indexer.isByPartition || !response.hasMore }
    let rank = Self.rank(of: key)
    guard let rows = try? rowCount(of: partition, rank: rank) else { throw IndexAccess.damaged }
    if nearest.indexer.isByPartition, response.hasMore, partition.liveRows(nowInSeconds: command.nowInSeconds) < wanted
    {
      return false
    }
    guard rows > 0, confirmed.insert(key.dropFirst(Self.rankBytes)).inserted else { return true }
    found.insert(Found(rank: rank, partition: partition, rows: rows), at: found.partitionPoint { $0.rank <= rank })
    foundRows += rows
    foundBytes += partition.byteCount
    while let last = found.last, foundRows - last.rows >= wanted {
      found.removeLast()
      foundRows -= last.rows
      foundBytes -= last.partition.byteCount
    }
    guard foundBytes <= Self.maxBytes else {
      throw .overloaded("The nearest rows have more than 64 MiB: lower the LIMIT")
    }
    return true
  }

  /// The rows that pass the filter and have this rank.
  private func rowCount(of partition: Partition, rank: UInt32) throws(DecodeError) -> Int {
    try access.request.layout.liveRows(of: partition, nowInSeconds: command.nowInSeconds).count { row in
      row[nearest.slot].flatMap { scorer.rank(Array($0)) } == rank && access.request.plan.filter.matches(row)
    }
  }
}
