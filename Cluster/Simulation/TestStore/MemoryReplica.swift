// A replica in memory for the query engine's tests: one copy of everything, merged by Data's rule, and read by scanning
// it all. It is slow and plain on purpose.

import Base
import Coordinator
import Data
import Query
import Ring

public final class MemoryReplica: DataPath, SerialPath {
  private struct Place: Hashable {
    var table: UUID
    var incarnation: UInt32
  }
  private var tables: [Place: [PartitionKey: Partition]] = [:]
  /// What the next requests fail with.
  public var failure: RequestFailure?
  /// The levels at which requests find too few replicas.
  public var unavailable: Set<Consistency> = []
  /// Whether reads of fewer than all replicas meet one that missed every write.
  public var isBehind = false
  public var writes: [WriteRequest] = []
  public var reads: [ReadRequest] = []
  public var batches: [LoggedBatchRequest] = []
  /// Where it is given, each write is one that other nodes would take.
  public var table: (UUID) -> Table? = { _ in nil }

  /// What time it is for decided changes, at least.
  public var wallMicroseconds: () -> Int64 = { 0 }
  /// The last decided change's timestamp.
  private var clock: Int64 = 1_800_000_000_000_000

  public init() {}

  /// - Returns: puts back the rows that it has now.
  public func copy() -> () -> Void { { [tables, unowned self] in self.tables = tables } }

  private func failure(at level: Consistency) -> RequestFailure? {
    failure ?? (unavailable.contains(level) ? .unavailable(level, required: 2, alive: 1, place: "") : nil)
  }

  public func write(_ request: WriteRequest, completion: @escaping (RequestFailure?) -> Void) {
    writes.append(request)
    if let failure = failure(at: request.consistency) { return completion(failure) }
    for mutation in request.mutations {
      if let table = table(mutation.table) {
        do { try mutation.check(table) } catch { preconditionFailure("\(error): \(mutation)") }
      }
      let place = Place(table: mutation.table, incarnation: mutation.incarnation)
      let known = tables[place]?[mutation.partition.key]
      let parts = [known, mutation.partition].compactMap { $0 }
      do {
        tables[place, default: [:]][mutation.partition.key] = try Partition.merged(parts)
      } catch {
        preconditionFailure("\(error)")
      }
    }
    completion(nil)
  }

  public func write(_ request: LoggedBatchRequest, completion: @escaping (RequestFailure?) -> Void) {
    batches.append(request)
    let mutations = request.parts.flatMap(\.mutations)
    write(
      WriteRequest(keyspace: "", mutations: mutations, consistency: request.consistency, kind: .batch),
      completion: completion)
  }

  public func change(_ request: SerialRequest, completion: @escaping (Result<Bool, RequestFailure>) -> Void) {
    if let failure { return completion(.failure(failure)) }
    clock = max(clock + 1, wallMicroseconds())
    do {
      guard let change = request.change(try read(request.command), clock) else { return completion(.success(false)) }
      let mutation = Mutation(
        table: request.command.table, incarnation: request.command.incarnation, partition: change)
      write(WriteRequest(keyspace: request.keyspace, mutations: [mutation], consistency: request.consistency)) {
        completion($0.map { .failure($0) } ?? .success(true))
      }
    } catch { preconditionFailure("\(error)") }
  }

  public func readSerially(
    _ request: ReadRequest, completion: @escaping (Result<ReadResponse, RequestFailure>) -> Void
  ) { read(request, completion: completion) }

  public func home(_ keyspace: String, _ token: Token, _ level: Consistency) -> UUID? { nil }
  public func shortage(_ keyspace: String, _ token: Token, _ level: Consistency) -> RequestFailure? { nil }

  public func read(_ request: ReadRequest, completion: @escaping (Result<ReadResponse, RequestFailure>) -> Void) {
    reads.append(request)
    if let failure = failure(at: request.consistency) { return completion(.failure(failure)) }
    if isBehind, request.consistency != .all {
      return completion(.success(ReadResponse(partitions: [], hasMore: false)))
    }
    do { completion(.success(try read(request.command))) } catch { preconditionFailure("\(error)") }
  }

  private func read(_ command: ReadCommand) throws -> ReadResponse {
    let all = tables[Place(table: command.table, incarnation: command.incarnation)] ?? [:]
    var response = ReadResponse(partitions: [], hasMore: false)
    var left = command.rowLimit
    var candidates = all
    if case .partition(let key) = command.scope { candidates = all[key].map { [key: $0] } ?? [:] }
    for partition in candidates.values.sorted(by: { PartitionKey.precedes($0.key, $1.key) }) {
      var after: [UInt8]?
      switch command.scope {
      case .partition(let key): guard key == partition.key else { continue }
      case .range(let range, let cursor):
        guard range.contains(partition.key.token) else { continue }
        if let cursor {
          if PartitionKey.precedes(partition.key, cursor.key) { continue }
          if cursor.key == partition.key {
            guard let clustering = cursor.clustering else { continue }
            after = clustering
          }
        }
      }
      guard left > 0 else {
        response.hasMore = true
        break
      }
      let (found, rows, isCut) = try part(of: partition, command, after: after, limit: left)
      if isCut { response.hasMore = true }
      left -= rows
      if !found.entries.isEmpty { response.partitions.append(found) }
    }
    return response
  }

  private func part(
    of partition: Partition, _ command: ReadCommand, after: [UInt8]?, limit: Int
  ) throws -> (Partition, rows: Int, isCut: Bool) {
    var kept: [Entry] = []
    var rows = 0
    var isCut = false
    var hasStatics = false
    let most = min(limit, command.rowLimitPerPartition)
    for entry in command.isReversed ? partition.entries.reversed() : partition.entries {
      switch entry.kind {
      case .partitionDeletion, .rangeDeletion: kept.append(entry)
      case .staticRow:
        guard command.wantsStatics else { continue }
        kept.append(entry)
        hasStatics = try entry.row().isLive(nowInSeconds: command.nowInSeconds)
      case .row:
        guard command.ranges.contains(where: { $0.contains(entry.clustering) }) else { continue }
        if let after, !after.lexicographicallyPrecedes(entry.clustering) { continue }
        let isLive = try entry.row().isLive(nowInSeconds: command.nowInSeconds)
        if rows >= most {
          if isLive, most == limit { isCut = true }
          continue
        }
        kept.append(entry)
        if isLive { rows += 1 }
      }
    }
    if command.isReversed { kept.reverse() }
    return (Partition(key: partition.key, entries: kept), rows == 0 && hasStatics ? 1 : rows, isCut)
  }
}
