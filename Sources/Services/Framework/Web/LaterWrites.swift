// What a backup has from after the restored second, as the services read it.

import Base

/// A text column of a table whose partition key is an account's ID.
public struct AccountColumn {
  public let table: ServiceTable
  public let name: String
  /// Selects the rows whose first clustering columns have these texts.
  public let clustering: [String]

  public init(_ name: String, of table: ServiceTable, clustering: [String] = []) {
    self.table = table
    self.name = name
    self.clustering = clustering
  }
}

/// The newest writes to one row. Values are in the native protocol's form.
public struct LaterRow {
  public enum State {
    case written
    /// The row has the values that were written last before its deletion.
    case deleted
    /// It was deleted and then written again, so a column without a value is null.
    case recreated
  }

  /// The primary key's values. A static row has only the partition key's.
  public let key: [[UInt8]]
  public let state: State
  /// By column: its value, or the elements of a set. A column is absent unless its newest write gave it a value.
  private let values: [String: [[UInt8]]]

  public init(key: [[UInt8]], state: State, values: [String: [[UInt8]]] = [:]) {
    self.key = key
    self.state = state
    self.values = values
  }

  public func keyText(_ index: Int) -> String { String(decoding: key[index], as: UTF8.self) }
  public func keyUUID(_ index: Int) -> UUID? { key.indices.contains(index) ? UUID(bytes: key[index]) : nil }

  public func texts(_ column: String) -> [String]? { values[column]?.map { String(decoding: $0, as: UTF8.self) } }
  public func text(_ column: String) -> String? { texts(column)?.first }
  public func uuid(_ column: String) -> UUID? { values[column]?.first.flatMap(UUID.init(bytes:)) }

  /// A timestamp column's value, since 1970.
  public func milliseconds(_ column: String) -> Int64? {
    values[column]?.first?.reduce(0) { $0 << 8 | Int64($1) }
  }
}

/// Both methods may also visit rows that were last written in the minute before that second. Loop-bound.
public protocol LaterWrites {
  /// Visits each row whose column was written since then in the restored history, once, with its newest value.
  func eachValue(of column: AccountColumn, _ visit: (_ account: UUID, String) async throws -> Void) async throws

  /// Visits each row that was deleted since then, or had one of these columns written, in the restored history or a
  /// newer one. Without columns, it visits the rows that were inserted or deleted.
  /// - Parameter clustering: selects the static row, and those whose first clustering columns have these texts.
  func eachRow(
    of table: ServiceTable, columns: [String], clustering: [String], _ visit: (LaterRow) async throws -> Void
  ) async throws
}
