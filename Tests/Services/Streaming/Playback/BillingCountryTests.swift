// Where the IP address has no country, reports are judged by the billing country too.

import Base
import Crypto
import Media
import TestCompany
import TestWeb
import Testing
import Titles
import Viewers
import Web

@testable import Playback

private final class OneCountrySeller: PlanSeller {
  let noPlan = Problem.inside("")
  let planIsBought = Problem.inside("")
  private let country: String?
  private(set) var reads = 0

  init(_ country: String?) { self.country = country }

  func stampedPlan(of account: UUID) -> StampedPlan? {
    reads += 1
    var plan = StampedPlan(terms: PlanTerms(.premium), stamp: 0)
    plan.billingCountry = country
    return plan
  }

  func subscription(of account: UUID) -> SubscriptionSummary? { nil }
  func offers(in country: String) -> PlanOffers? { nil }
  func countriesOnSale() -> [String] { [] }
  func hasPublishedPrices() -> Bool { true }
  func nextCharge(of account: UUID) -> NextCharge? { nil }
  func cancellationPath(for account: UUID, email: String) -> String? { nil }
  func prepare(_ imported: ImportedSubscription, for account: UUID) throws -> PreparedImport { throw noPlan }
}

private final class NoNodes: MediaDirectory {
  func members() -> [MediaNode] { [] }
}

@Suite struct BillingCountryTests {
  /// An account in GB reports three positions.
  /// - Returns: the plays that were counted, and the reads of billing.
  private func watch(billedIn billed: String?, from located: String?, terms: String = "territories = {'GB'}") throws
    -> (plays: Int, reads: Int)
  {
    let company = try Company { _ in located }
    let seller = OneCountrySeller(billed)
    let log = PlayLog()
    company.add(title: "film")
    try company.license("film", terms)
    company.serve(
      PlaybackService(
        session: company.session, company.loop, directory: NoNodes(),
        addresses: MediaAddresses(secrets: SecretRing(Site.secret), lifetimeSeconds: 600), shelf: company.shelf,
        titles: company, plays: log, seller: seller))
    for position in 200_000..<200_003 {
      #expect(
        try company.ask(.put, "playback/position", #""video_id":"film","position_ms":\#(position)"#).status == 200)
    }
    return (log.plays.count, seller.reads)
  }

  @Test func theBillingCountryCountsWhereTheAddressHasNone() throws {
    #expect(try watch(billedIn: "US", from: nil) == (plays: 0, reads: 1))
    #expect(try watch(billedIn: "GB", from: nil) == (plays: 1, reads: 1))
    #expect(try watch(billedIn: nil, from: nil) == (plays: 1, reads: 1))
  }

  @Test func billingIsNotReadWhereItCannotMatter() throws {
    #expect(try watch(billedIn: "US", from: "GB") == (plays: 1, reads: 0))
    #expect(try watch(billedIn: "US", from: nil, terms: "plans = {'basic'}") == (plays: 1, reads: 0))
  }
}
