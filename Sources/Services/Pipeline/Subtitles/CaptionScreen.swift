// One of a CEA-608 decoder's two memories: rows of characters.

struct CaptionScreen {
  struct Cell {
    let character: Character
    let isItalic: Bool
  }

  static let rowCount = 15
  /// The standard has 32, but files have longer rows, and their text is kept.
  static let columnCount = 80

  /// By row and column; what is missing is blank.
  var rows: [Int: [Int: Cell]] = [:]

  /// Nil if nothing shows.
  func cue(from start: Int, to end: Int) -> Cue? {
    let shown = rows.filter { $0.value.values.contains { $0.character != " " } }.sorted { $0.key < $1.key }
    guard let last = shown.last else { return nil }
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
    // Captions move to the top to keep clear of text in the picture.
    return Cue(start: start, end: end, settings: last.key < Self.rowCount / 2 ? " line:0" : "", text: text.finish())
  }
}
