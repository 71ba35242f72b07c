/// A document that was found.
struct Found {
  var score: Int32
  /// Its segment's place in the index.
  var segment: Int
  var document: UInt16
  var reach: Reach
  /// The matching episode's number in the segment's `EpisodeNames`.
  var episode: Int?

  /// Tells it from all others of one search.
  var key: Int { segment << 16 | Int(document) }
}

/// The best of many: a heap with the worst of them on top. Equal ones stand in the order of their ids, so that pages
/// fit together and segments make no difference.
struct Selection {
  private let limit: Int
  private let segments: [LiveSegment]
  private var heap: [Found] = []

  init(limit: Int, segments: [LiveSegment]) {
    self.limit = limit
    self.segments = segments
  }

  /// The least score that may still come in, unless it is later by its id.
  var least: Int32 { heap.count < limit ? .min : limit == 0 ? .max : heap[0].score }
  /// Documents of a segment from this one on need more than that.
  func lastTie(in segment: Int) -> Int {
    heap.count < limit || limit == 0 || heap[0].segment != segment ? .max : Int(heap[0].document)
  }

  func wouldTake(_ found: Found) -> Bool { heap.count < limit || (limit > 0 && isBefore(found, heap[0])) }

  mutating func offer(_ found: Found) {
    if heap.count < limit {
      heap.append(found)
      var at = heap.count - 1
      while at > 0, isBefore(heap[(at - 1) / 2], heap[at]) {
        heap.swapAt(at, (at - 1) / 2)
        at = (at - 1) / 2
      }
    } else if wouldTake(found) {
      heap[0] = found
      sink()
    }
  }

  private mutating func sink() {
    var at = 0
    while true {
      var last = at
      for child in [2 * at + 1, 2 * at + 2] where child < heap.count && isBefore(heap[last], heap[child]) {
        last = child
      }
      if last == at { return }
      heap.swapAt(at, last)
      at = last
    }
  }

  /// Best first.
  consuming func finish() -> [Found] { heap.sorted(by: isBefore) }

  private func isBefore(_ a: Found, _ b: Found) -> Bool {
    if a.score != b.score { return a.score > b.score }
    if a.segment == b.segment { return a.document < b.document }
    let (first, second) = (segments[a.segment].segment.ids, segments[b.segment].segment.ids)
    return first[Int(a.document)].lexicographicallyPrecedes(second[Int(b.document)])
  }
}
