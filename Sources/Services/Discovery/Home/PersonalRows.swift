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
    var made = PersonalRows()
    made.seen.reserveCapacity(taste.watched.count + taste.marks.thumbs.count)
    let watched = viewings(addingTo: &made.seen)
    var likedIDs: [String] = []
    for (id, thumb) in taste.marks.thumbs {
      if thumb == .up { likedIDs.append(id) }
      guard let number = shelf.number(of: id) else { continue }
      made.seen.insert(Int32(number))
      if thumb == .down { made.disliked.insert(Int32(number)) }
    }
    let all = watched + likedIDs.sorted().prefix(Self.maxCauses).compactMap { liked($0) }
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

  /// Adds every viewing to `seen`. Most older ones need no look at their titles for that.
  /// - Returns: the latest, which speak for other titles.
  private func viewings(addingTo seen: inout Set<Int32>) -> [Liked] {
    var causes: [Liked] = []
    var count = 0
    for one in taste.watched {
      guard let number = one.number ?? shelf.number(of: one.videoID) else { continue }
      if count >= Self.maxCauses, taste.isCertainViewing(one) {
        seen.insert(Int32(number))
        continue
      }
      guard let card = shelf.slots[number].card, let liking = taste.liking(of: one, in: card.title, shelf) else {
        continue
      }
      seen.insert(Int32(number))
      if count < Self.maxCauses, let cause = liked(one.videoID, weight: liking) { causes.append(cause) }
      count += 1
    }
    return causes
  }

  /// For a title's own page.
  func picks(like id: String) -> [Row.Pick] {
    similar(to: [liked(id)].compactMap(\.self), not: shelf.number(of: id).map { [Int32($0)] } ?? [])
  }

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
      guard !one.isFinishedFilm, one.atMilliseconds > (taste.marks.hiddenAt[one.videoID] ?? .min),
        let number = one.number ?? shelf.number(of: one.videoID), admits(number), let card = shelf.slots[number].card,
        let resumption = taste.resumption(of: one, in: card.title, shelf, for: viewer)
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
    let all = byPeople.map { (id: shelf.slots[$0].id, number: $0) }.sorted { $0.id < $1.id }.map(\.number) + byGenres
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
