// The SQL that makes an export a DuckDB view. Left to guess, DuckDB would read the text "007" as a number and empty
// text as null, and would keep what protects a CSV file's text from spreadsheets.

import Data

struct DuckDBScript {
  /// DuckDB's own default for JSON.
  private static let minLineLimitBytes = 16 << 20
  /// Undoes `SpreadsheetText.protected`: first its apostrophe, then its escapes.
  private static let textMacros = #"""
    CREATE OR REPLACE MACRO marquee_unquoted(cell) AS CASE
      WHEN regexp_matches(cell, '^''+( *[-=+@\t\r\n＝＋－＠]|(\\N|NULL|#N/A|#NAME\?|#(DIV/0|NULL|NUM|REF|VALUE|SPILL|'
        || 'CALC|ERROR)!)$)') THEN cell[2:] ELSE cell END;
    CREATE OR REPLACE MACRO marquee_text(cell) AS CASE
      WHEN contains(cell, '_x') THEN array_to_string(list_transform(
        regexp_extract_all(marquee_unquoted(cell),
          '_x(00(0[0-8B-F]|[189][0-9A-F]|[57]F)|061C|200[EF]|202[89A-E]|206[6-9])_|[^_]+|_'),
        lambda piece: CASE WHEN piece LIKE '\_x%' ESCAPE '\' THEN chr(('0x' || piece[3:6])::INTEGER) ELSE piece END
      ), '')
      ELSE marquee_unquoted(cell) END;

    """#

  let viewName: String
  let columns: [Column]
  let format: ExportFormat
  /// Relative to the export's folder.
  let paths: [String]
  let longestLineBytes: Int

  var text: String {
    let selected = columns.map { "\(value(of: $0)) AS \(Self.identifier($0.name))" }
    let types = columns.map { "\(Self.literal($0.name)): \(Self.literal(storedType(of: $0)))" }
    return """
      -- Run this in the export's folder: duckdb -init duckdb.sql
      \(format == .csv ? Self.textMacros : "")CREATE OR REPLACE VIEW \(Self.identifier(viewName)) AS SELECT
        \(selected.joined(separator: ",\n  "))
      FROM \(format == .csv ? "read_csv" : "read_json")([
        \(paths.map(Self.literal).joined(separator: ",\n  "))
      ], columns = {
        \(types.joined(separator: ",\n  "))
      }, \(readerOptions));

      """
  }

  private var readerOptions: String {
    let limit = max(Self.minLineLimitBytes, longestLineBytes + 1024)
    guard format == .csv else { return "format = 'newline_delimited', maximum_object_size = \(limit)" }
    return "auto_detect = false, header = true, delim = ',', quote = '\"', escape = '\"', new_line = '\\n',\n"
      + "  allow_quoted_nulls = false, max_line_size = \(limit)"
  }

  private func storedType(of column: Column) -> String { format == .csv ? "VARCHAR" : Self.type(column.type) }

  private func value(of column: Column) -> String {
    let name = Self.identifier(column.name)
    if column.type == .blob { return "unhex(\(name)[3:])" }
    guard format == .csv else { return name }
    let json = column.type.innerTypes.isEmpty ? "" : "::JSON"
    return "marquee_text(\(name))\(json)::\(Self.type(column.type))"
  }

  /// A type for which DuckDB has no exact match stays text.
  private static func type(_ cql: CQLType) -> String {
    switch cql {
    case .bigint, .counter: "BIGINT"
    case .int: "INTEGER"
    case .smallint: "SMALLINT"
    case .tinyint: "TINYINT"
    case .boolean: "BOOLEAN"
    case .float: "FLOAT"
    case .double: "DOUBLE"
    case .date: "DATE"
    case .time: "TIME_NS"
    case .timestamp: "TIMESTAMP"
    case .timeuuid, .uuid: "UUID"
    case .ascii, .blob, .decimal, .duration, .inet, .text, .varint: "VARCHAR"
    case .list(let element), .set(let element), .vector(let element, _): "\(type(element))[]"
    case .map(let key, let value): "MAP(\(key.innerTypes.isEmpty ? type(key) : "VARCHAR"), \(type(value)))"
    case .tuple: "JSON"
    case .user(let user): "STRUCT(\(user.fields.map(field).joined(separator: ", ")))"
    case .frozen(let inner): type(inner)
    }
  }

  private static func field(_ field: UserType.Field) -> String { "\(identifier(field.name)) \(type(field.type))" }
  private static func identifier(_ name: String) -> String { quoted(name, with: "\"") }
  private static func literal(_ text: String) -> String { quoted(text, with: "'") }

  /// By scalars, because a quote that a combining mark follows is another `Character`.
  private static func quoted(_ text: String, with quote: Unicode.Scalar) -> String {
    let doubled = text.unicodeScalars.flatMap { $0 == quote ? [quote, quote] : [$0] }
    return String(String.UnicodeScalarView([quote] + doubled + [quote]))
  }
}
