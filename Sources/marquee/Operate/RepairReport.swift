// A repair's progress and result, as `marquee repair` prints them.

import Base

struct RepairReport: JobReport {
  private struct Failure {
    var table: String
    var ranges: Int64
    var why: String
  }

  static let path = "/repairs"
  static let noun = "repair"
  private static let printedFields = [
    "ranges", "ranges_repaired", "rows_compared", "rows_differing", "rows_sent", "bytes_sent", "failures",
  ]
  private static let maxNamedTables = 3

  let id: String
  let isDone: Bool
  private let json: JSON
  private let failures: [Failure]

  init?(_ json: JSON) {
    guard let id = json["id"]?.string, let isDone = json["is_done"]?.bool, let failures = json["failures"]?.array else {
      return nil
    }
    self.id = id
    self.isDone = isDone
    self.json = json
    self.failures = failures.map {
      Failure(table: $0["table"]?.string ?? "", ranges: $0["ranges"]?.integer ?? 0, why: $0["why"]?.string ?? "")
    }
  }

  private subscript(field: String) -> Int64 { json[field]?.integer ?? 0 }

  /// The ranges that it has finished without a failure.
  private var succeeded: Int64 { max(0, failures.reduce(self["ranges_done"]) { $0 - $1.ranges }) }
  private var allRanges: String { TextTable.counted(self["ranges"], "range") }

  var progress: String {
    guard self["ranges_done"] < self["ranges"] else {
      return "Compared \(allRanges); waiting for earlier reads to end before purging"
    }
    return "\(self["ranges_done"]) of \(allRanges), \(TextTable.counted(self["rows_compared"], "row")) compared,"
      + " \(self["rows_differing"]) differing"
  }

  var remainder: String { "up to \(self["ranges"] - succeeded) of \(allRanges) were not repaired" }

  func result(isDryRun: Bool) -> CommandResult {
    let printed = JSON.object((json.members ?? []).filter { Self.printedFields.contains($0.key) })
    guard self["ranges"] > 0 else { return CommandResult(printed, "There are no tables to repair.") }
    let ranges = failures.isEmpty ? allRanges : "\(succeeded) of \(allRanges)"
    let rows = "\(TextTable.counted(self["rows_compared"], "row")) compared, \(self["rows_differing"]) differed"
    var text: String
    if isDryRun {
      text = "Compared \(ranges): \(rows).\n"
      if self["rows_differing"] > 0 { text += "Nothing was changed. Run it without --dry-run to repair them.\n" }
    } else {
      text = "Repaired \(ranges): \(rows), \(self["rows_sent"]) sent (\(RingText.size(self["bytes_sent"]))).\n"
    }
    if !failures.isEmpty { text += (isDryRun ? "Not compared on all replicas:\n" : "Not repaired:\n") + reasons }
    return CommandResult(printed, text, status: failures.isEmpty ? 0 : 1)
  }

  /// Each reason once, under the tables that share it.
  private var reasons: String {
    Dictionary(grouping: failures, by: \.why).sorted { $0.key < $1.key }.map { why, group -> String in
      let ranges = TextTable.counted(group.reduce(0) { $0 + $1.ranges }, "range")
      var tables = group.prefix(Self.maxNamedTables).map(\.table).joined(separator: ", ")
      if group.count > Self.maxNamedTables {
        tables += " and \(TextTable.counted(Int64(group.count - Self.maxNamedTables), "more table"))"
      }
      return TextTable.wrapped("  ", "\(ranges) of \(tables):") + TextTable.wrapped("    ", why)
    }.joined()
  }
}
