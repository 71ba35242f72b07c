// Customers' reasons for cancelling, counted by month, as JSON and as CSV.

import Base
import Ledger
import Records
import Web

struct ReasonReport: APIObject {
  struct Row: APIObject {
    static var blank: Self { Self() }
    var month = ""
    var reason = CancellationReason.Kind.other
    var answers = 0
    var comment: String?

    mutating func list(_ field: inout APIFields) {
      field("month", &month, "Such as 2027-01.")
      field("reason", &reason)
      field("answers", &answers)
      field("comment", &comment, "The customer's own words.")
    }
  }

  static var blank: Self { Self() }
  var asOfMilliseconds: Int64?
  var rows: [Row] = []

  mutating func list(_ field: inout APIFields) {
    field("as_of_ms", &asOfMilliseconds, "Absent until the report is ready.")
    field("rows", &rows, "One for each month and reason, and one more for each answer whose comment is shown.")
  }

  var csvLines: [String] {
    let names = Row.fields.map(\.name)
    return [CSVWriter.header(names)] + rows.map(\.json).map { row in CSVWriter.row(names.map { row[$0] ?? .null }) }
  }
}

struct ReasonCounts {
  /// For each month and reason. Further answers are only counted.
  private static let maxComments = 100

  private struct Answers {
    var withoutComment = 0
    var comments: [String] = []
  }

  /// By `Day.monthNumber`.
  private var months: [Int64: [CancellationReason.Kind: Answers]] = [:]

  mutating func add(_ answer: CancellationReason, in month: Int64) {
    var answers = months[month]?[answer.kind] ?? Answers()
    if let comment = answer.comment, answers.comments.count < Self.maxComments {
      answers.comments.append(comment)
    } else {
      answers.withoutComment += 1
    }
    months[month, default: [:]][answer.kind] = answers
  }

  func rows(in wanted: ClosedRange<Int64>) -> [ReasonReport.Row] {
    var rows: [ReasonReport.Row] = []
    for number in wanted {
      let month = Day(monthNumber: number).monthText
      for kind in CancellationReason.Kind.allCases {
        guard let answers = months[number]?[kind] else { continue }
        rows.append(ReasonReport.Row(month: month, reason: kind, answers: answers.withoutComment))
        rows += answers.comments.sorted().map { ReasonReport.Row(month: month, reason: kind, answers: 1, comment: $0) }
      }
    }
    return rows.filter { $0.answers > 0 }
  }
}
