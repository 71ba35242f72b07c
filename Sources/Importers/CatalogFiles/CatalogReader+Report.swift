// How a file was understood, as JSON. The command line and the desk show the same report.

import Base
import Records
import Web

extension CatalogReader {
  public var refusedCount: Int { refusals.groups.reduce(0) { $0 + $1.count } }

  /// - Parameter format: what `read` has returned.
  public func report(format: String) -> [JSON.Member] {
    let columns = columnUses.map {
      JSON.object(["name": .string($0.name), "field": $0.field.apiJSON, "example": $0.example.apiJSON])
    }
    let report = JSON.object([
      "refused": refusedCount.apiJSON,
      "problems": .array(problems.map { .object(["line": $0.line.apiJSON, "why": .string($0.why)]) }),
      "errors": Self.json(refusals), "warnings": Self.json(warnings), "format": .string(format),
      "columns": .array(columns),
    ])
    return report.members ?? []
  }

  private static func json(_ findings: Findings) -> JSON {
    .array(
      findings.groups.map {
        .object([
          "message": .string($0.message), "count": $0.count.apiJSON, "lines": $0.lines.apiJSON,
          "example": $0.example.apiJSON,
        ])
      })
  }
}
