// The records of a workbook: one sheet is read, and any other that also has a header is named in a warning.

struct WorkbookRecords {
  let workbook: Workbook
  let layout: RecordLayout
  let warnings: Findings

  /// - Returns: the format's name.
  func read(sheet name: String?, _ each: (Record) throws -> Void) throws -> String {
    var candidates = workbook.sheets.filter { !$0.isHidden } + workbook.sheets.filter(\.isHidden)
    if let name {
      candidates = candidates.filter { $0.name.lowercased() == name.lowercased() }
      guard !candidates.isEmpty else {
        let names = workbook.sheets.prefix(20).map { "\"\($0.name.shortened)\"" }.joined(separator: ", ")
        throw RecordFailure("The workbook has no sheet \"\(name.shortened)\". Its sheets are \(names).")
      }
    }
    var widest: Row?
    var chosen: (sheet: Workbook.Sheet, table: Table)?
    for sheet in candidates {
      guard let table = try findHeader(in: sheet, widest: &widest) else { continue }
      if chosen == nil {
        chosen = (sheet, table)
      } else {
        warnings.add("The sheet \"\(sheet.name.shortened)\" has a table too, and is not read. Choose it with --sheet.")
      }
    }
    guard let chosen else { throw Table.missingHeader(widest: widest, layout) }
    try read(chosen.sheet, chosen.table, each)
    return
      "the sheet \"\(chosen.sheet.name.shortened)\" of a workbook, with its header in row \(chosen.table.header.line)"
  }

  private func findHeader(in sheet: Workbook.Sheet, widest: inout Row?) throws -> Table? {
    var parser = SheetParser(workbook)
    var table: Table?
    var count = 0
    try XMLStream.read(sheet.part, of: workbook.archive) { event in
      guard let row = try parser.take(event) else { return true }
      table = try Table(header: row, layout)
      if row.usedWidth > (widest?.usedWidth ?? 0) { widest = row }
      count += 1
      return table == nil && count < Limits.headRows
    }
    return table
  }

  private func read(_ sheet: Workbook.Sheet, _ table: Table, _ each: (Record) throws -> Void) throws {
    var parser = SheetParser(workbook)
    var table = table
    try XMLStream.read(sheet.part, of: workbook.archive) { event in
      if case .start("mergeCell", let attributes) = event, let range = attributes["ref"] {
        let rows = range.split(separator: ":").compactMap { Int($0.drop(while: \.isLetter)) }
        if let top = rows.first, top > table.header.line, rows.last != top {
          warnings.add("Merged cells count only in their first row. Unmerge and fill them.", line: top, example: range)
        }
      }
      guard let row = try parser.take(event), row.line > table.header.line, let record = table.record(row) else {
        return true
      }
      if parser.isRowHidden { warnings.add("The row is hidden or filtered out, but is read.", line: row.line) }
      try each(record)
      return true
    }
  }
}
