// What a profile has chosen and turned down, by the titles' numbers on the shelf, as the scorer needs it.

import Recommend
import Titles

struct Choices {
  /// The latest titles that speak for others.
  static let maxViewings = 100
  private static let maxLiked = 50
  private static let maxListed = 20
  /// A viewing that also has a thumb up.
  private static let likedViewing: Float = 1.5
  /// Thumbs have no time. Together they count as about so many recent viewings.
  private static let weightOfThumbs: Float = 3

  /// The viewings, the latest first, and then what was only liked. It has nothing that the profile is not shown, so
  /// no reason names such a title.
  var history: [SeenTitle] = []
  /// The newest of the profile's list.
  var listed: [Int] = []
  var allListed: Set<Int32> = []
  /// Watched or rated.
  var seen: Set<Int32> = []
  var disliked: Set<Int32> = []
  /// For the scores of titles that were passed over.
  var discounts: [Int32: Float] = [:]
}

extension Choices {
  init(_ taste: Taste, _ shelf: Shelf, admits: (Int) -> Bool) {
    seen.reserveCapacity(taste.watched.count + taste.marks.thumbs.count)
    addViewings(of: taste, shelf, admits: admits)
    var liked: [(id: String, number: Int)] = []
    for (id, thumb) in taste.marks.thumbs {
      guard let number = shelf.number(of: id) else { continue }
      let isUnwatched = seen.insert(Int32(number)).inserted
      if thumb == .down { disliked.insert(Int32(number)) } else if isUnwatched { liked.append((id, number)) }
    }
    let kept = liked.sorted { $0.id < $1.id }.prefix(Self.maxLiked).map(\.number).filter(admits)
    let weight = min(0.7, max(0.1, Self.weightOfThumbs / Float(max(1, kept.count))))
    history += kept.map { SeenTitle(slot: $0, weight: weight) }
    listed = taste.marks.list.prefix(Self.maxListed).compactMap { shelf.number(of: $0.videoID) }.filter {
      admits($0) && !disliked.contains(Int32($0))
    }
    discounts = taste.passed.discounts
  }

  /// Most older viewings need no look at their titles.
  private mutating func addViewings(of taste: Taste, _ shelf: Shelf, admits: (Int) -> Bool) {
    var count = 0
    for one in taste.watched {
      guard let number = one.number ?? shelf.number(of: one.videoID) else { continue }
      if count >= Self.maxViewings, taste.isCertainViewing(one) {
        seen.insert(Int32(number))
        continue
      }
      guard let card = shelf.card(ofSlot: number), let liking = taste.liking(of: one, in: card.title, shelf) else {
        continue
      }
      seen.insert(Int32(number))
      count += 1
      let thumb = taste.marks.thumbs[one.videoID]
      guard count <= Self.maxViewings, thumb != .down, admits(number) else { continue }
      history.append(SeenTitle(slot: number, weight: thumb == .up ? Self.likedViewing : liking, age: history.count))
    }
  }
}
