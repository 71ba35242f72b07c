// Counts each document that a search matches once, whichever of its stages match it.

struct FacetCounter {
  private(set) var facets = SearchFacets()
  /// By segment.
  private var counted: [[UInt16]]

  init(segmentCount: Int) { counted = Array(repeating: [], count: segmentCount) }

  mutating func add(_ documents: ArraySlice<UInt16>, of segment: SearchSegment, at place: Int) {
    guard !documents.isEmpty else { return }
    var new = documents
    if !counted[place].isEmpty {
      let isCounted = flags(of: segment, at: place)
      new = documents.filter { !isCounted[Int($0)] }[...]
    }
    counted[place] += new
    if !new.isEmpty { facets.add(new, of: segment) }
  }

  /// For each document of the segment, whether it is counted.
  func flags(of segment: SearchSegment, at place: Int) -> [Bool] {
    var flags = [Bool](repeating: false, count: segment.count)
    for document in counted[place] { flags[Int(document)] = true }
    return flags
  }
}
