// The one way to change titles: as transactions, which one journal orders for the whole catalogue. So rules that span
// titles hold too, such as that an episode is in one series.

import Titles
import Web
import World

/// Loop-bound.
struct CatalogEdits {
  let journal: EditJournal<TitleWrites>
  private let store: CatalogStore
  private let index: CatalogIndex
  private let clock: any Clock

  init(store: CatalogStore, index: CatalogIndex, world: World) {
    self.store = store.atQuorum
    self.index = index
    clock = world.clock
    journal = EditJournal("titles", session: store.session, world: world, apply: self.store.apply)
  }

  /// - Parameter body: may run again. If it throws, nothing is changed.
  func perform(by editor: String, _ body: (CatalogTransaction) async throws -> Void) async throws {
    try await index.knowEpisodes()
    try await journal.perform {
      let transaction = CatalogTransaction(store: store, editor: editor, nowMilliseconds: clock.wallMilliseconds)
      try await body(transaction)
      return try await transaction.writes()
    }
  }

  func perform(for request: WebRequest, _ body: (CatalogTransaction) async throws -> Void) async throws {
    try await perform(by: request.bearer?.subject ?? "", body)
  }
}
