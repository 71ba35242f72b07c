// Experiments through the API.

import Base
import TestCompany
import TestStore
import TestWeb
import Testing
import Titles
import Viewers
import Web

@testable import Home

@Suite struct ExperimentTests {
  private let home: Household
  private var company: Company { home.company }

  init() throws {
    home = try Household()
    for person in 2...60 { try company.add(person: person) }
  }

  private func result() throws -> JSON {
    try #require(try company.operate(.get, "/experiments").json?["experiments"]?[0])
  }

  private func play(_ id: String, as person: Int) throws {
    try company.loop.run { try await home.service.experiments.notePlay(of: id, by: Company.id(person)) }
  }

  @Test func aRowIsTriedOnSomeAndCompared() throws {
    company.shelf.charts["GB"] = Chart(top: [Chart.Place(videoID: "f1", plays: 1)], trending: [])
    #expect(try company.operate(.put, "/experiments/ten", #"{"row":"top_10","percent":50}"#).status == 204)
    #expect(try company.operate(.put, "/experiments/other", #"{"row":"top_10","percent":5}"#).status == 409)
    var shown: Int64 = 0
    for person in 1...40 {
      // What was played before the page was seen is none of its doing.
      try play("f1", as: person)
      guard try !home.row("top_10", as: person).isEmpty else { continue }
      shown += 1
      try play("f1", as: person)
    }
    let found = try result()
    #expect((10...30).contains(shown) && found["with"]?["played"]?.integer == shown)
    #expect(found["without"]?["profiles"]?.integer == 40 - shown && found["without"]?["played"] == 0)
    #expect(found["difference"]?.number ?? 0 > found["margin"]?.number ?? 1 && found["winner"] == "with top_10")
    try company.operate(.delete, "/experiments/ten")
    #expect(try (1...10).allSatisfy { try !home.row("top_10", as: $0).isEmpty })
  }

  @Test func twoLayoutsAreSplitAndAProfilesPartIsExportedAndErased() throws {
    let layouts = #"{"layouts":["genre_western+no:popular","personal"]}"#
    #expect(try company.operate(.put, "/experiments/order", layouts).status == 204)
    var changed: [Int] = []
    for person in 1...60 {
      let rows = try home.page(as: person).texts("rows")
      #expect((rows.first == "genre_western") != rows.contains("popular"))
      guard rows.first == "genre_western" else { continue }
      changed.append(person)
      for id in ["f2", "f5", "f5"] { try play(id, as: person) }
    }
    #expect(
      try result()["with"]?["plays"]?.integer == Int64(2 * changed.count)
        && result()["winner"] == "genre_western+no:popular")
    let id = Company.id(try #require(changed.first))
    let data = try company.loop.run {
      try await home.service.data(about: Person(userID: id, profileIDs: [id]), before: .max)
    }
    #expect(JSON.object(data)["experiments"]?[0]?["played_at_ms"]?.array?.count == 2)
    try company.loop.run { try await home.service.forget(profile: id) }
    #expect(try result()["with"]?["profiles"]?.integer == Int64(changed.count - 1))
  }

  @Test func twoRankersAreInterleavedAndAPlayCountsForTheOneThatGaveIt() throws {
    home.learn(["f90", "f93"], ["f1", "f4"], ["f1", "f7"])
    #expect(
      try company.operate(.put, "/experiments/r", #"{"rankers":["popular","standard"],"percent":100}"#).status == 204)
    var firsts: Set<String> = []
    for person in 1...60 {
      try home.watch("f90", as: person)
      let picks = try home.row("for_you", as: person)
      #expect(Set(picks.prefix(2)) == ["f1", "f93"])
      firsts.insert(picks[0])
      try home.start("f93", from: "for_you", as: person)
      try home.start("f1", from: "search", as: person)
    }
    let found = try result()
    #expect(firsts.count == 2 && found["with"]?["plays"] == 0 && found["without"]?["plays"] == 60)
    #expect(found["winner"] == "standard")
  }

  @Test(arguments: [
    "{}", #"{"row":"top_10","rankers":["recent","standard"]}"#, #"{"rankers":["recent","recent"]}"#,
    #"{"layouts":["personal"]}"#, #"{"layouts":["personal","top_11"]}"#, #"{"row":"top_10","percent":100}"#,
  ])
  func aDesignThatComparesNothingIsRefused(body: String) throws {
    #expect(try company.operate(.put, "/experiments/x", body).status == 400)
    #expect(company.bed.rows("SELECT name FROM marquee.experiments").isEmpty)
  }
}
