// Runs the services' statements on an external Cassandra cluster. It is `Session`'s other implementation, beside
// `EngineRunner`, and fails in the same ways.

import Access
import Base
import Data
import Frames
import Ring
import Sessions
import World

/// Loop-bound.
public final class ExternalRunner: StatementRunner {
  public struct Counters {
    public var requests = 0
    /// Attempts after a request's first.
    public var retries = 0
  }

  private struct Watch {
    let tables: Set<String>
    let owner: Principal
    let tell: (_ partitionKey: [UInt8]) -> Void
  }

  private static let maxStatements = 1000
  private static let maxWaitingBytes = 64 << 20
  /// What a waiting request weighs besides its values.
  private static let requestBytes = 2048
  /// The embedded store's limit.
  private static let maxPageRows = 10_000
  private static let permissionLogInterval = Duration.seconds(10)

  public let cluster: ExternalCluster
  public let isStoreExternal = true
  public internal(set) var counters = Counters()
  /// While it is set, every write is refused.
  public var isReadOnly = false
  /// Set after each check of the keyspaces, so that "unavailable" can name its cause.
  public var lacksReplication = false
  var speculations = SpeculationBudget()
  private let serialReads: SerialReadQueue
  private var statements = BoundedCache<String, ExternalStatement>(capacity: maxStatements)
  private var waitingBytes = 0
  private var watch: Watch?
  private var nextPermissionLine = Instant(nanoseconds: .min)

  public init(cluster: ExternalCluster) {
    self.cluster = cluster
    serialReads = SerialReadQueue(world: cluster.world)
  }

  /// As `QueryEngine.watch`, for the writes that go through this runner.
  public func watch(_ tables: Set<String>, except owner: Principal, tell: @escaping ([UInt8]) -> Void) {
    watch = Watch(tables: tables, owner: owner, tell: tell)
  }

  public func run(
    _ cql: String, _ values: [CQLValue], _ options: SessionOptions, for principal: Principal,
    completion: @escaping (Result<Rows, QueryFailure>) -> Void
  ) {
    let statement = statement(cql)
    let bytes = values.reduce(Self.requestBytes) { $0 + $1.approximateBytes }
    let now = cluster.world.clock.now
    let deadline = min(options.deadline ?? .never, now + StoreNode.requestTimeout)
    if let refusal = refusal(of: statement, bytes: bytes, isLate: now >= deadline) {
      return completion(.failure(refusal))
    }
    counters.requests += 1
    waitingBytes += bytes
    let finish = { [self] (result: Result<Rows, QueryFailure>) in
      waitingBytes -= bytes
      completion(explained(result))
    }
    prepare(statement, deadline: deadline) { [self] failure in
      if let failure { return finish(.failure(failure)) }
      let bound: [BoundValue]
      do throws(QueryFailure) { bound = try statement.bound(values) } catch { return finish(.failure(error)) }
      guard statement.verb == .select, options.consistency == .serial, options.pagingState == nil else {
        return execute(statement, bound, options, for: principal, deadline: deadline, completion: finish)
      }
      let read = { [self] (done: @escaping SerialReadQueue.Completion) in
        let latest = cluster.world.clock.now + StoreNode.requestTimeout
        execute(statement, bound, options, for: principal, deadline: latest, completion: done)
      }
      let cells = bound.map { value -> [UInt8]? in if case .bytes(let bytes) = value { bytes } else { nil } }
      let key = SerialReadQueue.Key(text: cql, values: cells, pageSize: options.pageSize)
      serialReads.run(key, deadline: deadline, read: read, completion: finish)
    }
  }

  private func statement(_ text: String) -> ExternalStatement {
    if let known = statements.get(text) { return known }
    let statement = ExternalStatement(text)
    statements.set(text, statement)
    return statement
  }

  private func refusal(of statement: ExternalStatement, bytes: Int, isLate: Bool) -> QueryFailure? {
    if isLate { return .request(.overloaded("the request's deadline has passed")) }
    if waitingBytes + bytes > Self.maxWaitingBytes {
      return .request(.overloaded("too many bytes are waiting for the external store"))
    }
    let isWrite = statement.verb == .modification || statement.verb == .conditionalModification
    return isReadOnly && isWrite ? ExternalFailure.readOnly.queryFailure : nil
  }

  private func explained(_ result: Result<Rows, QueryFailure>) -> Result<Rows, QueryFailure> {
    guard lacksReplication, case .failure(.request(.unavailable)) = result else { return result }
    return .failure(ExternalFailure.replication.queryFailure)
  }

  private func prepare(_ statement: ExternalStatement, deadline: Instant, completion: @escaping (QueryFailure?) -> Void)
  {
    guard statement.prepared == nil, statement.verb != .other else { return completion(nil) }
    let policy = RetryPolicy(kind: .read, consistency: .one)
    ExternalRequest(statement, in: self, route: .anyNode, policy: policy, deadline: deadline) {
      .prepare(statement.text)
    } completion: { result in
      switch result {
      case .success(.prepared(let prepared)):
        statement.take(prepared)
        completion(nil)
      case .success: completion(.protocolViolation("unexpected response to PREPARE"))
      case .failure(let failure): completion(failure)
      }
    }.start()
  }

  private func execute(
    _ statement: ExternalStatement, _ bound: [BoundValue], _ options: SessionOptions, for principal: Principal,
    deadline: Instant, completion: @escaping (Result<Rows, QueryFailure>) -> Void
  ) {
    let kind = statement.kind(hasTimestamp: options.timestampMicroseconds != nil)
    // The embedded store shows a decided transaction to every later quorum read. Cassandra does once a quorum has
    // committed it.
    let consistency = kind == .conditionalWrite && options.consistency == .any ? .quorum : options.consistency
    let parameters = QueryParameters(
      consistency: consistency.rawValue, values: bound, skipsMetadata: statement.hasFixedColumns,
      pageSize: options.pageSize ?? Self.maxPageRows, pagingState: options.pagingState,
      defaultTimestampMicroseconds: kind == .timestampedWrite ? options.timestampMicroseconds : nil)
    let key = statement.partitionKey(in: bound)
    let route: ExternalCluster.Route =
      key.map { .token(Murmur3.token(of: $0)) } ?? (statement.verb == .other ? .firstNode : .anyNode)
    let policy = RetryPolicy(kind: kind, consistency: consistency)
    ExternalRequest(statement, in: self, route: route, policy: policy, deadline: deadline) {
      statement.prepared.map { .execute(id: $0.id, parameters) } ?? .query(statement.text, parameters)
    } completion: { [self] result in
      // A write that has failed may have been applied, too.
      if kind != .read, let watch, let key, principal != watch.owner, watch.tables.contains(statement.table ?? "") {
        watch.tell(key)
      }
      completion(Result { () throws(QueryFailure) in try statement.rows(of: result.get()) })
    }.start()
  }

  /// Clients are not told the user and the table, so the log is.
  func refusedPermission(_ message: String) {
    guard cluster.world.clock.now >= nextPermissionLine else { return }
    nextPermissionLine = cluster.world.clock.now + Self.permissionLogInterval
    let failure = ExternalFailure.permission(message)
    cluster.log.warning("the external store refused a statement", ["why": failure.text, "remedy": failure.remedy])
  }
}

extension CQLValue {
  fileprivate var approximateBytes: Int {
    switch self {
    case .text(let text): text.utf8.count
    case .blob(let bytes): bytes.count
    case .list(let items), .set(let items), .tuple(let items): items.reduce(0) { $0 + $1.approximateBytes + 4 }
    case .map(let pairs): pairs.reduce(0) { $0 + $1.key.approximateBytes + $1.value.approximateBytes + 8 }
    case .null, .unset, .uuid, .int, .boolean, .double, .timestamp: 16
    }
  }
}
