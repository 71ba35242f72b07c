// One of a CEA-608 decoder's two memories: rows of characters.

struct CaptionScreen {
  struct Cell {
    let character: Character
    let isItalic: Bool
  }

  static let rowCount = 15
  private static let standardColumnCount = 32
  /// Files have longer rows, and their text is kept.
  static let columnCount = 80

  /// By row and column; what is missing is blank.
  var rows: [Int: [Int: Cell]] = [:]

  /// Nil if nothing shows.
  func cue(from start: Int, to end: Int) -> Cue? {
    let shown = rows.filter { $0.value.values.contains { $0.character != " " } }.sorted { $0.key < $1.key }
    guard let first = shown.first, let last = shown.last else { return nil }
    var text = CueText()
    for (_, cells) in shown {
      var isAfterSpace = true
      for column in 0..<Self.columnCount {
        guard let cell = cells[column], cell.character != " " else {
          if !isAfterSpace { text.append(0x20) }
          isAfterSpace = true
          continue
        }
        isAfterSpace = false
        text.set(.italic, isOn: cell.isItalic)
        for byte in cell.character.utf8 { text.append(byte) }
      }
      text.breakLine()
    }
    let columns = shown.flatMap { $0.value.filter { $0.value.character != " " }.keys }
    let placement = Self.placement(rows: first.key...last.key, columns: (columns.min() ?? 0)...(columns.max() ?? 0))
    return Cue(start: start, end: end, settings: placement.settings, text: text.finish())
  }

  /// The grid covers the middle 80% of the video.
  private static func placement(rows: ClosedRange<Int>, columns: ClosedRange<Int>) -> CuePlacement {
    func percent(_ cell: Int, of count: Int) -> Double { 10 + 80 * Double(cell) / Double(count) }
    let isHigh = rows.upperBound < rowCount / 2
    var placement = CuePlacement(
      anchor: isHigh ? .top : .bottom, y: percent(isHigh ? rows.lowerBound : rows.upperBound + 1, of: rowCount))
    let rightMargin = standardColumnCount - 1 - columns.upperBound
    // Indents come in steps of four columns, so centred text may be that far off.
    if rightMargin >= 0, abs(columns.lowerBound - rightMargin) > 4 {
      placement.alignment = .left
      placement.x = percent(columns.lowerBound, of: standardColumnCount)
    }
    return placement.snappedToEdges
  }
}
