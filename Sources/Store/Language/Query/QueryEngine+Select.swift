// SELECT: what may be asked at which level, and where the rows come from.

import Access
import Base
import CQL
import Coordinator
import Data
import Ring
import Sessions

extension QueryEngine {
  func run(
    _ select: BoundSelect, _ statement: PreparedStatement, _ options: QueryOptions, _ values: [BoundValue],
    _ completion: @escaping QueryCompletion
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
    // System tables are exempt, so that a driver can connect however short its role's timeout is.
    let hasRoleTimeout = options.origin?.hasTimeout == true && !statement.readsSystemTable
    let timeout = plan.timeout ?? (hasRoleTimeout ? options.receiver?.session?.timeout : nil)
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
    let deadline = timeout.map { min(began + $0, options.deadline ?? .never) } ?? options.deadline
    let request = SelectRequest(
      select: select, layout: layout, columns: columns, plan: plan, context: context,
      pageSize: options.pageSize.map { min($0, configuration.maxPageRows) }, state: state, seal: seal,
      engine: self, receiver: options.receiver, consistency: options.consistency, timeout: timeout, deadline: deadline)
    request.workload = options.origin?.workload ?? Workload(options.priority)
    if case .tokens = plan.scope, !statement.readsSystemTable { request.workload.kind = .scan }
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
      read = Tracer.traces(of: options.principal, read)
    }
    let timing = RequestTiming(statement.subject, options, began: began)
    SelectRun(request, began: began, read: read) { [self] result in
      if case .failure(let failure) = result {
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
    if consistency.isSerial {
      guard let serial else { throw .server("Serial reads are not available on this node") }
      return { command, answer in
        var read = ReadRequest(
          keyspace: keyspace, command: command, consistency: consistency, deadline: select.readDeadline, trace: trace)
        if case .partition = command.scope { return serial.readSerially(read, completion: answer) }
        // Nothing is decided about several partitions: there Cassandra takes the level for QUORUM.
        read.consistency = consistency == .serial ? .quorum : .localQuorum
        data.read(read, completion: answer)
      }
    }
    trace?.record("Executing read on \(keyspace).\(table.name)")
    let mayEndAtOnce = options.receiver != nil && trace == nil
    return { command, answer in
      var read = ReadRequest(
        keyspace: keyspace, command: command, consistency: consistency, deadline: select.readDeadline, trace: trace)
      read.mayEndAtOnce = mayEndAtOnce
      data.read(read, completion: answer)
    }
  }

  // MARK: - Indexes, views and masks

  /// - Parameter read: reads the table.
  private func source(
    indexed request: SelectRequest, _ options: QueryOptions, _ read: @escaping SelectRun.Read
  ) throws(QueryFailure) -> SelectRun.Read {
    let select = request.select
    guard let path = data as? any IndexPath else { throw .server("Indexes are not available on this node") }
    let access = IndexAccess(request: request, path: path, readTable: read, trace: options.trace)
    let rows = select.isAggregate ? .max : min(request.plan.limit ?? .max, request.pageSize.map { $0 + 1 } ?? .max)
    let wanted = min(rows, IndexLookup.maxLimit)
    if let source = select.table.viewSource {
      guard let table = schema.table(id: source.tableID) else { throw .request(.tableGone) }
      return ViewReads(Indexer(view: select.table, of: table), access, wanted: wanted).read
    }
    if let nearest = select.nearest, let scorer = request.plan.indexed?.scorer {
      return VectorReads(nearest, scorer, access).read
    }
    return IndexedReads(access, wanted: wanted)?.read ?? read
  }

  /// - Throws: if the statement would let the role find out what a mask hides.
  private func masks(_ select: BoundSelect, for principal: Principal) throws(QueryFailure) -> Bool {
    let table = Resource(select.table)
    if authorizer.allows(principal, Permission(.unmask, table)) { return false }
    guard !select.restrictsMaskedColumn || authorizer.allows(principal, Permission(.selectMasked, table)) else {
      throw .unauthorized(
        "User \(principal.name) has no UNMASK nor SELECT_MASKED permission on table \(select.table.keyspace)."
          + "\(select.table.name), cannot query masked columns")
    }
    return true
  }
}
