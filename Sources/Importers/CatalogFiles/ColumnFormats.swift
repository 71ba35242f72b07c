// Settles what 1.000 and 03/04/2027 mean from the other values of their column. The file is read for that when the
// first such value is met, so a file without any is read only once.

import Base
import Records
import Text

/// What a column's unambiguous values show.
struct ColumnFormat {
  private var decimalMarks: Set<Character> = []
  /// The marks of values that would be out of range as thousands.
  private var likelyMarks: Set<Character> = []
  private var dateOrders: Set<TypedDate.Order> = []

  /// Nil if no value shows it, or if the values disagree.
  var decimalMark: Character? {
    let marks = decimalMarks.isEmpty ? likelyMarks : decimalMarks
    return marks.count == 1 ? marks.first : nil
  }
  var dateOrder: TypedDate.Order? { dateOrders.count == 1 ? dateOrders.first : nil }

  fileprivate mutating func note(_ text: String, in field: Field) {
    if field == .liveFrom {
      let orders = TypedDate.Order.allCases.filter { TypedDate(text, order: $0)?.hasShortYear == false }
      if orders.count == 1 { dateOrders.insert(orders[0]) }
    } else if let mark = TypedNumber.decimalMark(shownBy: text) {
      decimalMarks.insert(mark)
    } else if field == .popularity, TypedNumber.isAmbiguous(text), TypedNumber.value(text) != CellReader.maxPopularity {
      likelyMarks.formUnion(text.withoutFullWidthForms.filter(".,".contains))
    }
  }
}

final class ColumnFormats {
  typealias Scan = ((Record) throws -> Void) throws -> Void

  private static let fields: Set<Field> = [.popularity, .milliseconds, .seconds, .minutes, .liveFrom]

  private let mapping: ColumnMapping
  private let scan: Scan
  private lazy var formats = survey()

  init(_ mapping: ColumnMapping, scan: @escaping Scan) {
    self.mapping = mapping
    self.scan = scan
  }

  subscript(field: Field) -> ColumnFormat { formats[field] ?? ColumnFormat() }

  private func survey() -> [Field: ColumnFormat] {
    let columns = Columns(mapping, warnings: Findings())
    var formats: [Field: ColumnFormat] = [:]
    // The import itself reports a damaged file, when it gets there.
    try? scan { record in
      let targets = columns.plan(for: record.names).targets
      for case (.value(.string(let text)), let target?) in zip(record.cells, targets)
      where Self.fields.contains(target.field) {
        formats[target.field, default: ColumnFormat()].note(text.withoutPadding, in: target.field)
      }
    }
    return formats
  }
}
