// The inputs of one execution of a SELECT, and the errors and warnings that its limits produce.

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
  let select: BoundSelect
  let layout: RowLayout
  let columns: ResultColumns
  let plan: SelectPlan
  let context: EvaluationContext
  let pageSize: Int?
  let state: PagingState?
  let seal: PagingSeal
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
    select: BoundSelect, layout: RowLayout, columns: ResultColumns, plan: SelectPlan, context: EvaluationContext,
    pageSize: Int?, state: PagingState?, seal: PagingSeal, engine: QueryEngine, receiver: (any ResultReceiver)?,
    consistency: Consistency, timeout: Duration?, deadline: Instant?
  ) {
    self.select = select
    self.layout = layout
    self.columns = columns
    self.plan = plan
    self.context = context
    self.pageSize = pageSize
    self.state = state
    self.seal = seal
    self.engine = engine
    self.receiver = receiver
    self.consistency = consistency
    ownTimeout = timeout
    fixedDeadline = deadline
    readDeadline = deadline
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
