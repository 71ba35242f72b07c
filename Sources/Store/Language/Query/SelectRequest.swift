// The inputs of one execution of a SELECT, its reads of the table, and the errors and warnings that its limits produce.

import Base
import CQL
import Coordinator
import Data
import Metadata
import Ring
import Sessions
import World

/// What an execution needs from outside. It is large, and several hold it: one object costs less than its copies.
final class SelectRequest {
  typealias Answer = (Result<ReadResponse, RequestFailure>) -> Void

  let statement: PreparedStatement
  let select: BoundSelect
  let layout: RowLayout
  let columns: ResultColumns
  let plan: SelectPlan
  let context: EvaluationContext
  let pageSize: Int?
  let state: PagingState?
  let timing: RequestTiming
  let engine: QueryEngine
  let receiver: (any ResultReceiver)?
  let consistency: Consistency
  /// From USING TIMEOUT or the service level.
  private let ownTimeout: Duration?
  /// From USING TIMEOUT or the caller. It never moves, and the statement fails once it has passed.
  let fixedDeadline: Instant?
  /// The deadline of the next read from the replicas; nil leaves it to the coordinator's timeout.
  var readDeadline: Instant?
  /// The client sees masked columns through their masks.
  var isMasked = false
  var workload = Workload.unspecified
  /// The rows that have passed the filter so far.
  var matchedRows = 0

  init(
    _ statement: PreparedStatement, _ select: BoundSelect, plan: SelectPlan, context: EvaluationContext,
    state: PagingState?, timeout: Duration?, options: borrowing QueryOptions, engine: QueryEngine
  ) {
    guard let layout = statement.layout, let columns = statement.resultColumns else {
      preconditionFailure("a SELECT without columns: \(statement.text)")
    }
    self.statement = statement
    self.select = select
    self.layout = layout
    self.columns = columns
    self.plan = plan
    self.context = context
    self.state = state
    self.engine = engine
    pageSize = options.pageSize.map { min($0, engine.configuration.maxPageRows) }
    receiver = options.receiver
    consistency = options.consistency
    let began = engine.clock.now
    timing = RequestTiming(statement.subject, options, began: began)
    ownTimeout = timeout
    let deadline = options.deadline
    fixedDeadline = timeout.map { min(began + $0, deadline ?? .never) } ?? deadline
    readDeadline = fixedDeadline
  }

  func readTable(_ command: ReadCommand, _ answer: @escaping Answer) {
    if let response = readAtOnce(command) { answer(.success(response)) } else { askReplicas(command, answer) }
  }

  /// Nil unless this node can answer by itself, and now. The services expect no answer within their call.
  func readAtOnce(_ command: ReadCommand) -> ReadResponse? {
    guard receiver != nil, timing.trace == nil, !consistency.isSerial else { return nil }
    return engine.data.readAtOnce(command, in: select.table.keyspace, at: consistency)
  }

  func askReplicas(_ command: ReadCommand, _ answer: @escaping Answer) {
    var read = ReadRequest(
      keyspace: select.table.keyspace, command: command, consistency: consistency, deadline: readDeadline,
      trace: timing.trace)
    if consistency.isSerial, case .partition = command.scope, let serial = engine.serial {
      return serial.readSerially(read, completion: answer)
    }
    read.consistency = scanConsistency
    engine.data.read(read, completion: answer)
  }

  /// Nothing is decided about several partitions: there Cassandra takes a serial level for a quorum.
  var scanConsistency: Consistency {
    consistency == .serial ? .quorum : consistency == .localSerial ? .localQuorum : consistency
  }

  /// Whether it reads few rows at a time, so that others wait less. Between datacenters, round trips are too slow.
  var takesShortSteps: Bool {
    guard workload.kind == .scan, !consistency.isSerial,
      engine.scheduler?.isContended(workload, now: engine.clock.now) == true
    else { return false }
    return [.one, .localOne, .localQuorum].contains(consistency)
      || engine.metadata.replicaMap(keyspace: select.table.keyspace)?.datacenters.count == 1
  }

  var timeout: Duration { ownTimeout ?? engine.configuration.readTimeout }

  /// Says that all replicas answered with data, so that drivers do not retry.
  var timeoutFailure: QueryFailure {
    let required = requiredReplicas
    return .request(.readTimeout(consistency, received: required, required: required, hasData: true))
  }

  /// - Throws: a read failure if the statement has met more tombstones than the failure threshold allows.
  func check(tombstones: Int) throws(QueryFailure) {
    let threshold = engine.configuration.tombstoneFailureThreshold
    guard threshold > 0, tombstones > threshold else { return }
    let why =
      "READ_TOO_MANY_TOMBSTONES (scanned over \(threshold) tombstones in \(tableName); narrow the query, lower the"
      + " table's gc_grace_seconds so that they are purged sooner, or raise limits.tombstone_failure_threshold)"
    let host = engine.metadata.snapshot.localHostID
    let local = engine.metadata.snapshot.member(host)
    let failed = FailedReplica(host, why: why, address: local?.address ?? "", port: local?.internodePort ?? 0)
    throw .request(
      .readFailure(consistency, received: 0, required: requiredReplicas, failures: [failed], hasData: false))
  }

  /// Cassandra's warning. It names the table and not the statement, whose text may contain personal data.
  func warning(liveRows: Int, tombstones: Int) -> String? {
    let threshold = engine.configuration.tombstoneWarnThreshold
    guard threshold > 0, tombstones >= threshold else { return nil }
    return "Read \(liveRows) live rows and \(tombstones) tombstone cells for query on \(tableName)"
      + " (see tombstone_warn_threshold)"
  }

  private var tableName: String { "\(select.table.keyspace).\(select.table.name)" }

  private var requiredReplicas: Int { engine.metadata.requiredReplicas(consistency, keyspace: select.table.keyspace) }
}

extension Metadata {
  func requiredReplicas(_ consistency: Consistency, keyspace: String) -> Int {
    guard let map = replicaMap(keyspace: keyspace) else { return 1 }
    let datacenter = snapshot.member(snapshot.localHostID)?.datacenter
    return map.requirement(consistency, local: map.datacenters.firstIndex { $0 == datacenter } ?? -1).total
  }
}
