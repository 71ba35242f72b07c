// The times and rates of a network trace: two columns, or more under a header that names these two.

import Records

/// Why a file is not a trace or a list of segment sizes.
public struct TraceFailure: Error, Equatable, CustomStringConvertible {
  public let description: String

  init(line: Int?, _ message: String) { description = line.map { "line \($0): \(message)" } ?? message }
}

struct TraceSample {
  let line: Int
  let seconds: Double
  /// Mbit/s.
  let megabits: Double

  /// Without a unit, larger rates are more likely kbit/s.
  private static let maxVagueMegabits = 500.0
  /// Larger times are milliseconds since 1970, or a smaller unit.
  private static let maxEpochSeconds = 1e11

  static func all(in text: String) throws(TraceFailure) -> [TraceSample] {
    let table = PlainTable(text, isSuffix: TraceQuantity.isUnit) { Cell($0) != nil }
    let above = table.head.last { !$0.isComment }
    guard let first = table.rows.first, above?.isDamagedRow(like: first) != true else {
      let found = above.map { ", not \"\($0.text.shortened)\"" } ?? ""
      throw TraceFailure(line: above?.number, "expected a time in seconds and a rate in Mbit/s\(found)")
    }
    let (time, rate) = try columns(of: table, first)
    let times = try time.values(in: table.rows)
    let rates = try rate.values(in: table.rows)
    let hasUnit = rate.scale != nil || table.rows.contains { Cell($0.cells[rate.index])?.unit != nil }
    guard hasUnit || rates.count(where: { $0 > maxVagueMegabits }) * 2 <= rates.count else {
      throw TraceFailure(line: nil, "the rates are high for Mbit/s; add a header with their unit, such as s,kbps")
    }
    let perSecond = [1, 1e3, 1e6].first { times[0] / $0 < maxEpochSeconds } ?? 1e9
    return times.indices.map { Self(line: table.rows[$0].number, seconds: times[$0] / perSecond, megabits: rates[$0]) }
  }

  private static func columns(of table: PlainTable, _ first: PlainTable.Line) throws(TraceFailure) -> (Column, Column) {
    var words = table.columnNames.map(TraceQuantity.words)
    // Names of several words do not line up with columns that are separated by spaces.
    let isAligned = !words.isEmpty && (!table.isSpaced || words.count == first.cells.count)
    let rates = words.indices.filter { TraceQuantity.rate.isNamed(by: words[$0]) }
    let times = words.indices.filter { !rates.contains($0) && TraceQuantity.time.isNamed(by: words[$0]) }
    var indexes = first.cells.indices.filter { !first.cells[$0].isEmpty }
    if isAligned, times.count == 1, rates.count == 1 {
      indexes = times + rates
    } else if indexes.count != 2 {
      let remedy = "keep only time and rate, or add a header that names these two"
      throw TraceFailure(line: first.number, "found \(indexes.count) columns; \(remedy)")
    } else if isAligned, words[indexes[0]].contains(where: { TraceQuantity.rate.scale(of: $0) != nil }) {
      indexes.reverse()
    }
    if !isAligned { words = first.cells.map { _ in times.isEmpty || rates.isEmpty ? [] : Array(words.joined()) } }
    if let row = table.rows.first(where: { $0.cells.count > words.count }) {
      throw TraceFailure(line: row.number, "expected \(words.count) columns, not \(row.cells.count)")
    }
    func column(_ quantity: TraceQuantity, at index: Int) -> Column {
      Column(quantity: quantity, index: index, scale: words[index].compactMap(quantity.scale).first)
    }
    return (column(.time, at: indexes[0]), column(.rate, at: indexes[1]))
  }
}

/// A number with an optional unit, or a time of day.
private struct Cell {
  let number: String
  let unit: String?
  let value: Double
  var isTimeOfDay: Bool { number.contains(":") }

  init?(_ text: String) {
    guard let end = text.lastIndex(where: \.isNumber) else { return nil }
    if text.contains(":") {
      let time = text.split { $0 == "T" || $0 == " " }.last?.prefix { !"Z+-".contains($0) } ?? ""
      guard text.first?.isNumber == true, time.contains(":"), time.last?.isNumber == true,
        let milliseconds = TypedNumber.milliseconds(String(time).replacing(",", with: "."))
      else { return nil }
      number = String(time)
      unit = nil
      value = milliseconds / 1000
      return
    }
    let suffix = text[end...].dropFirst().drop { $0.isWhitespace || $0 == "." }
    number = String(text[...end])
    unit = suffix.isEmpty ? nil : String(suffix)
    guard let value = TypedNumber.value(number), unit.map(TraceQuantity.isUnit) != false else { return nil }
    self.value = value
  }
}

private struct Column {
  let quantity: TraceQuantity
  let index: Int
  /// That of the header's unit. A cell's own unit counts before it.
  let scale: Double?

  func values(in rows: [PlainTable.Line]) throws(TraceFailure) -> [Double] {
    let usual = scale ?? 1
    let cells = try rows.map { row throws(TraceFailure) -> (cell: Cell, scale: Double) in
      let text = index < row.cells.count ? row.cells[index] : ""
      if let cell = Cell(text), let scale = (cell.isTimeOfDay ? "s" : cell.unit).map(quantity.scale) ?? usual {
        return (cell, scale)
      }
      throw TraceFailure(line: row.number, "the \(quantity) must be a number, not \"\(text.shortened)\"")
    }
    let hasOtherUnit = cells.contains { $0.cell.unit != nil && $0.scale != usual }
    let marks = Set(cells.compactMap { TypedNumber.decimalMark(shownBy: $0.cell.number) })
    let hasPoints = cells.contains { $0.cell.number.contains(".") }
    // Only a number such as 1,250.5 shows that the column has thousands separators.
    let grouped = cells.first { $0.cell.number.count(where: ".,".contains) > 1 }
    let mark = grouped.flatMap { TypedNumber.decimalMark(shownBy: $0.cell.number) }
    var values: [Double] = []
    var days = 0.0
    for (row, (cell, scale)) in zip(rows, cells) {
      func refusal(_ text: String) -> TraceFailure { TraceFailure(line: row.number, text) }
      var value = cell.value
      if hasOtherUnit, cell.unit == nil, value != 0 {
        throw refusal("the \(quantity) needs a unit, because other rows have one")
      }
      if TypedNumber.isAmbiguous(cell.number) {
        let own: Character = cell.number.contains(",") ? "," : "."
        // Small units make thousands likely, and so do decimal points in other rows.
        if mark == nil, (marks.isEmpty && scale < 0.01) || (own == "," && hasPoints) {
          throw refusal("\(cell.number) is ambiguous; write numbers without thousands separators")
        }
        value = TypedNumber.value(cell.number, decimalMark: mark ?? own) ?? value
      } else if let mark, (TypedNumber.decimalMark(shownBy: cell.number) ?? mark) != mark {
        throw refusal("\(cell.number) has another decimal mark than the rest of its column")
      }
      // The trace has passed midnight.
      if cell.isTimeOfDay, let last = values.last, last - (value + days * 86_400) > 43_200 { days += 1 }
      values.append(value * scale + days * 86_400)
    }
    return values
  }
}

extension PlainTable.Line {
  /// Whether a line above the first row is a row too, and not a header or a title.
  fileprivate func isDamagedRow(like row: Self) -> Bool {
    let isMostlyDigits = text.contains(where: \.isNumber) && text.count(where: \.isLetter) < 4
    return isMostlyDigits || (cells.count == row.cells.count && cells.contains { Cell($0) != nil })
  }
}
