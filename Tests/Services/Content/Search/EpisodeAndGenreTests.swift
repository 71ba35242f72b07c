// Titles that are found by a genre, or by an episode's name.

import Testing

@testable import Search

private func series(_ id: String, _ names: String...) -> SearchDocument {
  let episodes = names.enumerated().map { SearchDocument.Episode(id: "\(id)-\($0 + 1)", number: $0 + 1, title: $1) }
  return SearchDocument(id: id, number: id.count, title: id, kind: .series, episodes: episodes)
}

private func search(_ text: String, in documents: [SearchDocument], _ change: (inout SearchQuery) -> Void = { _ in })
  -> SearchResults
{
  let index = SearchIndex()
  // One at a time, so that segments are merged.
  for document in documents { index.add([document]) }
  var query = SearchQuery(text, limit: 100, countsFacets: true)
  query.filter.admitsEpisode = { _, _ in true }
  change(&query)
  var results = index.search(query)
  results.work = 0
  return results
}

extension SearchResults {
  fileprivate var ids: [String] { hits.map { $0.episodeID ?? $0.id } }
}

@Suite struct EpisodeAndGenreTests {
  private let shows = [
    series("meadow", "Pilot", "Christmas Pudding Again", "Christmas Pudding", "Mira's Storm"),
    series("harbour", "Pilot", "Christmas", "Pudding", "東京物語"),
  ]

  @Test(arguments: [
    ("christmas pudding", ["meadow-3"]), ("pudding chr", ["meadow-3"]), ("christmas", ["harbour-2", "meadow-3"]),
    ("meadow pilot", ["meadow-1"]), ("meadow", ["meadow"]), ("mira", ["meadow-4"]), ("物語", ["harbour-4"]),
    ("\"pudding again\"", ["meadow-2"]), ("\"pudding christmas\"", []), ("pilot storm", []),
  ])
  func oneEpisodeMustHaveAllWords(text: String, expected: [String]) {
    let results = search(text, in: shows)
    #expect(results.ids == expected && results.facets?.total == expected.count && results.correction == nil)
  }

  @Test(arguments: ["wedding", "weddinh", "wed", "secret wedding", "meadow wedding", "\"secret wedding\"", "secret"])
  func aHiddenEpisodeChangesNothing(text: String) {
    let film = SearchDocument(id: "film", title: "Welding")
    let hidden = search(text, in: [film, series("meadow", "A Secret No Longer", "Secret Wedding")]) {
      $0.filter.admitsEpisode = { episode, _ in episode != 2 }
    }
    #expect(hidden == search(text, in: [film, series("meadow", "A Secret No Longer")]))
  }

  @Test func filtersApplyToTheSeries() {
    let results = search("pilot", in: shows) { $0.filter.restrict(toNumbers: ["meadow".count]) }
    #expect(results.ids == ["meadow-1"] && results.facets?.total == 1)
  }

  @Test func oneWordOfAnEpisodesNameFollowsSynopses() {
    let documents = shows + [SearchDocument(id: "film", title: "Snow", synopsis: "A Christmas without pudding.")]
    #expect(search("christmas", in: documents).ids == ["harbour-2", "film", "meadow-3"])
    #expect(search("christmas pudding", in: documents).ids == ["meadow-3", "film"])
  }

  @Test func aCommonEpisodeNameDoesNotBuryTitles() {
    var documents = (1...6).map { series("s\($0)", "Pilot") }
    documents[5].synopsis = "A pilot retires."
    documents.append(SearchDocument(id: "named", title: "The Last Test Pilot"))
    let expected = ["named", "s1-1", "s2-1", "s3-1", "s6", "s4-1", "s5-1"]
    #expect(search("pilot", in: documents).ids == expected)
    for (offset, id) in expected.enumerated() {
      let page = search("pilot", in: documents) {
        $0.offset = offset
        $0.limit = 1
      }
      #expect(page.ids == [id] && page.facets?.total == expected.count)
    }
  }

  @Test(arguments: [
    ("comedy", ["named", "popular", "funny", "told"]), ("oakhollow comedy", ["funny"]), ("space come", ["popular"]),
    ("komodie", ["popular", "funny"]), ("space Komö", ["popular"]), ("science fiction", ["told"]),
    ("zukunft", ["told"]), ("\"comedy\"", ["named", "told"]),
  ])
  func genresRankBetweenNamesAndSynopses(text: String, expected: [String]) {
    let films = [
      SearchDocument(id: "named", title: "The King of Comedy"),
      SearchDocument(id: "funny", title: "A", people: ["Mira Oakhollow"], genres: ["Comedy", "Dark Comedy"]),
      SearchDocument(id: "popular", title: "B", synopsis: "In space.", genres: ["Comedy"], popularity: 1),
      SearchDocument(id: "told", title: "C", synopsis: "No comedy.", genres: ["Science Fiction"], popularity: 1),
    ]
    let results = search(text, in: films) {
      $0.localWords = LocalWords(genres: ["Comedy": "Komödie", "Science Fiction": "Zukunft"])
    }
    #expect(results.ids == expected && results.facets?.total == expected.count && results.correction == nil)
  }
}
