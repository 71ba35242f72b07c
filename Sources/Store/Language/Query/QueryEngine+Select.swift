// SELECT: what may be asked at which level, and where the rows come from.

import Base
import CQL
import Coordinator
import Data
import Ring

extension QueryEngine {
  func run(
    _ select: BoundSelect, _ statement: PreparedStatement, _ options: QueryOptions, _ values: [BoundValue],
    _ completion: @escaping (Result<QueryResult, QueryFailure>) -> Void
  ) throws(QueryFailure) {
    if counters.began(), options.trace == nil {
      return try run(select, statement, noting(options), values, completion)
    }
    guard let layout = statement.layout, let columns = statement.resultColumns else {
      preconditionFailure("a SELECT without columns: \(statement.text)")
    }
    let context = try context(options, values, writes: false)
    let plan: SelectPlan
    do throws(CQLFailure) { plan = try select.plan(context) } catch { throw QueryFailure(error) }
    if let pageSize = options.pageSize, !select.mergeOrder.isEmpty, pageSize < plan.limit ?? .max {
      throw .invalid(
        "Cannot page queries with both ORDER BY and a IN restriction on the partition key; you must either remove the"
          + " ORDER BY or the IN and sort client side, or disable paging for this query")
    }
    let seal = pagingSeal(statement, for: select.table)
    let state = try options.pagingState.map { bytes throws(QueryFailure) in
      try PagingState(bytes, for: select.table, seal)
    }
    let began = clock.now
    let deadline = plan.timeout.map { min(began + $0, options.deadline ?? .never) } ?? options.deadline
    let request = SelectRequest(
      select: select, layout: layout, columns: columns, plan: plan, context: context,
      pageSize: options.pageSize.map { min($0, configuration.maxPageRows) }, state: state, seal: seal,
      engine: self, receiver: options.receiver, consistency: options.consistency, deadline: deadline)
    var read = try source(for: request, isSystem: statement.readsSystemTable, options)
    if statement.hasAttachments {
      if !select.table.attachments.masks.isEmpty { request.isMasked = try masks(select, for: options.principal) }
      if plan.indexed != nil || select.table.viewSource != nil { read = try source(indexed: request, options, read) }
    }
    if options.consistency.isSerial, !statement.readsSystemTable, case .partitions(let keys) = plan.scope,
      keys.count > 1
    {
      throw .invalid("SERIAL/LOCAL_SERIAL consistency may only be requested for one partition at a time")
    }
    if statement.readsTraces, !authorizer.isSuperuser(options.principal) {
      read = Self.traces(of: options.principal, read)
    }
    let timing = RequestTiming(subject: statement.subject, trace: options.trace, began: began)
    SelectRun(request, began: began, read: read) { [self] result in
      if case .failure(let failure) = result {
        counters.failures += 1
        meter.ended(timing, RequestOutcome(failure))
      } else {
        meter.ended(timing, .success)
      }
      completion(result)
    }.start()
  }

  private func source(
    for select: SelectRequest, isSystem: Bool, _ options: QueryOptions
  ) throws(QueryFailure) -> SelectRun.Read {
    let table = select.select.table
    let consistency = options.consistency
    if consistency == .any { throw .invalid("ANY ConsistencyLevel is only supported for writes") }
    if isSystem {
      let view = systemView
      return { command, answer in
        do throws(QueryFailure) { answer(.success(try view.read(command, table))) } catch {
          preconditionFailure("\(table.keyspace).\(table.name) cannot be computed: \(error.message)")
        }
      }
    }
    let keyspace = table.keyspace
    let data = data
    let trace = options.trace
    let request = { (command: ReadCommand, consistency: Consistency) in
      ReadRequest(
        keyspace: keyspace, command: command, consistency: consistency, deadline: select.readDeadline, trace: trace)
    }
    if consistency.isSerial {
      guard let serial else { throw .server("Serial reads are not available on this node") }
      return { command, answer in
        // Nothing is decided about several partitions: there Cassandra takes the level for QUORUM.
        guard case .partition = command.scope else {
          let level: Consistency = consistency == .serial ? .quorum : .localQuorum
          return data.read(request(command, level), completion: answer)
        }
        serial.readSerially(request(command, consistency), completion: answer)
      }
    }
    trace?.record("Executing read on \(keyspace).\(table.name)")
    return { command, answer in data.read(request(command, consistency), completion: answer) }
  }
}
