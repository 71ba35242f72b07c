// Chooses how a SELECT that can use an index or a view gets its rows, and whether it sees masked columns.

import Access
import Base
import CQL
import Coordinator
import Data
import Ring

extension QueryEngine {
  /// A vector search asks for this many more rows than it needs, since each further lookup reads the whole index.
  private static let spareNearest = 8

  /// - Parameter read: reads the table.
  func source(
    indexed request: SelectRequest, _ options: QueryOptions, _ read: @escaping SelectRun.Read
  ) throws(QueryFailure) -> SelectRun.Read {
    let select = request.select
    let plan = request.plan
    guard let path = data as? any IndexPath else { throw .server("Indexes are not available on this node") }
    let keyspace = select.table.keyspace
    // As in a scan, nothing is decided about several partitions.
    let level: Consistency = [.serial: .quorum, .localSerial: .localQuorum][options.consistency] ?? options.consistency
    let rows = select.isAggregate ? .max : min(plan.limit ?? .max, request.pageSize.map { $0 + 1 } ?? .max)
    let wanted = select.nearest == nil ? min(rows, 1_000) : (plan.limit ?? 0) + Self.spareNearest
    let reads = IndexedReads(
      wanted: wanted,
      lookUp: { lookup, completion in
        let asked = LookupRequest(
          keyspace: keyspace, lookup: lookup, consistency: level, deadline: request.readDeadline, trace: options.trace)
        path.lookUp(asked, completion: completion)
      }, window: { path.window(of: $0, keyspace: keyspace) }, read: read)
    if let source = select.table.viewSource {
      guard let table = schema.table(id: source.tableID) else { throw .request(.tableGone) }
      let indexer = Indexer(view: select.table, of: table)
      return { reads.read($0, ofView: indexer, $1) }
    }
    if let nearest = select.nearest, let scorer = plan.indexed?.scorer, select.restrictions.columns.isEmpty {
      let search = IndexedReads.Nearest(
        indexer: nearest.indexer, column: select.fetched[nearest.slot], scorer: scorer, count: plan.limit ?? 0)
      options.trace?.record("Using the index \(nearest.indexer.name)")
      return { reads.read($0, search, $1) }
    }
    guard let conditions = plan.indexed?.conditions, !conditions.isEmpty else { return read }
    for condition in conditions { options.trace?.record("Using the index \(condition.indexer.name)") }
    return { reads.read($0, by: conditions, $1) }
  }

  /// - Throws: if the statement would let the role find out what a mask hides.
  func masks(_ select: BoundSelect, for principal: Principal) throws(QueryFailure) -> Bool {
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
