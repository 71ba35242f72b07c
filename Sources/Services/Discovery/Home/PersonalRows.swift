// The rows that are a profile's own: the dear part of a page, and so the part that is kept.

import Base
import Recommend
import Titles

struct PersonalRows {
  var rows: [Row] = []
  /// The favourite first.
  var genres: [String] = []
  /// Watched or rated, by their numbers on the shelf.
  var seen: Set<Int32> = []
  var disliked: Set<Int32> = []
  /// Whether the profile is not shown what it has chosen last: that may be just about to reach the shelf.
  var lacksTitles = false

  /// About.
  var byteCount: Int { rows.reduce(8 * (seen.count + disliked.count)) { $0 + $1.byteCount } }
}

/// Makes them, without waiting for anything.
struct RowMaker {
  /// The latest titles that speak for others.
  private static let maxCauses = 100
  private static let maxRecommended = 48
  private static let maxBecauseRows = 3
  private static let maxGenres = 4

  private struct Liked {
    var number: Int
    var card: TitleCard
    var weight: Float
  }

  let taste: Taste
  let viewer: Viewer
  let language: String?
  let shelf: Shelf
  let admits: (Int) -> Bool
  let common: CommonRows
  let recommender: Recommender?
  /// Since 1970.
  let nowMilliseconds: Int64

  func make() -> PersonalRows {
    let thumbs = taste.marks.thumbs.sorted { $0.key < $1.key }
    var made = PersonalRows()
    let viewings = taste.watched.compactMap { one -> SeenTitle? in
      guard let title = shelf[one.videoID]?.card?.title, let liking = one.liking(of: title, shelf) else { return nil }
      return SeenTitle(one.videoID, weight: liking)
    }
    made.seen = numbers(viewings.map(\.id) + thumbs.map(\.key))
    made.disliked = numbers(thumbs.filter { $0.value == .down }.map(\.key))
    let watched = viewings.prefix(Self.maxCauses).compactMap { liked($0.id, weight: $0.weight) }
    let all = watched + thumbs.filter { $0.value == .up }.prefix(Self.maxCauses).compactMap { liked($0.key) }
    let listed = taste.marks.list.prefix(Self.maxCauses).compactMap { liked($0.videoID) }
    let list = taste.marks.list.compactMap { shelf.number(of: $0.videoID) }.picks(Marks.maxListed, where: admits)
    made.rows = [
      continueWatching(), Row(.forYou, "Top Picks for You", similar(to: all, not: made.seen)),
      Row(.myList, "My List", why: "You put it on your list.", list),
      Row(.fromYourList, "More Like Your List", similar(to: listed, not: made.seen.union(list.map(\.number)))),
    ]
    // What was left after a few minutes says little, unless there is nothing else.
    let stayedWith = watched.filter { $0.weight >= 0.25 }
    for one in stayedWith.isEmpty ? watched.prefix(1) : stayedWith.prefix(Self.maxBecauseRows) {
      let name = "Because You Watched: " + one.card.title.text(in: language).title
      made.rows.append(Row(.becauseYouWatched, of: one.card.title.id, name, similar(to: [one], not: made.seen)))
    }
    made.genres = favouredGenres(all + listed)
    let latest = [taste.watched.first?.videoID, taste.marks.list.first?.videoID].compactMap(\.self)
    made.lacksTitles = latest.contains { shelf.number(of: $0).map(admits) != true }
    return made
  }

  /// For a title's own page.
  func picks(like id: String) -> [Row.Pick] {
    similar(to: [liked(id)].compactMap(\.self), not: numbers([id]))
  }

  private func numbers(_ ids: [String]) -> Set<Int32> { Set(ids.compactMap(shelf.number).map(Int32.init)) }

  /// Nil for what the profile is not shown, which no reason may name, or has turned down.
  private func liked(_ id: String, weight: Float = 1) -> Liked? {
    guard let number = shelf.number(of: id), admits(number), let card = shelf.slots[number].card,
      taste.marks.thumbs[id] != .down
    else { return nil }
    return Liked(number: number, card: card, weight: weight)
  }

  /// By the last viewing, or by the release of the next episode if that is later.
  func continueWatching() -> Row {
    var found: [(number: Int, resumption: Resumption, since: Int64)] = []
    for one in taste.watched where found.count < Row.maxTitles || one.bookmark.episodeID != nil {
      guard one.atMilliseconds > taste.marks.hiddenAt[one.videoID] ?? .min, let number = shelf.number(of: one.videoID),
        admits(number), let title = shelf.slots[number].card?.title,
        let resumption = taste.resumption(of: one, in: title, shelf, for: viewer)
      else { continue }
      let release = resumption.episode.flatMap { shelf[$0.id]?.card?.title.releaseMilliseconds }
      found.append((number, resumption, max(one.atMilliseconds, release ?? .min)))
    }
    var row = Row(.continueWatching, "Continue Watching", why: "You have not finished it.", [])
    for (number, resumption, _) in found.sorted(by: { $0.since > $1.since }).prefix(Row.maxTitles) {
      let details = PickDetails(
        progressPercent: Int((resumption.progress * 100).rounded()),
        positionMilliseconds: resumption.positionMilliseconds, episode: resumption.episode?.label,
        episodeID: resumption.episode?.id)
      row.picks.append(Row.Pick(number))
      row.details.append(details.apiMembers)
    }
    return row
  }

  /// What those who watched these have watched besides; where too few have, what has their people or their genres.
  private func similar(to causes: [Liked], not seen: Set<Int32>) -> [Row.Pick] {
    guard !causes.isEmpty else { return [] }
    let isNew = { (number: Int) in
      !seen.contains(Int32(number)) && admits(number) && shelf.isAvailable(number, to: viewer)
    }
    var picks = recommended(after: causes, where: isNew)
    guard picks.count < Page.rowTitles else { return picks }
    let latest = causes.prefix(3)
    for (index, cause) in latest.enumerated() where picks.count < Self.maxRecommended {
      let taken = Set(picks.map(\.number))
      let share = (Self.maxRecommended - picks.count) / (latest.count - index)
      let more = alike(cause.card.title).picks(share) { isNew($0) && !taken.contains(Int32($0)) }
      picks += more.map { Row.Pick(Int($0.number), cause: cause.number) }
    }
    return picks
  }

  private func recommended(after causes: [Liked], where isNew: (Int) -> Bool) -> [Row.Pick] {
    guard let recommender else { return [] }
    let seen = causes.map { SeenTitle($0.card.title.id, weight: $0.weight) }
    func pick(_ one: Recommendation) -> Row.Pick? {
      guard let reason = one.reason, let number = shelf.number(of: one.id), isNew(number) else { return nil }
      return Row.Pick(number, cause: shelf.number(of: reason))
    }
    // Most viewers are shown most titles, and asking about each that might be among the best is the dearest part.
    var found = recommender.recommendations(after: seen, limit: Self.maxRecommended)
    var picks = found.compactMap(pick)
    if picks.count < Page.rowTitles, found.last?.reason != nil {
      found = recommender.recommendations(after: seen, limit: Self.maxRecommended) {
        shelf.number(of: $0).map(isNew) ?? false
      }
      picks = found.compactMap(pick)
    }
    // Who asks for more like one title wants its genre.
    return causes.count == 1 ? picks : varied(found).compactMap(pick)
  }

  private func varied(_ found: [Recommendation]) -> [Recommendation] {
    var arrangement = Arrangement()
    arrangement.freshness = 0.3
    return arrangement.row(of: found, limit: found.count) { id in
      let card = shelf[id]?.card
      let age = max(0, nowMilliseconds - (card?.title.newSinceMilliseconds ?? 0))
      return Arrangement.Facts(genres: card?.title.genres ?? [], ageDays: Float(age / 86_400_000))
    }
  }

  /// Those that share most with it first.
  private func alike(_ title: Title) -> [Int] {
    let byPeople = title.cast.prefix(3).flatMap { shelf.titles(with: $0).prefix(Row.maxTitles) }
    let byGenres = title.genres.prefix(3).flatMap { genre in common.row(of: genre).picks.map { Int($0.number) } }
    let all = byPeople.sorted { shelf.slots[$0].id < shelf.slots[$1].id } + byGenres
    let shared = all.reduce(into: [Int: Int]()) { $0[$1, default: 0] += 1 }
    return all.map { ($0, shared[$0] ?? 0) }.sorted { $0.1 > $1.1 }.map(\.0)
  }

  private func favouredGenres(_ titles: [Liked]) -> [String] {
    var weights: [String: Float] = [:]
    for one in titles {
      for genre in one.card.title.genres { weights[genre, default: 0] += one.weight }
    }
    return weights.sorted { ($1.value, $0.key) < ($0.value, $1.key) }.prefix(Self.maxGenres).map(\.key)
  }
}
