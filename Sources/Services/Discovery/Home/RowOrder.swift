// Chooses and orders a profile's rows, one after the other: next comes the row whose first titles score most, of those
// that no row above shows (C. Alvino, J. Basilico, "Learning a personalized homepage", Netflix, 2015).

struct RowOrder {
  static let maxGenres = 4
  /// A row counts less right below one of its kind.
  private static let repetition: Float = 0.8
  /// New titles have no viewings that could speak for them.
  private static let novelty: Float = 3

  private(set) var ids = [Row.Kind.continueWatching.rawValue, Row.Kind.forYou.rawValue]

  init(_ rows: [Row], score: (Int32) -> Float) {
    var taken = rows.first { $0.kind == .forYou }.map { Array($0.picks.prefix(Page.firstTopPicks)) } ?? []
    var open = rows.indices.filter { rows[$0].kind != .forYou && rows[$0].kind != .comingSoon }
    var firsts = rows.map { Self.first(of: $0, besides: taken) }
    var previous: Row.Kind?
    var genreCount = 0
    while !open.isEmpty {
      let values = open.map { index in
        let kind = rows[index].kind
        let sum = firsts[index].reduce(0) { $0 + score($1) }
        return sum * (kind == previous ? Self.repetition : 1) * (kind == .newReleases ? Self.novelty : 1)
      }
      let best = open.remove(at: values.max().flatMap(values.firstIndex) ?? 0)
      ids.append(rows[best].id)
      previous = rows[best].kind
      if previous == .genre { genreCount += 1 }
      if genreCount == Self.maxGenres { open.removeAll { rows[$0].kind == .genre } }
      taken += firsts[best]
      for index in open where firsts[index].contains(where: firsts[best].contains) {
        firsts[index] = Self.first(of: rows[index], besides: taken)
      }
    }
    // Viewers look for these two, so they have fixed places right below the first screen.
    ids.insert(
      contentsOf: [Row.Kind.top10.rawValue, Row.Kind.myList.rawValue], at: min(ids.count, 1 + Page.screenRows))
    ids.append(Row.Kind.comingSoon.rawValue)
  }

  private static func first(of row: Row, besides taken: [Int32]) -> [Int32] {
    var first: [Int32] = []
    first.reserveCapacity(Page.screenTitles)
    for number in row.picks where !taken.contains(number) {
      first.append(number)
      if first.count == Page.screenTitles { break }
    }
    return first
  }
}
