// What every reader of this module yields, whatever the file's format.

import Base

public enum RecordCell: Equatable, Sendable {
  /// An empty cell is `.null`.
  case value(JSON)
  /// A workbook's date, since 1970. Workbooks have no time zones.
  case date(milliseconds: Int64)
  /// A workbook's time without a date.
  case duration(milliseconds: Int64)
  /// What the cell is instead of a value, such as "a spreadsheet error (#N/A)".
  case unreadable(String)

  static let empty = RecordCell.value(.null)

  var text: String? {
    guard case .value(let value) = self else { return nil }
    return value.string
  }
}

/// A row of a table, or a JSON object.
public struct Record: Equatable, Sendable {
  /// The line on which it starts, or its row in a workbook.
  public var line: Int
  /// One for each cell.
  public var names: [String] = []
  public var cells: [RecordCell] = []
  /// Why it has no cells. The records after it can still be read.
  public var problem: String?
  /// Whether its nulls were written as JSON's null, and do not stand for a table's empty cells.
  public var hasExplicitNulls = false
}

/// Why the rest of a file cannot be read.
public struct RecordFailure: Error, Equatable {
  public var line: Int?
  public var message: String
  public internal(set) var isMissingHeader = false

  public init(_ message: String, line: Int? = nil) {
    self.message = message
    self.line = line
  }
}

enum Limits {
  static let fileBytes = 1 << 30
  static let objectBytes = 1 << 20
  /// For `JSONDocument`, whose values take up to 20 times this much memory.
  static let documentBytes = 32 << 20
  /// A row may hold the JSON of a whole object, with every quote doubled.
  static let rowBytes = 2 << 20
  static let columns = 1000
  /// The header is among a table's first rows.
  static let headRows = 100

  static func text(_ bytes: Int) -> String { bytes >= 1 << 30 ? "\(bytes >> 30) GiB" : "\(bytes >> 20) MiB" }
}

extension RecordCell {
  /// For messages; nil if the cell is empty.
  public var shown: String? {
    switch self {
    case .value(.null), .value(.array([])), .value(.object([])): nil
    case .value(.string(let text)): text.withoutPadding.isEmpty ? nil : text
    case .value(let json): json.text
    case .date(let milliseconds): CivilTime.timestampText(milliseconds: milliseconds)
    case .duration(let milliseconds): "\(milliseconds) ms"
    case .unreadable(let what): what
    }
  }
}
