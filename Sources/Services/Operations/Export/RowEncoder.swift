// A row as a line of JSON Lines or CSV.

import Base
import Data
import Records

public enum ExportFormat: String, Sendable { case jsonl, csv }

struct RowEncoder {
  private let format: ExportFormat
  private let columns: [Column]
  /// Where a row of the table has each of `columns`.
  private let slots: [Int]

  init(_ format: ExportFormat, columns: [Column], of table: Table) {
    self.format = format
    self.columns = columns
    slots = columns.compactMap(table.columns.firstIndex(of:))
  }

  /// What each file begins with.
  var header: [UInt8] {
    guard format == .csv else { return [] }
    // A quoted CQL name may be any text, so it needs the same protection as a value.
    return Array((CSVWriter.header([CSVWriter.row(columns.map { .string($0.name) })]) + "\n").utf8)
  }

  func write(_ row: RowMerger.RowValues, to writer: inout ByteWriter) throws(ValueError) {
    switch format {
    case .jsonl:
      writer.uint8(UInt8(ascii: "{"))
      for (index, column) in columns.enumerated() {
        ValueEncoder.writeKey(column.name, isFirst: index == 0, to: &writer)
        try ValueEncoder.writeJSON(row[slots[index]], as: column.type, to: &writer)
      }
      writer.uint8(UInt8(ascii: "}"))
    case .csv:
      for (index, column) in columns.enumerated() {
        if index > 0 { writer.uint8(UInt8(ascii: ",")) }
        writer.append(utf8: try Self.cell(row[slots[index]], as: column.type))
      }
    }
    writer.uint8(UInt8(ascii: "\n"))
  }

  /// Null is an empty cell, and empty text is `""`.
  private static func cell(_ value: [UInt8]?, as type: CQLType) throws(ValueError) -> String {
    guard let value, !ValueEncoder.isNull(value, as: type) else { return "" }
    let text = try ValueEncoder.text(of: value, as: type)
    let isBare =
      switch type {
      case .bigint, .counter, .int, .smallint, .tinyint, .varint, .decimal: true
      case .boolean, .blob, .inet, .time, .timeuuid, .uuid: true
      case .float, .double: text != "-Infinity"
      case .date, .duration, .timestamp: text.first?.isNumber == true
      case .ascii, .text, .list, .set, .map, .tuple, .vector, .user, .frozen: false
      }
    return isBare ? text : CSVWriter.row([.string(text)])
  }
}
