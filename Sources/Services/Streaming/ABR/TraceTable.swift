// Reads the numbers of a network trace, as loggers and spreadsheets write them.

/// Why a file is not a trace or a list of segment sizes.
public struct TraceFailure: Error, Equatable, CustomStringConvertible {
  public let description: String

  init(line: Int?, _ message: String) { description = line.map { "line \($0): \(message)" } ?? message }
}

/// A line that is not blank.
struct TableLine {
  private static let separators: [Character] = [";", "\t", "|", " ", ","]
  private static let errorValues = ["#DIV/0!", "#N/A", "#NAME?", "#NULL!", "#NUM!", "#REF!", "#VALUE!"]

  let number: Int
  /// Without `#`, and without a comment at its end.
  let text: Substring
  let isComment: Bool

  static func all(in text: String) -> [TableLine] {
    text.split(omittingEmptySubsequences: false, whereSeparator: \.isNewline).enumerated().compactMap { index, line in
      // A spreadsheet's error value is not a comment.
      let hasError = line.utf8.contains(UInt8(ascii: "#")) && errorValues.contains { line.contains($0) }
      let isComment = !hasError && line.first { !$0.isWhitespace } == "#"
      let content = isComment ? line.drop { $0 == "#" || $0.isWhitespace } : line.prefix { $0 != "#" || hasError }
      let isBlank = content.allSatisfy { $0.isWhitespace || $0 == "\"" || separators.contains($0) }
      return isBlank || line.hasPrefix("```") ? nil : TableLine(number: index + 1, text: content, isComment: isComment)
    }
  }

  /// The separator that splits the line into the most numbers.
  var separator: Character {
    func count(_ separator: Character) -> Int { cells(separator).count { TraceNumber($0) != nil } }
    // In `0, 1.5` the space is only padding, and in `0,5 1,5` the commas are decimal marks.
    if text.contains(", ") || text.contains(" ,"), !text.contains(where: { ";\t|".contains($0) }) { return "," }
    return Self.separators.first { count($0) >= 2 } ?? Self.separators.first { cells($0).count >= 2 } ?? " "
  }

  /// Whether it is a row of data. A title such as `Trip 3 of 12` is not.
  var hasNumbers: Bool {
    let cells = cells(separator)
    let count = cells.count { TraceNumber($0) != nil }
    return !isComment && count >= 2 && (separator != " " || count == cells.count)
  }

  /// Whether a line above the first row is a row too, and not a header or a title.
  func isDamagedRow(like row: TableLine) -> Bool {
    let cells = cells(row.separator)
    let hasNumber = cells.contains { TraceNumber($0) != nil }
    let isMostlyDigits = text.contains(where: \.isNumber) && text.count(where: \.isLetter) < 4
    return isMostlyDigits || (hasNumber && cells.count == row.cells(row.separator).count)
  }

  /// Without quotes and padding, and without empty cells at the end. A space stands for any run of white space.
  func cells(_ separator: Character) -> [Substring] {
    var isQuoted = false
    let isSpaced = separator == " "
    let parts = text.split(omittingEmptySubsequences: isSpaced) { character in
      if character == "\"" { isQuoted.toggle() }
      return !isQuoted && (isSpaced ? character.isWhitespace : character == separator)
    }
    var cells = parts.map { part in
      var cell = part.drop { $0.isWhitespace || $0 == "\"" }
      while let last = cell.last, last.isWhitespace || last == "\"" { cell.removeLast() }
      return cell
    }
    while cells.last?.isEmpty == true { cells.removeLast() }
    return isSpaced ? Self.joiningUnits(cells) : cells
  }

  /// In `0 s 850 kbps`, each unit belongs to the number before it.
  private static func joiningUnits(_ cells: [Substring]) -> [Substring] {
    guard cells.contains(where: { $0.first?.isLetter == true }) else { return cells }
    var joined: [Substring] = []
    for cell in cells {
      if cell.first?.isLetter == true, !joined.isEmpty { joined[joined.count - 1] += cell } else { joined.append(cell) }
    }
    return joined.allSatisfy { TraceNumber($0) != nil } ? joined : cells
  }
}

/// Two columns, time and rate, or more under a header that names these two. Titles may precede them.
struct TraceTable {
  struct Sample {
    let line: Int
    let seconds: Double
    /// Mbit/s.
    let megabits: Double
  }

  private static let maxHeadLines = 100
  /// Without a unit, larger rates are more likely kbit/s.
  private static let maxVagueMegabits = 500.0
  /// Larger times are milliseconds since 1970, or a smaller unit.
  private static let maxEpochSeconds = 1e11

  private let rows: [(line: Int, cells: [Substring])]
  private let columns: TraceColumns

  init(_ text: String) throws(TraceFailure) {
    let lines = TableLine.all(in: text)
    guard let first = lines.prefix(Self.maxHeadLines).firstIndex(where: \.hasNumbers) else {
      let line = lines.prefix(Self.maxHeadLines).last { !$0.isComment }
      let found = line.map { ", as plain numbers; not \"\($0.text.prefix(40))\"" } ?? ""
      throw TraceFailure(line: line?.number, "expected lines with a time in seconds and a rate in Mbit/s\(found)")
    }
    let separator = lines[first].separator
    let head = lines[..<first]
    if let last = head.last(where: { !$0.isComment }), last.isDamagedRow(like: lines[first]) {
      throw TraceFailure(line: last.number, "expected a time and a rate, not \"\(last.text.prefix(40))\"")
    }
    rows = lines[first...].filter { !$0.isComment }.map { ($0.number, $0.cells(separator)) }
    columns = try TraceColumns(head: head, separator: separator, firstRow: rows[0].cells, line: rows[0].line)
  }

  func samples() throws(TraceFailure) -> [Sample] {
    let times = try values(columns.time)
    let rates = try values(columns.rate)
    let hasUnit = columns.hasRateUnit || rows.contains { TraceNumber($0.cells[columns.rate.index])?.unit != nil }
    guard hasUnit || rates.count(where: { $0 > Self.maxVagueMegabits }) * 2 <= rates.count else {
      throw TraceFailure(line: nil, "the rates are high for Mbit/s; add a header with their unit, such as s,kbps")
    }
    let perSecond = [1, 1e3, 1e6].first { times[0] / $0 < Self.maxEpochSeconds } ?? 1e9
    return rows.indices.map { Sample(line: rows[$0].line, seconds: times[$0] / perSecond, megabits: rates[$0]) }
  }

  private func values(_ column: TraceColumns.Column) throws(TraceFailure) -> [Double] {
    var numbers: [TraceNumber] = []
    for (line, cells) in rows {
      guard cells.count <= columns.count else {
        throw TraceFailure(line: line, "expected \(columns.count) columns, not \(cells.count)")
      }
      let cell = column.index < cells.count ? cells[column.index] : ""
      guard let number = TraceNumber(cell), column.scale(of: number) != nil else {
        throw TraceFailure(line: line, "the \(column.name) must be a number, not \"\(cell.prefix(40))\"")
      }
      numbers.append(number)
    }
    if numbers.contains(where: { $0.unit != nil && column.scale(of: $0) != column.scale }),
      let bare = numbers.firstIndex(where: { $0.unit == nil && $0.value(groupedBy: nil) != 0 })
    {
      throw TraceFailure(line: rows[bare].line, "the \(column.name) needs a unit, because other rows have one")
    }
    let mark = numbers.lazy.compactMap(\.groupMark).first
    if mark == nil { try refuseAmbiguous(numbers, in: column) }
    var values: [Double] = []
    var days = 0.0
    for (number, row) in zip(numbers, rows) {
      guard let value = number.value(groupedBy: mark), let scale = column.scale(of: number) else {
        throw TraceFailure(line: row.line, "\(number.digits) has another decimal mark than the rest of its column")
      }
      // The trace has passed midnight.
      if number.isTimeOfDay, let last = values.last, last - (value + days * 86_400) > 43_200 { days += 1 }
      values.append(value * scale + days * 86_400)
    }
    return values
  }

  private func refuseAmbiguous(_ numbers: [TraceNumber], in column: TraceColumns.Column) throws(TraceFailure) {
    let marked = numbers.indices.filter { numbers[$0].digits.contains { $0 == "," || $0 == "." } }
    let commas = marked.filter { numbers[$0].digits.contains(",") }
    // Small units make thousands likely, and so do decimal points in other rows.
    let isAllGrouped = marked.allSatisfy { numbers[$0].mayBeGrouped && (column.scale(of: numbers[$0]) ?? 1) < 0.01 }
    var doubtful = commas.count < marked.count ? commas : []
    if isAllGrouped { doubtful = marked }
    guard let index = doubtful.first(where: { numbers[$0].mayBeGrouped }) else { return }
    throw TraceFailure(
      line: rows[index].line, "\(numbers[index].digits) is ambiguous; write numbers without thousands separators")
  }
}
