// What may be shown without an account: whatever a teen profile could see in that country, on any plan.

import Titles
import Viewers

struct Visitor {
  /// The IP address's country; nil if it is unknown.
  let country: String?

  /// One for each tier, since a visitor could buy any.
  var viewers: [Viewer] { Plan.allCases.map(viewer) }

  func viewer(on tier: Plan) -> Viewer { Viewer(plan: tier, countries: [country], maturity: .teen) }

  /// As `Shelf.filter`.
  func filter(_ shelf: Shelf) -> (Int) -> Bool {
    let filters = viewers.map(shelf.filter)
    return { number in
      filters.contains { $0(number) } && (country != nil || !shelf.slots[number].isForAdultsSomewhere)
    }
  }
}

extension Shelf.Slot {
  /// A visitor from an unknown country may be in any.
  fileprivate var isForAdultsSomewhere: Bool {
    (card?.title.ratings ?? [:]).contains { Maturity(rating: $0.value, country: $0.key) == .adult }
  }

  /// For an episode or a trailer: whether it has video, and its own rating and rights admit one of the viewers.
  func isOpen(to viewers: [Viewer], nowMilliseconds now: Int64) -> Bool {
    guard isEncoded, !isRemoved else { return false }
    if viewers.first?.region == Chart.nowhere, isForAdultsSomewhere { return false }
    let rated = (card?.title).flatMap { $0.rating == nil && $0.ratings.isEmpty ? nil : $0 }
    return viewers.contains { rated?.suits($0) != false && rights?.refusal(of: $0, nowMilliseconds: now) == nil }
  }
}
