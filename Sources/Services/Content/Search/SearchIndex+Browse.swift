// Looking around without words: what a filter admits, the most watched first, and of those that are watched alike the
// newest.

extension SearchIndex {
  func browse(_ query: SearchQuery) -> SearchResults {
    let offset = min(max(query.offset, 0), SearchLimits.maxResults)
    let limit = min(offset + min(max(query.limit, 0), SearchLimits.maxResults), SearchLimits.maxResults)
    var selection = Selection(limit: limit, segments: segments)
    var facets = SearchFacets()
    var results = SearchResults()
    for (place, live) in segments.enumerated() {
      let filter = SegmentFilter(query.filter, live)
      let documents = (0..<live.segment.count).filter(filter.admits).map { UInt16($0) }
      results.work += live.segment.count
      if query.countsFacets { facets.add(documents[...], of: live.segment) }
      for document in documents {
        let facts = live.segment.facts[Int(document)]
        let score = Int32(live.popularity[Int(document)]) << 16 | Int32(facts.year)
        if score < selection.least { continue }
        selection.offer(Found(score: score, segment: place, document: document, reach: .names))
      }
    }
    results.facets = query.countsFacets ? facets : nil
    results.hits = selection.finish().dropFirst(offset).map { found in
      let segment = segments[found.segment].segment
      let document = Int(found.document)
      return SearchHit(id: segment.ids.string(document), title: segment.titles.string(document), highlights: [])
    }
    return results
  }
}
