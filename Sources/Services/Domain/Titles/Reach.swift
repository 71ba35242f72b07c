// A quick test before `WatchDecision`, for a search through many titles of which a viewer may see few. It never rules
// out a viewer whom the decision admits.

import Viewers
import Web

/// A set of countries, plans and maturity levels.
public struct Reach: Sendable {
  /// More than the skew that a window's edge allows for.
  private static let marginMilliseconds = 2 * TitleRights.skewMilliseconds
  private static let countryBits = Dictionary(uniqueKeysWithValues: zip(Countries.codes.sorted(), 1...UInt8.max))

  /// Bit 0 is for an unknown country.
  private var countries = SIMD4<UInt64>.zero
  private var plans: UInt8 = 0
  private var minMaturity = Maturity.kids

  public init(_ viewer: Viewer) {
    if viewer.countries.isEmpty { insert(country: Viewer.anywhere) }
    for country in viewer.countries { insert(country: country) }
    plans = 1 << viewer.plan.rank
    minMaturity = viewer.maturity
  }

  /// Those whom one of the windows covers.
  public init(_ windows: some Sequence<RightsWindow>) {
    for window in windows {
      if window.territories.isEmpty { countries = SIMD4(repeating: .max) }
      for country in window.territories { insert(country: country) }
      for plan in Plan.allCases where window.plans.isEmpty || window.plans.contains(plan.rawValue) {
        plans |= 1 << plan.rank
      }
    }
  }

  /// Those who may be shown a title, from `now` until the shelf next reports a change of it.
  public init(_ title: Restrictions, at now: Int64) {
    let admitting = title.rights?.windows.filter { !$0.isBlackout } ?? []
    let open = admitting.filter {
      ($0.startsAt ?? .min) <= now + Self.marginMilliseconds && ($0.endsAt ?? .max) >= now - Self.marginMilliseconds
    }
    self.init(admitting.isEmpty ? [RightsWindow(id: .blank)] : open)
    minMaturity = title.maturityByCountry.values.reduce(title.maturity ?? Maturity(rating: nil), min)
  }

  public func includes(_ viewer: Reach) -> Bool {
    minMaturity <= viewer.minMaturity && plans & viewer.plans != 0 && countries & viewer.countries == viewer.countries
  }

  private mutating func insert(country: String) {
    let bit = Int(Self.countryBits[country] ?? 0)
    countries[bit / 64] |= 1 << (bit % 64)
  }
}
