// What first requests and edits cost the event loop, at two sizes of the catalogue.

import Base
import Branding
import Recommend
import TestCompany
import TestWeb
import TestWorld
import Testing

@testable import Home
@testable import Titles

/// Films f0 and so on, the first the most popular. Britain (person 1) has all, Malta (person 2) only the last 70.
private struct Catalogue {
  let company: Company
  let service: HomeService

  init(films: Int) throws {
    company = try Company()
    try company.add(person: 2, country: "MT")
    var viewings = Viewings()
    for number in 0..<films { viewings.add(profile: Company.id(10 + number), title: Self.id(number)) }
    let recommender = Recommender(viewings, by: .popularity)
    service = HomeService(session: company.session, shelf: company.shelf, world: company.loop.world, brand: Brand()) {
      (1, recommender)
    }
    for number in 0..<films {
      company.add(title: Self.id(number)) { film in
        film.popularity = Int64(films - number)
        film.genres = [["Drama", "Comedy"][number % 2]]
      }
      license(number, in: number < films - 70 ? ["GB"] : ["GB", "MT"])
    }
    company.shelf.charts[Chart.world] = Chart(top: [Chart.Place(videoID: Self.id(5), plays: 1)], trending: [])
    company.serve(service)
    company.pass(seconds: 1)
  }

  static func id(_ number: Int) -> String { "f\(10_000 + number)" }

  func license(_ number: Int, in countries: Set<String>) {
    var window = RightsWindow(id: Company.id(1))
    window.territories = countries
    company.shelf.set(rights: TitleRights(windows: [window]), isEncoded: true, of: Self.id(number))
  }

  func titles(as person: Int) throws -> [String] {
    try #require(try company.ask(.get, "home", as: person).json?["rows"]?.array).flatMap { $0.texts("videos") }
  }

  func count(_ name: String, _ label: String? = nil) -> Int {
    service.gauges.first { $0.name == name && $0.label?.value == label }?.value ?? -1
  }

  struct Work: Equatable {
    var slotVisits: Int
    /// Titles ranked, common rows built, and profiles' rows built.
    var built: [Int]
  }

  func work(_ body: () throws -> Void) rethrows -> Work {
    func built() -> [Int] {
      [count("home_ranked_titles_total"), count("home_common_rows_total"), count("home_pages_total", "cold")]
    }
    let before = Work(slotVisits: company.shelf.slotVisits, built: built())
    try body()
    return Work(slotVisits: company.shelf.slotVisits - before.slotVisits, built: zip(built(), before.built).map(-))
  }

  /// Both people ask before and after.
  func workOfEdit(_ edit: () -> Void) throws -> Work {
    for person in 1...2 { _ = try titles(as: person) }
    return try work {
      edit()
      company.pass(seconds: 1)
      for person in 1...2 { _ = try titles(as: person) }
    }
  }
}

@Suite struct EditCostTests {
  @Test func theLoopsWorkDoesNotGrowWithTheCatalogue() throws {
    let all = try [1200, 3600].map { films in
      let catalogue = try Catalogue(films: films)
      let first = try catalogue.work { () throws in
        #expect(try catalogue.titles(as: 2).first == Catalogue.id(films - 70))
        #expect(try catalogue.company.ask(.get, "home/first-picks", as: 2).json?.texts("videos").count == 24)
      }
      let edits = try [
        catalogue.work { _ = try catalogue.titles(as: 1) },
        // It is far down, and then it leads the chart and the rankings.
        catalogue.workOfEdit { catalogue.license(700, in: ["GB", "JP"]) },
        catalogue.workOfEdit { catalogue.license(5, in: ["GB", "JP"]) },
        catalogue.workOfEdit { catalogue.license(700, in: ["GB", "MT"]) },
      ]
      #expect(try catalogue.titles(as: 2).first == Catalogue.id(700))
      return [first] + edits
    }
    #expect(all[0] == all[1])
    #expect(all[0].map(\.built) == [[0, 1, 1], [0, 1, 1], [1, 0, 0], [1, 0, 0], [1, 1, 0]])
  }

  /// From the shelf to the page. `NewEncodeTests` begins at the store.
  @Test(arguments: [200, 12_000]) func aNewEncodeIsListedByTheNextRoundAmidOtherEdits(films: Int) throws {
    let catalogue = try Catalogue(films: films)
    for number in films..<films + 3 {
      catalogue.company.add(title: Catalogue.id(number)) { $0.popularity = Int64(number + 1) }
      catalogue.license(number, in: ["MT"])
      catalogue.company.loop.pass(.milliseconds(500))
      #expect(try catalogue.titles(as: 2).first == Catalogue.id(number))
    }
  }

  @Test func theChartFollowsTheTitlesThatItNames() throws {
    let catalogue = try Catalogue(films: 200)
    let company = catalogue.company
    func top() throws -> [String]? { try company.ask(.get, "home/rows/top_10", as: 2).json?.texts("videos") }
    let places = [Catalogue.id(5), Catalogue.id(200)].map { Chart.Place(videoID: $0, plays: 1) }
    company.shelf.charts[Chart.world] = Chart(top: places, trending: [])
    #expect(try top() == [])
    catalogue.license(5, in: ["MT"])
    #expect(try top() == [Catalogue.id(5)])
    company.add(title: Catalogue.id(200))
    catalogue.license(200, in: ["MT"])
    #expect(try top() == [Catalogue.id(5), Catalogue.id(200)])
  }

  @Test func aTitleIsLeavingSoonOnceItsEndIsNear() throws {
    let catalogue = try Catalogue(films: 200)
    let company = catalogue.company
    try company.license(Catalogue.id(150), "ends_at = \(company.now + Standing.soonMilliseconds + 30_000)")
    func leaving(afterSeconds seconds: Int) throws -> [String]? {
      company.pass(seconds: seconds)
      return try company.ask(.get, "home/rows/leaving_soon?whole=true").json?.texts("videos")
    }
    #expect(try leaving(afterSeconds: 1) == [] && leaving(afterSeconds: 61) == [Catalogue.id(150)])
  }

  @Test func aSmallGenreHasItsRowAmongMany() throws {
    let catalogue = try Catalogue(films: 200)
    for number in 0..<200 {
      catalogue.company.add(title: Catalogue.id(number)) { $0.genres = ["Genre \(100 + number / 2)"] }
    }
    catalogue.company.pass(seconds: 1)
    let similar = try catalogue.company.ask(.get, "titles/\(Catalogue.id(198))/similar", as: 2).json
    #expect(similar?.texts("videos") == [Catalogue.id(199)])
  }

  /// The expected rows come from the decisions alone.
  @Test(arguments: 1...2 as ClosedRange<UInt64>) func updatedRowsAreThoseOfAFullSort(seed: UInt64) throws {
    let catalogue = try Catalogue(films: 300)
    let company = catalogue.company
    let shelf = company.shelf
    var random = SeededGenerator(seed: seed)
    let viewers = [
      Viewer(plan: .premium, countries: ["GB"]), Viewer(plan: .basic, countries: ["MT"]),
      Viewer(plan: .basic, countries: ["GB", "MT"], maturity: .teen), Viewer(plan: .premium, countries: []),
    ]
    for round in 0..<40 {
      for _ in 0..<(round % 10 == 9 ? 200 : 4) {
        edit(Catalogue.id(random.below(330)), company, &random)
      }
      company.pass(seconds: 1)
      while !shelf.keepTime().isEmpty {}
      try company.loop.run { try await catalogue.service.classes.update() }
      for viewer in viewers {
        let shortlist = try company.loop.run { try await catalogue.service.classes.rows(for: [viewer]) }.shortlist
        let shown = shelf.slots.indices.filter(shelf.filter(for: viewer)).compactMap { shelf.slots[$0].card?.title }
          .sorted { ($0.popularity, $1.id) > ($1.popularity, $0.id) }
        func first(where isListed: (Title, _ isEncoded: Bool) -> Bool) -> [Int] {
          shown.filter { isListed($0, shelf[$0.id]?.isEncoded == true) }.prefix(100).compactMap {
            shelf.number(of: $0.id)
          }
        }
        #expect(shortlist[.popular] == first { $1 } && shortlist[.upcoming] == first { !$1 })
        #expect(shortlist[.genre("Drama")] == first { $1 && $0.genres.contains("Drama") })
      }
    }
  }

  private func edit(_ id: String, _ company: Company, _ random: inout SeededGenerator) {
    func one<Value>(of values: [Value]) -> Value { values[random.below(values.count)] }
    guard one(of: [true, false]) else {
      return company.add(title: id) { film in
        film.popularity = one(of: [0, 100, 200, 250, 300])
        film.genres = one(of: [["Drama"], ["Comedy", "Drama"], []])
        film.rating = one(of: ["G", "R"])
        film.ratings = one(of: [[:], ["GB": "U", "MT": "U"]])
        film.state = one(of: [.live, .live, .live, .withdrawn])
      }
    }
    var window = RightsWindow(id: Company.id(1))
    window.isBlackout = one(of: [false, false, false, true])
    window.territories = one(of: [[], ["GB"], ["MT"], ["GB", "MT"]])
    window.plans = one(of: [[], ["premium"]])
    window.startsAt = one(of: [nil, company.now - 7777, company.now + 22_222])
    window.endsAt = one(of: [nil, company.now + 14_444])
    company.shelf.set(rights: TitleRights(windows: [window]), isEncoded: one(of: [true, true, false]), of: id)
  }
}
