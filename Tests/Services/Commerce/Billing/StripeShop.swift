// Billing with a Stripe that keeps all its objects, for tests in which Stripe acts by itself.

import Base
import Emails
import Payments
import TestStripe
import TestWeb
import TestWorld
import Testing
import Viewers
import Web
import World

@testable import Billing
@testable import Ledger

struct StripeShop {
  let bed: BillingBed
  let server: StripeServer

  var stripe: StripeAccount { server.account }
  var charges: [Int64] { stripe.all("charge").map { $0.number("amount") } }

  init(trialDays: Int = 0, configure: (inout BillingOptions) -> Void = { _ in }) throws {
    var made: StripeServer?
    bed = try BillingBed(on: "2027-03-01", hasListener: true, usesStripe: true) { options, loop in
      let server = StripeServer(StripeAccount { loop.clock.wallSeconds }, later: loop.completions.add)
      made = server
      options.provider = Stripe(url: StripeServer.url, key: "", webhookSecret: [1], fetch: server, world: loop.world)
      options.settings.provider = .stripe
      options.post = options.post.map {
        Post(mailer: $0.mailer, site: "https://tv.example", brand: $0.brand, clock: loop.clock, logger: .silent)
      }
      configure(&options)
    }
    server = try #require(made)
    try publish(trialDays: trialDays)
  }

  func publish(monthly: Int = 699, trialDays: Int = 0) throws {
    func market(_ place: String, _ currency: String, _ points: Int) -> String {
      """
      {"countries": ["\(place)"], "currency": "\(currency)", "zone": "UTC", "seller": "EU", "trial_days": \(trialDays),
       "tax": {"name": "Tax", "basis_points": \(points), "is_included": \(currency == "EUR")},
       "prices": {"monthly": \(monthly), "yearly": 6900}}
      """
    }
    let book = """
      {"from": "now", "sellers": {"EU": {"name": "a", "address": "b", "tax_id": "c"}},
       "plans": [{"id": "monthly", "name": "Month", "interval": "month", "tier": "basic"},
        {"id": "yearly", "name": "Year", "interval": "year", "tier": "basic"}],
       "markets": [\(market("DE", "EUR", 1900)), \(market("US", "USD", 0)), \(market("US-NY", "USD", 1000))]}
      """
    #expect(try bed.staff(.post, "/billing/prices", book).status == 200)
  }

  @discardableResult
  func subscribe(
    _ plan: String = "monthly", _ more: String = "", as person: Int = 1, country: String = "DE",
    method: String = "card", fingerprint: String? = nil
  ) throws -> SiteAnswer {
    try bed.add(person, country: country, card: nil)
    try bed.ask(.post, "/card-setups", "{}", as: person)
    stripe.complete(try last("session"), with: method, fingerprint: fingerprint)
    return try bed.ask(.put, "/subscription", #"{"plan_id":"\#(plan)"\#(more)}"#, as: person)
  }

  func last(_ kind: String) throws -> StripeObject { try #require(stripe.all(kind).last) }

  /// The schedule runs after each step.
  func pass(days steps: Int...) throws {
    for days in [0] + steps {
      bed.loop.pass(.seconds(days * 86_400 + 60))
      stripe.catchUp()
      try bed.round()
    }
  }

  /// Bulk requests wait for their turn.
  func wait<Value>(for body: @escaping () async throws -> Value) throws -> Value {
    let outcome = bed.loop.world.start(body)
    repeat { bed.loop.drain() } while outcome.result == nil && bed.loop.timers.runNext()
    return try outcome.get()
  }

  /// - Returns: the kinds of the open differences.
  @discardableResult
  func compare() throws -> [Difference.Kind] {
    bed.loop.pass(.seconds(120))
    bed.service.comparison.request()
    try wait { try await bed.service.comparison.job.runOnce(in: bed.loop.world) }
    return bed.service.comparison.status.differences.map(\.kind)
  }

  func emails(about word: String) -> [String] { bed.listener.letters.filter { $0.subject.contains(word) }.map(\.text) }

  /// The audit finds nothing, and the ledger has what Stripe holds.
  func check() throws {
    #expect(try bed.check()["provider"] ?? 0 == stripe.all("charge").reduce(0) { $0 + stripe.net(of: $1) })
  }
}
