// A viewing report for spreadsheets. All figures are whole numbers, so no locale can misread them.

import Base
import Records
import Web

public struct ViewingCSV {
  private static let figureNames = ViewingFigures.fields.map(\.name)

  private let report: ViewingReport
  private let labels: [String]

  public init(_ report: ViewingReport, by grouping: ViewingGrouping) {
    self.report = report
    labels = grouping.labels
  }

  public var header: String { CSVWriter.header(["month"] + labels + ["minutes"] + Self.figureNames + ["status"]) }

  public func line(_ row: ViewingReport.Row) -> String {
    let json = row.json
    var cells: [JSON] = [.string(report.month)]
    cells += labels.map { json[$0] ?? .null }
    cells.append(.integer((row.figures.playedMilliseconds + 30_000) / 60_000))
    cells += Self.figureNames.map { json[$0] ?? .null }
    cells.append(report.isFinal ? "final" : "provisional")
    return CSVWriter.row(cells)
  }
}
