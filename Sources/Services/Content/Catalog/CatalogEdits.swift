// The one way to change titles: as transactions, which one journal orders for the whole catalogue. So rules that span
// titles hold too, such as that an episode is in one series.

import Titles
import Web
import World

/// Loop-bound.
struct CatalogEdits {
  let journal: EditJournal<TitleWrites>
  let version: CatalogVersion
  private let store: CatalogStore
  private let index: CatalogIndex
  private let clock: any Clock

  init(store: CatalogStore, index: CatalogIndex, version: CatalogVersion, world: World) {
    let store = store.atQuorum
    self.store = store
    self.index = index
    self.version = version
    clock = world.clock
    journal = EditJournal("titles", session: store.session, world: world) { edit, timestamp in
      // Part of an edit that fails may be stored.
      let ids = edit.titles.map(\.title.id)
      do { try await store.apply(edit, at: timestamp) } catch {
        version.owe(ids)
        throw error
      }
      try await version.announce(ids)
    }
  }

  /// Nodes may go on using the titles as they were until `version.waitForNodes` has returned.
  /// - Parameter body: may run again. If it throws, nothing is changed.
  func commit(by editor: String, _ body: (CatalogTransaction) async throws -> Void) async throws {
    try await index.knowEpisodes()
    try await journal.perform {
      let transaction = CatalogTransaction(store: store, editor: editor, nowMilliseconds: clock.wallMilliseconds)
      try await body(transaction)
      return try await transaction.writes()
    }
  }

  /// As `commit`, but it stores nothing.
  func preview(_ body: (CatalogTransaction) async throws -> Void) async throws {
    try await index.knowEpisodes()
    try await body(CatalogTransaction(store: store, editor: "", nowMilliseconds: clock.wallMilliseconds))
  }

  /// It waits even if nothing differs, because the request may be the retry of one that was cut off.
  func perform(for request: WebRequest, _ body: (CatalogTransaction) async throws -> Void) async throws {
    try await commit(by: request.bearer?.subject ?? "", body)
    if request.waitsForNodes { await version.waitForNodes() }
  }
}
