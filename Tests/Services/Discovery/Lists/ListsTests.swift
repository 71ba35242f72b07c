// Lists and thumbs over the query engine.

import Base
import Sessions
import TestCompany
import TestStore
import TestWeb
import TestWorld
import Testing
import Titles
import Web

@testable import Lists

@Suite struct ListsTests {
  private let company: Company
  private let service: ListService

  init() throws {
    company = try Company()
    for id in ["a", "b", "c"] { company.add(title: id) }
    service = ListService(
      session: company.session, shelf: company.shelf, world: company.loop.world, titles: company)
    company.serve(service)
  }

  private func list() throws -> [String] { try company.ask(.get, "my-list").json?.texts("videos") ?? [] }

  private func insert(_ id: String, at: Int64) throws {
    try company.cql(
      "INSERT INTO marquee.my_list (profile_id, added_at, video_id) VALUES (\(Company.id(1)), \(at), '\(id)')")
  }

  @Test func aListHasEachTitleOnce() throws {
    for id in ["a", "b", "a"] { #expect(try company.ask(.put, "my-list/\(id)").status == 204) }
    // Another node has added it at the same time.
    try insert("b", at: company.now - 100)
    #expect(try list() == ["a", "b"] && company.bed.rows("SELECT video_id FROM marquee.my_list") == ["a", "b"])
  }

  @Test func aRemovalReachesRowsThatComeLater() throws {
    let before = company.now
    try company.ask(.delete, "my-list/a")
    try insert("a", at: before)
    #expect(try list().isEmpty)
    try company.ask(.put, "my-list/a")
    #expect(try list() == ["a"])
  }

  @Test func whatIsNotShownIsNotTakenButMayGo() throws {
    try company.add(person: 2, level: "kids")
    #expect(
      try company.ask(.put, "my-list/none").status == 404 && company.ask(.put, "my-list/a", as: 2).status == 404)
    try company.ask(.put, "my-list/a")
    company.add(title: "a") { $0.state = .withdrawn }
    #expect(try list().isEmpty && company.ask(.delete, "my-list/a").status == 204)
    #expect(try company.ask(.delete, "my-list/none").status == 404)
  }

  @Test func aListHasPagesAndAnEnd() throws {
    for number in 0..<Marks.maxListed {
      company.add(title: "t\(number)")
      try insert("t\(number)", at: 5000 - Int64(number))
    }
    #expect(try company.ask(.put, "my-list/a").problem == "list-full")
    let cursor = try #require(try company.ask(.get, "my-list").json?["next_cursor"]?.string)
    #expect(try company.ask(.get, "my-list?cursor=\(cursor)").json?.texts("videos").first == "t100")
    #expect(try company.ask(.get, "ratings?cursor=\(cursor)").problem == "cursor")
  }

  @Test func thumbsAreKeptShownAndErased() throws {
    for (id, thumb) in [("a", "up"), ("b", "up"), ("c", "up"), ("a", "down")] {
      try company.ask(.put, "ratings/\(id)", #""thumb":"\#(thumb)""#)
    }
    try company.ask(.delete, "ratings/b")
    try company.ask(.put, "my-list/b")
    #expect(try company.ask(.get, "ratings").json?.texts("videos", "thumb") == ["down", "up"])
    let person = Person(userID: Company.id(1), profileIDs: [Company.id(1)])
    let data = try company.loop.run { try await service.data(about: person, before: .max) }[0].value[0]
    #expect(data?["ratings"]?["a"] == "down" && data?.texts("my_list", "video_id") == ["b"])
    try company.loop.run { try await service.forget(profile: Company.id(1)) }
    #expect(["my_list", "title_marks"].flatMap { company.bed.rows("SELECT * FROM marquee.\($0)") }.isEmpty)
  }
}
