// Both ends of the requests between the nodes' backup services. A request is a byte for its kind, and a message.

import Archive
import Base
import Sessions
import Web
import World

/// Loop-bound.
final class BackupPeers {
  private enum Kind: UInt8 {
    case history = 1
    case task = 2
    case drain = 3
  }

  private static let patience = Duration.seconds(15)
  private static let exchangePatience = Duration.seconds(3)
  private static let maxExchanges = 64

  private let link: any BackupLink
  private let host: any ServiceHost

  init(link: any BackupLink, host: any ServiceHost) {
    self.link = link
    self.host = host
  }

  var liveOthers: [UUID] { host.members.filter { $0.isLive && $0.hostID != host.hostID }.map(\.hostID) }

  /// - Returns: the reports of the nodes that answer.
  func exchange(_ report: HistoryGuard.Report) async throws -> [HistoryGuard.Report] {
    let reports = try await host.world.spawner.map(liveOthers, atOnce: Self.maxExchanges) {
      hostID -> HistoryGuard.Report? in
      try? await self.ask(.history, report, of: hostID, within: Self.exchangePatience)
    }
    return reports.compactMap { $0 }
  }

  func follow(_ order: TaskOrder, at hostID: UUID) async throws -> TaskState {
    try await ask(.task, order, of: hostID, within: Self.patience)
  }

  func drain(_ order: DrainOrder, at hostID: UUID) async throws -> DrainedSegment {
    try await ask(.drain, order, of: hostID, within: Self.patience)
  }

  private func ask<Answer: ByteCodable>(
    _ kind: Kind, _ message: some ByteCodable, of hostID: UUID, within limit: Duration
  ) async throws -> Answer {
    try await link.ask([kind.rawValue] + message.encoded, of: hostID, within: limit).withReader(Answer.init(from:))
  }

  func serve(worker: BackupWorker, histories: HistoryGuard?) {
    link.serve { request in
      let message = Array(request.dropFirst())
      switch request.first.flatMap(Kind.init) {
      case .history:
        guard let histories else { throw BackupFailure("continuous backup is off") }
        return try await histories.answer(message.withReader(HistoryGuard.Report.init(from:))).encoded
      case .task: return try await worker.follow(message.withReader(TaskOrder.init(from:))).encoded
      case .drain: return try await worker.drain(message.withReader(DrainOrder.init(from:))).encoded
      case nil: throw DecodeError.badValue("backup request")
      }
    }
  }
}
