// The published recommender joined with the catalogue's metadata. Each node builds it on a worker thread, so a new
// title needs no training. Its numbers are the recommender's, and then those of the other titles in the order of their
// IDs, so that all nodes score alike.

import Glibc

public struct CatalogModel: Sendable {
  /// New releases are the titles of the last 30 days, or else the latest two dozen.
  private static let newMilliseconds: Int64 = 30 * 86_400_000
  private static let newCounts = 24...512
  /// For a catalogue that came all at once.
  private static let newOfOneDate = 100
  private static let maxPopular = 500
  /// Most viewings are of so many titles. Finding their lookalikes takes about a tenth of a second.
  private static let maxPrepared = 2000
  /// How far a title's expected audience scales what its metadata scores.
  private static let appealExponent: Float = 0.5
  private static let maxAppeal: Float = 2

  let recommender: Recommender
  let index: MetadataIndex
  /// A scorer finds the others' when it needs them.
  private(set) var lookalikes: Lookalikes
  /// By number; -1 for a title that the catalogue does not list.
  let slots: [Int32]
  /// The most watched first.
  let popular: [Int]
  let newReleases: [Int]
  /// By number; about 1.
  let appeal: [Float]
  /// By number, as `Franchises.predecessors`.
  let predecessors: [Int32]
  /// By slot; -1 for none.
  private let numbers: [Int32]
  /// By number, a bit for each of the largest genres.
  private let genreMasks: [UInt64]
  private let genreBits: [String: UInt64]

  /// - Parameter now: in milliseconds since 1970.
  public init(_ listed: [TitleMetadata], recommender: Recommender?, now: Int64) {
    let recommender = recommender ?? Recommender(Viewings())
    self.recommender = recommender
    let titles = Self.numbered(listed, after: recommender.titles)
    slots = titles.map { Int32($0?.slot ?? -1) }
    var numbers = [Int32](repeating: -1, count: Int(slots.max() ?? -1) + 1)
    for (number, slot) in slots.enumerated() where slot >= 0 { numbers[Int(slot)] = Int32(number) }
    self.numbers = numbers

    let viewings = recommender.popularity + repeatElement(0, count: titles.count - recommender.titles.count)
    let keys = zip(viewings, titles).map { ($0, $1?.popularity ?? 0, $1?.year ?? 0) }
    let prominent = titles.indices.filter { titles[$0] != nil }.sorted { keys[$0] > keys[$1] }
    popular = Array(prominent.prefix { viewings[$0] > 0 }.prefix(Self.maxPopular))
    index = MetadataIndex(titles, prominent: prominent)
    lookalikes = Lookalikes(index)
    newReleases = Self.newReleases(among: titles, now: now)
    appeal = Self.appeal(viewings, index, ignoring: newReleases)
    predecessors = Franchises.predecessors(of: titles)

    let sizes = Dictionary(listed.lazy.flatMap(\.genres).map { ($0, 1) }, uniquingKeysWith: +)
    let largest = sizes.sorted { ($1.value, $0.key) < ($0.value, $1.key) }.prefix(UInt64.bitWidth)
    let bits = Dictionary(uniqueKeysWithValues: largest.enumerated().map { ($1.key, UInt64(1) << $0) })
    genreBits = bits
    genreMasks = titles.map { $0?.genres.reduce(0) { $0 | bits[$1, default: 0] } ?? 0 }
  }

  /// Finds the lookalikes of the most watched titles, so that the first pages need not.
  public mutating func prepare() {
    let viewings = recommender.popularity
    for number in viewings.indices.sorted(by: { viewings[$0] > viewings[$1] }).prefix(Self.maxPrepared) {
      _ = lookalikes.row(of: number)
    }
  }

  func number(ofSlot slot: Int) -> Int? { slot < numbers.count && numbers[slot] >= 0 ? Int(numbers[slot]) : nil }

  /// Says of slots whether they have the genre. It says no to all for a genre that is not among the 64 largest.
  public func filter(genre: String) -> (Int) -> Bool {
    let bit = genreBits[genre] ?? 0
    return { [numbers, genreMasks] slot in
      slot < numbers.count && numbers[slot] >= 0 && genreMasks[Int(numbers[slot])] & bit != 0
    }
  }

  /// The slot of the film before this one in its franchise.
  public func predecessor(of slot: Int) -> Int? {
    guard let number = number(ofSlot: slot), predecessors[number] >= 0 else { return nil }
    return Int(slots[Int(predecessors[number])])
  }

  private static func numbered(_ listed: [TitleMetadata], after known: [String]) -> [TitleMetadata?] {
    let numbers = Dictionary(known.enumerated().map { ($1, $0) }) { first, _ in first }
    var titles = [TitleMetadata?](repeating: nil, count: known.count)
    var others: [Int] = []
    for (place, title) in listed.enumerated() {
      if let number = numbers[title.id] { titles[number] = title } else { others.append(place) }
    }
    let ids = listed.map(\.id)
    return titles + others.sorted { ids[$0] < ids[$1] }.map { listed[$0] }
  }

  /// Titles of one date are taken together or not at all, so a back catalogue does not follow a few new ones.
  private static func newReleases(among titles: [TitleMetadata?], now: Int64) -> [Int] {
    let keys = titles.map { (date: $0?.newSince ?? .max, year: $0?.year ?? 0) }
    var rest = titles.indices.filter { keys[$0].date <= now }.sorted { keys[$0] > keys[$1] }[...]
    var chosen: [Int] = []
    while let date = rest.first.map({ keys[$0].date }) {
      let group = rest.prefix { keys[$0].date == date }
      guard chosen.count + group.count <= newCounts.upperBound else { break }
      guard date > now - newMilliseconds || chosen.count < newCounts.lowerBound else { break }
      chosen += group
      rest = rest[group.endIndex...]
    }
    return chosen.isEmpty ? Array(rest.prefix(newOfOneDate)) : chosen
  }

  /// From the audience that its metadata predicts, and from its own if it has one.
  /// - Parameter newReleases: they may lack viewings only because they are new.
  private static func appeal(_ viewings: [Float], _ index: MetadataIndex, ignoring newReleases: [Int]) -> [Float] {
    var known: [Float?] = viewings.map { log1p($0) }
    for number in newReleases where viewings[number] == 0 { known[number] = nil }
    let expected = zip(index.regression(on: known), viewings).map { $1 > 0 ? ($0 + log1p($1)) / 2 : $0 }
    let watched = zip(expected, viewings).filter { $1 > 0 }.map(\.0)
    let usual = watched.reduce(0, +) / Float(max(1, watched.count))
    return expected.map { min(maxAppeal, exp(appealExponent * ($0 - usual))) }
  }
}
