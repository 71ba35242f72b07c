// Numbers, sizes and tables as Cassandra's nodetool prints them.

import CLI
import Text

enum NodetoolFormat {
  /// What Cassandra prints for a whole number that it does not know.
  static let unknown = "-1"
  static let unknownDecimal = "NaN"

  /// Java's `%.Nf`.
  static func decimal(_ value: Double?, digits: Int) -> String {
    guard let value, value.isFinite else { return unknownDecimal }
    return TextTable.number(value, digits: digits)
  }

  /// `FileUtils.stringifyFileSize`: at most two decimals, without trailing zeros.
  static func size(_ bytes: Int64?) -> String {
    guard let bytes else { return "?" }
    var value = Double(bytes)
    var unit = "bytes"
    for larger in ["KiB", "MiB", "GiB", "TiB"] where value >= 1024 {
      value /= 1024
      unit = larger
    }
    var text = decimal(value, digits: 2)
    while text.hasSuffix("0") { text.removeLast() }
    return "\(text.hasSuffix(".") ? String(text.dropLast()) : text) \(unit)"
  }

  static func size(_ bytes: Int64, isHumanReadable: Bool) -> String { isHumanReadable ? size(bytes) : "\(bytes)" }

  /// Java's `%-Ns`.
  static func left(_ text: String, _ width: Int) -> String {
    let shown = text.escapingControlsAndLayout
    return shown + String(repeating: " ", count: max(0, width - shown.count))
  }

  /// Java's `%Ns`.
  static func right(_ text: String, _ width: Int) -> String {
    String(repeating: " ", count: max(0, width - text.count)) + text
  }

  /// `TableBuilder`: every cell is padded to its column's width, and rows may differ in length.
  static func table(_ rows: [[String]], separator: String = " ") -> [String] {
    var widths = [Int](repeating: 0, count: rows.map(\.count).max() ?? 0)
    for row in rows {
      for (column, cell) in row.enumerated() { widths[column] = max(widths[column], left(cell, 0).count) }
    }
    return rows.map { zip($0, widths).map(left).joined(separator: separator) }
  }
}
