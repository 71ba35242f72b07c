// A compaction's progress and result, as `marquee compact` prints them.

import Base
import CLI
import Node
import Web

public struct CompactionReport: JobReport {
  public static let start = CompactionRoutes.start
  public static let poll = CompactionRoutes.progress
  public static let noun = "compaction"
  private static let printedFields = ["tables", "bytes_before", "bytes_after", "tombstones_purged"]

  private let json: JSON
  public let job: CompactionProgress

  public init?(_ json: JSON) {
    self.json = json
    job = CompactionProgress(response: json)
    if job.id.isEmpty { return nil }
  }

  public var id: String { job.id }
  public var isDone: Bool { job.isDone }

  private var tables: String { TextTable.counted(job.tables, "table") }
  /// Empty without any: automatic compaction usually purges them first.
  private var purged: String {
    job.tombstonesPurged > 0 ? ", \(TextTable.counted(job.tombstonesPurged, "tombstone")) purged" : ""
  }

  public var progress: String { "Compacting \(tables): \(RingText.size(job.bytesScanned)) read\(purged)" }

  public var remainder: String { "some data may not have been compacted" }

  /// What it has left undone, each with the remedy.
  public var omissions: [String] {
    var omissions: [String] = []
    if let failure = job.failure {
      omissions.append("stopped early (\(failure)); the rest was not compacted. Fix that, and run the command again.")
    }
    if job.hasSkipped {
      omissions.append(
        "quarantined rows were not compacted. Run the command again when `marquee status` shows that they are rebuilt.")
    }
    return omissions
  }

  var result: CommandResult {
    let printed = JSON.object((json.members ?? []).filter { Self.printedFields.contains($0.key) })
    let sizes = "\(RingText.size(job.bytesBefore)) before, \(RingText.size(job.bytesAfter)) after"
    let verb = omissions.isEmpty ? "Compacted" : "Partly compacted"
    return CommandResult(printed, "\(verb) \(tables): \(sizes)\(purged).", status: omissions.isEmpty ? 0 : 1)
  }
}
