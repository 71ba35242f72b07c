// Lists whose elements are changed by place or value: the rows are read first, at the statement's own consistency, and
// the elements' paths are looked up in them (Lists.java: requiresRead). Two such statements at once may miss each
// other, as in Cassandra; so do those of one batch, which all see what was there before it.

import Base
import Data

extension BoundModification {
  /// What to read before this execution, one command a partition; empty unless `needsRead`.
  /// - Throws: `invalid` for a key that cannot be.
  public func readCommands(_ context: borrowing EvaluationContext) throws(CQLFailure) -> [ReadCommand] {
    let reading = operations.filter(\.needsRead)
    guard !reading.isEmpty else { return [] }
    let touchesRows = reading.contains { $0.column.kind != .static }
    let ranges = touchesRows ? try keys.clusteringRanges(context) : []
    var commands: [ReadCommand] = []
    for key in try keys.partitionKeys(context) {
      commands.append(
        ReadCommand(
          table: table.id, incarnation: table.incarnation, scope: .partition(key), ranges: ranges,
          wantsStatics: reading.contains { $0.column.kind == .static },
          nowInSeconds: context.nowInSeconds))
    }
    return commands
  }
}

/// The rows that were read before they are written, for all statements of a batch.
public struct CurrentLists {
  private struct Place: Hashable {
    var table: UUID
    var key: PartitionKey
    /// Nil for the static row.
    var clustering: [UInt8]?
  }
  private var rows: [Place: [Cell]] = [:]

  public init() {}

  /// Takes an answer to one of a statement's `readCommands`.
  public mutating func add(_ response: ReadResponse, of table: Table) {
    for partition in response.partitions {
      for entry in partition.entries where entry.kind == .row || entry.kind == .staticRow {
        // What a replica answers has been checked; a row that is none is as if it were not there.
        guard var row = try? entry.row() else { continue }
        table.hideDropped(in: &row)
        let clustering = entry.kind == .row ? entry.clustering : nil
        // Members of a batch each read the row they change, and all of it: it is the same row.
        rows[Place(table: table.id, key: partition.key, clustering: clustering)] = row.cells
      }
    }
  }

  /// Live elements in the list's order.
  private func elements(
    of column: Column, _ table: UUID, _ key: PartitionKey, _ clustering: [UInt8], nowInSeconds: Int64
  ) -> [Cell] {
    let place = Place(table: table, key: key, clustering: column.kind == .static ? nil : clustering)
    return (rows[place] ?? []).filter {
      $0.column == column.id && $0.path != nil && $0.isLive(nowInSeconds: nowInSeconds)
    }.sorted { ($0.path ?? []).lexicographicallyPrecedes($1.path ?? []) }
  }

  func changes(
    of operation: BoundOperation, table: UUID, key: PartitionKey, clustering: [UInt8], _ times: WriteTimes,
    _ context: borrowing EvaluationContext
  ) throws(CQLFailure) -> [Cell] {
    let column = operation.column
    let elements = elements(of: column, table, key, clustering, nowInSeconds: context.nowInSeconds)
    switch operation.action {
    case .setIndex(let index, let term):
      let value = try term.evaluate(context)
      if case .unset = value { return [] }
      guard !elements.isEmpty else { throw .invalid("Attempted to set an element on a list which is null") }
      let element = elements[try place(index, elements.count, context)]
      return [times.cell(column, path: element.path, value.bytes)]
    case .deleteIndex(let index):
      if case .unset = try index.evaluate(context) { return [] }
      guard !elements.isEmpty else { throw .invalid("Attempted to delete an element from a list which is null") }
      let element = elements[try place(index, elements.count, context)]
      return [times.cell(column, path: element.path, nil)]
    case .removeValues(let term):
      guard let bytes = try term.evaluate(context).bytes else { return [] }
      let unwanted: Set<[UInt8]>
      let type = column.type.elementType ?? .blob
      do throws(ValueError) {
        unwanted = Set(try column.type.collectionElements(of: bytes).map(type.trimmed))
      } catch {
        throw .invalid(error.message)
      }
      return elements.filter { $0.value.flatMap { try? type.trimmed($0) }.map(unwanted.contains) ?? false }.map {
        times.cell(column, path: $0.path, nil)
      }
    default: preconditionFailure("needs no read: \(operation)")
    }
  }

  private func place(
    _ term: BoundTerm, _ count: Int, _ context: borrowing EvaluationContext
  ) throws(CQLFailure) -> Int {
    let value = try term.evaluate(context)
    if case .unset = value { throw .invalid("Invalid unset value for list index") }
    guard case .bytes(let bytes) = value, let index = Values.int(bytes) else {
      throw .invalid("Invalid null value for list index")
    }
    guard (0..<count).contains(Int(index)) else {
      throw .invalid("List index \(index) out of bound, list has size \(count)")
    }
    return Int(index)
  }
}
