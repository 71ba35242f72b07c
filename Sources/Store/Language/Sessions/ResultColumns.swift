// The columns of a result, and the bind markers of a prepared statement.

import Base
import Crypto
import Data

/// The columns of a result in order; shared by all results of a prepared statement.
public final class ResultColumns: Sendable {
  public let columns: [ResultColumn]
  /// What v5 calls the result's metadata by: 16 bytes, equal for equal columns. Nil where nothing was prepared.
  public let id: [UInt8]?
  /// The statement that had other columns when it was first prepared: its clients up to v4 must prepare it again.
  public let changedStatement: [UInt8]?
  private let byName: [String: Int]
  /// Whether many results have them.
  public let isLasting: Bool

  /// - Parameters:
  ///   - isPrepared: the columns get an id.
  ///   - isLasting: many results have them, though nothing was prepared.
  public init(
    _ columns: [ResultColumn], isPrepared: Bool = false, isLasting: Bool = false, changedStatement: [UInt8]? = nil
  ) {
    self.columns = columns
    self.isLasting = isPrepared || isLasting
    self.changedStatement = changedStatement
    id = isPrepared ? Self.id(of: columns) : nil
    byName = Dictionary(columns.enumerated().map { ($1.name, $0) }) { first, _ in first }
  }

  public static let none = ResultColumns([], isPrepared: true)

  private static func id(of columns: [ResultColumn]) -> [UInt8] {
    var writer = ByteWriter()
    for column in columns {
      for text in [column.keyspace, column.table, column.name, "\(column.type)"] { writer.lengthPrefixed(text) }
      // A user-defined type keeps its name when its fields change.
      if column.type.mentionsUserType { column.type.encode(to: &writer) }
    }
    return Array(SHA256.digest(writer.bytes)[..<16])
  }

  public var count: Int { columns.count }

  /// The place of the first column of that name.
  public func index(of name: String) -> Int? { byName[name] }
}
