// The rows that are the same for one class of viewers.
// Coming Soon is the only one with titles that cannot be played yet.

import Base
import Titles

/// Loop-bound.
final class CommonRows {
  /// So many playable titles fill a page only if rows share them. Fewer do not fill a single row.
  private static let smallCatalogue = 4..<60

  /// Tells them from all others of this node.
  let version: Int
  let shortlist: Shortlist
  let featured: FeaturedTitles
  let rows: [Row]
  let isSmallCatalogue: Bool
  /// Whether it is larger than a small catalogue.
  let fillsPage: Bool
  private var genreRows: [String: Row] = [:]
  private let rankings: () -> Rankings

  /// - Parameter rankings: the current ones. Keeping a copy would keep all its arrays.
  init(
    _ shortlist: Shortlist, _ featured: FeaturedTitles, version: Int,
    rankings: @escaping () -> Rankings
  ) {
    self.version = version
    self.shortlist = shortlist
    self.featured = featured
    self.rankings = rankings
    func picks(_ order: Order) -> [Int32] { shortlist[order]?.map(Int32.init) ?? [] }
    let popular = (featured.played + (shortlist[.popular] ?? [])).picks()
    isSmallCatalogue = Self.smallCatalogue.contains(popular.count)
    fillsPage = popular.count >= Self.smallCatalogue.upperBound
    rows = [
      Self.topTen(featured),
      Row(.trendingNow, featured.trending.picks()),
      Row(.newReleases, picks(.newest)),
      Row(.leavingSoon, picks(.leaving)),
      Row(.popular, popular),
      Row(.comingSoon, picks(.upcoming)),
    ]
  }

  var choice: EditorsChoice { featured.choice }

  /// The largest first.
  var genres: [String] { rankings().genres }

  /// About, once it has the rows of all shortlisted genres.
  var byteCount: Int { 16_384 + 2 * shortlist.byteCount + featured.byteCount }

  /// A country without plays gets the worldwide chart. Without any plays the row is empty.
  private static func topTen(_ featured: FeaturedTitles) -> Row {
    var row = Row(
      .top10,
      (featured.top.isEmpty ? featured.played : featured.top).picks(10))
    row.isWorldwide = featured.top.isEmpty && !featured.played.isEmpty
    row.details = row.picks.indices.map { PickDetails(rank: $0 + 1).apiMembers }
    return row
  }

  /// The row of a genre that is not shortlisted may have titles that these viewers are not shown.
  func row(of genre: String) -> Row {
    if let row = genreRows[genre] { return row }
    let shortlisted = shortlist[.genre(genre)]
    let picks = [featured.played(in: genre), shortlisted ?? rankings()[.genre(genre)]].joined().picks()
    let row = Row(.genre, of: Row.subject(ofGenre: genre), name: genre, picks)
    if shortlisted != nil { genreRows[genre] = row }
    return row
  }
}
