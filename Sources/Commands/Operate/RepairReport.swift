// A repair's progress and result, as `marquee repair` prints them.

import Base
import CLI
import Node
import Web

public struct RepairReport: JobReport {
  public static let start = RepairRoutes.start
  public static let poll = RepairRoutes.progress
  public static let noun = "repair"
  private static let printedFields = [
    "ranges", "ranges_repaired", "rows_compared", "rows_differing", "rows_sent", "bytes_sent", "failures",
  ]
  private static let maxNamedTables = 3

  private let json: JSON
  public let job: RepairProgress

  public init?(_ json: JSON) {
    self.json = json
    job = RepairProgress(response: json)
    if job.id.isEmpty { return nil }
  }

  public var id: String { job.id }
  public var isDone: Bool { job.isDone }
  private var failures: [RepairProgress.Failure] { job.failures }

  /// The ranges that it has finished without a failure.
  private var succeeded: Int { max(0, failures.reduce(job.rangesDone) { $0 - $1.ranges }) }
  private var allRanges: String { TextTable.counted(job.ranges, "range") }

  public var progress: String {
    guard job.rangesDone < job.ranges else {
      return "Compared \(allRanges); waiting for earlier reads to end before purging"
    }
    return "\(job.rangesDone) of \(allRanges), \(TextTable.counted(job.rowsCompared, "row")) compared,"
      + " \(job.rowsDiffering) differing"
  }

  public var remainder: String { "up to \(job.ranges - succeeded) of \(allRanges) were not repaired" }

  func result(isDryRun: Bool) -> CommandResult {
    let printed = JSON.object((json.members ?? []).filter { Self.printedFields.contains($0.key) })
    guard job.ranges > 0 else { return CommandResult(printed, "There are no tables to repair.") }
    let ranges = failures.isEmpty ? allRanges : "\(succeeded) of \(allRanges)"
    let rows = "\(TextTable.counted(job.rowsCompared, "row")) compared, \(job.rowsDiffering) differed"
    var text: String
    if isDryRun {
      text = "Compared \(ranges): \(rows).\n"
      if job.rowsDiffering > 0 { text += "Nothing was changed. Run it without --dry-run to repair them.\n" }
    } else {
      text = "Repaired \(ranges): \(rows), \(job.rowsSent) sent (\(RingText.size(job.bytesSent))).\n"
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
        tables += " and \(TextTable.counted(group.count - Self.maxNamedTables, "more table"))"
      }
      return TextTable.wrapped("  ", "\(ranges) of \(tables):") + TextTable.wrapped("    ", why)
    }.joined()
  }
}
