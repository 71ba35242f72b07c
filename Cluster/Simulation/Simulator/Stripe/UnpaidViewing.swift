// Follows one customer of a `StripeRun` from day to day, and tells their `GracePeriod` how they stand.

import Base
import Checkers
import TestStore
import TestStripe

struct UnpaidViewing {
  /// Five days at the bank, and two until billing has asked for the outcome.
  private static let debitDays: Int64 = 7

  private var grace = GracePeriod()
  private var debitUntil: Int64 = 0
  /// The account is not read while it is paid for, except once a week.
  private var nextCheck: Int64 = 0

  mutating func bankWasAsked(on day: Int64, isDebit: Bool) {
    grace.bankWasAsked()
    if isDebit { debitUntil = day + Self.debitDays }
  }

  /// The days that a restore has undone count anew.
  mutating func ledgerWentBack() {
    grace = GracePeriod()
    nextCheck = 0
  }

  /// - Returns: what is wrong.
  mutating func check(_ id: UUID, at site: BillingSite) throws -> String? {
    guard site.today >= nextCheck else { return nil }
    let standing = try site.standing(of: id)
    let subscription = standing["subscription"] ?? .null
    let unpaidFrom = StripeRun.day(subscription[subscription["is_unpaid"] == true ? "from" : "next_day"])
    let plan = site.store.rows("SELECT subscription FROM marquee.users WHERE user_id = \(id)").joined()
    let hasPlan = ["basic", "premium"].contains(plan)
    nextCheck = min(hasPlan ? unpaidFrom : .max, site.today + 7)
    var wait = GracePeriod.Wait.payment
    if site.stripe.unknownErrors[standing["customer_id"]?.string ?? ""] != nil { wait = .providerError }
    if site.today < debitUntil { wait = .debit }
    return grace.pass(unpaid: hasPlan && unpaidFrom <= site.today ? unpaidFrom : nil, waitingFor: wait) {
      site.store.rows("SELECT body FROM marquee_strong.billing_differences WHERE scope = 'open'").contains {
        let difference = try? JSON(parsing: $0)
        return difference?["kind"] == "provider_error" && difference?["account"]?.string == "\(id)"
      }
    }
  }
}
