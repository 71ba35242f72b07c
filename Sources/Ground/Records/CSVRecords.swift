// CSV and TSV. The separator is the one under which one of the first rows is the header; rows above it are skipped.

struct CSVRecords {
  private static let separators: [(byte: UInt8, name: String)] = [
    (UInt8(ascii: ","), "commas"), (UInt8(ascii: ";"), "semicolons"), (0x09, "tabs"), (UInt8(ascii: "|"), "bars"),
  ]

  let stream: TextStream
  let layout: RecordLayout
  let warnings: Findings

  /// - Returns: the format's name.
  func read(_ each: (Record) throws -> Void) throws -> String {
    guard let found = try findHeader() else { return "an empty file" }
    var table = found.table
    let separator = Self.separators[found.separator].byte
    let parser = CSVParser(separator: separator)
    var firstWidth: Int?
    while let line = try stream.nextLine(maxBytes: Limits.rowBytes) {
      guard let row = try parser.take(line), var record = table.record(row) else { continue }
      if record.problem == nil {
        firstWidth = firstWidth ?? row.cells.count
        if separator == 0x09, row.cells.contains(where: Self.spansRows) {
          warnings.add("A quoted cell has line breaks and tabs. Is it a stray quote that joins rows?", line: row.line)
        }
        // Some programs end every row but the header with a separator.
        let width = table.header.cells.count
        if row.usedWidth > width || row.cells.count > max(width, firstWidth ?? 0) {
          record = Record(
            line: row.line, problem: "The row has more cells than the header. Quote cells that contain the separator.")
        } else if row.cells.count > width {
          warnings.add("The row has more cells than the header. The extra ones are empty.", line: row.line)
        } else if row.cells.count < table.width {
          warnings.add("The row has fewer cells than the header. The last columns are read as empty.", line: row.line)
        }
      }
      try each(record)
    }
    try parser.finish()
    return "a table separated by \(Self.separators[found.separator].name), with its header on line \(table.header.line)"
  }

  private static func spansRows(_ cell: RecordCell) -> Bool {
    cell.text.map { $0.utf8.contains(0x0A) && $0.utf8.contains(0x09) } ?? false
  }

  /// Parses the first lines under every separator at once. Nil if the file is blank.
  private func findHeader() throws(RecordFailure) -> (table: Table, separator: Int)? {
    var parsers: [CSVParser?] = Self.separators.map { CSVParser(separator: $0.byte) }
    var widest: Row?
    var isBlank = true
    while stream.line <= Limits.headRows, let line = try stream.nextLine(maxBytes: Limits.rowBytes) {
      guard let bytes = line.bytes else {
        throw RecordFailure("The line is longer than the limit of \(Limits.text(Limits.rowBytes)).", line: line.number)
      }
      if bytes.contains(where: { $0 > 0x20 }) { isBlank = false }
      for index in parsers.indices {
        var row: Row?
        do { row = try parsers[index]?.take(line) } catch { parsers[index] = nil }
        guard let row else { continue }
        if let table = try Table(header: row, layout) { return (table, index) }
        if row.usedWidth > (widest?.usedWidth ?? 0) { widest = row }
      }
    }
    if isBlank, try stream.peek() == nil { return nil }
    throw Table.missingHeader(widest: widest, layout)
  }
}
