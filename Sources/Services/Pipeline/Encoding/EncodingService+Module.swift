// What the encoding service declares to the node, besides its routes and jobs.

import Base
import Media
import Titles
import Web

extension EncodingService {
  private static let maxListedPerShard = 25

  public static var settings: [any SettingsGroup.Type] {
    [EncodingSettings.self, MediaSettings.self, DRMSettings.self]
  }

  public static var tables: [ServiceTable] {
    [EncodeTable.table] + JobStore.tables + [EncodeInbox.table] + SubtitleFiles.tables + TitleKeys.tables
  }

  public var findings: [ServiceFinding] {
    var findings: [ServiceFinding] = []
    if workerCount > 0, !tools.areConfined {
      findings.append(
        ServiceFinding(
          "ffmpeg", "a malicious source file could read the node's files or reach its ports",
          remedy: "use a kernel with Landlock (Linux 5.13) and seccomp, or set encoding.workers: 0"))
    }
    if let problem = tools.check.encoderProblem {
      findings.append(
        ServiceFinding("encoding", problem, remedy: "\(ToolCheck.remedy), or set encoding.workers: 0", isFailure: true))
    } else if let problem = tools.check.packagerProblem {
      findings.append(ServiceFinding("encrypting titles", problem, remedy: ToolCheck.remedy))
    }
    return findings
  }

  /// The oldest open jobs of each shard.
  public func work() async throws -> [WorkItem] {
    var ids: Set<UUID> = []
    for shard in 0...JobStore.urgentShard {
      ids.formUnion(try await store.openJobs(shard: shard, after: nil).prefix(Self.maxListedPerShard))
    }
    var items: [WorkItem] = []
    for id in ids.sorted() {
      guard let job = try await store.job(id), !job.isOver else { continue }
      let state: WorkItem.State = job.state == .queued ? .queued : .running
      var item = WorkItem(.encode, "\(id)", job.isPaused ? .paused : state, detail: job.videoID)
      item.setProgress(Int(job.progress), of: 100)
      items.append(item)
    }
    return items
  }

  public func migrate(_ migration: Format1Migration) async throws {
    guard let table = migration.retiredTables["encode_jobs"] else { return }
    try await Format1Jobs(session: migration.session, clock: world.clock).copy(from: table, options: migration.options)
  }
}
