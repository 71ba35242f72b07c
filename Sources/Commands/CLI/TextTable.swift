// Tables and wrapped text for a terminal.

import Text

public enum TextTable {
  public static let columns = 80

  /// A text behind its head, in lines that fit a terminal.
  public static func wrapped(_ head: String, _ text: String, columns: Int = columns) -> String {
    var lines = [head]
    for word in text.split(separator: " ") {
      let isFirst = lines[lines.count - 1].count <= head.count
      if !isFirst, lines[lines.count - 1].count + 1 + word.count > columns {
        lines.append(String(repeating: " ", count: head.count) + word)
      } else {
        lines[lines.count - 1] += isFirst ? String(word) : " " + word
      }
    }
    return lines.map { $0 + "\n" }.joined()
  }

  /// Indented terms, each with its wrapped description.
  public static func definitions(_ rows: [(term: String, text: String)], width: Int? = nil) -> String {
    let width = width ?? rows.map(\.term.count).max() ?? 0
    return rows.map { wrapped("  \($0.term)\(String(repeating: " ", count: width - $0.term.count))  ", $0.text) }
      .joined()
  }

  /// Columns as wide as their widest cell, two spaces between.
  public static func lines(_ rows: [[String]]) -> [String] {
    guard let columns = rows.first?.count else { return [] }
    // A line break in a cell could pass for another row.
    let rows = rows.map { $0.map(\.escapingControlsAndLayout) }
    let widths = (0..<columns).map { column in rows.map { $0[column].count }.max() ?? 0 }
    return rows.map { cells in
      // Empty cells at the end leave no blanks.
      let row = cells[..<(cells.lastIndex { !$0.isEmpty }.map { $0 + 1 } ?? 0)]
      return row.enumerated().map { column, cell in
        column == row.count - 1 ? cell : cell + String(repeating: " ", count: widths[column] - cell.count)
      }.joined(separator: "  ")
    }
  }
}
