// Earlier releases scheduled an account for its renewal only. One pass over all accounts brings those forward that
// need a notice before that.

import Base
import Ledger
import Web
import World

/// Loop-bound.
final class NoticeBackfill {
  private struct Progress: StoredObject {
    var lastAccount: String?
    var isDone = false

    mutating func list(_ field: inout APIFields) {
      field("last_account", &lastAccount)
      field("is_done", &isDone)
    }
  }

  private static let name = "billing_notice_backfill"
  private static let accountsPerRound = 200

  private let store: BillingStore
  private let clock: any Clock
  private var idleUntil = Instant(nanoseconds: 0)

  init(store: BillingStore, clock: any Clock) {
    self.store = store
    self.clock = clock
  }

  var job: BackgroundJob {
    BackgroundJob(Self.name, every: .seconds(2), isPausable: true) { [self] round in
      guard clock.now >= idleUntil, round.owns(Self.name),
        try await !store.restores.state().isPaused
      else { return }
      let checkpoints = Checkpoints(session: store.strong)
      var progress: Progress = try await checkpoints.read(Self.name) ?? Progress()
      guard !progress.isDone else {
        // A restore may bring back an earlier release's accounts.
        idleUntil = clock.now + .seconds(3600)
        return
      }
      let ids = try await store.accounts(after: progress.lastAccount.flatMap { UUID($0) }, limit: Self.accountsPerRound)
      for id in ids { try await reschedule(id) }
      progress.lastAccount = ids.count < Self.accountsPerRound ? nil : ids.last?.description
      progress.isDone = progress.lastAccount == nil
      try await checkpoints.write(progress, as: Self.name)
    }
  }

  private func reschedule(_ id: UUID) async throws {
    var record = try await store.read(id)
    try await store.change(&record) {
      guard let moment = $0.books.nextMoment, !store.hasTasks($0) else { return }
      $0.isLookedAt = moment < ($0.tasks.dueMilliseconds ?? .max)
    }
  }
}
