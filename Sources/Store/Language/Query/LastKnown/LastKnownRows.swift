// Takes the place of the last replica while an external store is down. A read at ONE that finds no replica gets the
// newest result that any live node remembers, unless a node has written to that partition since.
//
// A remembered table has one partition key column, which is the first value of its reads.

import Access
import Base
import Codec
import Metadata
import Peers
import Sessions
import World

/// Loop-bound.
public final class LastKnownRows: StatementRunner {
  private struct Shape {
    /// A hash of its name.
    var table: UInt64
    var isRead: Bool
  }

  private static let patience = Duration.milliseconds(500)

  public let isStoreExternal = true
  /// Qualified names. Set them before the first statement.
  public var tables: Set<String> = []

  private let store: any StatementRunner
  private let metadata: Metadata
  private let call: Call<RecallRequest, RecallResponse>
  private let clock: any Clock
  private var memory = RowMemory()
  private var shapes = BoundedCache<String, Shape?>(capacity: EngineRunner.maxStatements)

  public init(store: any StatementRunner, metadata: Metadata, peers: Peers, clock: any Clock) {
    self.store = store
    self.metadata = metadata
    self.clock = clock
    call = Call(.recallRows, peers)
    call.serve { [weak self] request, from, answer in
      guard let self, metadata.snapshot.member(from) != nil, let asked = SharedStatement(key: request.key) else {
        return answer(.failure(.failed("this node does not share that read")))
      }
      answer(.success(response(to: SimpleStatement(asked.text, asked.values))))
    }
  }

  public func run(
    _ cql: String, _ values: [CQLValue], _ options: SessionOptions, for principal: Principal,
    completion: @escaping (Result<Rows, QueryFailure>) -> Void
  ) {
    guard let shape = shape(of: cql), options.pagingState == nil else {
      return store.run(cql, values, options, for: principal, completion: completion)
    }
    let statement = SimpleStatement(cql, values)
    var began = clock.now
    if case .reads(let maxAge) = options.sharing { began = began - maxAge }
    store.run(cql, values, options, for: principal) { [self] result in
      switch result {
      case .failure(let failure) where failure.saysReplicasAreDown:
        if shape.isRead, options.consistency == .one {
          return recall(statement) { completion($0.map { .success($0) } ?? result) }
        }
      // A write that has timed out may have been applied.
      case _ where !shape.isRead: noteWrite(of: values, to: shape.table)
      case .success(let rows) where options.consistency != .one: keep(rows, of: statement, beganAt: began)
      default: break
      }
      completion(result)
    }
  }

  public func remember(_ rows: Rows, asResultOf statement: SimpleStatement) {
    keep(rows, of: statement, beganAt: clock.now)
  }

  // MARK: This node's memory

  private func shape(of text: String) -> Shape? {
    if let known = shapes.get(text) { return known }
    let table = text.split(separator: " ").first { tables.contains(String($0)) }
    let shape = table.map { Shape(table: XXH3.hash(Array($0.utf8)), isRead: text.hasPrefix("SELECT ")) }
    shapes.set(text, shape)
    return shape
  }

  private func partition(of read: SimpleStatement) -> UInt64? {
    guard let shape = shape(of: read.text), let key = read.values.first else { return nil }
    return RowMemory.partition(of: key, in: shape.table)
  }

  private func keep(_ rows: Rows, of statement: SimpleStatement, beganAt: Instant) {
    guard rows.pagingState == nil, let partition = partition(of: statement) else { return }
    memory.keep(RowMemory.Reading(statement: statement, rows: rows, beganAt: beganAt), in: partition)
  }

  /// Any value of a write may be its partition key. Whole partitions that were remembered are read again.
  private func noteWrite(of values: [CQLValue], to table: UInt64) {
    let partitions = values.compactMap { RowMemory.partition(of: $0, in: table) }
    for read in partitions.flatMap({ memory.noteWrite(to: $0, at: clock.now) }) where read.values.count == 1 {
      run(read.text, read.values, SessionOptions(consistency: .quorum, context: nil), for: .service("node")) { _ in }
    }
  }

  private func response(to statement: SimpleStatement) -> RecallResponse {
    guard let partition = partition(of: statement) else { return RecallResponse() }
    let reading = memory.reading(of: statement, in: partition)
    guard let time = reading?.beganAt ?? memory.writtenAt(partition),
      case let age = Int(clock.now.microseconds(since: time)), age < RecallResponse.maxAgeMicroseconds
    else { return RecallResponse() }
    return RecallResponse(rows: reading.map { SharedRows($0.rows).bytes } ?? [], ageMicroseconds: age)
  }

  // MARK: All nodes' memories

  private func recall(_ statement: SimpleStatement, completion: @escaping (Rows?) -> Void) {
    let shared = SharedStatement(
      text: statement.text, values: statement.values, consistency: .one, pageSize: nil, isStoreExternal: true)
    guard let key = shared.key else { return completion(nil) }
    let local = metadata.snapshot.local
    let nodes = metadata.snapshot.members.filter { $0.datacenter == local.datacenter && metadata.isAlive($0.hostID) }
    let sent = clock.now
    var missing = nodes.count
    var newest = (rows: [UInt8](), at: Instant(nanoseconds: .min))
    for node in nodes {
      call.ask(RecallRequest(key: key), of: node.hostID, within: Self.patience) { [clock] result in
        if let response = try? result.get() {
          // A read counts as early as it may have been, and a write as late.
          let at = (response.rows.isEmpty ? clock.now : sent) - .microseconds(response.ageMicroseconds)
          if at > newest.at { newest = (response.rows, at) }
        }
        missing -= 1
        if missing == 0 { completion(newest.rows.isEmpty ? nil : try? SharedRows(bytes: newest.rows).rows) }
      }
    }
  }
}
