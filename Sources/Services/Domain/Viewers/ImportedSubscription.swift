// A subscription that another system has sold, as an operator's file describes it.

import Web

public struct ImportedSubscription: Sendable {
  public enum Result: String, Sendable, APIValue, CaseIterable {
    case adopted
    /// An earlier import was extended, cancelled or corrected.
    case extended
    /// The account has or had a subscription, which stays as it is.
    case unchanged
    /// No paid day is left. The account gets no plan, and is not charged.
    case expired
  }

  public struct Options: Sendable {
    /// Whether to stop the renewals of a live Stripe subscription. Otherwise such a customer is refused.
    public var stopsStripe = false
    /// Whether the file may undo a cancellation in Stripe or in an earlier import, or bring a renewal forward.
    public var trustsFile = false

    public init() {}
  }

  /// A plan's ID or name, in any case. It may be retired.
  public var plan: String?
  public var country: String?
  /// The last paid day, such as `2027-03-31`. A free plan needs none.
  public var paidUntil: String?
  public var customerID: String?
  /// Which of the customer's Stripe subscriptions is for this service, or `none`. The others are for other products.
  public var subscriptionID: String?
  /// Whether it was cancelled, and so ends after its paid days.
  public var isEnding = false
  public var isTrial = false
  /// The price of one interval, such as `3.99`.
  public var amount: String?
  public var currency: String?
  public var interval: PlanTerms.Interval?
  public var options = Options()

  public init() {}
}

public struct PreparedImport {
  /// What `apply` would return now.
  public var result = ImportedSubscription.Result.unchanged
  public var nextCharge: NextCharge?
  public var isEnding = false
  public var warnings: [String] = []
  /// Whether a live Stripe subscription gives the terms, and not the file.
  public var isDecidedByStripe = false
  /// Charges nothing, and can be repeated.
  public let apply: () async throws -> ImportedSubscription.Result

  public init(apply: @escaping () async throws -> ImportedSubscription.Result) { self.apply = apply }
}
