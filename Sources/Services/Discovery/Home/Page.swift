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
  /// Who has fewer favourites is shown the largest genres besides.
  private static let minGenres = 3

  /// A row and what of it is shown.
  struct Stretch {
    var row: Row
    /// Places in its picks.
    var places: [Int] = []
    /// The first one that was not looked at.
    var next = 0

    var titles: [Int32] { places.map { row.picks[$0].number } }
  }

  /// Empty ones too.
  private(set) var stretches: [Stretch]
  let billboard: Showcase.Billboard?
  private var taken = Set<Int32>(minimumCapacity: 256)
  private let visitor: Visitor
  private let shelf: Shelf
  private let admits: (Int) -> Bool

  /// - Parameter withheld: kinds of rows that this profile is not shown.
  init(for visitor: Visitor, _ common: CommonRows, _ shelf: Shelf, withheld: [Row.Kind]) {
    (self.visitor, self.shelf) = (visitor, shelf)
    admits = shelf.filter(for: visitor.viewer)
    billboard = common.choice.billboard(in: visitor.language, admits: admits)
    var genres = visitor.personal.genres
    for genre in common.genres.prefix(Self.minGenres) where genres.count < Self.minGenres && !genres.contains(genre) {
      genres.append(genre)
    }
    var rows = visitor.personal.rows + common.rows
    // A cached row's heading may name a title that has been hidden since.
    rows.removeAll { [admits] row in
      row.kind == .becauseYouWatched && row.picks.first.map { $0.cause >= 0 && admits(Int($0.cause)) } != true
    }
    // Two spellings of a genre have one id.
    for row in genres.map(common.row) where !rows.suffix(genres.count).contains(where: { $0.id == row.id }) {
      rows.append(row)
    }
    stretches = []
    stretches.reserveCapacity(rows.count)
    // Until something has been played there is no top 10, and the popular titles take its place.
    let minTopTen = common.isSmallCatalogue ? Row.Kind.top10.minTitles : 1
    let hasTopTen = common.rows.contains { $0.kind == .top10 && $0.picks.count >= minTopTen }
    var kinds = Row.Kind.allCases
    if !hasTopTen, let top = kinds.firstIndex(of: .top10), let popular = kinds.firstIndex(of: .popular) {
      kinds.swapAt(top, popular)
    }
    for kind in kinds where !withheld.contains(kind) {
      for index in rows.indices where rows[index].kind == kind { stretches.append(Stretch(row: rows[index])) }
    }
    let collections = withheld.contains(.collection) ? [] : common.choice.rows
    let chosen = collections.map { filledAlone($0.row(in: visitor.language)) }
    if common.isSmallCatalogue { fillEachAlone() } else { deal(leading: hasTopTen ? .top10 : .popular, beside: chosen) }
    guard !chosen.isEmpty else { return }
    // Positions count the rows that are shown below Continue Watching.
    let isCounted = { (stretch: Stretch) in stretch.row.kind != .continueWatching && !stretch.places.isEmpty }
    stretches = stretches.filter { !isCounted($0) } + common.choice.place(chosen, among: stretches.filter(isCounted))
  }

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

  /// Rows whose titles no others could replace take theirs. The others take turns, so that in a small catalogue each
  /// gets some.
  private mutating func deal(leading: Row.Kind, beside chosen: [Stretch]) {
    var dealt = stretches
    func rows(_ kind: Row.Kind) -> [Int] { stretches.indices.filter { stretches[$0].row.kind == kind } }
    for index in rows(.continueWatching) + rows(.myList) { fill(&dealt[index], to: Self.rowTitles) }
    // The leading row leaves one title to a row that has no others.
    let top = rows(leading)
    let because = rows(.becauseYouWatched)
    let ten = top.flatMap { dealt[$0].row.picks.prefix(Self.rowTitles).map(\.number) }
    for index in because
    where dealt[index].row.picks.allSatisfy({ ten.contains($0.number) || taken.contains($0.number) }) {
      fill(&dealt[index], to: 1)
    }
    for index in top { fill(&dealt[index], to: Self.rowTitles) }
    for stretch in chosen { taken.formUnion(stretch.titles) }
    for index in because { fill(&dealt[index], to: 1) }
    for count in [1, 3, 6, Self.rowTitles] {
      for index in dealt.indices { fill(&dealt[index], to: count) }
    }
    stretches = dealt
  }

  private mutating func fill(_ stretch: inout Stretch, to count: Int) {
    let unwanted = unwanted(in: stretch.row.kind)
    stretch.places.reserveCapacity(Self.rowTitles)
    while stretch.places.count < count, stretch.next < stretch.row.picks.count {
      let number = stretch.row.picks[stretch.next].number
      if !unwanted.contains(number), admits(Int(number)), taken.insert(number).inserted {
        stretch.places.append(stretch.next)
      }
      stretch.next += 1
    }
  }

  /// A row from a place on; nil where the page has no such row.
  /// - Parameter isWhole: with the titles that other rows show.
  mutating func stretch(of id: String, from place: Int, isWhole: Bool) -> Stretch? {
    guard let first = stretches.first(where: { $0.row.id == id }) else { return nil }
    if isWhole || first.row.kind == .collection { taken = [] } else { taken.subtract(first.titles) }
    var stretch = Stretch(row: first.row, next: place)
    fill(&stretch, to: Self.rowTitles)
    return stretch
  }

  // MARK: In words

  static func cursors(ofRow id: String, isWhole: Bool = false) -> Cursors { Cursors(of: isWhole ? id + " whole" : id) }

  func write(_ stretch: Stretch, isWhole: Bool = false, to writer: inout ByteWriter) {
    let row = stretch.row
    writer.append(#"{"id":"# as StaticString)
    JSON.write(row.id, to: &writer)
    writer.append(#","title":"# as StaticString)
    JSON.write(row.title, to: &writer)
    writer.uint8(UInt8(ascii: ","))
    let videos = stretch.places.map { (Int(row.picks[$0].number), row.details.isEmpty ? [] : row.details[$0]) }
    shelf.write(videos: videos, for: visitor.viewer, in: visitor.language, to: &writer)
    let hasMore = stretch.next < row.picks.count
    writer.close(with: Self.cursors(ofRow: row.id, isWhole: isWhole).next(hasMore ? String(stretch.next) : nil))
  }

  /// Why a title is offered: for each row that has it, first the one that shows it at once.
  func reasons(for number: Int) -> [OfferReason] {
    var reasons: [OfferReason] = []
    for stretch in stretches where !stretch.places.isEmpty {
      guard let place = stretch.row.picks.firstIndex(where: { $0.number == number }),
        !unwanted(in: stretch.row.kind).contains(Int32(number))
      else { continue }
      let cause = Int(stretch.row.picks[place].cause)
      let title = cause >= 0 && admits(cause) ? shelf.slots[cause].card?.title : nil
      let reason = OfferReason(
        row: stretch.row.id, text: title.map { sentence($0, stretch.row.kind) } ?? stretch.row.reason,
        becauseOf: title?.id)
      reasons.insert(reason, at: stretch.places.contains(place) ? 0 : reasons.count)
    }
    return reasons
  }

  private func sentence(_ cause: Title, _ kind: Row.Kind) -> String {
    let name = cause.text(in: visitor.language).title
    if kind == .fromYourList { return "Because \(name) is on your list." }
    return "Because you \(visitor.taste.marks.thumbs[cause.id] == .up ? "liked" : "watched") \(name)"
      + (name.last?.isPunctuation == true ? "" : ".")
  }

  private func unwanted(in kind: Row.Kind) -> Set<Int32> {
    kind.isDiscovery ? visitor.personal.seen : kind == .popular ? visitor.personal.disliked : []
  }
}
