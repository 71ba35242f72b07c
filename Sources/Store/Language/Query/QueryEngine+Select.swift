// SELECT: what may be asked at which level, and where the rows come from.

import Access
import Base
import CQL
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
    let state = try options.pagingState.map { bytes throws(QueryFailure) in
      try PagingState(bytes, for: select.table, pagingSeal(statement, for: select.table))
    }
    let request = SelectRequest(
      statement, select, plan: consume plan, context: consume context, state: state, timeout: timeout, options: options,
      engine: self)
    request.workload = options.origin?.workload ?? Workload(options.priority)
    if statement.hasAttachments, !select.table.attachments.masks.isEmpty {
      request.isMasked = try masks(select, for: options.principal)
    }
    let source = try source(for: request, options.principal)
    SelectRun(request, began: request.timing.began, source: source, completion: completion).start()
  }

  /// Nil if the rows come straight from the table.
  private func source(for request: SelectRequest, _ principal: Principal) throws(QueryFailure) -> SelectRun.Read? {
    let table = request.select.table
    if request.consistency == .any { throw .invalid("ANY ConsistencyLevel is only supported for writes") }
    if request.statement.readsSystemTable {
      let view = systemView
      return { command, answer in
        do throws(QueryFailure) { answer(.success(try view.read(command, table))) } catch {
          preconditionFailure("\(table.keyspace).\(table.name) cannot be computed: \(error.message)")
        }
      }
    }
    if case .tokens = request.plan.scope { request.workload.kind = .scan }
    if request.consistency.isSerial {
      guard serial != nil else { throw .server("Serial reads are not available on this node") }
      if case .partitions(let keys) = request.plan.scope, keys.count > 1 {
        throw .invalid("SERIAL/LOCAL_SERIAL consistency may only be requested for one partition at a time")
      }
    } else {
      request.timing.trace?.record("Executing read on \(table.keyspace).\(table.name)")
    }
    let indexed = request.plan.indexed != nil || table.viewSource != nil ? try source(indexed: request) : nil
    guard request.statement.readsTraces, !authorizer.isSuperuser(principal) else { return indexed }
    return Tracer.traces(of: principal, indexed ?? request.readTable)
  }

  // MARK: - Indexes, views and masks

  private func source(indexed request: SelectRequest) throws(QueryFailure) -> SelectRun.Read? {
    let select = request.select
    guard let path = indexPath else { throw .server("Indexes are not available on this node") }
    let access = IndexAccess(request: request, path: path)
    let rows = select.isAggregate ? .max : min(request.plan.limit ?? .max, request.pageSize.map { $0 + 1 } ?? .max)
    let wanted = min(rows, IndexLookup.maxLimit)
    if let source = select.table.viewSource {
      guard let table = schema.table(id: source.tableID) else { throw .request(.tableGone) }
      return ViewReads(Indexer(view: select.table, of: table), access, wanted: wanted).read
    }
    if let nearest = select.nearest, let scorer = request.plan.indexed?.scorer {
      return VectorReads(nearest, scorer, access).read
    }
    return IndexedReads(access, wanted: wanted)?.read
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
