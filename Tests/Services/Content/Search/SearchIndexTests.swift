// The index as it changes: what is replaced and removed, merged, written and read; and what a query may cost.

import Base
import Testing

@testable import Search

private let vocabulary = "ship boat storm harbor island captain whale night sea letter anchor lighthouse".split(
  separator: " "
).map(String.init)
/// A genre in a query filters, so these are in no other field.
private let genres = ["noir", "epic", "satire", "farce"]

private func document(_ id: Int, _ random: inout SeededGenerator) -> SearchDocument {
  func text(_ count: Int) -> String {
    (0..<count).map { _ in vocabulary[random.below(vocabulary.count)] }.joined(separator: " ")
  }
  return SearchDocument(
    id: "\(id)", title: text(1 + random.below(3)), people: (0..<random.below(3)).map { _ in text(2) },
    synopsis: text(random.below(12)), genres: random.oneIn(3) ? [] : (0..<2).map { _ in genres[random.below(4)] },
    languages: [text(1)],
    year: 1900 + random.below(130), kind: random.oneIn(4) ? .series : .movie, maturity: UInt8(random.below(3)),
    popularity: Double(random.below(10)) / 10)
}

/// All the words of a document, by the definition of what is found.
private func words(_ document: SearchDocument) -> Set<String> {
  let texts = [document.title, document.synopsis, "\(document.year)"] + document.people + document.genres
  return Set(texts.flatMap { $0.split(separator: " ").map(String.init) })
}

@Suite struct SearchIndexTests {
  @Test func whatIsReplacedOrRemovedIsGone() {
    let index = SearchIndex()
    index.add([SearchDocument(id: "1", title: "Old Name"), SearchDocument(id: "2", title: "Old Friend")])
    index.add([SearchDocument(id: "1", title: "New Name")])
    #expect(index.search(SearchQuery("old")).hits.map(\.id) == ["2"] && index.count == 2)
    #expect(index.search(SearchQuery("name")).hits.map(\.title) == ["New Name"])
    index.remove(["2", "none"])
    #expect(index.search(SearchQuery("old ")).hits.isEmpty && index.count == 1)
    index.remove(["1"])
    #expect(index.count == 0 && index.segments.isEmpty && index.search(SearchQuery("new")).hits.isEmpty)
    // Within one call the last one counts.
    index.add([SearchDocument(id: "3", title: "First"), SearchDocument(id: "3", title: "Second")])
    #expect(index.count == 1 && index.search(SearchQuery("second")).hits.count == 1)
  }

  /// Whatever came in whichever pieces: searches find what the documents hold, and once all is merged not a byte tells
  /// it from an index that was made at once.
  @Test(arguments: 1...12 as ClosedRange<UInt64>)
  func changesEndWhereRebuildingDoes(seed: UInt64) {
    var random = SeededGenerator(seed: seed)
    var known: [String: SearchDocument] = [:]
    let index = SearchIndex()
    for _ in 0..<40 {
      if random.oneIn(3) {
        let gone = (0..<random.below(20)).map { _ in "\(random.below(300))" }
        index.remove(gone)
        for id in gone { known[id] = nil }
      } else {
        let new = (0..<1 + random.below(60)).map { _ in document(random.below(300), &random) }
        index.add(new)
        for one in new { known[one.id] = one }
      }
      if random.oneIn(5), let merge = index.beginMerge() { index.finish(merge, with: merge.run()) }
      var asked = (0..<1 + random.below(2)).map { _ in vocabulary[random.below(vocabulary.count)] }
      if random.oneIn(3) { asked.append(genres[random.below(4)]) }
      // Few have the year, so common words are looked up for each of these.
      if random.oneIn(2) { asked.append("\(1900 + random.below(130))") }
      let query = SearchQuery(asked.joined(separator: " "), isComplete: true, limit: 1_000, countsFacets: true)
      let expected = Set(known.values.filter { words($0).isSuperset(of: asked) }.map(\.id))
      let results = index.search(query)
      #expect(index.count == known.count, "seed \(seed)")
      guard !expected.isEmpty else { continue }
      // Few results are followed by similar spellings, and by those of a description.
      #expect(results.facets?.total == results.hits.count, "\(asked), seed \(seed)")
      #expect(results.hits.count == expected.count || expected.count < 10, "\(asked), seed \(seed)")
      #expect(Set(results.hits.prefix(expected.count).map(\.id)) == expected, "\(asked), seed \(seed)")
    }
    let merged = SegmentMerge(sources: index.segments).run()
    let rebuilt = SearchSegment(Array(known.values))
    #expect(merged.ids == rebuilt.ids && merged.titles == rebuilt.titles && merged.facts == rebuilt.facts)
    #expect(merged.names == rebuilt.names && merged.synopses == rebuilt.synopses, "seed \(seed)")
    #expect(merged.genres == rebuilt.genres && merged.languages == rebuilt.languages, "seed \(seed)")
  }

  /// Which segments documents lie in changes neither what is found nor its order.
  @Test(arguments: 1...6 as ClosedRange<UInt64>)
  func segmentsMakeNoDifference(seed: UInt64) {
    var random = SeededGenerator(seed: seed)
    let documents = (0..<200).map { document($0, &random) }
    let (whole, parts) = (SearchIndex(), SearchIndex())
    whole.add(documents)
    var rest = documents[...]
    while !rest.isEmpty {
      parts.add(Array(rest.prefix(1 + random.below(60))))
      rest = rest.dropFirst(parts.count - (documents.count - rest.count))
    }
    #expect(parts.count == documents.count && parts.segments.count > 1, "seed \(seed)")
    for _ in 0..<150 {
      var text = (0..<1 + random.below(3)).map { _ in vocabulary[random.below(vocabulary.count)] }.joined(
        separator: " ")
      if random.oneIn(3) { text.remove(at: text.index(text.startIndex, offsetBy: random.below(text.count))) }
      if random.oneIn(4) { text = "\"\(text)\"" }
      if random.oneIn(3) { text = String(text.dropLast(random.below(4))) }
      var query = SearchQuery(text, isComplete: random.oneIn(2), limit: 1 + random.below(300))
      query.countsFacets = random.oneIn(2)
      if random.oneIn(4) { query.filter.kind = .movie }
      var results = [whole, parts].map { $0.search(query) }
      for index in results.indices { results[index].work = 0 }
      #expect(results[0] == results[1], "\(query.text), seed \(seed)")
    }
  }

  @Test func segmentsStayFew() {
    let index = SearchIndex()
    var random = SeededGenerator(seed: 5)
    for id in 0..<700 {
      index.add([document(id, &random)])
      while id % 100 == 0, let merge = index.beginMerge() { index.finish(merge, with: merge.run()) }
      #expect(index.segments.count <= 24)
    }
    #expect(index.count == 700)
  }

  @Test func segmentsStayBoundedThoughNobodyMerges() {
    let index = SearchIndex()
    for group in 0..<80 {
      index.add((0..<120).map { SearchDocument(id: "\(group * 120 + $0)", title: "Ship") })
      #expect(index.segments.count <= SearchIndex.maxSegments + 1)
    }
    #expect(index.count == 9_600)
  }

  @Test func whatChangesDuringAMergeStays() throws {
    let index = SearchIndex()
    for group in 0..<4 {
      index.add((0..<400).map { SearchDocument(id: "\(group * 400 + $0)", title: "Ship \(group * 400 + $0)") })
    }
    let merge = try #require(index.beginMerge())
    index.remove(["7"])
    index.add([SearchDocument(id: "8", title: "Boat")])
    let segment = merge.run()
    index.finish(merge, with: segment)
    #expect(index.count == 1_599 && index.segments.count == 2)
    #expect(index.search(SearchQuery("7 ")).hits.isEmpty && index.search(SearchQuery("boat")).hits.map(\.id) == ["8"])
    // A merge that was given up changes nothing.
    index.finish(merge, with: segment)
    #expect(index.count == 1_599)
  }

  @Test func aNewPopularityRanksAtOnceAndOutlastsAMerge() throws {
    let index = SearchIndex()
    for group in 0..<4 { index.add((0..<400).map { SearchDocument(id: "\(group * 400 + $0)", title: "Ship") }) }
    func firstThree(_ text: String) -> [String] { index.search(SearchQuery(text)).hits.prefix(3).map(\.id) }
    index.set(popularity: 0.6, of: "500")
    index.set(popularity: 1, of: "8")
    let merge = try #require(index.beginMerge())
    index.set(popularity: 0.9, of: "1300")
    index.add([SearchDocument(id: "8", title: "Ship", popularity: 0.3)])
    #expect(firstThree("ship") == ["1300", "500", "8"])
    index.finish(merge, with: merge.run())
    #expect(firstThree("ship") == ["1300", "500", "8"] && firstThree("") == ["1300", "500", "8"])
  }

  @Test func manyCommonWordsEndInBoundedWork() {
    let index = SearchIndex()
    let text = vocabulary.joined(separator: " ")
    index.add((0..<1_000).map { SearchDocument(id: "\($0)", title: "\(text) \($0)", synopsis: text) })
    let hostile: [String] = [
      String(repeating: "ship ", count: 100_000), vocabulary.joined(separator: " "),
      "\"\(text)\"", String(repeating: "\"ship boat\" ", count: 50),
      String(repeating: "\"", count: 10_000), String(repeating: "東", count: 10_000),
      String(repeating: "a", count: 1_000_000),
      "a b c d e f g h i j k l m n o p q r s t u v w x y z",
      String(repeating: "e\u{301}", count: 10_000), "\u{0}\u{FFFF}\u{1F600}",
      "captxin lighthxuse islxnd lettxr harbxr stxrm",
    ]
    for text in hostile {
      let results = index.search(SearchQuery(text, limit: 1_000, countsFacets: true))
      // The last list or phrase may end a little beyond.
      #expect(results.work <= SearchLimits.maxWork + 100_000, "\(text.prefix(20))")
      #expect(results.hits.count <= SearchLimits.maxResults)
    }
  }

  @Test func longDocumentsAreCut() {
    let index = SearchIndex()
    let long = String(repeating: "ship ", count: 30_000)
    index.add([
      SearchDocument(id: "1", title: long + "boat", people: [long, "boat"], synopsis: long + "boat", year: 1999)
    ])
    #expect(index.search(SearchQuery("ship")).hits.first?.title.utf8.count == SearchLimits.maxTitleScalars)
    #expect(index.search(SearchQuery("boat")).hits.isEmpty && index.byteCount < 100_000)
  }

  @Test func dearQueriesEndAndSaySo() {
    let index = SearchIndex()
    let text = (0..<200).map { _ in "ship boat" }.joined(separator: " ")
    index.add((0..<300).map { SearchDocument(id: "\($0)", title: "\($0)", synopsis: text) })
    let results = index.search(SearchQuery(String(repeating: "\"ship boat\"", count: 22), countsFacets: true))
    #expect(results.isPartial && results.work < SearchLimits.maxWork + 1_000)
    #expect(!index.search(SearchQuery("\"ship boat\"")).isPartial)
  }
}
