// A starting node loads the catalogue from pages that another node has read earlier.

import Access
import TestWeb
import TestWorld
import Testing

@testable import Catalog
@testable import Query
@testable import Sessions

/// Answers shared scans from another store.
private final class OldPages: StatementRunner {
  let old: any StatementRunner
  let current: any StatementRunner
  let onStatement: () -> Void

  init(old: any StatementRunner, current: any StatementRunner, onStatement: @escaping () -> Void) {
    self.onStatement = onStatement
    self.old = old
    self.current = current
  }

  func run(
    _ cql: String, _ values: [CQLValue], _ options: SessionOptions, for principal: Principal,
    completion: @escaping (Result<Rows, QueryFailure>) -> Void
  ) {
    onStatement()
    (options.sharing == .scans ? old : current).run(cql, values, options, for: principal, completion: completion)
  }
}

@Suite struct SharedLoadTests {
  @Test func anOldPageUndoesNoChange() throws {
    let earlier = CatalogBed()
    var check = {}
    let bed = CatalogBed(nodes: 12) { OldPages(old: EngineRunner(engine: earlier.bed.engine), current: $0) { check() } }
    for store in [earlier, bed] {
      for id in ["withdrawn", "renamed"] { _ = try store.put(id, #"{"title":"A"}"#) }
    }
    bed.site.loop.pass(.seconds(1))
    _ = try bed.put("renamed", #"{"title":"C"}"#)
    _ = try bed.put("withdrawn", #"{"title":"A","state":"draft"}"#)
    _ = try bed.put("added", #"{"title":"B"}"#)
    bed.site.loop.pass(.seconds(80))
    let starting = CatalogIndex(
      store: bed.service.store, shelf: .init(clock: bed.site.loop.clock), world: bed.site.loop.world, upheavals: { 0 },
      sweepSharers: { 12 }, nodeCount: { 12 })
    check = { #expect(starting.shelf["withdrawn"]?.isListed != true, "not even while it loads") }
    try bed.site.loop.run { try await starting.update() }
    #expect(starting.shelf["renamed"]?.card?.title.title == "C")
    #expect(starting.shelf["added"]?.isListed == true && starting.shelf["withdrawn"]?.isListed == false)
  }
}
