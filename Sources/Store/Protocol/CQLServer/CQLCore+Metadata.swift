// What a client is told of a result's columns, so that it never reads rows by columns that have changed since.
//
// A client that reads rows without metadata does so by the columns of its PREPARE. Where they have changed since, it is
// told that its statement is not prepared (as by Cassandra, which forgets what a table's change concerns), and prepares
// it again on the same connection. From v5 on it says which columns it knows, and could be told others with the rows;
// but drivers read that and forget it (Python's), so that is for who has prepared again and still names the old ones.

import Frames
import Sessions

extension CQLCore {
  /// More changed statements than this prepared on one connection are forgotten at once.
  static let maxKnownColumns = 1024

  enum Metadata: Equatable {
    /// The client has them.
    case leftOut
    /// `newID`: v5's name for them, where the client has others.
    case told(newID: [UInt8]?)
    /// Instead of the rows.
    case unprepared(statement: [UInt8])
  }

  /// Remembers that this connection's client was told columns that have changed.
  mutating func prepared(_ columns: ResultColumns?) {
    guard let columns, columns.changedStatement != nil, let id = columns.id else { return }
    if knownColumns.count >= Self.maxKnownColumns { knownColumns = [] }
    knownColumns.insert(id)
  }

  /// - Parameter knownID: of the metadata that the client has (v5's EXECUTE).
  func metadata(of columns: ResultColumns, isSkipped: Bool, knownID: [UInt8]?) -> Metadata {
    let readsByOldColumns = (isSkipped || knownID != nil) && knownID != columns.id
    if readsByOldColumns, let statement = columns.changedStatement, !isKnown(columns) {
      return .unprepared(statement: statement)
    }
    // Nobody knows the columns of what has no id (DESCRIBE's answer): they were told by no PREPARE.
    guard let id = columns.id else { return .told(newID: knownID == nil ? nil : []) }
    if let knownID, knownID != id { return .told(newID: id) }
    return isSkipped ? .leftOut : .told(newID: nil)
  }

  private func isKnown(_ columns: ResultColumns) -> Bool { columns.id.map(knownColumns.contains) ?? false }
}
