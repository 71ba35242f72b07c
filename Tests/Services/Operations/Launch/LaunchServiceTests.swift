// The routes on a real query engine, as a second node sees their changes.

import Base
import Branding
import HTTP
import Media
import TestCompany
import TestWeb
import TestWorld
import Testing
import Web

@testable import Launch

@Suite struct LaunchServiceTests {
  private let company: Company
  private let other: Brand

  init() throws {
    company = try Company()
    other = Brand(session: company.session)
    let world = company.loop.world
    let converter = Converter(
      world: world, tools: MediaTools(ffmpegPath: "/t/ffmpeg", ffprobePath: "/t/ffprobe"), work: "w")
    company.serve(
      LaunchService(
        brand: Brand(session: company.session), world: world, converter: converter, genres: { ["History", "Heist"] }
      ) { .init() })
  }

  @discardableResult
  private func change(_ method: HTTPMethod, _ path: String, _ body: String = "") throws -> SiteAnswer {
    let answer = try company.operate(method, "/branding/" + path, body)
    try company.loop.run { try await other.refresh() }
    return answer
  }

  @Test func editorsTranslateGenresAndRowNamesAndAnUploadKeepsTheGenres() throws {
    func translate(_ kind: String, _ source: String, _ text: String, in tag: String = "de") throws -> Int {
      let body = #"{"texts":[{"kind":"\#(kind)","source":"\#(source)","translation":"\#(text)"}]}"#
      return try company.edit(.patch, "translations/" + tag, body).status
    }
    #expect(try [translate("genre", "Heist", "Raub"), translate("genre", "History", "Historie")] == [204, 204])
    #expect(
      try translate("row", "Trending Now", "Heiß") == 204 && translate("genre", "Heist", "Casse", in: "fr") == 404)
    #expect(
      try translate("row", "Sign in", "Los") == 400 && translate("row", "Because You Watched: {0}", "Weil") == 400)
    try company.loop.run { try await other.refresh() }
    #expect(other.translator(for: "de").own("Trending Now") == "Heiß")
    #expect(try change(.get, "languages/fr").text.contains("<source>Heist<"))
    try change(.post, "languages", XLIFF.text(of: [XLIFF.Unit(source: "Play", target: "Los")], language: "de"))
    let t = other.translator(for: "de")
    #expect([t.genre("Heist"), t.genre("History"), t.own("History")] == ["Raub", "Historie", "Verlauf"])
  }

  @Test func coloursWithTooLittleContrastAreRefusedWithOnesThatPass() throws {
    for (field, color) in [("accent", "#001f3f"), ("background", "fff")] {
      let before = other.version
      let refusal = try change(.put, "identity", #"{"\#(field)":"\#(color)"}"#)
      #expect(refusal.problem == "contrast" && other.version == before)
      let advised = try #require(refusal.text.firstMatch(of: /#[0-9a-f]{6}/)).0
      #expect(try change(.put, "identity", #"{"\#(field)":"\#(advised)"}"#).status == 200)
      let theme = try #require(other.assets.theme)
      #expect(String(decoding: theme.bytes, as: UTF8.self).contains(advised))
    }
    // The darkest grey that fails on white has 4.48:1, and the next 4.54:1.
    try change(.put, "identity", #"{"accent":"777"}"#)
    #expect(other.identity.palette.onAccent.hex == "#000000")
    try change(.put, "identity", #"{"accent":"767676"}"#)
    #expect(other.identity.palette.onAccent.hex == "#ffffff")
    #expect(try change(.put, "identity", #"{"accent":"red;}"}"#).status == 400)
  }

  @Test func everyLegalVersionIsKeptAndARepeatMakesNone() throws {
    let versions = try ["One", "One", "Two"].map { try change(.put, "legal/terms", $0).json?["version"]?.integer }
    try change(.post, "legal/terms/previews", "Three")
    #expect(versions == [1, 1, 2] && other.legalVersions == ["terms": 2])
    #expect(try change(.get, "legal/terms?version=1").json?["markdown"] == "One")
    #expect(try change(.get, "legal/terms?version=3").status == 404)
  }

  @Test func anUploadedLanguageFallsBackToEnglishAndCanBeRemoved() throws {
    try change(.put, "identity", #"{"name":"Kino {0}"}"#)
    let unit = XLIFF.Unit(source: "{0} min", target: "{0} mn sur {service}")
    try change(.post, "languages", XLIFF.text(of: [unit], language: "fr"))
    let head = "GET / HTTP/1.1\r\nHost: a\r\nAccept-Language: ja, de;q=0.5, fr-CA;q=0.8"
    let t = other.translator(for: try Site.head(head))
    #expect(t("{0} min", "{service}") == "{service} mn sur Kino {0}" && t("Home") == "Home")
    #expect(other.translator(for: try Site.head(head + "\r\nCookie: a=b; language=de"))("Invoice") == "Rechnung")
    let file = try #require(other.record.languages["fr"])
    try change(.delete, "languages/fr")
    #expect(other.translator(for: "fr").language == "en")
    #expect(throws: Problem.self) { try company.loop.run { try await other.text(ofFile: file) } }
  }

  @Test func aChangeKeepsTheOneThatOvertookIt() throws {
    try change(.put, "identity", #"{"name":"One"}"#)
    let document = SettingsDocument<BrandRecord>("brand", session: company.session)
    let body = #"{"identity":{"name":"Two"}}"#
    let changed = try company.loop.run {
      try await document.update {
        try company.cql(
          "UPDATE marquee_strong.site_settings SET version = 2, body = '\(body)' WHERE name = 'brand' IF version = 1")
        $0.identity.tagline = "Films"
      }
    }
    #expect(changed.identity.name == "Two" && changed.identity.tagline == "Films" && document.version == 3)
  }

  @Test func theChecklistIsReadyOnlyWithEverything() throws {
    func open(_ facts: LaunchFacts) -> [String] { LaunchChecklist(other, facts).items.filter { !$0.isDone }.map(\.id) }
    var facts = LaunchFacts()
    #expect(open(facts).count == 8)
    try change(.put, "identity", #"{"name":"Kino"}"#)
    for page in LegalPage.allCases { try change(.put, "legal/\(page)", "Text") }
    facts.hasPrices = true
    facts.hasPlayableTitle = true
    facts.payments = .test
    facts.mailURL = "file:/mail"
    facts.backup = .starting
    facts.publicOrigin = "http://tv.example.org"
    #expect(open(facts) == ["payments", "email", "backup", "public_url"])
    facts.payments = .real
    facts.mailURL = "smtps://mail.example.org"
    facts.backup = .restorable
    facts.publicOrigin = "https://tv.example.org"
    #expect(LaunchChecklist(other, facts).isReady)
  }
}
