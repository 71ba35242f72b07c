// What an operator has asked to export.

import Archive
import Backup
import Base
import Restoring

public struct ExportRequest {
  public static let maxFiles = 1024

  public let table: TableName
  public var point = RestorePoint()
  /// As it was typed, so that "1h ago" can resume the export that it began.
  public var timeText: String?
  public var format = ExportFormat.jsonl
  public var tokens = TokenRange.all
  /// Nil to choose by the table's size.
  public var fileCount: Int?
  /// Nil for all.
  public var columnNames: [String]?
  /// Whether masked and secret columns may be exported.
  public var unmasks = false

  public init(table: TableName) { self.table = table }

  /// By option name. An export is resumed only with the same ones.
  func arguments(from target: BackupTarget) -> JSON {
    .present([
      "from": .string("\(target.address)"), "table": .string("\(table)"), "at": timeText.map(JSON.string),
      "history": point.history.map { .string("\($0)") }, "format": .string(format.rawValue),
      "tokens": tokens == .all ? nil : .string(tokens.text), "files": fileCount.map { .string("\($0)") },
      "columns": columnNames.map { .string($0.joined(separator: ",")) }, "unmask": unmasks ? .bool(true) : nil,
    ])
  }
}
