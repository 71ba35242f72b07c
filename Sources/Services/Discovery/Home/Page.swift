// A page as it is answered now: rows get their titles, and what the viewer may not see by now is left out. It is made
// for each request, so that nothing kept can show a title that was taken down. Each title appears once, except in
// editors' rows and in a small catalogue.

import Base
import Titles
import Web

/// Good until the loop goes on.
struct Page {
  /// A row shows so many at first, and as many again with each cursor.
  static let rowTitles = 12
  /// What a viewer sees without scrolling, apart from Continue Watching.
  static let screenRows = 3
  static let screenTitles = 6
  /// The top picks take so many before any other row takes one.
  static let firstTopPicks = 8
  /// A profile with fewer favourites is shown the largest genres besides.
  static let minGenres = 3

  /// A row and what of it is shown.
  struct Stretch {
    var row: Row
    /// Places in its picks.
    var places: [Int] = []
    /// The first one that was not looked at.
    var next = 0

    var titles: [Int32] { places.map { row.picks[$0] } }
  }

  /// Empty ones too.
  private(set) var stretches: [Stretch] = []
  private var taken = Set<Int32>(minimumCapacity: 256)
  private let personal: PersonalRows
  private let common: CommonRows
  private let viewer: Viewer
  let words: RowWords
  private var language: String? { words.language }
  private let shelf: Shelf
  private let admits: (Int) -> Bool

  init(
    _ personal: PersonalRows, _ common: CommonRows, for viewer: Viewer, _ words: RowWords,
    layout: Layout = Layout()
  ) {
    self.personal = personal
    self.common = common
    self.viewer = viewer
    self.words = words
    shelf = words.shelf
    admits = shelf.filter(for: viewer)
    let rows = rows.filter { !layout.hides($0) }
    stretches = order(of: rows, layout).map { Stretch(row: rows[$0]) }
    let chosen = common.choice.rows.map { one in
      let row = one.row(in: language)
      return layout.hides(row) ? Stretch(row: row) : filledAlone(row)
    }
    if common.isSmallCatalogue { fillEachAlone() } else { deal(beside: chosen) }
    guard !chosen.isEmpty else { return }
    // Positions count the rows that are shown below Continue Watching.
    let isCounted = { (stretch: Stretch) in stretch.row.kind != .continueWatching && !stretch.places.isEmpty }
    stretches = stretches.filter { !isCounted($0) } + common.choice.place(chosen, among: stretches.filter(isCounted))
    stretches.removeAll { layout.hides($0.row) }
    if !layout.leading.isEmpty { stretches.sort { layout.place(of: $0.row) < layout.place(of: $1.row) } }
  }

  // MARK: Rows

  private var rows: [Row] {
    var genres = personal.genres
    for genre in common.genres.prefix(Self.minGenres) where genres.count < Self.minGenres && !genres.contains(genre) {
      genres.append(genre)
    }
    // A cached row's heading may name a title that has been hidden since.
    var rows = personal.rows.filter { $0.cause.map(admits) ?? true } + common.rows.map(ranked)
    // Two spellings of a genre have one id.
    for row in genres.map(common.row) where !rows.suffix(genres.count).contains(where: { $0.id == row.id }) {
      rows.append(ranked(row))
    }
    return rows
  }

  /// A shared row, with the profile's own order in front.
  private func ranked(_ shared: Row) -> Row {
    guard var head = personal.heads[shared.id], !head.isEmpty else { return shared }
    if personal.commonVersion != common.version, shared.kind.hasFixedTitles {
      head.removeAll { !shared.picks.contains($0) }
    }
    var row = shared
    row.picks = head + shared.picks
    row.rankedCount = head.count
    return row
  }

  private func order(of rows: [Row], _ layout: Layout) -> [Int] {
    var kinds = Row.Kind.allCases
    // Until something has been played there is no top 10, and the popular titles take its place.
    let minTopTen = common.isSmallCatalogue ? Row.Kind.top10.minTitles : 1
    if !common.rows.contains(where: { $0.kind == .top10 && $0.picks.count >= minTopTen }),
      let top = kinds.firstIndex(of: .top10), let popular = kinds.firstIndex(of: .popular)
    {
      kinds.swapAt(top, popular)
    }
    let keys = rows.map { row in
      let own = layout.isFixed ? nil : personal.order.firstIndex(of: row.id)
      return (layout.place(of: row), own ?? .max, kinds.firstIndex(of: row.kind) ?? 0)
    }
    return rows.indices.sorted { keys[$0] < keys[$1] }
  }

  // MARK: Titles

  /// With its first titles, whichever other rows show them; or empty, if they are too few.
  private mutating func filledAlone(_ row: Row) -> Stretch {
    var stretch = Stretch(row: row)
    fill(&stretch, to: Self.rowTitles)
    taken.removeAll(keepingCapacity: true)
    return stretch.places.count < row.kind.minTitles ? Stretch(row: row) : stretch
  }

  /// A row that would only repeat another stays empty. Those that name their reason come first.
  private mutating func fillEachAlone() {
    var shown: Set<[Int32]> = []
    let isGeneral = { (stretch: Stretch) in stretch.row.kind == .forYou }
    let indices = stretches.indices
    for index in indices.filter({ !isGeneral(stretches[$0]) }) + indices.filter({ isGeneral(stretches[$0]) }) {
      let stretch = filledAlone(stretches[index].row)
      let isAlwaysShown = [.continueWatching, .myList, .leavingSoon].contains(stretch.row.kind)
      if isAlwaysShown || shown.insert(stretch.titles).inserted { stretches[index] = stretch }
    }
  }

  /// Rows whose titles no others could replace take theirs, and then the first screen's rows. The others take turns,
  /// so that each gets some.
  private mutating func deal(beside chosen: [Stretch]) {
    var dealt = stretches
    func rows(_ kinds: Row.Kind...) -> [Int] { stretches.indices.filter { kinds.contains(stretches[$0].row.kind) } }
    for index in rows(.continueWatching, .myList) { fill(&dealt[index], to: Self.rowTitles) }
    // The first screen could leave these none.
    for index in rows(.becauseYouWatched) where dealt[index].row.picks.count <= Self.rowTitles {
      fill(&dealt[index], to: 1)
    }
    var screenRows = 0
    for index in dealt.indices where screenRows < Self.screenRows && dealt[index].places.count < Self.rowTitles {
      let kind = dealt[index].row.kind
      let isLeading = screenRows == 0 && kind != .forYou
      let count = kind == .forYou ? Self.firstTopPicks : Self.screenTitles
      fill(&dealt[index], to: isLeading || kind == .top10 ? Self.rowTitles : count)
      guard kind != .continueWatching, !dealt[index].places.isEmpty else { continue }
      if screenRows == 0 { for stretch in chosen { taken.formUnion(stretch.titles) } }
      screenRows += 1
    }
    for index in rows(.top10, .forYou) { fill(&dealt[index], to: Self.rowTitles) }
    for count in [1, 3, 6, Self.rowTitles] {
      for index in dealt.indices { fill(&dealt[index], to: count) }
    }
    stretches = dealt
  }

  private mutating func fill(_ stretch: inout Stretch, to count: Int) {
    let unwanted = unwanted(in: stretch.row.kind)
    let picks = stretch.row.picks
    let head = picks[..<stretch.row.rankedCount]
    stretch.places.reserveCapacity(Self.rowTitles)
    while stretch.places.count < count, stretch.next < picks.count {
      let number = picks[stretch.next]
      let isRepeated = stretch.next >= head.count && head.contains(number)
      if !isRepeated, !taken.contains(number), !unwanted.contains(number), admits(Int(number)) {
        taken.insert(number)
        stretch.places.append(stretch.next)
      }
      stretch.next += 1
    }
  }

  /// In a small catalogue, the popular row is the one that has all titles.
  private func unwanted(in kind: Row.Kind) -> Set<Int32> {
    if kind == .popular, !common.fillsPage { return personal.disliked }
    return kind.isDiscovery ? personal.seen : []
  }

  /// A row from a place on; nil where the page has no such row.
  /// - Parameter isWhole: with the titles that other rows show.
  mutating func stretch(of id: String, from place: Int, isWhole: Bool) -> Stretch? {
    guard let first = stretches.first(where: { $0.row.id == id }) else { return nil }
    let all = taken
    defer { taken = all }
    if isWhole || first.row.kind == .collection { taken = [] } else { taken.subtract(first.titles) }
    var stretch = Stretch(row: first.row, next: place)
    fill(&stretch, to: Self.rowTitles)
    return stretch
  }

  /// Gives the top 10 the titles that other rows show too.
  mutating func completeTopTen() {
    guard let index = stretches.firstIndex(where: { $0.row.kind == .top10 }), !common.isSmallCatalogue else { return }
    stretches[index] = stretch(of: stretches[index].row.id, from: 0, isWhole: true) ?? stretches[index]
  }

  /// The editors' choice, or else the page's first title that is new to the profile. Never one that it has finished or
  /// turned down.
  var billboard: ChosenBillboard? {
    let begun = personal.rows.first { $0.kind == .continueWatching }?.picks ?? []
    let chosen = common.choice.billboard(in: language) { number in
      let pick = Int32(number)
      return admits(number) && !personal.disliked.contains(pick)
        && (!personal.seen.contains(pick) || begun.contains(pick))
    }
    if let chosen { return ChosenBillboard(videoID: shelf.slots[chosen.title].id, label: chosen.label) }
    func first(where isWanted: (Int32) -> Bool) -> ChosenBillboard? {
      for stretch in stretches {
        for place in stretch.places {
          let pick = stretch.row.picks[place]
          guard !personal.seen.contains(pick), !begun.contains(pick), isWanted(pick) else { continue }
          return ChosenBillboard(
            videoID: shelf.slots[Int(pick)].id, label: words.heading(of: stretch.row), row: stretch.row.id)
        }
      }
      return nil
    }
    func isPlayable(_ pick: Int32) -> Bool { shelf.isAvailable(Int(pick), to: viewer) }
    return first { !personal.passedOver.contains($0) && isPlayable($0) } ?? first(where: isPlayable)
  }

  // MARK: In words

  static func cursors(ofRow id: String, isWhole: Bool = false) -> Cursors { Cursors(of: isWhole ? id + " whole" : id) }

  func write(_ stretch: Stretch, isWhole: Bool = false, to writer: inout ByteWriter) {
    let row = stretch.row
    writer.append(#"{"id":"# as StaticString)
    JSON.write(row.id, to: &writer)
    writer.append(#","title":"# as StaticString)
    JSON.write(words.heading(of: row), to: &writer)
    writer.uint8(UInt8(ascii: ","))
    let videos = stretch.places.map { (Int(row.picks[$0]), row.details.isEmpty ? [] : row.details[$0]) }
    shelf.write(videos: videos, for: viewer, in: language, to: &writer)
    let head = row.picks[..<row.rankedCount]
    let hasMore = (stretch.next..<max(stretch.next, row.picks.count)).contains {
      $0 < head.count || !head.contains(row.picks[$0])
    }
    writer.close(with: Self.cursors(ofRow: row.id, isWhole: isWhole).next(hasMore ? String(stretch.next) : nil))
  }

  /// The rows that have a title, first the one that shows it at once.
  func rows(offering number: Int) -> [Row] {
    var rows: [Row] = []
    for stretch in stretches where !stretch.places.isEmpty {
      guard let place = stretch.row.picks.firstIndex(of: Int32(number)),
        !unwanted(in: stretch.row.kind).contains(Int32(number))
      else { continue }
      rows.insert(stretch.row, at: stretch.places.contains(place) ? 0 : rows.count)
    }
    return rows
  }
}
