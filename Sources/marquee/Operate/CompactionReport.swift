// A compaction's progress and result, as `marquee compact` prints them.

import Base

struct CompactionReport: JobReport {
  static let path = "/compactions"
  static let noun = "compaction"
  private static let printedFields = ["tables", "bytes_before", "bytes_after", "tombstones_purged"]

  let id: String
  let isDone: Bool
  private let json: JSON

  init?(_ json: JSON) {
    guard let id = json["id"]?.string, let isDone = json["is_done"]?.bool else { return nil }
    self.id = id
    self.isDone = isDone
    self.json = json
  }

  private subscript(field: String) -> Int64 { json[field]?.integer ?? 0 }

  private var tables: String { TextTable.counted(self["tables"], "table") }
  /// Empty without any: automatic compaction usually purges them first.
  private var purged: String {
    self["tombstones_purged"] > 0 ? ", \(TextTable.counted(self["tombstones_purged"], "tombstone")) purged" : ""
  }

  var progress: String { "Compacting \(tables): \(RingText.size(self["bytes_scanned"])) read\(purged)" }

  var remainder: String { "some data may not have been compacted" }

  /// What it has left undone, each with the remedy.
  var omissions: [String] {
    var omissions: [String] = []
    if let failure = json["failure"]?.string {
      omissions.append("stopped early (\(failure)); the rest was not compacted. Fix that, and run the command again.")
    }
    if json["has_skipped"]?.bool == true {
      omissions.append(
        "quarantined rows were not compacted. Run the command again when `marquee status` shows that they are rebuilt.")
    }
    return omissions
  }

  var result: CommandResult {
    let printed = JSON.object((json.members ?? []).filter { Self.printedFields.contains($0.key) })
    let sizes = "\(RingText.size(self["bytes_before"])) before, \(RingText.size(self["bytes_after"])) after"
    let verb = omissions.isEmpty ? "Compacted" : "Partly compacted"
    return CommandResult(printed, "\(verb) \(tables): \(sizes)\(purged).", status: omissions.isEmpty ? 0 : 1)
  }
}
