// What is a profile's own of a page: the dear part, and so the part that is kept.

import Base
import Titles

struct PersonalRows {
  /// Those that only this profile has.
  var rows: [Row] = []
  /// By the ID of a shared row, the titles that the profile is shown first.
  var heads: [String: [Int32]] = [:]
  /// The `CommonRows.version` that the heads were chosen from.
  var commonVersion = -1
  var genres: [String] = []
  /// Rows' IDs. Empty for a profile whose taste is unknown.
  var order: [String] = []
  /// Watched or rated, by their numbers on the shelf.
  var seen: Set<Int32> = []
  var disliked: Set<Int32> = []
  var passedOver: Set<Int32> = []
  /// During an experiment with two rankers, the one that gave each of the top picks.
  var sides: [Int32: Side] = [:]
  /// Whether the profile is not shown what it has chosen last, or the model lacks it: it may be just about to come.
  var lacksTitles = false

  /// About.
  var byteCount: Int {
    let titles = seen.count + disliked.count + passedOver.count + sides.count
    return rows.reduce(8 * titles + 256 * heads.count + 48 * order.count) { $0 + $1.byteCount }
  }
}

/// The rows that hold what the profile itself has begun or listed, in its own order.
extension Taste {
  /// By the last viewing, or by the release of the next episode if that is later.
  func continueWatching(for viewer: Viewer, _ shelf: Shelf) -> Row {
    let admits = shelf.filter(for: viewer)
    var found: [(number: Int, resumption: Resumption, since: Int64)] = []
    for one in watched where found.count < Row.maxTitles || one.bookmark.episodeID != nil {
      guard !one.isFinishedFilm, one.atMilliseconds > (marks.hiddenAt[one.videoID] ?? .min),
        let number = one.number ?? shelf.number(of: one.videoID), admits(number), let card = shelf.slots[number].card,
        let resumption = resumption(of: one, in: card.title, shelf, for: viewer)
      else { continue }
      let release = resumption.episode.flatMap { shelf[$0.id]?.card?.title.releaseMilliseconds }
      found.append((number, resumption, max(one.atMilliseconds, release ?? .min)))
    }
    var row = Row(.continueWatching, [])
    for (number, resumption, _) in found.sorted(by: { $0.since > $1.since }).prefix(Row.maxTitles) {
      row.picks.append(Int32(number))
      row.details.append(Self.details(of: resumption, in: number, for: viewer, shelf))
    }
    return row
  }

  private static func details(of resumption: Resumption, in number: Int, for viewer: Viewer, _ shelf: Shelf)
    -> [JSON.Member]
  {
    let position = resumption.positionMilliseconds
    let duration = shelf.card(ofSlot: number)?.title.duration(of: resumption.episode, shelf)
    let details = PickDetails(
      progressPercent: Int((resumption.progress * 100).rounded()), positionMilliseconds: position,
      remainingMilliseconds: duration.map { max(0, $0 - position) }, episode: resumption.episode?.label,
      episodeID: resumption.episode?.id)
    guard let newID = shelf.newEpisode(of: number, for: viewer) else { return details.apiMembers }
    let isBegun = resumption.episode?.id == newID && position > 0
    return details.apiMembers + [JSON.Member(Shelf.newEpisodeKey, .bool(!isBegun))]
  }

  func myList(for viewer: Viewer, _ shelf: Shelf) -> Row {
    let numbers = marks.list.compactMap { shelf.number(of: $0.videoID) }
    return Row(
      .myList,
      numbers.picks(Marks.maxListed, where: shelf.filter(for: viewer)))
  }
}
