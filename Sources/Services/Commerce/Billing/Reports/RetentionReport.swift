// Subscribers by the month in which they first paid, as JSON and as CSV.

import Base
import Ledger
import Records
import Web

struct RetentionReport: APIObject {
  struct Cohort: APIObject {
    static var blank: Self { Self() }
    var month = ""
    var joined: Int64 = 0
    var subscribers: [Int64] = []

    mutating func list(_ field: inout APIFields) {
      field("month", &month, "Such as 2027-01.")
      field("joined", &joined, "Accounts that paid for the first time, or were imported as paying.")
      field(
        "subscribers", &subscribers, "How many of them were paying at the end of that month, and of each later one.")
    }
  }

  static var blank: Self { Self() }
  var asOfMilliseconds: Int64?
  var cohorts: [Cohort] = []

  mutating func list(_ field: inout APIFields) {
    field("as_of_ms", &asOfMilliseconds, "Every change before this time is included. Absent until the report is ready.")
    field("cohorts", &cohorts)
  }

  var csvLines: [String] {
    let count = cohorts.first?.subscribers.count ?? 0
    return [CSVWriter.header(["month", "joined"] + (0..<count).map { "month_\($0)" })]
      + cohorts.map { cohort in
        let future = repeatElement(JSON.null, count: count - cohort.subscribers.count)
        return CSVWriter.row(
          [.string(cohort.month), .integer(cohort.joined)] + cohort.subscribers.map(JSON.integer) + future)
      }
  }
}

extension RetentionReport.Cohort {
  /// Both months are `Day.monthNumber`s.
  init(_ number: Int64, through last: Int64, of figures: MonthlyFigures) {
    month = Day(monthNumber: number).monthText
    joined = figures.value(.joined, in: number)
    subscribers = (number...last).map { figures.subscribers(ofCohort: number, after: $0) }
  }
}
