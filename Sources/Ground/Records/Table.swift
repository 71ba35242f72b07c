// Turns the rows below a table's header into records, for CSV files and workbooks alike.

struct Row {
  var line: Int
  var cells: [RecordCell] = []
  var problem: String?

  var texts: [String] { cells.map { $0.text?.withoutPadding ?? "" } }

  /// The number of cells up to the last that has a value.
  var usedWidth: Int {
    cells.lastIndex { $0 != .empty && $0.text?.withoutPadding.isEmpty != true }.map { $0 + 1 } ?? 0
  }
}

struct Table {
  let header: Row
  /// Without the unnamed columns at the end.
  let width: Int
  private let texts: [String]
  private var names: [String]

  /// Nil unless the row is the header.
  init?(header: Row, _ layout: RecordLayout) throws(RecordFailure) {
    self.header = header
    width = header.usedWidth
    guard width <= Limits.columns else {
      throw RecordFailure("The row has more than the limit of \(Limits.columns) columns.", line: header.line)
    }
    texts = Array(header.texts.prefix(width))
    guard layout.isHeader(texts) else { return nil }
    names = texts.enumerated().map { $1.isEmpty ? Self.placeholder($0) : $1 }
  }

  /// Nil for an empty row, a comment or a repetition of the header.
  mutating func record(_ row: Row) -> Record? {
    if let problem = row.problem { return Record(line: row.line, problem: problem) }
    let used = row.usedWidth
    guard used <= Limits.columns else {
      return Record(line: row.line, problem: "The row has more than the limit of \(Limits.columns) columns.")
    }
    let first = row.cells.first?.text?.withoutPadding ?? ""
    let isComment = used == 1 && (first.hasPrefix("#") || first.hasPrefix("```"))
    let isHeader = first == texts.first && used == width && row.texts.starts(with: texts)
    guard used > 0, !isComment, !isHeader else { return nil }
    while names.count < used { names.append(Self.placeholder(names.count)) }
    let padding = repeatElement(RecordCell.empty, count: names.count - used)
    return Record(line: row.line, names: names, cells: Array(row.cells.prefix(used)) + padding)
  }

  /// - Parameter widest: the row that was most likely meant as the header.
  static func missingHeader(widest: Row?, _ layout: RecordLayout) -> RecordFailure {
    let names = widest?.texts.filter { !$0.isEmpty }.prefix(12).map { "\"\($0.shortened)\"" } ?? []
    let seen = names.isEmpty ? "" : " This row has \(names.joined(separator: ", "))."
    var failure = RecordFailure(
      "No header was found in the first \(Limits.headRows) rows.\(seen) \(layout.headerAdvice)",
      line: names.isEmpty ? nil : widest?.line)
    failure.isMissingHeader = true
    return failure
  }

  private static func placeholder(_ index: Int) -> String { "(column \(index + 1))" }
}
