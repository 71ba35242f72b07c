// The verbs that work on a node's files: flush, compact, cleanup, refreshsizeestimates and automatic compaction.

import Base
import Connect
import LocalSystem
import Node
import Operate

extension NodetoolVerb {
  /// A verb that takes `[KEYSPACE [TABLE...]]`.
  static func onTables(
    _ name: String, _ summary: String, options: [NodetoolOption] = [],
    run: @escaping (NodetoolInvocation) throws -> [String]
  ) -> NodetoolVerb {
    NodetoolVerb(
      name: name, summary: summary, positions: "[KEYSPACE [TABLE...]]", wordCount: 0...Int.max, options: options,
      run: run)
  }

  static var maintenanceVerbs: [NodetoolVerb] {
    [
      onTables("flush", "Writes the memtable, which all tables share, to disk.") { try runJobs(.flush, $0) },
      onTables(
        "compact", "Removes dead data from the node's disk.",
        options: [
          .ignored("-s --split-output"),
          .unsupported("-st --start-token -et --end-token --partition --user-defined", "Compact the whole table."),
        ]
      ) { try runJobs(.compaction, $0) },
      onTables(
        "cleanup", "Deletes the ranges that the node no longer replicates.",
        options: [.ignored("-j --jobs", value: "N")]
      ) { try runJobs(.cleanup, $0) },
      NodetoolVerb(name: "refreshsizeestimates", summary: "Has nothing to do: estimates are computed when read.") {
        _ = try NodetoolTarget($0)
        return []
      },
      onTables("disableautocompaction", "Stops automatic compaction until the node restarts.") {
        try switchAutoCompaction($0, isEnabled: false)
      },
      onTables("enableautocompaction", "Resumes automatic compaction.") {
        try switchAutoCompaction($0, isEnabled: true)
      },
      onTables("statusautocompaction", "Shows whether automatic compaction is enabled.", run: autoCompactionStatus),
    ]
  }

  private static func runJobs(_ kind: CompactionKind, _ invocation: NodetoolInvocation) throws -> [String] {
    let target = try NodetoolTarget(invocation)
    let selections = try target.selections(invocation.words)
    // One flush or cleanup covers all tables.
    for selection in selections.prefix(kind == .compaction ? .max : 1) {
      var body = CompactionRequest.blank
      body.selection = selection
      body.kind = kind
      let report = try JobWatch<CompactionReport>.run(body, target.arguments)
      if let failure = report.job.failure {
        throw CommandFailure("the \(kind.rawValue) stopped early (\(failure)). Fix that, and run the command again.")
      }
      if let omission = report.omissions.first { throw CommandFailure(omission) }
    }
    return []
  }

  private static func switchAutoCompaction(_ invocation: NodetoolInvocation, isEnabled: Bool) throws -> [String] {
    let target = try NodetoolTarget(invocation)
    for selection in try target.selections(invocation.words) {
      var body = AutoCompactionRequest.blank
      body.selection = selection
      body.isEnabled = isEnabled
      try NodeControls.switchAutoCompaction.call(input: body).send("automatic compaction", target.arguments)
    }
    return []
  }

  private static func autoCompactionStatus(_ invocation: NodetoolInvocation) throws -> [String] {
    let target = try NodetoolTarget(invocation)
    let words = invocation.words
    _ = try target.selections(words)
    let tables = target.allTables.filter { table in
      words.isEmpty || table.keyspace == words[0] && (words.count == 1 || words.dropFirst().contains(table.name))
    }
    let disabled = try tables.count { try target.keyspace($0.keyspace).tablesWithoutAutoCompaction.contains($0.name) }
    if disabled == 0 { return ["running"] }
    return [disabled == tables.count ? "not running" : "partially running"]
  }
}
