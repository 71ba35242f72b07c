// What a search finds and in which order, over a handful of films.

import Testing

@testable import Search

private let films = [
  SearchDocument(
    id: "matrix", title: "The Matrix", people: ["Keanu Reeves", "Carrie-Anne Moss"],
    synopsis: "A hacker learns that his world is a simulation.", genres: ["Action", "Science Fiction"],
    languages: ["en", "fr"], year: 1999, maturity: 2, popularity: 0.9),
  SearchDocument(
    id: "reloaded", title: "The Matrix Reloaded", people: ["Keanu Reeves"], genres: ["Action"], year: 2003,
    maturity: 2),
  SearchDocument(
    id: "mathilda", title: "Mathilda", people: ["Ana Matrix"], genres: ["Drama"], year: 1996, maturity: 0),
  SearchDocument(
    id: "lord", title: "The Lord of the Rings: The Return of the King", people: ["Elijah Wood"],
    synopsis: "The matrix of power is an old ring.", genres: ["Fantasy"], languages: ["en"], year: 2003, maturity: 1),
  SearchDocument(id: "spider", title: "Spider-Man", genres: ["Action"], year: 2002, maturity: 1),
  SearchDocument(
    id: "wonder", title: "Alice in Wonderland", synopsis: "A king and a queen of cards return.", genres: ["Fantasy"],
    year: 2010),
  SearchDocument(id: "senor", title: "El Señor de los Cielos", genres: ["Drama"], year: 2013, kind: .series),
  SearchDocument(id: "tokyo", title: "東京物語", people: ["小津安二郎"], year: 1953),
]

private func index(_ documents: [SearchDocument] = films) -> SearchIndex {
  let index = SearchIndex()
  index.add(documents)
  return index
}

private func found(_ text: String, isComplete: Bool = false, in documents: [SearchDocument] = films) -> [String] {
  index(documents).search(SearchQuery(text, isComplete: isComplete)).hits.map(\.id)
}

@Suite struct SearchTests {
  @Test func titlesComeBeforePeopleAndThoseBeforeSynopses() {
    #expect(found("matrix") == ["matrix", "reloaded", "mathilda", "lord"])
    #expect(found("reeves matrix") == ["matrix", "reloaded"])
    #expect(found("wood matrix") == ["lord"])
    let rivers = [
      SearchDocument(id: "a", title: "Lake", people: ["Joan River"]), SearchDocument(id: "b", title: "Wild River"),
    ]
    #expect(found("river", in: rivers) == ["b", "a"])
  }

  @Test func theWholeTitleComesFirst() {
    let hearts = [
      SearchDocument(id: "a", title: "Heart", people: ["Ann"], popularity: 0),
      SearchDocument(id: "b", title: "Heart Heart Heart", people: ["Heart"], synopsis: "heart heart", popularity: 1),
      SearchDocument(id: "c", title: "A Heart", popularity: 0.5),
      SearchDocument(id: "d", title: "Wild Heart", popularity: 1),
    ]
    #expect(found("heart", in: hearts) == ["a", "c", "b", "d"])
    #expect(found("a heart", in: hearts).first == "c")
  }

  @Test func titlesThatBeginSoComeFirstByWhatIsTypedOfThem() {
    let titles = ["The Night of Love", "The Love of Five Nights", "The Love God", "Love", "Of Love", "The Lovers"]
    let documents = titles.map { SearchDocument(id: $0, title: $0) }
    #expect(
      found("the love", in: documents) == [
        "The Lovers", "Love", "The Love God", "The Love of Five Nights", "The Night of Love",
      ])
  }

  /// Neither a last word that happens to be complete nor a synopsis that repeats it says which title is being typed.
  @Test func titlesThatBeginSoAreNotReorderedByTheirWords() {
    let documents = [
      SearchDocument(id: "long", title: "Car Wash Blues", synopsis: "A car, a car and a car."),
      SearchDocument(id: "inside", title: "Red Car", synopsis: "A car."),
      SearchDocument(id: "article", title: "The Carts"), SearchDocument(id: "short", title: "Cargo"),
    ]
    #expect(found("car", in: documents).filter { $0 != "inside" } == ["short", "article", "long"])
    #expect(found("car", in: documents).first == "short")
  }

  @Test func aPopularTitleWithTheWordComesBeforeUnwatchedOnesThatBeginSo() {
    let documents = [
      SearchDocument(id: "a", title: "Mandolin"), SearchDocument(id: "b", title: "Iron Man", popularity: 1),
    ]
    #expect(found("man", in: documents) == ["b", "a"])
  }

  @Test func sequelsAreFoundByEitherNumeral() {
    let documents = [
      SearchDocument(id: "late", title: "Rocky Balboa", year: 2006), SearchDocument(id: "two", title: "Rocky II"),
      SearchDocument(id: "three", title: "Rocky 3"),
    ]
    #expect(found("rocky 2", in: documents).first == "two" && found("rocky iii", in: documents) == ["three"])
    #expect(index(documents).search(SearchQuery("rocky 2")).hits.first?.highlights == [0..<5, 6..<8])
    #expect(found("\"rocky 2\"", in: documents).isEmpty)
  }

  @Test func theYearTellsTitlesApart() {
    let films = [1984, 1960, 2021].map { SearchDocument(id: "\($0)", title: "Dune", year: $0) }
    #expect(found("dune 2021", in: films) == ["2021"] && found("dune 19", in: films) == ["1960", "1984"])
    #expect(found("1984", in: films + [SearchDocument(id: "orwell", title: "1984", year: 1956)]).first == "orwell")
  }

  @Test func popularityBreaksTies() {
    let twins = [0.1, 0.9, 0.5].enumerated().map {
      SearchDocument(id: "\($0)", title: "Twins", year: 1990, popularity: $1)
    }
    #expect(found("twins", in: twins) == ["1", "2", "0"])
    let equals = ["b", "c", "a"].map { SearchDocument(id: $0, title: "Twins") }
    #expect(found("twins", in: equals) == ["a", "b", "c"])
  }

  @Test func lettersAreFolded() {
    #expect(found("senor") == ["senor"] && found("SEN\u{303}OR") == ["senor"] && found("señor") == ["senor"])
    #expect(found("ＭＡＴＨＩＬＤＡ") == ["mathilda"])
    #expect(found("spiderman") == ["spider"] && found("spider man") == ["spider"])
  }

  @Test func namesAreFoundWithoutTheirApostrophes() {
    let films = [
      SearchDocument(id: "a", title: "Schindler's List", people: ["Maureen O’Hara"]),
      SearchDocument(id: "b", title: "Don't Look Now"),
    ]
    for text in ["schindler list", "schindlers list", "schindler’s", "hara", "ohara", "o'hara schindler"] {
      #expect(found(text, isComplete: true, in: films) == ["a"], "\(text)")
    }
    #expect(found("\"t look\"", in: films).isEmpty && found("\"don\"", in: films).isEmpty)
    #expect(index(films).search(SearchQuery("schindler ")).hits.first?.highlights == [0..<11])
  }

  @Test func unspacedScriptsAreFoundByAnyPart() {
    for part in ["東京物語", "東京", "京物", "物語", "東", "語", "小津"] { #expect(found(part) == ["tokyo"], "\(part)") }
    #expect(found("京東").isEmpty)
  }

  @Test func theLastWordMayGoOn() {
    #expect(found("the matrix rel") == ["reloaded"])
    #expect(found("wonde") == ["wonder"])
    #expect(found("mat").first == "matrix")
    #expect(found("mat ").isEmpty && found("mat", isComplete: true).isEmpty)
    #expect(found("lord of the ri") == ["lord"])
  }

  @Test func misspeltWordsAreFound() {
    for text in ["wondreland", "wonderlnd", "wonderlannd", "wondarland", "wodnerlnd"] {
      let results = index().search(SearchQuery(text, isComplete: true))
      #expect(results.hits.map(\.id) == ["wonder"], "\(text)")
      #expect(results.correction == "wonderland")
      #expect(results.hits.first?.highlights == [9..<19])
    }
    // Three edits are too many, and so are two in a short word.
    #expect(found("wndrlnd", isComplete: true).isEmpty && found("alxxe", isComplete: true).isEmpty)
    #expect(found("mtarix reloaded") == ["reloaded"])
    #expect(index().search(SearchQuery("alice wondrland ")).correction == "alice wonderland")
    #expect(index().search(SearchQuery("matrix")).correction == nil)
    #expect(
      index().search(SearchQuery("the lrod of the rings the retrun")).correction == "the lord of the rings the return")
    // As it is typed, and where a word has lost a letter of four.
    #expect(found("wondrel") == ["wonder"])
    #expect(found("ood", isComplete: true) == ["lord"])
  }

  @Test func aMisspeltTitleIsStillTheWholeTitle() {
    let targets = ["Moving Target", "The Target", "The Target Man", "Target Practice"].map {
      SearchDocument(id: $0, title: $0, synopsis: "The target.", popularity: $0 == "Moving Target" ? 1 : 0)
    }
    #expect(found("the tadrget", isComplete: true, in: targets).first == "The Target")
  }

  /// Each word is right by itself, but not together.
  @Test func aTitleButForOneLetterIsFound() {
    let films = [
      SearchDocument(id: "1", title: "The Wrong Man"), SearchDocument(id: "2", title: "Wong", people: ["Ann"]),
      SearchDocument(id: "3", title: "Ann", synopsis: "The man is Mr. Wong."),
    ]
    #expect(found("the wong man", isComplete: true, in: films) == ["1", "3"])
    #expect(index(films).search(SearchQuery("the wong man")).correction == "the wrong man")
    #expect(found("\"the wong man\"", in: films).isEmpty)
  }

  @Test func quotedWordsFollowOneAnother() {
    #expect(found("\"return of the king\"") == ["lord"] && found("\"king return\"").isEmpty)
    #expect(found("king return") == ["lord", "wonder"])
    #expect(found("\"matrix reloaded\" reeves") == ["reloaded"])
    // Not over the border of two names, nor of title and people.
    #expect(found("\"reeves carrie\"").isEmpty && found("\"matrix keanu\"").isEmpty)
    #expect(found("\"of the\"") == ["lord"])
    #expect(found("\"wondreland\"").isEmpty)
  }

  @Test func someOfTheWordsAreBetterThanNothing() {
    #expect(found("mathilda simulation") == ["matrix", "mathilda"])
    #expect(found("mathilda xyzzyx").first == "mathilda")
  }

  @Test func facetsCountAllThatMatch() throws {
    let results = index().search(SearchQuery("the", limit: 1, countsFacets: true))
    let facets = try #require(results.facets)
    #expect(results.hits.count == 1 && facets.total == 3)
    #expect(facets.genres == ["Action": 2, "Science Fiction": 1, "Fantasy": 1])
    #expect(facets.decades == [1990: 1, 2000: 2] && facets.kinds == [.movie: 3])
    #expect(index().search(SearchQuery("qqqq", countsFacets: true)).facets == SearchFacets())
    #expect(index().search(SearchQuery("the")).facets == nil)
  }

  @Test func filtersAdmitWhatTheySay() {
    func found(_ text: String, _ change: (inout SearchFilter) -> Void) -> [String] {
      var filter = SearchFilter()
      change(&filter)
      return index().search(SearchQuery(text, filter: filter)).hits.map(\.id)
    }
    #expect(found("matrix") { $0.maxMaturity = 1 } == ["mathilda", "lord"])
    #expect(found("matrix") { $0.genre = "Action" } == ["matrix", "reloaded"])
    #expect(found("matrix") { $0.genre = "Western" }.isEmpty)
    #expect(found("matrix") { $0.language = "en" } == ["matrix", "lord"])
    #expect(found("matrix") { $0.years = 2000...2009 } == ["reloaded", "lord"])
    #expect(found("senor") { $0.kind = .movie }.isEmpty && found("senor") { $0.kind = .series } == ["senor"])
  }

  @Test(arguments: ["ship", ""]) func aFilterIsAskedOnlyAboutTitlesThatMayBeAmongTheBest(text: String) {
    let index = SearchIndex()
    for part in 0..<2 {
      let numbers = stride(from: 1000 + part, to: 2000, by: 2)
      index.add(numbers.map { SearchDocument(id: "\($0)", number: $0, title: "Ship") })
    }
    var asked = 0
    var filter = SearchFilter()
    filter.admits = { number in
      asked += 1
      return number != 1001
    }
    #expect(index.search(SearchQuery(text, filter: filter, limit: 3)).hits.map(\.id) == ["1000", "1002", "1003"])
    #expect(asked < 10)
  }

  @Test func pagesFitTogether() {
    let many = (0..<60).map { number in
      SearchDocument(
        id: "\(number)", title: number % 3 == 0 ? "Ship \(number % 7)" : "Boat", synopsis: "a ship",
        popularity: Double(number % 5) / 5)
    }
    let index = index(many)
    let all = index.search(SearchQuery("ship", limit: 60)).hits.map(\.id)
    #expect(all.count == 60 && Set(all).count == 60)
    for size in [1, 7, 20] {
      let pages = stride(from: 0, to: 60, by: size).flatMap {
        index.search(SearchQuery("ship", offset: $0, limit: size)).hits.map(\.id)
      }
      #expect(pages == all)
    }
    #expect(index.search(SearchQuery("ship", offset: 60)).hits.isEmpty)
    #expect(index.search(SearchQuery("ship", offset: -1, limit: -1)).hits.isEmpty)
    #expect(index.search(SearchQuery("ship", offset: .max, limit: .max)).hits.isEmpty)
  }

  @Test func highlightsAreBytesOfTheTitle() {
    let hits = index().search(SearchQuery("senor cie")).hits
    #expect(hits.first?.highlights == [3..<9, 17..<23])
    #expect(index().search(SearchQuery("東京物")).hits.first?.highlights == [0..<9])
  }

  @Test func suggestionsGoOnWithWhatIsTyped() {
    #expect(index().suggestions(for: SearchQuery("the mat")) == ["The Matrix", "The Matrix Reloaded"])
    #expect(index().suggestions(for: SearchQuery("the mat", limit: 1)) == ["The Matrix"])
    #expect(index().suggestions(for: SearchQuery("")).isEmpty)
  }
}

@Suite struct BrowseTests {
  /// Without words there is everything, the most watched first, then the newest.
  @Test func aFilterAloneShowsAllThatItAdmits() {
    var query = SearchQuery("", limit: 3, countsFacets: true)
    let all = index().search(query)
    #expect(all.hits.map(\.id) == ["matrix", "senor", "wonder"] && all.facets?.total == films.count)
    #expect(all.facets?.genres["Drama"] == 2 && all.facets?.decades[2000] == 3)
    query.offset = 3
    #expect(index().search(query).hits.map(\.id) == ["lord", "reloaded", "spider"])
    query = SearchQuery("")
    query.filter.genre = "Drama"
    query.filter.maxMaturity = 0
    #expect(index().search(query).hits.map(\.id) == ["senor", "mathilda"])
  }
}
