// Bound statements: every name looked up, every type known, once when a statement is prepared. They
// are immutable and shared by all executions; an execution brings an `EvaluationContext` and gets a
// `SelectPlan` or mutations. Nothing here looks anything up by name at execution.

import Base
import Data

/// Where the binder looks tables up: the schema, with the system keyspaces that the caller computes.
public protocol TableSource {
  func hasKeyspace(_ name: String) -> Bool
  func table(_ keyspace: String, _ name: String) -> Table?
  func types(of keyspace: String) -> [String: UserType]
}

extension Schema: TableSource {
  public func hasKeyspace(_ name: String) -> Bool { keyspaces[name] != nil }
  public func types(of keyspace: String) -> [String: UserType] { keyspaces[keyspace]?.types ?? [:] }
}

/// A bind marker's place in the statement, as PREPARED metadata tells drivers.
public struct BindVariable: Hashable, Sendable {
  public var keyspace: String
  public var table: String
  /// The column's, or one of "[limit]", "[ttl]", "in(c)", "partition key token", ...
  public var name: String
  public var type: CQLType
}

public struct BoundStatement: Sendable {
  public enum Body: Sendable {
    case select(BoundSelect)
    case modification(BoundModification)
    case batch(BoundBatch)
    case use(keyspace: String)
    case truncate(Table)
    /// CREATE, ALTER, DROP: run from the syntax tree, with `keyspace` for unqualified names.
    case schemaChange(Statement, keyspace: String?)
    case describe(DescribeStatement, keyspace: String?)
    /// Who may come in, and what he may do.
    case role(RoleStatement, keyspace: String?)
  }
  public var body: Body
  /// In the order of the markers.
  public var variables: [BindVariable]
  /// For each partition key column, the marker that gives its value; empty unless all are so given.
  public var partitionKeyIndexes: [UInt16]

  /// Values by position out of values by name; names not asked for are ignored.
  /// Throws `.invalid` where one is missing.
  public func positional(named values: [String: BoundValue]) throws(CQLFailure) -> [BoundValue] {
    var positional: [BoundValue] = []
    for variable in variables {
      guard let value = values[variable.name] else {
        throw .invalid("Missing value for bind variable :\(variable.name)")
      }
      positional.append(value)
    }
    return positional
  }

  /// Throws `.invalid` unless there is one value for each marker.
  public func check(valueCount: Int) throws(CQLFailure) {
    guard valueCount == variables.count else {
      throw .invalid("there were \(variables.count) markers(?) in CQL but \(valueCount) bound variables")
    }
  }
}

/// What an execution brings with it.
public struct EvaluationContext {
  /// One for each marker (`BoundStatement.check(valueCount:)`).
  public var values: [BoundValue]
  /// What a write without USING TIMESTAMP is stamped with.
  public var timestampMicroseconds: Int64
  /// The wall clock, for now() and the places of list elements.
  public var nowMicroseconds: Int64
  /// What expiry is judged by: the wall clock's, or what the client has sent.
  public var nowInSeconds: Int64
  /// For uuid(), now() and the places of list elements.
  public var random: () -> UInt64
  /// The token of a partition key in serialized form.
  public var token: ([UInt8]) -> Token
  /// The columns' values in the document of an INSERT JSON, once it is parsed.
  var document: [String: BoundValue]?

  public init(
    values: [BoundValue] = [], timestampMicroseconds: Int64, nowMicroseconds: Int64,
    nowInSeconds: Int64? = nil, random: @escaping () -> UInt64, token: @escaping ([UInt8]) -> Token
  ) {
    self.values = values
    self.timestampMicroseconds = timestampMicroseconds
    self.nowMicroseconds = nowMicroseconds
    self.nowInSeconds = nowInSeconds ?? nowMicroseconds / 1_000_000
    self.random = random
    self.token = token
  }
}

// MARK: - Select

/// A column of a select's result.
public struct SelectedColumn: Hashable, Sendable {
  public var name: String
  public var type: CQLType

  public init(name: String, type: CQLType) {
    self.name = name
    self.type = type
  }
}

public final class BoundSelect: Sendable {
  public let table: Table
  /// The result's columns; with `isJSON` the caller shows one column "[json]" of type text instead.
  public let columns: [SelectedColumn]
  /// One for each of `columns`, over the slots of `fetched`.
  public let selectors: [BoundSelector]
  /// What a row must bring: the columns that selectors, filters and orderings speak of, in slots.
  public let fetched: [Column]
  /// The selectors' slots, if each row is shown with columns as they are.
  public let plainSlots: [Int]?
  public let isDistinct: Bool
  public let isJSON: Bool
  /// With `isJSON`: what precedes each column's value.
  let jsonLabels: [[UInt8]]
  /// Rows are folded into one (or one a group) by `Aggregation`.
  public let isAggregate: Bool
  /// Empty without GROUP BY.
  public let groupBy: [BoundSelector]
  /// Some selector asks for WRITETIME or TTL: `RowValues` must bring the cells' times.
  public let needsCellTimes: Bool
  public let isReversed: Bool
  /// ORDER BY over several partitions: rows are sorted by these slots, in the clustering's direction
  /// or against it (`isReversed`); empty where the partitions' own order is the answer's.
  public let mergeOrder: [MergeOrder]
  /// ORDER BY ... ANN OF.
  public let nearest: BoundNearest?
  /// The result is known only when all rows have been read.
  public let isSorted: Bool
  /// By slot: the masks of the fetched columns.
  public let masks: [Int: ColumnMask]
  public let restrictions: BoundRestrictions
  let limit: BoundTerm?
  let perPartitionLimit: BoundTerm?
  let timeout: BoundTerm?

  /// A column to sort merged partitions by.
  public struct MergeOrder: Sendable {
    public var slot: Int
    public var isDescending: Bool
  }

  /// Storage ids of the columns that a read has to bring, in order; nil for whole rows, where the others take little.
  public let readColumns: [UInt16]?
  public let wantsStatics: Bool

  init(
    table: Table, columns: [SelectedColumn], selectors: [BoundSelector], fetched: [Column],
    isDistinct: Bool, isJSON: Bool, groupBy: [BoundSelector], isReversed: Bool, mergeOrder: [MergeOrder],
    nearest: BoundNearest?, restrictions: BoundRestrictions, limit: BoundTerm?, perPartitionLimit: BoundTerm?,
    timeout: BoundTerm?
  ) {
    self.table = table
    self.columns = columns
    self.selectors = selectors
    self.fetched = fetched
    var slots: [Int] = []
    for case .column(let slot, _) in selectors { slots.append(slot) }
    self.isDistinct = isDistinct
    self.isJSON = isJSON
    jsonLabels = isJSON ? columns.map { CQLType.jsonLabel($0.name) } : []
    self.groupBy = groupBy
    isAggregate = selectors.contains { $0.hasAggregate } || !groupBy.isEmpty
    needsCellTimes = selectors.contains { $0.needsCellTimes }
    self.isReversed = isReversed
    self.mergeOrder = mergeOrder
    self.nearest = nearest
    isSorted = !mergeOrder.isEmpty || nearest != nil
    plainSlots = slots.count == selectors.count && !isJSON && !isAggregate && !isSorted ? slots : nil
    var masks: [Int: ColumnMask] = [:]
    for (slot, column) in fetched.enumerated() { masks[slot] = table.attachments.masks[column.name] }
    self.masks = masks
    self.restrictions = restrictions
    self.limit = limit
    self.perPartitionLimit = perPartitionLimit
    self.timeout = timeout
    let wanted = fetched.filter { $0.kind == .regular || $0.kind == .static }.map(\.id)
    let mayBeLong = (table.regulars + table.statics).contains {
      $0.type.fixedLengthBytes == nil && !wanted.contains($0.id)
    }
    // Whether a row lives may hang on a cell that is to be hidden first: then all are needed.
    readColumns = mayBeLong && !table.hidesCells ? wanted.sorted() : nil
    wantsStatics =
      fetched.contains { $0.kind == .static } || (!table.statics.isEmpty && table.clustering.isEmpty == false)
  }
}

/// What an execution of a select reads.
public struct SelectPlan {
  public enum Scope {
    /// Each once, in the order in which their rows are answered. Empty: nothing.
    case partitions([PartitionKey])
    /// All partitions with these tokens; sorted and disjoint. Empty: nothing.
    case tokens([TokenRange])
  }
  public var scope: Scope
  /// Sorted and disjoint; `[.all]` without a restriction; empty: no row can match.
  public var ranges: [ClusteringRange]
  public var isReversed: Bool
  public var limit: Int?
  public var perPartitionLimit: Int?
  public var timeout: Duration?
  /// What is left to check of each row.
  public var filter: RowFilter
  /// Nil unless an index can find the rows.
  public var indexed: IndexPlan?
}

// MARK: - Modifications

public final class BoundModification: Sendable {
  public enum Kind: Sendable { case insert, update, delete }
  public let kind: Kind
  public let table: Table
  /// `IF ...`: a conditional write. `mutations` ignores it.
  public let condition: BoundCondition
  let keys: BoundRestrictions
  let operations: [BoundOperation]
  let timestamp: BoundTerm?
  let timeToLive: BoundTerm?
  /// A delete of whole rows, of a range of them or of the partition.
  let deletesRows: Bool
  /// An insert or update of statics alone, without a clustering.
  let isStaticOnly: Bool
  /// One row, and every operation sets one cell of it, in the order of column ids.
  let isPlainRow: Bool
  /// The markers whose values are written as they are.
  let valueMarkers: [Int]
  /// Set for INSERT JSON with a marker.
  let document: (marker: Int, reader: JSONDocument)?
  /// The IDs of the columns that have a vector index.
  let indexedVectors: [UInt16]

  /// Rows must be read before they are written: `readCommands`, then `mutations(_:lists:)`.
  public let needsRead: Bool
  /// USING TIMESTAMP was written.
  public var hasTimestamp: Bool { timestamp != nil }

  init(
    kind: Kind, table: Table, condition: BoundCondition, keys: BoundRestrictions, operations: [BoundOperation],
    timestamp: BoundTerm?, timeToLive: BoundTerm?, deletesRows: Bool, isStaticOnly: Bool
  ) {
    self.kind = kind
    self.table = table
    self.condition = condition
    self.keys = keys
    self.operations = operations
    self.timestamp = timestamp
    self.timeToLive = timeToLive
    self.deletesRows = deletesRows
    self.isStaticOnly = isStaticOnly
    indexedVectors = table.attachments.indexes.compactMap { index in
      guard let column = table.column(named: index.column), case .vector = column.type else { return nil }
      return column.id
    }
    if case .key(let choices) = keys.partition, case .one(.member(let marker, let reader, _))? = choices.first {
      document = (marker, reader)
    } else {
      document = nil
    }
    valueMarkers = operations.compactMap { if case .set(.variable(let marker, _)) = $0.action { marker } else { nil } }
    needsRead = operations.contains(where: \.needsRead)
    let setsCells = operations.allSatisfy { operation in
      if case .set = operation.action {
        operation.column.kind == .regular && !operation.column.type.isMultiCell
      } else {
        false
      }
    }
    isPlainRow =
      setsCells && kind != .delete && !isStaticOnly && operations.count <= UniformRowWriter.maxCells
      && (keys.namesOneRow || (keys.namesOnePartition && table.clustering.isEmpty))
  }
}

public final class BoundBatch: Sendable {
  public let kind: BatchStatement.Kind
  public let members: [BoundModification]
  let timestamp: BoundTerm?
  /// USING TIMESTAMP was written.
  public var hasTimestamp: Bool { timestamp != nil }

  init(kind: BatchStatement.Kind, members: [BoundModification], timestamp: BoundTerm?) {
    self.kind = kind
    self.members = members
    self.timestamp = timestamp
  }
}

/// What happens to one column of the rows that a modification names.
struct BoundOperation: Sendable {
  enum Action: Sendable {
    /// `c = t`; of a multi-cell collection, the old one is deleted first.
    case set(BoundTerm)
    /// A set's elements, a map's entries, at a list's end.
    case add(BoundTerm)
    case prepend(BoundTerm)
    /// A set's elements, a map's keys (a set of them).
    case remove(BoundTerm)
    /// `m[k] = t`
    case setKey(BoundTerm, BoundTerm)
    case deleteColumn
    /// A map's key, a set's element.
    case deleteKey(BoundTerm)
    /// `l[i] = t`
    case setIndex(BoundTerm, BoundTerm)
    case deleteIndex(BoundTerm)
    /// `l = l - [t]`: every element equal to one of the list's.
    case removeValues(BoundTerm)
    /// `u.f = t` of a user-defined type; the path of the field's cell.
    case setField([UInt8], BoundTerm)
    /// `c = c + t`, or `c = c - t`. Its cell holds the increment (`CounterUpdate`).
    case increment(BoundTerm, isNegative: Bool)
  }
  var column: Column
  var action: Action

  /// A list's elements are found by their place or value, so the list must be read first.
  var needsRead: Bool {
    switch action {
    case .setIndex, .deleteIndex, .removeValues: true
    default: false
    }
  }
}
