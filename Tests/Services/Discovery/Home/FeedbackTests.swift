// Impressions and take rates.

import Base
import TestCompany
import TestStore
import TestWeb
import Testing
import Viewers
import Web

@testable import Home

@Suite struct FeedbackTests {
  private let home: Household
  private var company: Company { home.company }

  init() throws { home = try Household() }

  @Test(arguments: [true, false])
  func aTitleThatIsOftenShownAndNeverOpenedMovesDown(hasHistory: Bool) throws {
    home.learn(["f90", "f93", "f96", "f99"])
    if hasHistory { try home.watch("f90") }
    let row = hasHistory ? "for_you" : "popular"
    let first = Array(try home.row(row).prefix(2))
    try home.report(first, in: row, opened: [first[1]])
    try home.report(first, in: row)
    #expect(try home.row(row).starts(with: first))
    for _ in 0..<10 { try home.report(first, in: row) }
    let after = try home.row(row)
    #expect(
      try after.first == first[1] && after[1] != first[0] && home.page()["billboard"]?["video_id"]?.string == first[1])
    _ = home.node()
    #expect(try home.row(row) == after)
  }

  @Test func aReportIsOneRowThatExpiresAndIsExportedAndErased() throws {
    #expect(try home.report((0..<200).map { "f\($0)" }, in: "because_you_watched_f1", opened: ["f3"]).status == 204)
    #expect(company.bed.rows("SELECT TTL(shown) FROM marquee.impressions") == ["1209600"])
    let person = Person(userID: Company.id(1), profileIDs: [Company.id(1)])
    func exported() throws -> JSON? {
      JSON.object(try company.loop.run { try await home.service.data(about: person, before: .max) })["impressions"]
    }
    let report = try #require(try exported()?[0])
    #expect(report["shown"]?[199] == .object(["video_id": "f199", "row": "because_you_watched", "position": 200]))
    #expect(report["opened"] == .array(["f3"]))
    try company.loop.run { try await home.service.forget(profile: Company.id(1)) }
    // One that was on its way.
    try home.report(["f1"])
    #expect(try exported() == .array([]))
  }

  @Test func badReportsAreRefusedAndAFloodIsLimited() throws {
    #expect(try home.report((0...200).map { "f\($0)" }).status == 400)
    #expect(try home.report(["f1"], in: "what I searched for").status == 400)
    #expect(try home.report(["no-such-title"]).status == 204)
    let statuses = try (0..<100).map { _ in try company.ask(.post, "home/impressions", #""shown":[]"#).status }
    #expect(statuses.count { $0 == 204 } <= 60 && statuses.last == 429)
  }

  @Test func editorsSeeTakeRatesFromAllNodes() throws {
    for _ in 0..<3 { try home.report(["f0", "f1"], in: "popular") }
    try home.start("f1", from: "popular")
    try home.start("f1", from: "search")
    try home.start("f2", from: "made-up")
    _ = home.node()
    try home.report(["f0", "f1"], in: "popular")
    company.pass(seconds: 6)
    let report = try #require(try company.edit(.get, "take-rates").json)
    func figures(_ list: String) -> [String] {
      report[list]?.array?.map {
        "\($0["id"]?.string ?? "") \($0["plays"]?.integer ?? -1)/\($0["impressions"]?.integer ?? -1)"
      } ?? []
    }
    #expect(figures("rows").sorted() == ["other 1/0", "popular 1/4", "search 1/0"])
    #expect(figures("titles") == ["f1 1/4", "f0 0/4", "f2 1/0"] && report["titles"]?[0]?["take_rate"]?.number == 0.25)
  }
}
