// The rows that are the same for all who are the same viewer. They are made anew when the shelf changes.
// Coming Soon is the only one with titles that cannot be played yet.

import Base
import Titles

/// Loop-bound.
final class CommonRows {
  /// So many playable titles fill a page only if rows share them. Fewer do not fill a single row.
  private static let smallCatalogue = 4..<60

  private(set) var rows: [Row] = []
  let choice: EditorsChoice
  let isSmallCatalogue: Bool
  /// The largest first.
  var genres: [String] { rankings.genres }
  private var genreRows: [String: Row] = [:]
  /// Most played in the viewer's region, then in the world.
  private let played: [Int]
  private let viewer: Viewer
  private let rankings: Rankings
  private let shelf: Shelf

  /// - Parameter now: milliseconds since 1970.
  init(
    for viewer: Viewer, _ rankings: Rankings, _ collections: [TitleCollection], _ shelf: Shelf, service: String,
    now: Int64
  ) {
    (self.viewer, self.rankings, self.shelf) = (viewer, rankings, shelf)
    let admits = shelf.filter(for: viewer)
    func shown(_ places: [Chart.Place]?) -> [Int] {
      (places ?? []).compactMap { shelf.number(of: $0.videoID) }.filter {
        admits($0) && shelf.isAvailable($0, to: viewer)
      }
    }
    let (here, world) = (shelf.charts[viewer.region], shelf.charts[Chart.world])
    played = shown(here?.top) + shown(world?.top)
    let leaving = rankings.ending.picks { number in
      let then = shelf.decision(on: shelf.slots[number].id, for: viewer, at: now + Rankings.soonMilliseconds)
      return then.refusal == .licence(.ended) && admits(number)
    }
    let trending = (shown(here?.trending) + shown(world?.trending)).picks(where: admits)
    let popular = [played, rankings.popular].joined().picks(where: admits)
    choice = EditorsChoice(collections, in: viewer.region, shelf, admits: admits)
    isSmallCatalogue = Self.smallCatalogue.contains(popular.count)
    rows = [
      topTen(shown(here?.top), admits),
      Row(.trendingNow, "Trending Now", why: "It is being watched more than usual.", trending),
      Row(.newReleases, "New Releases", why: "It is among the newest titles.", rankings.newest.picks(where: admits)),
      Row(.leavingSoon, "Leaving Soon", why: "It leaves within 30 days.", leaving),
      Row(.popular, "Popular on \(service)", why: "It is popular.", popular),
      Row(.comingSoon, "Coming Soon", why: "It is coming soon.", rankings.upcoming.picks(where: admits)),
    ]
  }

  /// A country without plays gets the worldwide chart. Without any plays the row is empty.
  private func topTen(_ here: [Int], _ admits: (Int) -> Bool) -> Row {
    var row = Row(
      .top10, "Top 10 in Your Country", why: "It is among the most watched in your country.",
      (here.isEmpty ? played : here).picks(10, where: admits))
    if here.isEmpty, !played.isEmpty {
      row.title = "Top 10 Worldwide"
      row.reason = "Nothing was watched in your country lately, and it is among the most watched elsewhere."
    }
    row.details = row.picks.indices.map { PickDetails(rank: $0 + 1).apiMembers }
    return row
  }

  func row(of genre: String) -> Row {
    if let row = genreRows[genre] { return row }
    let first = played.filter { shelf.slots[$0].card?.title.genres.contains(genre) == true }
    let picks = [first, rankings.byGenre[genre] ?? []].joined().picks(where: shelf.filter(for: viewer))
    let name = String(genre.lowercased().map { $0.isLetter || $0.isNumber ? $0 : "_" })
    let row = Row(.genre, of: name, genre, why: "It is popular in \(genre).", picks)
    genreRows[genre] = row
    return row
  }
}
