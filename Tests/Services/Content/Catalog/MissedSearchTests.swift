// What is kept of searches that find nothing.

import Base
import Crypto
import TestStore
import TestWeb
import TestWorld
import Testing
import Web

@testable import Catalog

@Suite struct MissedSearchTests {
  private let catalog = CatalogBed()
  private let service: MissedSearches

  init() throws {
    service = MissedSearches(
      catalog.service, session: catalog.service.store.session, secrets: SecretRing(Array("a secret".utf8)),
      hostID: UUID(random: 0, 9))
    _ = try catalog.put("lotr", #"{"title":"The Fellowship"}"#)
    try catalog.update()
  }

  private func search(_ texts: String..., as person: UInt64) throws {
    let id = UUID(random: 0, person)
    catalog.cql("INSERT INTO marquee.users (user_id, country) VALUES (\(id), 'GB')")
    catalog.cql("INSERT INTO marquee.profiles (user_id, profile_id) VALUES (\(id), \(id))")
    let token = "Authorization: Bearer \(catalog.site.token(subject: "\(id)"))"
    for text in texts { _ = try catalog.site.get("/api/v1/titles?profile_id=\(id)&q=\(text)", token) }
    catalog.site.loop.pass(.seconds(4))
    try catalog.site.loop.run { try await service.jobs[0].runOnce(in: catalog.site.loop.world) }
  }

  private var stored: [String] { catalog.bed.rows("SELECT query FROM marquee.missed_searches") }

  private func listed() throws -> JSON? {
    let site = Site(RouteTable(service.routes), loop: catalog.site.loop)
    return try site.get("/api/v1/missed-searches", "Authorization: Bearer \(site.token(scopes: ["content"]))")
      .json?["queries"]
  }

  @Test func aQueryIsStoredOnceThreeAccountsHaveMadeItAndForThirtyDays() throws {
    for person in [1, 1, 2, 1, 2] as [UInt64] { try search("lot", "LOTR+one", "fellowship", as: person) }
    #expect(stored.isEmpty && catalog.bed.rows("SELECT account FROM marquee.missed_search_hashes").count == 2)
    try search("lotr++One", as: 3)
    try search("lotr+one", as: 4)
    #expect(try listed() == .array([.object(["query": "lotr one", "searches": 4])]))
    #expect(catalog.bed.rows("SELECT account FROM marquee.missed_search_hashes") == ["-1"])

    _ = try catalog.patch("lotr", #"{"aliases":["lotr one"]}"#)
    try catalog.update()
    #expect(try listed() == .array([]))
    catalog.site.loop.clock.advance(.seconds(30 * 86_400))
    #expect(stored.isEmpty && catalog.bed.rows("SELECT account FROM marquee.missed_search_hashes").isEmpty)
  }
}
