// Rows that spreadsheets have among their titles: units below the header, and totals.

import Records

enum SummaryRow {
  /// With the unit of the duration's column, if it names one.
  case units(durationMilliseconds: Double?)
  case totals

  private static let totalsLabels: Set = [
    "total", "totals", "subtotal", "grandtotal", "sum", "count", "average", "summe", "gesamt", "totale", "totaal", "合計",
  ]
  private static let maxUnitCharacters = 16

  /// Nil for a row that may be meant as a title.
  init?(_ record: Record, targets: [Target?], isFirst: Bool) {
    func text(of field: Field) -> String? {
      zip(record.cells, targets).first { $1?.field == field }?.0.shown
    }
    let id = text(of: .id)
    let title = text(of: .title)
    // The title column of a totals row may hold a count.
    let hasName = title.map { TypedNumber.value($0) == nil && !Self.isLabel($0) && !CellReader.isMissing($0) } ?? false
    if Self.isLabel(id), !hasName {
      self = .totals
    } else if id != nil {
      return nil
    } else if Self.isLabel(title ?? record.cells.lazy.compactMap(\.shown).first) {
      self = .totals
    } else if isFirst, title == nil, record.cells.allSatisfy(Self.mayBeUnit) {
      let unit = [Field.milliseconds, .seconds, .minutes].lazy.compactMap(text).first
      self = .units(durationMilliseconds: unit.flatMap { TypedNumber.milliseconds("1 " + Field.key($0)) })
    } else {
      return nil
    }
  }

  static func isLabel(_ text: String?) -> Bool {
    text.map { $0.utf8.count <= 32 && totalsLabels.contains(Field.key($0)) } ?? false
  }

  private static func mayBeUnit(_ cell: RecordCell) -> Bool {
    guard let text = cell.shown else { return true }
    return text.count <= maxUnitCharacters && TypedNumber.value(text) == nil
  }
}
