// The operator's translations of a file's values, such as a price's ID to a plan.

import Records

struct CustomerValues {
  private var replacements: [CustomerField: [String: String]] = [:]

  /// - Parameter mapping: as in `plan:price_1Q=monthly,country:Ireland=IE`.
  init(_ mapping: String) throws(RecordFailure) {
    // A value may contain commas, but its replacement does not.
    var rest = mapping[...]
    while !rest.isEmpty {
      guard let match = rest.prefixMatch(of: /([^:=]+):([^=]+)=([^,]*),?/),
        let field = CustomerField(rawValue: match.1.withoutPadding.lowercased())
      else { throw RecordFailure("--values takes items such as plan:price_1Q=monthly,country:Ireland=IE.") }
      replacements[field, default: [:]][match.2.withoutPadding.lowercased()] = match.3.withoutPadding
      rest = rest[match.range.upperBound...]
    }
  }

  /// An empty replacement clears the cell.
  func apply(to row: inout CustomerRow) {
    for (field, values) in replacements {
      guard let text = row.texts[field], let value = values[text.lowercased()] else { continue }
      row.texts[field] = value.isEmpty ? nil : value
    }
  }
}
