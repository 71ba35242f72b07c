// Rights as a value that decides.

import Base
import Testing
import Viewers
import Web

@testable import Titles

private let day: Int64 = 86_400_000
private let skew = TitleRights.skewMilliseconds

private func window(
  _ territories: Set<String> = [], plans: Set<String> = [], from starts: Int64? = nil, until ends: Int64? = nil,
  isBlackout: Bool = false
) -> RightsWindow {
  var window = RightsWindow(id: UUID(high: 1, low: 1))
  (window.isBlackout, window.territories, window.plans) = (isBlackout, territories, plans)
  (window.startsAt, window.endsAt) = (starts, ends)
  return window
}

@Suite struct TitleRightsTests {
  private func refusal(
    _ windows: [RightsWindow], in countries: [String] = ["GB"], plan: Plan = .basic, at now: Int64 = 10 * day
  ) -> LicenceRefusal? {
    TitleRights(windows: windows).refusal(of: Viewer(plan: plan, countries: countries), nowMilliseconds: now)
  }

  @Test func aWindowAdmitsItsPlacesTimesAndPlans() {
    #expect(refusal([]) == nil && refusal([], in: []) == nil)
    #expect(refusal([window(["GB", "IE"])]) == nil)
    #expect(refusal([window(["IE"])]) == .notHere(country: "GB"))
    #expect(refusal([window(["IE"]), window(["GB"])]) == nil)
    #expect(refusal([window(from: 11 * day)]) == .notYet(from: 11 * day))
    #expect(refusal([window(until: 9 * day)]) == .ended)
    #expect(
      refusal([window(until: 9 * day), window(from: 12 * day), window(from: 11 * day)]) == .notYet(from: 11 * day))
    #expect(refusal([window(plans: ["premium", "standard"])]) == .notInPlan(["standard", "premium"]))
    #expect(refusal([window(plans: ["premium"])], plan: .premium) == nil)
    // One window has to admit all of it.
    #expect(refusal([window(["GB"], plans: ["premium"]), window(["IE"], plans: ["basic"])]) == .notInPlan(["premium"]))
  }

  @Test(arguments: [-skew, -1, 0, skew])
  func oneWindowTakesOverFromAnotherWithoutAGap(offset: Int64) {
    #expect(refusal([window(until: day), window(from: day)], at: day + offset) == nil)
    #expect(refusal([window(until: day), window(from: day + 1)], at: day + offset) != nil)
    #expect(refusal([window(until: day), window(plans: ["premium"], from: day)], at: day + offset) != nil)
  }

  /// Whoever says that he is elsewhere gains nothing by it.
  @Test func eachCountryHasToAdmit() {
    #expect(refusal([window(["GB"])], in: ["FR", "GB"]) == .notHere(country: "FR"))
    #expect(refusal([window(["FR"]), window(["GB"])], in: ["FR", "GB"]) == nil)
    #expect(refusal([window(["GB"])], in: []) == .notHere(country: nil))
    #expect(refusal([window()], in: []) == nil)
  }

  @Test func aBlackoutForbidsWhatOthersAdmit() {
    let dark = window(["GB"], from: 9 * day, until: 11 * day, isBlackout: true)
    #expect(refusal([dark]) == .blackedOut(until: 11 * day) && refusal([window(), dark], in: ["IE"]) == nil)
    #expect(refusal([window(), dark], in: []) == .notHere(country: nil))
    #expect(refusal([dark], at: 12 * day) == nil)
    #expect(refusal([dark, window(isBlackout: true)]) == .blackedOut(until: nil))
  }

  /// Near an edge, where nodes' clocks may differ, it is shut.
  @Test func clocksMayDiffer() {
    let open = window(from: 10 * day, until: 11 * day)
    #expect(refusal([open], at: 10 * day + skew - 1) == .notYet(from: 10 * day))
    #expect(refusal([open], at: 10 * day + skew) == nil && refusal([open], at: 11 * day - skew - 1) == nil)
    #expect(refusal([open], at: 11 * day - skew) == .ended)
    let dark = window(from: 10 * day, until: 11 * day, isBlackout: true)
    #expect(refusal([dark], at: 10 * day - skew - 1) == nil && refusal([dark], at: 10 * day - skew) != nil)
    #expect(refusal([dark], at: 11 * day + skew - 1) != nil && refusal([dark], at: 11 * day + skew) == nil)
  }
}
