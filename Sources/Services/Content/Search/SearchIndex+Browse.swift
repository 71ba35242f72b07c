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
      results.work += live.segment.count
      if query.countsFacets {
        facets.add((0..<live.segment.count).filter(filter.admits).map { UInt16($0) }[...], of: live.segment)
      }
      // Ties go by ID, as the documents do. So after a score has lost once, it cannot win in this segment.
      var lost = Int32.min
      for document in 0..<live.segment.count {
        let score = Int32(live.popularity[document]) << 16 | Int32(live.segment.facts[document].year)
        guard score > lost else { continue }
        let found = Found(score: score, segment: place, document: UInt16(document), reach: .names)
        if !selection.wouldTake(found) {
          lost = score
        } else if filter.admits(document) {
          selection.offer(found)
        }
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
