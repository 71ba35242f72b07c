// Modifications with their values: mutations of Data's rows and cells, ready for the coordinator.
//
// An INSERT leaves a row marker (liveness), an UPDATE does not. Setting a multi-cell collection deletes
// the old one a microsecond earlier. A list element's place is 16 bytes that sort as the list does: the
// wall clock (mirrored for a prepend), a counter within the execution, random bits; Cassandra has
// timeuuids there (Lists.java).

import Base
import Data

/// The times of one modification's cells.
struct WriteTimes {
  var timestampMicroseconds: Int64
  var timeToLiveSeconds: Int32
  var nowInSeconds: Int64

  var expirySeconds: Int64 { timeToLiveSeconds > 0 ? nowInSeconds + Int64(timeToLiveSeconds) : 0 }

  func deletion(offset: Int64 = 0) -> Deletion {
    Deletion(timestampMicroseconds: timestampMicroseconds &+ offset, localDeletionSeconds: nowInSeconds)
  }

  func cell<Bytes>(_ column: Column, path: Bytes? = nil, _ value: Bytes?) -> RowCell<Bytes> {
    RowCell(
      column: column.id, path: path, timestampMicroseconds: timestampMicroseconds,
      ttlSeconds: value == nil ? 0 : timeToLiveSeconds,
      localDeletionSeconds: value == nil ? nowInSeconds : expirySeconds,
      value: value)
  }
}

extension BoundModification {
  /// The longest time to live: 20 years of 365 days.
  static let maxTimeToLiveSeconds: Int32 = 20 * 365 * 24 * 3600

  /// What this execution writes: one mutation for each partition. `condition` is not looked at.
  /// - Parameter lists: the answers to `readCommands`; needed if `needsRead`.
  /// - Throws: `invalid` for values that cannot be written, and for an index outside of its list.
  public func mutations(
    _ context: borrowing EvaluationContext, lists: CurrentLists? = nil
  ) throws(CQLFailure) -> [Mutation] {
    if isPlainRow, document == nil {
      guard let partition = try plainRow(try writeTimes(context, batchTimestamp: nil), context) else { return [] }
      return [Mutation(table: table.id, incarnation: table.incarnation, partition: partition)]
    }
    var builder = MutationBuilder()
    try add(to: &builder, context, batchTimestamp: nil, lists: lists)
    return builder.mutations()
  }

  /// The common case: one row, each cell in its order. Nil if nothing is written.
  private func plainRow(_ times: WriteTimes, _ context: borrowing EvaluationContext) throws(CQLFailure) -> Partition? {
    let key = try keys.onePartitionKey(context)
    let clustering = try keys.oneClustering(context)
    var size = 20 + operations.count * (times.timeToLiveSeconds > 0 ? 14 : 6)
    for marker in valueMarkers { size += context.values[marker].bytes?.count ?? 0 }
    var row = UniformRowWriter(
      timestampMicroseconds: times.timestampMicroseconds, liveness: kind == .insert ? liveness(times) : nil,
      reserving: size)
    for index in operations.indices {
      guard case .set(let term) = operations[index].action else { preconditionFailure("not plain: \(operations)") }
      switch try term.evaluate(context) {
      case .unset: continue
      case .null: row.append(times.cell(operations[index].column, nil), in: [])
      case .bytes(let bytes):
        if !indexedVectors.isEmpty { try checkIndexable(bytes, in: operations[index].column) }
        row.append(times.cell(operations[index].column, bytes.indices), in: bytes)
      }
    }
    return row.take().map { Partition(key: key, entries: [Entry(kind: .row, clustering: clustering, value: $0)]) }
  }

  private func checkIndexable(_ value: [UInt8], in column: Column) throws(CQLFailure) {
    guard indexedVectors.contains(column.id), let index = VectorScorer.firstNonFiniteElement(of: value) else { return }
    throw .invalid("Column \(column.name) has a vector index, which needs finite numbers: element \(index) is not one")
  }

  private func liveness(_ times: WriteTimes) -> Liveness {
    Liveness(
      timestampMicroseconds: times.timestampMicroseconds, ttlSeconds: times.timeToLiveSeconds,
      expirySeconds: times.expirySeconds)
  }

  // MARK: - Times

  func writeTimes(
    _ context: borrowing EvaluationContext, batchTimestamp: Int64?
  ) throws(CQLFailure) -> WriteTimes {
    var times = WriteTimes(
      timestampMicroseconds: batchTimestamp ?? context.timestampMicroseconds, timeToLiveSeconds: 0,
      nowInSeconds: context.nowInSeconds)
    if let timestamp, let own = try Self.timestamp(timestamp, context) { times.timestampMicroseconds = own }
    if kind != .delete { times.timeToLiveSeconds = try resolvedTimeToLive(context) }
    return times
  }

  static func timestamp(
    _ term: BoundTerm, _ context: borrowing EvaluationContext
  ) throws(CQLFailure) -> Int64? {
    switch try term.evaluate(context) {
    case .unset: return nil
    case .null: throw .invalid("Invalid null value of timestamp")
    case .bytes(let bytes):
      guard let value = Values.bigint(bytes), value != .min else { throw .invalid("Invalid timestamp value") }
      return value
    }
  }

  private func resolvedTimeToLive(_ context: borrowing EvaluationContext) throws(CQLFailure) -> Int32 {
    let ownDefault = table.options.defaultTimeToLiveSeconds
    guard let timeToLive else { return ownDefault }
    switch try timeToLive.evaluate(context) {
    case .unset: return ownDefault
    case .null: return 0
    case .bytes(let bytes):
      guard let value = Values.int(bytes) else { throw .invalid("Invalid timestamp value") }
      guard value >= 0 else { throw .invalid("A TTL must be greater or equal to 0, but was \(value)") }
      guard value <= Self.maxTimeToLiveSeconds else {
        throw .invalid("ttl is too large. requested (\(value)) maximum (\(Self.maxTimeToLiveSeconds))")
      }
      return value
    }
  }

  // MARK: - General

  func add(
    to builder: inout MutationBuilder, _ context: borrowing EvaluationContext, batchTimestamp: Int64?,
    lists: CurrentLists? = nil
  ) throws(CQLFailure) {
    precondition(!needsRead || lists != nil, "rows of \(table.name) were not read")
    let times = try writeTimes(context, batchTimestamp: batchTimestamp)
    if let document, context.document == nil {
      var parsed = copy context
      parsed.document = try document.reader.values(context.values[document.marker])
      return try add(to: &builder, parsed, batchTimestamp: batchTimestamp, lists: lists)
    }
    if isPlainRow {
      if let partition = try plainRow(times, context) { builder.add(partition.entries, to: table, partition.key) }
      return
    }
    let partitionKeys = try keys.partitionKeys(context)
    if deletesRows {
      let deletions = try rowDeletions(times, context)
      for key in partitionKeys { builder.add(deletions, to: table, key) }
      return
    }
    var statics = Row()
    var regular = Row()
    for operation in operations {
      if operation.needsRead { continue }
      if operation.column.kind == .static {
        try apply(operation, times, &builder.listSequence, context, to: &statics)
      } else {
        try apply(operation, times, &builder.listSequence, context, to: &regular)
      }
    }
    if kind == .insert, !isStaticOnly { regular.liveness = liveness(times) }
    statics.normalize()
    regular.normalize()
    let clusterings =
      isStaticOnly || (regular.isEmpty && !statics.isEmpty && keys.steps.isEmpty)
      ? [] : try keys.wholeClusterings(context)
    if let lists {
      try addListChanges(lists, partitionKeys, clusterings, times, context, to: &builder)
    }
    var entries = statics.isEmpty ? [] : [Entry.staticRow(statics)]
    if !regular.isEmpty { entries += Self.entries(regular, at: clusterings) }
    for key in partitionKeys { builder.add(entries, to: table, key) }
  }

  private static func entries(_ row: Row, at clusterings: [[UInt8]]) -> [Entry] {
    let value = EntryCodec.encode(row)
    return clusterings.map { Entry(kind: .row, clustering: $0, value: value) }
  }

  /// Elements by place or value: what changes differs from row to row.
  private func addListChanges(
    _ lists: CurrentLists, _ partitionKeys: [PartitionKey], _ clusterings: [[UInt8]], _ times: WriteTimes,
    _ context: borrowing EvaluationContext, to builder: inout MutationBuilder
  ) throws(CQLFailure) {
    for operation in operations where operation.needsRead {
      let isStatic = operation.column.kind == .static
      for key in partitionKeys {
        for clustering in isStatic ? [[]] : clusterings {
          var row = Row(
            cells: try lists.changes(of: operation, table: table.id, key: key, clustering: clustering, times, context))
          if row.isEmpty { continue }
          row.normalize()
          builder.add([isStatic ? .staticRow(row) : .row(clustering: clustering, row)], to: table, key)
        }
      }
    }
  }

  private func rowDeletions(_ times: WriteTimes, _ context: borrowing EvaluationContext) throws(CQLFailure) -> [Entry] {
    let deletion = times.deletion()
    if keys.steps.isEmpty, keys.slices.isEmpty { return [.partitionDeletion(deletion)] }
    if keys.slices.isEmpty, keys.steps.reduce(0, { $0 + $1.width }) == table.clustering.count {
      return Self.entries(Row(deletion: deletion), at: try keys.wholeClusterings(context))
    }
    return try keys.clusteringRanges(context).map {
      Entry.rangeDeletion(RangeDeletion(start: $0.start, end: $0.end, deletion: deletion))
    }
  }

  // MARK: - Operations

  private func apply(
    _ operation: BoundOperation, _ times: WriteTimes, _ sequence: inout UInt32,
    _ context: borrowing EvaluationContext, to row: inout Row
  ) throws(CQLFailure) {
    let column = operation.column
    switch operation.action {
    case .set(let term):
      let value = try term.evaluate(context)
      if case .unset = value { return }
      guard column.type.isMultiCell else {
        if !indexedVectors.isEmpty, let bytes = value.bytes { try checkIndexable(bytes, in: column) }
        row.append(times.cell(column, value.bytes))
        return
      }
      row.collectionDeletions.append(CollectionDeletion(column: column.id, deletion: times.deletion(offset: -1)))
      try addElements(value.bytes, column, times, &sequence, context, isWhole: true, to: &row)
    case .add(let term):
      try addElements(try term.evaluate(context).bytes, column, times, &sequence, context, to: &row)
    case .prepend(let term):
      try addElements(try term.evaluate(context).bytes, column, times, &sequence, context, isPrepend: true, to: &row)
    case .remove(let term):
      guard let bytes = try term.evaluate(context).bytes, let key = column.type.keyType else { return }
      for element in try Self.parts(bytes, .set(key)) {
        row.append(times.cell(column, path: try Self.path(of: element, key), nil))
      }
    case .setKey(let key, let term):
      let value = try term.evaluate(context)
      if case .unset = value { return }
      row.append(times.cell(column, path: try Self.path(key, column, context), value.bytes))
    case .deleteColumn:
      if column.type.isMultiCell {
        row.collectionDeletions.append(CollectionDeletion(column: column.id, deletion: times.deletion()))
      } else {
        row.append(times.cell(column, nil))
      }
    case .deleteKey(let key):
      if case .set = column.type, case .unset = try key.evaluate(context) { return }
      row.append(times.cell(column, path: try Self.path(key, column, context), nil))
    case .setField(let path, let term):
      let value = try term.evaluate(context)
      if value != .unset { row.append(times.cell(column, path: path, value.bytes)) }
    case .increment(let term, let isNegative):
      guard var amount = try Self.increment(term, isNegative: isNegative, context) else { return }
      // A statement may name a counter twice.
      if row.spans.last?.column == column.id, let earlier = row.spans.removeLast().value {
        amount &+= Values.integer(row.bytes[earlier]) ?? 0
      }
      row.append(times.cell(column, Values.bigint(amount)))
    case .setIndex, .deleteIndex, .removeValues: preconditionFailure("\(column.name) was not read")
    }
  }

  /// Nil if it is unset.
  private static func increment(
    _ term: BoundTerm, isNegative: Bool, _ context: borrowing EvaluationContext
  ) throws(CQLFailure) -> Int64? {
    let value = try term.evaluate(context)
    if case .unset = value { return nil }
    guard let amount = value.bytes.flatMap(Values.bigint) else {
      throw .invalid("Invalid null value for counter increment/decrement")
    }
    guard !isNegative || amount != .min else {
      throw .invalid("The negation of \(amount) overflows supported counter precision (signed 8 bytes integer)")
    }
    return isNegative ? -amount : amount
  }

  /// The path of a set's element or a map's key.
  private static func path(of key: [UInt8], _ type: CQLType) throws(CQLFailure) -> [UInt8] {
    do throws(ValueError) { return try type.trimmed(key) } catch { throw .invalid(error.message) }
  }

  private static func path(
    _ term: BoundTerm, _ column: Column, _ context: borrowing EvaluationContext
  ) throws(CQLFailure) -> [UInt8] {
    switch try term.evaluate(context) {
    case .bytes(let bytes): return try path(of: bytes, column.type.keyType ?? .blob)
    case .null:
      if case .set = column.type { throw .invalid("Invalid null set element") }
      throw .invalid("Invalid null map key")
    case .unset: throw .invalid("Invalid unset map key")
    }
  }

  private static func parts(_ bytes: [UInt8], _ type: CQLType) throws(CQLFailure) -> [[UInt8]] {
    do throws(ValueError) { return try type.collectionElements(of: bytes) } catch { throw .invalid(error.message) }
  }

  private func addElements(
    _ bytes: [UInt8]?, _ column: Column, _ times: WriteTimes, _ sequence: inout UInt32,
    _ context: borrowing EvaluationContext, isPrepend: Bool = false, isWhole: Bool = false, to row: inout Row
  ) throws(CQLFailure) {
    guard let bytes else { return }
    if case .user = column.type {
      for (position, field) in ((try? column.type.tupleParts(of: bytes)) ?? []).enumerated() where field != nil {
        row.append(times.cell(column, path: UserType.path(of: position), field))
      }
      return
    }
    let elements: [ElementSpan]
    do throws(ValueError) { elements = try column.type.elementSpans(of: bytes[...]) } catch {
      throw .invalid(error.message)
    }
    let offset = row.store(bytes).lowerBound
    guard let key = column.type.keyType else {
      let count = UInt32(truncatingIfNeeded: elements.count)
      let whole = isWhole ? WholeList(writtenMicroseconds: times.timestampMicroseconds, bytes) : nil
      let first = isPrepend ? UInt32.max &- (sequence &+ count &- 1) : sequence
      for (index, element) in elements.enumerated() {
        let path = row.store(Self.listPath(first &+ UInt32(index), isPrepend: isPrepend, whole, context))
        row.spans.append(times.cell(column, path: path, element.value.shifted(by: offset)))
      }
      sequence = sequence &+ count
      return
    }
    let isTrimmed = key.mentionsUserType
    let isMap = column.type.isMap
    for element in elements {
      let path =
        isTrimmed ? row.store(try Self.path(of: Array(bytes[element.key]), key)) : element.key.shifted(by: offset)
      row.spans.append(times.cell(column, path: path, isMap ? element.value.shifted(by: offset) : 0..<0))
    }
  }

  /// A list that is written as a whole: its elements' paths follow from the statement, so that one which is sent again
  /// with its timestamp writes the same cells, where Cassandra has each element twice then.
  private struct WholeList {
    var writtenMicroseconds: Int64
    /// FNV-1a: other lists with the same timestamp have other cells.
    var digest: UInt32 = 0x811C_9DC5

    init(writtenMicroseconds: Int64, _ bytes: [UInt8]) {
      self.writtenMicroseconds = writtenMicroseconds
      for byte in bytes { digest = (digest ^ UInt32(byte)) &* 0x0100_0193 }
    }
  }

  private static func listPath(
    _ place: UInt32, isPrepend: Bool, _ whole: WholeList?, _ context: borrowing EvaluationContext
  ) -> [UInt8] {
    let middle: Int64 = 1 << 62
    var writer = ByteWriter(reserving: 16)
    // What is appended later stands behind it, whatever time the list was written with.
    let now = whole.map { min(max(0, $0.writtenMicroseconds), context.nowMicroseconds) } ?? context.nowMicroseconds
    writer.int64(isPrepend ? middle - now : middle + now)
    writer.uint32(place)
    writer.uint32(whole?.digest ?? UInt32(truncatingIfNeeded: context.random()))
    return writer.take()
  }
}

extension BoundBatch {
  /// What this execution writes: one mutation for each partition of each table.
  /// - Parameter lists: the answers to all members' `readCommands`.
  public func mutations(
    _ context: borrowing EvaluationContext, lists: CurrentLists? = nil
  ) throws(CQLFailure) -> [Mutation] {
    let own = try timestamp.map { (term) throws(CQLFailure) in try BoundModification.timestamp(term, context) } ?? nil
    var builder = MutationBuilder()
    for member in members {
      try member.add(to: &builder, context, batchTimestamp: own, lists: lists)
    }
    return builder.mutations()
  }
}

/// Joins the mutations of statements that are bound apart (a BATCH frame): one for each partition.
public struct BatchMutations {
  private var builder = MutationBuilder()

  public init() {}

  public mutating func add(
    _ modification: BoundModification, _ context: borrowing EvaluationContext, lists: CurrentLists? = nil
  ) throws(CQLFailure) {
    try modification.add(to: &builder, context, batchTimestamp: nil, lists: lists)
  }

  public func mutations() -> [Mutation] { builder.mutations() }
}

extension BoundValue {
  var bytes: [UInt8]? { if case .bytes(let bytes) = self { bytes } else { nil } }
}
