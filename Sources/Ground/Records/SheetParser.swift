// The rows of one sheet of a workbook, built from its XML. A formula counts as its last calculated value.

struct SheetParser {
  private let workbook: Workbook
  private(set) var isRowHidden = false
  private var row = Row(line: 0)
  private var rowBytes = 0
  private var column = -1
  private var attributes: [String: String] = [:]
  private var value = ""
  private var inlineText = RichText()
  private var hasFormula = false

  init(_ workbook: Workbook) { self.workbook = workbook }

  /// - Returns: the row that ends here.
  mutating func take(_ event: XMLEvent) throws(RecordFailure) -> Row? {
    switch event {
    case .start("row", let attributes):
      row = Row(line: attributes["r"].flatMap { Int32($0) }.map { Int($0) } ?? row.line + 1)
      isRowHidden = ["1", "true"].contains(attributes["hidden"])
      rowBytes = 0
      column = -1
    case .start("c", let attributes):
      self.attributes = attributes
      column = attributes["r"].flatMap(Self.column) ?? column + 1
      value = ""
      hasFormula = false
    case .start("f", _): hasFormula = true
    case .end("v", let text): value = text
    case .end("c", _): add(try cell())
    case .end("row", _): return row
    default: try inlineText.take(event)
    }
    return nil
  }

  /// From zero, for a reference such as AB12.
  private static func column(_ reference: String) -> Int? {
    let letters = reference.utf8.prefix { (0x41...0x5A).contains($0) }.prefix(4)
    return letters.isEmpty ? nil : letters.reduce(0) { $0 * 26 + Int($1) - 0x40 } - 1
  }

  private mutating func add(_ cell: RecordCell) {
    guard cell != .empty, row.problem == nil else { return }
    if column >= Limits.columns {
      row.problem = "The row has more than the limit of \(Limits.columns) columns."
    } else if rowBytes > Limits.rowBytes {
      row.problem = "The row is longer than the limit of \(Limits.text(Limits.rowBytes))."
    } else {
      while row.cells.count <= column { row.cells.append(.empty) }
      row.cells[column] = cell
    }
  }

  private mutating func cell() throws(RecordFailure) -> RecordCell {
    let inline = inlineText.finish()
    switch attributes["t"] {
    case "inlineStr": return text(inline.isEmpty ? value : inline)
    case "str", "d": return text(value)
    case _ where value.isEmpty:
      return hasFormula ? .unreadable("a formula without a saved result") : .empty
    case "s":
      guard let index = Int(value), workbook.strings.indices.contains(index) else {
        throw ZipArchive.damaged("a text of row \(row.line) is missing")
      }
      try workbook.archive.charge(workbook.strings[index].utf8.count)
      return text(workbook.strings[index])
    case "b": return .value(.bool(value == "1"))
    case "e": return SpreadsheetText.error(value)
    default:
      let style = attributes["s"].flatMap { Int($0) } ?? 0
      let format = workbook.formats.indices.contains(style) ? workbook.formats[style] : .plain
      return format.cell(value.withoutPadding, is1904: workbook.is1904)
    }
  }

  private mutating func text(_ text: String) -> RecordCell {
    rowBytes += text.utf8.count
    return rowBytes > Limits.rowBytes ? .value(.string(text)) : SpreadsheetText.cell(text.withoutPadding)
  }
}
