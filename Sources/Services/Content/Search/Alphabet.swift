// The first titles by the folded names that a viewer is shown.

struct Alphabet {
  private struct Entry {
    let key: [UInt8]
    let id: String
    let found: Found
  }

  private let limit: Int
  private let localName: ((String) -> String?)?
  private var entries: [Entry] = []

  init(limit: Int, localName: ((String) -> String?)?) {
    self.limit = limit
    self.localName = localName
  }

  var first: [Found] {
    entries.sorted { $0.key == $1.key ? $0.id < $1.id : $0.key.lexicographicallyPrecedes($1.key) }.prefix(limit)
      .map(\.found)
  }

  mutating func add(_ segment: SearchSegment, at place: Int, where admits: (Int) -> Bool) {
    var taken: Set<UInt16> = []
    for (rank, document) in segment.order.documents.enumerated() where admits(Int(document)) {
      let key = Array(segment.order.keys[rank])
      let id = segment.ids.string(Int(document))
      // The order has a title under each of its names.
      let isShown =
        segment.otherNames.range(of: Int(document)).isEmpty
        || key == Tokenizer.key(localName?(id) ?? segment.titles.string(Int(document)))
      guard isShown, taken.insert(document).inserted else { continue }
      entries.append(Entry(key: key, id: id, found: Found(score: 0, segment: place, document: document, reach: .names)))
      if taken.count == limit { return }
    }
  }
}
