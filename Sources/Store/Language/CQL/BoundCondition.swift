// `IF ...`: what must hold of the rows where a statement writes. Comparisons are as Cassandra 5 makes them
// (Operator.java): a collection without elements is null, and nothing is less or greater than that.

import Base
import Data

public enum BoundCondition: Sendable {
  case none
  case exists
  case notExists
  case columns([ColumnTest])

  public var isNone: Bool { if case .none = self { true } else { false } }

  /// The columns that are named, each once, in order, statics last; nil where the whole row is what counts.
  public var columns: [Column]? {
    guard case .columns(let tests) = self else { return nil }
    var columns: [Column] = []
    for test in tests where !columns.contains(test.column) { columns.append(test.column) }
    return columns.filter { $0.kind != .static } + columns.filter { $0.kind == .static }
  }
}

/// `column > term`, `column[key] IN (...)`.
public struct ColumnTest: Sendable {
  enum Wanted: Sendable {
    case comparison(ComparisonOperator, BoundTerm)
    case membership([BoundTerm])
    /// A marker that holds a list.
    case listed(BoundTerm, CQLType)
  }

  public let column: Column
  /// A map's key or a list's index.
  var element: BoundTerm?
  /// The position of a user-defined type's field.
  var field: Int?
  let wanted: Wanted

  /// - Parameter value: the column's; nil where it is null.
  /// - Throws: `invalid` for what cannot be compared.
  public func holds(_ value: [UInt8]?, _ context: borrowing EvaluationContext) throws(CQLFailure) -> Bool {
    var type = column.type.unfrozen
    var value = value
    if let element { (value, type) = try part(of: value, type, element, context) }
    if let field {
      value = value.flatMap { (try? type.tupleParts(of: $0))?[field] }
      type = type.innerTypes[field]
    }
    switch wanted {
    case .comparison(let comparison, let term) where comparison == .contains || comparison == .containsKey:
      guard let wanted = try Self.wanted(term, context) else {
        throw .invalid("Invalid comparison with null for operator \"\(comparison.rawValue)\"")
      }
      guard let value else { return false }
      return comparison == .contains
        ? type.collection(value[...], contains: wanted) : type.element(of: value[...], key: wanted) != nil
    case .comparison(let comparison, let term):
      let given = try Self.wanted(term, context)
      let wanted = try stored(given)
      if given != nil, wanted == nil, comparison != .equal, comparison != .notEqual {
        throw .invalid(
          "Invalid comparison with an empty \(type.collectionWord) for operator \"\(comparison.rawValue)\"")
      }
      return try Self.passes(value, comparison, wanted, type)
    case .membership(let terms):
      for term in terms {
        if case .unset = try term.evaluate(context) { continue }
        if try Self.passes(value, .equal, try stored(try Self.wanted(term, context)), type) { return true }
      }
      return false
    case .listed(let term, let list):
      guard let bytes = try Self.wanted(term, context) else {
        throw .invalid("Invalid null list in IN condition")
      }
      for wanted in try Self.elements(of: bytes, list)
      where try Self.passes(value, .equal, try stored(wanted), type) {
        return true
      }
      return false
    }
  }

  /// What is stored where this is written: nothing of a collection without elements.
  private func stored(_ value: [UInt8]?) throws(CQLFailure) -> [UInt8]? {
    guard let value, element == nil, column.type.isMultiCell, column.type.isCollection else { return value }
    return try Self.elements(of: value, column.type).isEmpty ? nil : value
  }

  private static func wanted(
    _ term: BoundTerm, _ context: borrowing EvaluationContext
  ) throws(CQLFailure) -> [UInt8]? {
    switch try term.evaluate(context) {
    case .bytes(let bytes): return bytes
    case .null: return nil
    case .unset: throw .invalid("Invalid 'unset' value in condition")
    }
  }

  private static func elements(of bytes: [UInt8], _ type: CQLType) throws(CQLFailure) -> [[UInt8]] {
    do throws(ValueError) { return try type.collectionElements(of: bytes) } catch { throw .invalid(error.message) }
  }

  private func part(
    of value: [UInt8]?, _ type: CQLType, _ element: BoundTerm, _ context: borrowing EvaluationContext
  ) throws(CQLFailure) -> (value: [UInt8]?, type: CQLType) {
    let place = try Self.wanted(element, context)
    switch type {
    case .map(_, let valueType):
      guard let place else { throw .invalid("Invalid null value for map element access") }
      return (value.flatMap { type.element(of: $0[...], key: place) }, valueType)
    case .list(let elementType):
      guard let place, let index = Values.int(place) else {
        throw .invalid("Invalid null value for list element access")
      }
      guard index >= 0 else { throw .invalid("Invalid negative list index \(index)") }
      let parts = try value.map { bytes throws(CQLFailure) in try Self.elements(of: bytes, type) } ?? []
      return (Int(index) < parts.count ? parts[Int(index)] : nil, elementType)
    default: preconditionFailure("no elements in \(type)")
    }
  }

  private static func passes(
    _ value: [UInt8]?, _ comparison: ComparisonOperator, _ wanted: [UInt8]?, _ type: CQLType
  ) throws(CQLFailure) -> Bool {
    guard let wanted else {
      switch comparison {
      case .equal: return value == nil
      case .notEqual: return value != nil
      default: throw .invalid("Invalid comparison with null for operator \"\(comparison.rawValue)\"")
      }
    }
    guard let value else { return comparison == .notEqual }
    guard let holds = comparison.holds(order: type.compare(value, wanted)) else {
      throw .invalid("\(comparison.rawValue) is not supported in conditions")
    }
    return holds
  }
}

extension BoundModification {
  public var writesStatics: Bool { operations.contains { $0.column.kind == .static } }
  public var writesStaticsAlone: Bool { isStaticOnly }

  /// Where a statement of a conditional write looks and writes.
  public struct Place: Equatable, Sendable {
    public var key: PartitionKey
    /// Nil: statics alone, or (of a delete without a condition) more than one row.
    public var clustering: [UInt8]?
  }

  /// - Throws: `invalid` where it names several partitions or rows.
  public func conditionalPlace(_ context: borrowing EvaluationContext) throws(CQLFailure) -> Place {
    let change = kind == .delete ? "deletions" : "updates"
    guard keys.namesOnePartition else {
      throw .invalid("IN on the partition key is not supported with conditional \(change)")
    }
    let key = try keys.partitionKeys(context)[0]
    let isOneEach = keys.steps.allSatisfy { if case .choice(.one) = $0 { true } else { false } }
    guard isOneEach else {
      throw .invalid("IN on the clustering key columns is not supported with conditional \(change)")
    }
    let isOneRow = !isStaticOnly && (keys.namesOneRow || table.clustering.isEmpty)
    return Place(key: key, clustering: isOneRow ? try keys.oneClustering(context) : nil)
  }
}
