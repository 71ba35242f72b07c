// A catalogue as CSV, one title a row. `CatalogReader` reads it back unchanged.

import Base
import Records

public enum CatalogCSV {
  private static let fields = Field.allCases.filter { $0.member == $0.rawValue && $0 != .adult }

  public static var header: String { CSVWriter.header(fields.map(\.member)) }

  /// - Parameter title: as `GET /api/v1/catalog` returns it.
  public static func row(_ title: JSON) -> String {
    CSVWriter.row(
      fields.map { field in
        guard let value = title[field.member], value != .array([]), value != .object([]) else { return .null }
        guard field.isList, let items = value.array else { return value }
        return .string(TypedList.text(items))
      })
  }
}
