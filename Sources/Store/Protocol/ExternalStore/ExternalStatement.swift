// A statement's text, and what the external store has said of it.

import Base
import Data
import Frames
import Sessions

/// Loop-bound.
final class ExternalStatement {
  enum Verb {
    case select, modification, conditionalModification
    /// A schema change or a role statement. It is not prepared.
    case other
  }

  let text: String
  let verb: Verb
  private(set) var prepared: PreparedResponse?
  /// Whether a result's columns are always those of `prepared`, so that a node need not send them.
  let hasFixedColumns: Bool
  var latency = LatencyEstimate()
  private var columns = ResultColumns.none

  /// The services' statements have their values in markers. So the word IF in a modification is a condition.
  init(_ text: String) {
    self.text = text
    let words = text.uppercased().split { !$0.isLetter && !$0.isNumber && $0 != "_" }
    switch words.first {
    case "SELECT": verb = .select
    case "INSERT", "UPDATE", "DELETE", "BEGIN": verb = words.contains("IF") ? .conditionalModification : .modification
    default: verb = .other
    }
    hasFixedColumns = verb == .select && !text.contains("*")
  }

  func take(_ prepared: PreparedResponse) { self.prepared = prepared }

  func kind(hasTimestamp: Bool) -> RequestKind {
    switch verb {
    case .select: .read
    case .modification: hasTimestamp ? .timestampedWrite : .write
    case .conditionalModification: .conditionalWrite
    case .other: .write
    }
  }

  func bound(_ values: [CQLValue]) throws(QueryFailure) -> [BoundValue] {
    let markers = prepared?.markers ?? []
    guard values.count == markers.count else {
      throw .invalid("there were \(markers.count) markers(?) in CQL but \(values.count) bound variables")
    }
    var bound: [BoundValue] = []
    for (value, marker) in zip(values, markers) { bound.append(try value.bound(as: marker.type)) }
    return bound
  }

  /// Nil unless all of its columns are markers.
  func partitionKey(in values: [BoundValue]) -> [UInt8]? {
    guard let indices = prepared?.partitionKeyIndices, !indices.isEmpty else { return nil }
    var parts: [[UInt8]] = []
    for index in indices {
      guard values.indices.contains(index), case .bytes(let bytes) = values[index] else { return nil }
      parts.append(bytes)
    }
    return PartitionKeyCodec.encode(parts)
  }

  /// As `keyspace.table`; nil if it has no marker.
  var table: String? { prepared?.markers.first.map { "\($0.keyspace).\($0.table)" } }

  func rows(of response: Response) throws(QueryFailure) -> Rows {
    guard case .rows(let found) = response else { return .none }
    let sent = found.columns.isEmpty ? prepared?.resultColumns ?? [] : found.columns
    guard sent.count == found.columnCount else { throw .protocolViolation("a result's columns are not those prepared") }
    if sent != columns.columns { columns = ResultColumns(sent, isLasting: true) }
    return Rows(
      columns: columns, values: found.rows.flatMap { $0 }, count: found.rows.count, pagingState: found.pagingState)
  }
}
