// The query engine of one node: statements in, results out. It parses and binds, keeps what is prepared, computes
// timestamps, and hands reads and writes to the coordinator; system tables it answers itself.
//
// Loop-bound. Completions run on the loop, once each; for what needs no replica within the call.

import Access
import Base
import CQL
import Coordinator
import Data
import Metadata
import Peers
import Ring
import World

/// The way to the replicas.
public protocol DataPath: AnyObject {
  func write(_ request: WriteRequest, completion: @escaping (RequestFailure?) -> Void)
  /// All of it happens, or nothing.
  func write(_ request: LoggedBatchRequest, completion: @escaping (RequestFailure?) -> Void)
  func read(_ request: ReadRequest, completion: @escaping (Result<ReadResponse, RequestFailure>) -> Void)
}

/// The way to decisions about single partitions.
public protocol SerialPath: AnyObject {
  func change(_ request: SerialRequest, completion: @escaping (Result<Bool, RequestFailure>) -> Void)
  func readSerially(_ request: ReadRequest, completion: @escaping (Result<ReadResponse, RequestFailure>) -> Void)
  /// The node where the changes of a partition meet; nil: this one.
  func home(_ keyspace: String, _ token: Token, _ level: Consistency) -> UUID?
  func shortage(_ keyspace: String, _ token: Token, _ level: Consistency) -> RequestFailure?
}

/// The way to the replicas' indexes.
public protocol IndexPath: AnyObject {
  func lookUp(_ request: LookupRequest, completion: @escaping (Result<IndexMatches, RequestFailure>) -> Void)
  /// The first part of a range that one lookup should cover.
  func window(of range: TokenRange, keyspace: String) -> TokenRange
}

extension RequestCoordinator: DataPath, SerialPath, IndexPath {}

public final class QueryEngine {
  public struct Configuration: Sendable {
    public var maxPreparedStatements = 10_000
    /// All prepared statements together, by `PreparedStatement.estimatedBytes`.
    public var maxPreparedBytes = 4 << 20
    /// A statement's text.
    public var maxStatementBytes = 1 << 20
    var maxBatchStatements = 65_535
    /// The values in a batch over several partitions.
    var batchWarnBytes = 5 << 10
    var batchFailBytes = 50 << 10
    /// An unlogged batch over more partitions gets a warning.
    var batchWarnPartitions = 10
    /// Whatever the client asks for.
    public var maxPageRows = 100_000
    /// The values of one statement.
    public var maxMutationBytes = 16 << 20
    /// How far a driver's timestamp may be ahead of this node's clock.
    var maxFutureMicroseconds: Int64 = 24 * 3600 * 1_000_000
    /// How long a SELECT may work on one page, not counting waits for its turn. USING TIMEOUT replaces it.
    public var readTimeout: Duration = .seconds(5)
    /// A SELECT that meets this many tombstones for one page gets a warning; 0 turns that off.
    public var tombstoneWarnThreshold = 1_000
    /// A SELECT that meets more tombstones for one page fails; 0 turns that off.
    public var tombstoneFailureThreshold = 0
    /// CREATE and ALTER ROLE take any password.
    public var allowsWeakPasswords = false

    public init() {}
  }

  public struct Counters: Sendable {
    /// Selects and modifications.
    private var statements: UInt64 = 0
    public var batches: UInt64 = 0
    var schemaChanges: UInt64 = 0
    public var traces: UInt64 = 0
    /// Writes to which a wrong clock would have given the timestamp.
    public var refusedForSkew: UInt64 = 0
    public var failures: UInt64 = 0

    /// One of so many takes notes, so that there are traces among the slowest.
    private static let tracedOneOf: UInt64 = 256

    /// - Returns: whether the statement that begins is one of those that take notes.
    mutating func began() -> Bool {
      statements += 1
      return statements % Self.tracedOneOf == 0
    }
  }

  public let metadata: Metadata
  public internal(set) var counters = Counters()
  /// What requests take.
  public let meter: RequestMeter
  /// The schema that a member is known to have; without an answer, this node's own.
  public var schemaVersion: ((Member) -> UUID?)?
  /// What this node holds of a table in each of the ranges; nothing without an answer.
  public var sizeEstimates: ((Table, [TokenRange]) -> [SizeEstimate])?
  public var facts = NodeFacts()
  /// Whether erasing an account must remove the table's data from disk at once.
  public var isPersonal: (Table) -> Bool = { _ in false }
  /// Nil: no role can be given a password.
  public var hashPassword: HashPassword?
  /// In which reads wait for one another; nil: none waits.
  public var turns: ReadTurns?
  var writeWatch: WriteWatch?
  let configuration: Configuration
  let data: any DataPath
  /// Nil where nothing decides.
  let serial: (any SerialPath)?
  /// Nil where no other node is asked.
  var decideElsewhere: Call<ConditionalOrder, ConditionalOutcome>?
  var updateCountersElsewhere: Call<CounterUpdate, ConditionalOutcome>?
  /// How long the answer to a forwarded write is awaited.
  var forwardingTimeout = Duration.zero
  let changer: any SchemaChanger
  let authorizer: Authorizer
  let clock: any Clock
  let random: () -> UInt64
  private let startSeconds: Int32
  /// Where the schema has no secret yet; the first change makes it the schema's.
  private let ownSecret: [UInt8]
  private var prepared: BoundedCache<UUID, PreparedStatement>
  /// By table: of conditional writes that were made.
  var appliedColumns = BoundedCache<UUID, ResultColumns>(capacity: 256)
  private var preparedBytes = 0
  /// Writes that would go by a clock that is judged wrong are refused.
  public var timestamps = Timestamps()

  public init(
    metadata: Metadata, data: any DataPath, changer: any SchemaChanger, authorizer: Authorizer, clock: any Clock,
    entropy: any Entropy, configuration: Configuration = .init()
  ) {
    self.metadata = metadata
    self.data = data
    serial = data as? any SerialPath
    self.changer = changer
    self.authorizer = authorizer
    self.clock = clock
    meter = RequestMeter(clock: clock)
    self.configuration = configuration
    random = { entropy.next() }
    ownSecret = entropy.bytes(32)
    startSeconds = Int32(clamping: clock.wallSeconds)
    prepared = BoundedCache(capacity: configuration.maxPreparedStatements)
  }

  /// What seals the statement's paging states.
  func pagingSeal(_ statement: PreparedStatement, for table: Table) -> PagingSeal {
    let shared = metadata.snapshot.cluster.secret.bytes
    return PagingSeal(
      secret: shared.isEmpty ? ownSecret : shared, statement: statement, encrypts: !table.attachments.masks.isEmpty)
  }

  public var preparedCount: Int { prepared.count }
  var schema: Schema { metadata.snapshot.schema }
  var epoch: UInt32 { metadata.snapshot.epoch }

  var systemView: SystemView {
    let own = metadata.snapshot.cluster.version
    return SystemView(
      snapshot: metadata.snapshot, schemaVersion: { [self] in schemaVersion?($0) ?? own }, generation: startSeconds,
      sizeEstimates: { [self] in sizeEstimates?($0, $1) ?? [] }, node: facts)
  }

  // MARK: - Preparing

  /// Parses and binds, or finds what was prepared of the same text; kept until others push it out.
  /// - Throws: `syntax`, `invalid`, `unauthorized`.
  public func prepare(_ text: String, keyspace: String?) throws(QueryFailure) -> PreparedStatement {
    let id = PreparedStatement.id(text: text, keyspace: keyspace)
    let known = prepared.get(id)
    if let known, known.text == text, known.epoch == epoch { return known }
    let statement = try bound(text, keyspace: keyspace, id: id, previous: known?.resultColumns)
    if statement.isUse { return statement }
    keep(statement)
    return statement
  }

  /// What was prepared under an id, bound to the present schema.
  /// - Throws: `.unprepared` for an id that is not known (any more).
  public func preparedStatement(id bytes: [UInt8]) throws(QueryFailure) -> PreparedStatement {
    guard let id = UUID(bytes: bytes), let known = prepared.get(id) else { throw .unprepared(id: bytes) }
    return try current(known)
  }

  func known(_ id: UUID) throws(QueryFailure) -> PreparedStatement? {
    try prepared.get(id).map { known throws(QueryFailure) in try current(known) }
  }

  /// The statement itself, or the same bound anew where the schema has changed since.
  func current(_ statement: PreparedStatement) throws(QueryFailure) -> PreparedStatement {
    if statement.epoch == epoch { return statement }
    let renewed = try bound(
      statement.text, keyspace: statement.keyspace, id: statement.id, previous: statement.resultColumns)
    keep(renewed)
    return renewed
  }

  /// Puts a statement in, and the least recently used ones out until all fit.
  private func keep(_ statement: PreparedStatement) {
    if let old = prepared.remove(statement.id) { preparedBytes -= old.estimatedBytes }
    while preparedBytes + statement.estimatedBytes > configuration.maxPreparedBytes,
      let (_, evicted) = prepared.removeOldest()
    {
      preparedBytes -= evicted.estimatedBytes
    }
    preparedBytes += statement.estimatedBytes
    if let (_, evicted) = prepared.set(statement.id, statement) { preparedBytes -= evicted.estimatedBytes }
  }

  /// Bound for one execution.
  func unkept(_ text: String, keyspace: String?) throws(QueryFailure) -> PreparedStatement {
    try bound(text, keyspace: keyspace, id: PreparedStatement.unkept)
  }

  private func bound(
    _ text: String, keyspace: String?, id: UUID, previous: ResultColumns? = nil
  ) throws(QueryFailure) -> PreparedStatement {
    do throws(CQLFailure) {
      let parsed = try CQLParser.parse(text)
      let statement = try Binder.bind(parsed, source: AllKeyspaces(schema: schema), keyspace: keyspace)
      return PreparedStatement(
        id: id, text: text, keyspace: keyspace, epoch: epoch, schema: schema, statement: statement,
        subject: meter.subject(of: statement.body, text: text), previous: previous)
    } catch { throw QueryFailure(error) }
  }

  // MARK: - Executing

  /// Runs a statement's text.
  public func execute(
    _ text: String, _ options: QueryOptions, completion: @escaping (Result<QueryResult, QueryFailure>) -> Void
  ) {
    if options.isTraced, options.trace == nil {
      return traced(options, "Execute CQL3 query", ["query": Self.shown(text)], completion) { options, completion in
        execute(text, options, completion: completion)
      }
    }
    let statement: PreparedStatement
    do throws(QueryFailure) {
      options.trace?.record("Parsing ", quoting: Self.shown(text))
      statement = try unkept(text, keyspace: options.keyspace)
      options.trace?.record("Preparing statement")
    } catch { return refuse(error, completion) }
    run(statement, options, completion)
  }

  /// Runs what was prepared under `id`.
  public func execute(
    id: [UInt8], _ options: QueryOptions, completion: @escaping (Result<QueryResult, QueryFailure>) -> Void
  ) {
    let statement: PreparedStatement
    do throws(QueryFailure) { statement = try preparedStatement(id: id) } catch { return refuse(error, completion) }
    runPrepared(statement, options, completion)
  }

  /// Runs a prepared statement that the caller holds.
  public func execute(
    _ statement: PreparedStatement, _ options: QueryOptions,
    completion: @escaping (Result<QueryResult, QueryFailure>) -> Void
  ) {
    let renewed: PreparedStatement
    do throws(QueryFailure) { renewed = try current(statement) } catch { return refuse(error, completion) }
    runPrepared(renewed, options, completion)
  }

  private func runPrepared(
    _ statement: PreparedStatement, _ options: QueryOptions,
    _ completion: @escaping (Result<QueryResult, QueryFailure>) -> Void
  ) {
    guard options.isTraced else { return run(statement, options, completion) }
    let parameters = traceParameters(statement, options)
    traced(options, "Execute CQL3 prepared query", parameters, completion) { options, completion in
      run(statement, options, completion)
    }
  }

  /// Options of a request that takes notes for this node's own use.
  func noting(_ options: QueryOptions) -> QueryOptions {
    var options = options
    options.trace = RequestTrace(id: UUID(high: 0, low: 0), clock: clock)
    return options
  }

  /// Counts what `completion` is given.
  func timed(
    _ subject: RequestSubject, _ options: QueryOptions,
    _ completion: @escaping (Result<QueryResult, QueryFailure>) -> Void
  ) -> (Result<QueryResult, QueryFailure>) -> Void {
    let timing = RequestTiming(subject: subject, trace: options.trace, began: clock.now)
    return { [meter] result in
      if case .failure(let failure) = result {
        meter.ended(timing, RequestOutcome(failure))
      } else {
        meter.ended(timing, .success)
      }
      completion(result)
    }
  }

  func refuse(_ failure: QueryFailure, _ completion: (Result<QueryResult, QueryFailure>) -> Void) {
    counters.failures += 1
    completion(.failure(failure))
  }

  private func run(
    _ statement: PreparedStatement, _ options: QueryOptions,
    _ completion: @escaping (Result<QueryResult, QueryFailure>) -> Void
  ) {
    do throws(QueryFailure) {
      let body = try statement.body(for: options.principal, authorizer)
      if let refusal = statement.refusal { throw refusal }
      options.trace?.record("Binding \(statement.variables.count) values")
      let values = try statement.positional(options.values)
      switch body {
      case .select(let select): try run(select, statement, options, values, completion)
      case .modification(let modification): try run(modification, statement, options, values, completion)
      case .batch(let batch): try run(batch, statement, options, values, completion)
      case .use(let keyspace): completion(.success(QueryResult(.setKeyspace(keyspace))))
      case .describe(let describe, let keyspace): try run(describe, keyspace: keyspace, options, completion)
      case .truncate(let table):
        if SystemSchema.isSystem(table.keyspace) { throw .invalid("Cannot truncate system tables") }
        change(SchemaChange(keyspace: table.keyspace, table: table.name, .truncateTable), completion)
      case .schemaChange(let statement, let keyspace):
        var change = try SchemaPlan.change(statement, planContext(keyspace))
        if let made = change?.made { change?.creator = RolePlan.grant(of: made, to: options.principal) }
        self.change(change, completion)
      case .role(let statement, let keyspace):
        try run(statement, keyspace: keyspace, for: options.principal, completion)
      }
    } catch { refuse(error, completion) }
  }

  /// - Parameter writes: the execution needs a moment of its own.
  func context(
    _ options: QueryOptions, _ values: [BoundValue], writes: Bool
  ) throws(QueryFailure) -> EvaluationContext {
    if let now = options.nowInSeconds, now < 0 { throw .invalid("now-in-seconds is out of range") }
    let moment = writes ? nextMicroseconds() : clock.wallMicroseconds
    return EvaluationContext(
      values: values, timestampMicroseconds: try timestamp(options) ?? moment, nowMicroseconds: moment,
      nowInSeconds: options.nowInSeconds, random: random, token: Murmur3.token)
  }

  /// The wall clock's, but greater than every other this node has given: the loop's clock stands still within a tick,
  /// and what two statements of one tick do must have an order (the places of list elements, too).
  func nextMicroseconds() -> Int64 { timestamps.next(at: clock.wallMicroseconds) }

  /// For a write without USING TIMESTAMP, whose `context` was just made. Services bring timestamps, but of this clock.
  func checkClock(_ options: QueryOptions) throws(QueryFailure) {
    guard timestamps.skewMicroseconds != nil, options.defaultTimestampMicroseconds == nil || options.receiver == nil
    else { return }
    counters.refusedForSkew += 1
    throw .request(
      .overloaded(
        "This node's clock is too far from the other nodes' clocks to timestamp a write: use another node, or send a"
          + " client timestamp. Run marquee status to see the clock skew"))
  }

  /// The driver's timestamp, if it sent one.
  private func timestamp(_ options: QueryOptions) throws(QueryFailure) -> Int64? {
    guard let given = options.defaultTimestampMicroseconds else { return nil }
    guard given <= clock.wallMicroseconds + configuration.maxFutureMicroseconds else {
      throw .invalid(
        "The default timestamp \(given) is more than \(configuration.maxFutureMicroseconds) microseconds ahead of this"
          + " node's clock")
    }
    return given
  }

  // MARK: - Schema

  private func planContext(_ keyspace: String?) -> SchemaPlan.Context {
    SchemaPlan.Context(
      keyspace: keyspace, cluster: metadata.snapshot.cluster, newTableID: UUID(random: random(), random()),
      nowMicroseconds: nextMicroseconds(),
      datacenters: Set(metadata.snapshot.members.map(\.datacenter)), isPersonal: isPersonal)
  }

  /// - Parameter change: nil where there is nothing to do.
  func change(
    _ change: SchemaChange?, _ completion: @escaping (Result<QueryResult, QueryFailure>) -> Void
  ) {
    counters.schemaChanges += 1
    guard var change else { return completion(.success(.void)) }
    if metadata.snapshot.cluster.secret.bytes.isEmpty { change.newSecret = ownSecret }
    changer.change(change) { [self, change] outcome in
      if let failure = QueryFailure(outcome, of: change) { return refuse(failure, completion) }
      guard outcome == .changed, let event = SchemaChangeEvent(change) else { return completion(.success(.void)) }
      completion(.success(QueryResult(.schemaChange(event), warnings: warnings(of: event))))
    }
  }

  /// What Cassandra says of a keyspace's replication (guardrails), and what it does not say. It asks for a repair, too;
  /// here copies are filled.
  private func warnings(of event: SchemaChangeEvent) -> [String] {
    guard event.target == .keyspace, event.change != .dropped, let keyspace = schema.keyspace(event.keyspace) else {
      return []
    }
    let replication = keyspace.replication
    var warnings: [String] = []
    for (name, factor) in replication.factors.sorted(by: { $0.key < $1.key }) {
      let isSimple = replication.strategy == .simple
      let nodes = metadata.snapshot.members.count { isSimple || $0.datacenter == name }
      guard factor > nodes else { continue }
      warnings.append(
        "Your replication factor \(factor) for keyspace \(keyspace.name) is higher than the number of nodes \(nodes)"
          + (isSimple ? "" : " for datacenter \(name)"))
    }
    let datacenters = replication.factors.filter { $0.value > 0 }
    if datacenters.count == 2, event.change == .created || event.change == .updated {
      warnings.append(
        "Lightweight transactions and SERIAL reads in keyspace \(keyspace.name) need a quorum across both of its"
          + " datacenters and can fail when either is unreachable. Use three datacenters to tolerate the loss of one")
    }
    return warnings
  }

  private func run(
    _ describe: DescribeStatement, keyspace: String?, _ options: QueryOptions,
    _ completion: (Result<QueryResult, QueryFailure>) -> Void
  ) throws(QueryFailure) {
    let snapshot = metadata.snapshot
    let placement = keyspace.flatMap { snapshot.schema.keyspace($0)?.replication.placement }
    let answer = try Description.answer(
      describe, keyspace: keyspace, snapshot, ranges: placement.map(metadata.replicaMap))
    let page = try Description.page(
      answer, pageSize: options.pageSize, state: options.pagingState, epoch: snapshot.epoch)
    completion(.success(QueryResult(.rows(page))))
  }
}
