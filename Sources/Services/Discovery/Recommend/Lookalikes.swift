// The titles whose metadata is most like one title's. They are found ahead or when first needed, and then kept.

struct Lookalikes {
  private static let kept = 48
  /// The inverted index gives only a part of each product, so so many are compared in full.
  private static let compared = 160
  /// Eight bytes each.
  private static let maxEntries = 2 << 20

  /// In the order in which they were found.
  private(set) var rows: SparseRows
  /// By title; -1 until it is found.
  private var places: [Int32]
  private var products: ScoreSheet
  private var terms: ScoreSheet
  private let index: MetadataIndex

  init(_ index: MetadataIndex) {
    self.index = index
    rows = SparseRows(columnCount: index.vectors.count)
    places = Array(repeating: -1, count: index.vectors.count)
    products = ScoreSheet(count: index.vectors.count)
    terms = ScoreSheet(count: index.vectors.columnCount)
  }

  /// The title's row in `rows`, until the next call.
  mutating func row(of title: Int) -> Int {
    if places[title] >= 0 { return Int(places[title]) }
    if rows.values.count > Self.maxEntries { self = Lookalikes(index) }
    let vectors = index.vectors
    for place in vectors[title] {
      products.add(index.postings, row: Int(vectors.columns[place]), times: vectors.values[place])
    }
    let candidates = products.best().prefix(Self.compared).filter { $0 != title }
    products.clear()
    terms.add(vectors, row: title, times: 1)
    for other in candidates { products.add(terms.product(with: vectors, row: other), to: other) }
    for other in products.best().prefix(Self.kept) { rows.append(products[other], at: other) }
    rows.endRow()
    products.clear()
    terms.clear()
    places[title] = Int32(rows.count - 1)
    return rows.count - 1
  }
}
