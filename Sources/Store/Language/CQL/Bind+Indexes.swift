// Which restrictions an index can answer, and so which queries need no ALLOW FILTERING. The rules are Cassandra's
// (StatementRestrictions.java), although every index here could answer more.

import Base
import Data

extension Index {
  func supports(_ filter: BoundFilter) -> Bool {
    guard filter.column.name == column else { return false }
    let type = filter.column.type
    if case .vector = type { return false }
    let isText = type == .text || type == .ascii
    switch filter.test {
    case .comparison(.equal, _): return target == .whole && !splitsText
    case .comparison(.contains, _): return target == .values
    case .comparison(.containsKey, _): return target == .keys
    case .entry: return target == .entries
    case .membership: return false
    case .comparison(.like, _): return kind == .sasi && isText
    case .comparison:
      // Cassandra's SAI has no order for text. That suits analysed text, whose order is not the column's.
      return kind != .legacy && target == .whole && !isText && type.innerTypes.isEmpty
    }
  }
}

extension BoundFilter {
  /// With the index that can answer it, if there is one. SAI is preferred, since it can answer several at once.
  func indexed(in table: Table) -> BoundFilter {
    let able = table.attachments.indexes.filter { $0.supports(self) }
    var filter = self
    filter.index = able.first { $0.kind == .storageAttached } ?? able.first
    filter.indexer = filter.index.flatMap { Indexer($0, of: table) }
    return filter
  }

  /// - Parameter value: of a LIKE.
  func pattern(_ value: [UInt8]) throws(CQLFailure) -> LikePattern {
    let pattern = try LikePattern(value)
    guard !pattern.allowsBefore || index?.options["mode"]?.uppercased() == "CONTAINS" else {
      throw .invalid(
        "\(column.name) LIKE '%<term>\(pattern.allowsAfter ? "%" : "")' "
          + String(decoding: pattern.text, as: UTF8.self)
          + " is only supported on properly indexed columns")
    }
    return pattern
  }

  var terms: [BoundTerm] {
    switch test {
    case .comparison(_, let term), .membership(.one(let term)), .membership(.listed(let term, _)): [term]
    case .membership(.several(let terms)): terms
    case .entry(let key, let value): [key, value]
    }
  }
}

extension [BoundFilter] {
  /// All storage-attached indexes of a table work together; any other index works alone.
  var needsFiltering: Bool {
    if allSatisfy({ $0.index?.kind == .storageAttached }) { return false }
    guard let index = first?.index, allSatisfy({ $0.index == index }) else { return true }
    return index.kind == .legacy && count > 1
  }
}

extension Binding {
  /// Nil unless the statement orders by ANN OF.
  mutating func bindNearest(
    _ statement: SelectStatement, _ table: Table, isAggregate: Bool
  ) throws(CQLFailure) -> BoundNearest? {
    let orderings = statement.ordering.compactMap { ordering in
      if case .nearest(let name, let term) = ordering.key { (name, term) } else { nil }
    }
    guard let (name, term) = orderings.first else { return nil }
    guard orderings.count == 1 else { throw .invalid("Cannot specify more than one ANN ordering") }
    guard statement.ordering.count == 1 else { throw .invalid("ANN ordering does not support any other ordering") }
    guard !statement.ordering[0].isDescending else { throw .invalid("Descending ANN ordering is not supported") }
    let column = try column(name, of: table)
    let vector = try bind(term, Receiver(name: name, type: column.type, table: table))
    guard case .vector(.float, _) = column.type else {
      throw .invalid("ANN ordering is only supported on float vector indexes")
    }
    guard
      let indexer = table.attachments.indexes.first(where: { $0.column == name }).flatMap({ Indexer($0, of: table) })
    else { throw .invalid("ANN ordering by vector requires the column to be indexed") }
    if isAggregate { throw .invalid("Top-K queries can not be run with aggregation") }
    if statement.perPartitionLimit != nil { throw .invalid("Top-K queries do not support per-partition limits") }
    return BoundNearest(slot: slot(of: column), indexer: indexer, vector: vector)
  }

  /// What a materialized view's WHERE clause leaves to check. Its key columns are never null.
  mutating func filters(ofView view: Table) throws(CQLFailure) -> [BoundFilter] {
    var filters: [BoundFilter] = []
    for restriction in view.viewSource?.view.restrictions ?? [] where restriction.text != View.Restriction.notNull {
      guard case .select(let select) = try CQLParser.parse("SELECT * FROM v WHERE \(restriction.cql)").statement else {
        throw .invalid("Unsupported restriction: \(restriction.cql)")
      }
      filters += try self.filters(of: select.restrictions, view)
    }
    return filters
  }
}
