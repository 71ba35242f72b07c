// A restore's progress and result, as `marquee snapshot restore` prints them.

import Base
import CLI
import Node
import Web

struct SnapshotRestoreReport: JobReport {
  static let start = SnapshotRoutes.restore
  static let poll = SnapshotRoutes.restoreProgress
  static let noun = "restore"
  private static let printedFields = ["table", "rows", "missing_percent", "warnings", "notes", "failure"]

  private let json: JSON
  private let job: SnapshotRestoreProgress

  init?(_ json: JSON) {
    self.json = json
    job = SnapshotRestoreProgress(response: json)
    if job.id.isEmpty { return nil }
  }

  var id: String { job.id }
  var isDone: Bool { job.isDone }
  private var rows: String { TextTable.counted(job.rows, "row") }
  var progress: String { "Restoring \(job.table): \(RingText.percent(job.donePercent)) of the ring, \(rows)" }
  var remainder: String { "\(job.table) is incomplete" }

  /// What it has left out, each with the consequence or the remedy.
  var complaints: [String] {
    if let failure = job.failure { return ["stopped early, and can be run again: \(failure)"] }
    var complaints = job.warnings.map { "\($0). Any writes that only this node had are missing." }
    if job.missingPercent > 0 {
      complaints.append(
        "\(RingText.percent(job.missingPercent)) of the token ranges were in no reachable snapshot. Run the command"
          + " again when their nodes are up.")
    }
    return complaints
  }

  var result: CommandResult {
    let printed = JSON.object((json.members ?? []).filter { Self.printedFields.contains($0.key) })
    let isComplete = job.failure == nil && job.missingPercent == 0
    let verb = isComplete ? "Restored" : "Partly restored"
    let notes = job.notes.map { TextTable.wrapped("Note: ", $0) }.joined()
    return CommandResult(printed, "\(verb) \(job.table): \(rows).\n" + notes, status: isComplete ? 0 : 1)
  }
}
