// Names as people type them, wishes for a kind of title, and described plots.

import Testing

@testable import Search

private func film(
  _ title: String, _ year: Int = 2000, _ genres: [String] = [], people: [String] = [], _ synopsis: String = "",
  others: [String] = []
) -> SearchDocument {
  var film = SearchDocument(id: title, title: title, people: people, synopsis: synopsis, genres: genres, year: year)
  film.otherNames = others
  return film
}

private let films: [SearchDocument] = [
  film("Iron Man"), film("Star Wars", 1977, ["Science Fiction"]), film("Star Wars: The Last Jedi"), film("Starcrash"),
  film("Star Platoon", 1990, ["War"]), film("Deadpool"), film("The Dead Pool"), film("12 Angry Men"),
  film("Ocean's Eleven"), film("The Sixth Sense"), film("28 Days Later"), film("Knives Out"), film("Men in Black"),
  film("Men in Black II"), film("Finding Nemo"), film("Doctor Strange"), film("The Godfather Part II"),
  film("Scary Movie", 2000, ["Comedy"]), film("The Simpsons Movie", 2007, ["Animated"], people: ["Tom Hanks"]),
  film("Big", 1988, ["Comedy", "Romance"], people: ["Tom Hanks"]), film("Evil Dead", 1981, ["Horror"]),
  film("Scream", 1996, ["Horror"]), film("The Lives of Others", others: ["Das Leben der Anderen"]), film("Сталкер"),
  film("となりのトトロ"), film("霸王别姬"), film("기생충"), film("والسماء"), film("Die Blechtrommel"),
  film("?!"), film("Die Geheimnisse von Paris"), film("Kitchen Boy", 2003, [], "A waiter moves to the coast."),
  film("Ratatouille", 2007, [], "Rats dream of cooking in the kitchens of Paris."),
].enumerated().map { number, film in
  var numbered = film
  numbered.number = number
  return numbered
}

@Suite struct AsTypedTests {
  private let index = SearchIndex()

  /// In several segments.
  init() { for start in stride(from: 0, to: films.count, by: 11) { index.add(Array(films[start...].prefix(11))) } }

  private func search(_ text: String, _ change: (inout SearchQuery) -> Void = { _ in }) -> SearchResults {
    var query = SearchQuery(text, countsFacets: true)
    change(&query)
    return index.search(query)
  }

  @Test(arguments: [
    ("ironman", ["Iron Man"]), ("starwars", ["Star Wars", "Star Wars: The Last Jedi"]),
    ("dead pool", ["The Dead Pool", "Deadpool"]), ("twelve angry men", ["12 Angry Men"]),
    ("oceans 11", ["Ocean's Eleven"]), ("6th sense", ["The Sixth Sense"]),
    ("twenty eight days later", ["28 Days Later"]), ("knife out", ["Knives Out"]),
    ("man in black", ["Men in Black", "Men in Black II"]), ("find nemo", ["Finding Nemo"]),
    ("dr strange", ["Doctor Strange"]), ("godfather two", ["The Godfather Part II"]),
    ("doct strange", ["Doctor Strange"]),
    ("leben der anderen", ["The Lives of Others"]), ("stalker", ["Сталкер"]), ("totoro", ["となりのトトロ"]),
    ("bawang bieji", ["霸王别姬"]), ("ㄱㅅㅊ", ["기생충"]), ("سماء", ["والسماء"]), ("trommel", ["Die Blechtrommel"]),
  ])
  func aNameIsFoundAsItIsTyped(text: String, first: [String]) {
    let found = search(text)
    #expect(found.hits.map(\.id).starts(with: first) && found.facets?.total == found.hits.count && !found.isUnmatched)
  }

  @Test(arguments: [
    ("80s horror", ["Evil Dead"]), ("tom hanks movies", ["Big", "The Simpsons Movie"]), ("romcom", ["Big"]),
    ("comedies with tomhanks", ["Big"]), ("sci-fi", ["Star Wars"]),
    ("scary movie", ["Evil Dead", "Scary Movie", "Scream"]),
    ("star wars", ["Star Wars", "Star Wars: The Last Jedi"]), ("simpsons movie", ["The Simpsons Movie"]),
  ])
  func aDecadeOrAGenreFiltersUnlessTheWordsAreAName(text: String, all: [String]) {
    let found = search(text)
    #expect(found.hits.map(\.id).sorted() == all && found.facets?.total == all.count)
    if let name = all.first(where: { $0.lowercased() == text }) { #expect(found.hits.first?.id == name) }
  }

  @Test func wordFormsAndSuggestionsFollowTheLanguage() {
    #expect(search("geheimnissen paris") { $0.language = "de-AT" }.hits.first?.id == "Die Geheimnisse von Paris")
    var query = SearchQuery("leben d")
    query.language = "de"
    #expect(index.suggestions(for: query) == ["Das Leben der Anderen"])
    #expect(index.suggestions(for: SearchQuery("stalk")).isEmpty)
  }

  @Test(arguments: [
    ("kriegsfilme", ["Star Platoon"]), ("horrorfilm", ["Evil Dead", "Scream"]), ("komödien der 80er", ["Big"]),
    ("filme aus den 70ern", ["Star Wars"]), ("der pate", []),
  ])
  func wishesAndArticlesAreKnownInGerman(text: String, all: [String]) {
    let found = search(text) {
      $0.language = "de"
      $0.localWords = LocalWords(genres: ["War": "Krieg", "Comedy": "Komödie"], films: "Filme", series: "Serien")
    }
    #expect(found.hits.map(\.id).sorted() == all)
  }

  @Test func signsAloneFindOnlyATitleThatBeginsWithThem() {
    #expect(search("?!").hits.map(\.id) == ["?!"] && search("🎈").hits.isEmpty && search("🎈").facets?.total == 0)
  }

  @Test func aDescriptionGoesByTheSynopsisAndByMeaning() throws {
    let text = "a rat who dreams to cook in a kitchen"
    let found = search(text)
    #expect(found.hits.first?.id == "Ratatouille" && found.isDescription && found.isUnmatched)
    #expect(!search("iron man").isDescription)
    let scream = try #require(films.firstIndex { $0.id == "Scream" })
    let meanings = films.indices.map { $0 == scream ? Float(0.9) : 0.1 }
    #expect(search("masked killer") { $0.meanings = meanings }.hits.map(\.id) == ["Scream"])
    let hidden = search("masked killer") {
      $0.meanings = meanings
      $0.filter.admits = { $0 != scream }
    }
    #expect(hidden.hits.isEmpty && hidden.facets?.total == 0)
    let beside = search("masked killer") {
      $0.meanings = films.indices.map { $0 == scream || films[$0].id == "Ratatouille" ? 0.9 : 0.1 }
      $0.filter.admits = { $0 != scream }
    }
    #expect(beside.hits.map(\.id) == ["Ratatouille"])
  }

  @Test(arguments: ["ironman", "man in black", "tomhanks", "80s horror", "totoro", "rats who cook for people"])
  func nothingFindsWhatIsFilteredOut(text: String) {
    let found = search(text) { $0.filter.admits = { _ in false } }
    #expect(!search(text).hits.isEmpty && found.hits.isEmpty && found.facets?.total == 0 && found.correction == nil)
  }
}
