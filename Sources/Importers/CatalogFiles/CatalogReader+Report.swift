// How a file was understood, as JSON. The command line and the desk show the same report.

import Records
import Web

public struct CatalogFileReport: APIObject, Sendable {
  struct RefusedLine: APIObject, Sendable {
    static var blank: Self { Self() }
    var line = 0
    var why = ""

    mutating func list(_ field: inout APIFields) {
      field("line", &line)
      field("why", &why)
    }
  }

  struct Finding: APIObject, Sendable {
    static var blank: Self { Self() }
    var message = ""
    var count = 0
    var lines: [Int] = []
    var example: String?

    mutating func list(_ field: inout APIFields) {
      field("message", &message)
      field("count", &count)
      field("lines", &lines)
      field("example", &example, presence: .nullable)
    }
  }

  public static var blank: Self { Self() }
  var refused = 0
  var problems: [RefusedLine] = []
  var errors: [Finding] = []
  var warnings: [Finding] = []
  var format = ""
  var columns: [ColumnUse] = []

  public mutating func list(_ field: inout APIFields) {
    field("refused", &refused)
    field("problems", &problems)
    field("errors", &errors)
    field("warnings", &warnings)
    field("format", &format)
    field("columns", &columns)
  }
}

extension ColumnUse: APIObject {
  public static let blank = Self(name: "")

  public mutating func list(_ field: inout APIFields) {
    field("name", &name)
    field("field", &self.field, "Null if the column is ignored.", presence: .nullable)
    field("example", &example, presence: .nullable)
  }
}

extension CatalogReader {
  public var refusedCount: Int { refusals.groups.reduce(0) { $0 + $1.count } }

  /// - Parameter format: what `read` has returned.
  public func report(format: String) -> CatalogFileReport {
    func listed(_ findings: Findings) -> [CatalogFileReport.Finding] {
      findings.groups.map { .init(message: $0.message, count: $0.count, lines: $0.lines, example: $0.example) }
    }
    return CatalogFileReport(
      refused: refusedCount, problems: problems.map { .init(line: $0.line, why: $0.why) }, errors: listed(refusals),
      warnings: listed(warnings), format: format, columns: columnUses)
  }
}
