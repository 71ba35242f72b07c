// Statements that write where something holds (`IF ...`): one, or a BATCH on one partition, of which all or nothing is
// written. The answer is a table: [applied], and where that is false the rows that stood against it.

import Base
import CQL
import Coordinator
import Data
import Ring
import Sessions

/// One execution.
final class ConditionalWrite {
  /// Replicas keep a change while it is decided, and the next one's proposer has it, too.
  static let maxBytes = 1 << 20

  private struct Member {
    var modification: BoundModification
    var context: EvaluationContext
    var place: BoundModification.Place
    /// The row that the condition is about; nil: the statics.
    var subject: [UInt8]?
    /// The condition's columns.
    var layout: RowLayout

    /// With one of the row's columns a condition may name some of the statics.
    var isAboutStatics: Bool {
      subject == nil || modification.condition.columns?.contains { $0.kind == .static } ?? false
    }

    func sharesRow(with other: Member) -> Bool {
      (subject != nil && subject == other.subject) || (isAboutStatics && other.isAboutStatics)
    }
  }

  let table: Table
  let key: PartitionKey
  var keyspace: String { table.keyspace }
  var token: Token { key.token }
  private let members: [Member]
  private let nowInSeconds: Int64
  /// The columns that an answer of no shows; nil: all.
  private let shown: [Column]?
  private let isBatch: Bool
  private lazy var refusal = ConditionalRefusal(
    table, conditions: shown, isBatch: isBatch, of: members.map(\.modification))
  /// What the last look has found: the rows, or what could not be compared or written.
  private(set) var found = ReadResponse(partitions: [], hasMore: false)
  private var failure: QueryFailure?
  private var rows: Partition? { found.partitions.first }

  /// - Throws: `invalid` for what cannot be one decision.
  init(_ statements: [(BoundModification, EvaluationContext)], isBatch: Bool) throws(QueryFailure) {
    let first = statements[0]
    table = first.0.table
    nowInSeconds = first.1.nowInSeconds
    var members: [Member] = []
    var shown: [Column]? = []
    for (modification, context) in statements {
      guard modification.table === table else { throw .invalid("Batch with conditions cannot span multiple tables") }
      let place: BoundModification.Place
      do throws(CQLFailure) { place = try modification.conditionalPlace(context) } catch { throw QueryFailure(error) }
      guard members.allSatisfy({ $0.place.key == place.key }) else {
        throw .invalid("Batch with conditions cannot span multiple partitions")
      }
      let columns = modification.condition.columns
      let hasStaticsAlone = columns?.allSatisfy { $0.kind == .static } ?? false
      members.append(
        Member(
          modification: modification, context: context, place: place,
          subject: hasStaticsAlone ? nil : place.clustering, layout: RowLayout(table: table, fetched: columns ?? [])))
      guard !modification.condition.isNone else { continue }
      if let columns { shown?.append(contentsOf: columns) } else { shown = nil }
    }
    self.members = members
    key = members[0].place.key
    self.shown = shown
    self.isBatch = isBatch
    try Self.checkExistence(members)
  }

  /// One row cannot be asked to be there and not to be, or to have values and not to be.
  private static func checkExistence(_ members: [Member]) throws(QueryFailure) {
    for (index, member) in members.enumerated() where !member.modification.condition.isNone {
      for other in members[..<index] where member.sharesRow(with: other) {
        switch (other.modification.condition, member.modification.condition) {
        case (.exists, .notExists), (.notExists, .exists):
          throw .invalid("Cannot mix IF EXISTS and IF NOT EXISTS conditions for the same row")
        case (.columns, .exists), (.exists, .columns):
          throw .invalid("Cannot mix IF conditions and IF EXISTS for the same row")
        case (.columns, .notExists), (.notExists, .columns):
          throw .invalid("Cannot mix IF conditions and IF NOT EXISTS for the same row")
        default: continue
        }
      }
    }
  }

  /// The rows that the conditions speak of, and lists that are changed by place.
  var command: ReadCommand {
    let subjects = members.filter { !$0.modification.condition.isNone }.compactMap(\.subject)
    let changed = members.filter(\.modification.needsRead).compactMap(\.place.clustering)
    var clusterings = subjects + changed
    if clusterings.count > 1 { clusterings = Set(clusterings).sorted { $0.lexicographicallyPrecedes($1) } }
    // Statics alone: the first row tells a partition without statics from none. (Cassandra shows the first one that was
    // inserted, and none that has come by UPDATE.)
    let isStatic = clusterings.isEmpty
    return ReadCommand(
      table: table.id, incarnation: table.incarnation, scope: .partition(key),
      ranges: isStatic
        ? [.all] : clusterings.map(ClusteringRange.init(row:)),
      rowLimit: isStatic ? 1 : .max, nowInSeconds: nowInSeconds)
  }

  /// What is written where these are the rows; nil where a condition does not hold.
  func change(_ found: ReadResponse, timestampMicroseconds: Int64) -> Partition? {
    self.found = found
    failure = nil
    do {
      for member in members where try !holds(member) { return nil }
      var lists = CurrentLists()
      if members.contains(where: \.modification.needsRead) { lists.add(found, of: table) }
      var joined = BatchMutations()
      for member in members {
        var context = member.context
        context.timestampMicroseconds = timestampMicroseconds
        try joined.add(member.modification, context, lists: lists)
      }
      guard let mutation = joined.mutations().first else { return Partition(key: key, entries: []) }
      let bytes = mutation.partition.byteCount
      guard bytes <= Self.maxBytes else {
        failure = .invalid(
          "Mutation of \(bytes) bytes is too large for a conditional update: at most \(Self.maxBytes). Write the large"
            + " value separately, then write a reference to it conditionally")
        return nil
      }
      return mutation.partition
    } catch let error as CQLFailure {
      failure = QueryFailure(error)
    } catch {
      failure = .server("The data of \(table.keyspace).\(table.name) is damaged: \(error)")
    }
    return nil
  }

  /// Another node has looked at these rows, and not written.
  func look(at rows: ReadResponse) { _ = change(rows, timestampMicroseconds: 0) }

  private func holds(_ member: Member) throws -> Bool {
    let condition = member.modification.condition
    if condition.isNone { return true }
    var found = RowValues()
    try member.layout.begin(rows, in: &found)
    if let entry = rows?.entries.first(where: { $0.kind == .row && $0.clustering == member.subject }) {
      try member.layout.read(entry, into: &found.row)
    }
    let isThere = (member.subject == nil ? found.statics : found.row).isLive(nowInSeconds: nowInSeconds)
    switch condition {
    case .none: return true
    case .exists: return isThere
    case .notExists: return !isThere
    case .columns(let tests):
      try member.layout.locate(&found, clustering: nil, nowInSeconds: nowInSeconds)
      let values = found.values
      let columns = condition.columns ?? []
      // What cannot be compared is said whatever the others are.
      let outcomes = try tests.map { test in
        try test.holds(columns.firstIndex(of: test.column).flatMap { values[$0] }, member.context)
      }
      return outcomes.allSatisfy { $0 }
    }
  }

  /// The answer where it was not written.
  func refused() -> Result<QueryResult, QueryFailure> {
    if let failure { return .failure(failure) }
    do {
      return .success(try refusal.result(rows, nowInSeconds: nowInSeconds))
    } catch {
      return .failure(.server("The data of \(table.keyspace).\(table.name) is damaged: \(error)"))
    }
  }
}

/// The answer's form. Drivers get its columns with each answer, since they depend on it.
struct ConditionalRefusal {
  private let layout: RowLayout
  private let applied: ResultColumn
  private let columns: [Column]
  /// The columns that Cassandra reads: those that conditions name, and all of a kind that is written. Other cells are
  /// not shown, and do not make the statics exist.
  private let known: Set<UInt16>

  /// - Parameter conditions: the columns that conditions name; nil: whole rows are shown.
  init(_ table: Table, conditions: [Column]?, isBatch: Bool, of statements: [BoundModification]) {
    var columns = table.columns
    if let conditions {
      columns = isBatch ? table.partitionKey + table.clustering : []
      for column in conditions where !columns.contains(column) { columns.append(column) }
    }
    self.columns = columns
    let conditional = statements.filter { !$0.condition.isNone }
    let named = conditional.flatMap { $0.condition.columns ?? [] }
    let statics = conditional.contains(where: \.writesStatics) ? table.statics : []
    let regulars = statements.allSatisfy(\.writesStaticsAlone) ? [] : table.regulars
    known = Set((named + statics + regulars).map(\.id))
    layout = RowLayout(table: table, fetched: columns)
    applied = Self.applied(table)
  }

  static func applied(_ table: Table) -> ResultColumn {
    ResultColumn(keyspace: table.keyspace, table: table.name, name: "[applied]", type: .boolean)
  }

  func result(_ partition: Partition?, nowInSeconds: Int64) throws(DecodeError) -> QueryResult {
    var rows: [RowValues] = []
    if let partition { rows = try layout.liveRows(of: partition, nowInSeconds: nowInSeconds, isShown: known.contains) }
    guard !rows.isEmpty else { return Self.result([applied], [[Values.boolean(false)]]) }
    let shown = columns.map {
      ResultColumn(keyspace: applied.keyspace, table: applied.table, name: $0.name, type: $0.type)
    }
    return Self.result([applied] + shown, rows.map { [Values.boolean(false)] + $0.values })
  }

  private static func result(_ columns: [ResultColumn], _ rows: [[[UInt8]?]]) -> QueryResult {
    var result = ResultRows(columns: ResultColumns(columns), rowCount: rows.count)
    for value in rows.joined() { result.cells.value(value) }
    return QueryResult(.rows(result))
  }
}
