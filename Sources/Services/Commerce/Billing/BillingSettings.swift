// The `billing` section of the configuration.

import Ledger
import Web

public struct BillingSettings: SettingsGroup {
  public enum Provider: String, CaseIterable, Sendable { case none, test, stripe }

  public var provider = Provider.none
  public var isFree = false
  var url = "https://api.stripe.com"
  var keyFile = ""
  var webhookSecretFile = ""
  /// With spaces between.
  var eventURLs = ""
  var eventSecretFile = ""
  public var paymentMethods = ["card"]
  var priceNoticeDays = Int(BillingPolicy().priceNoticeDays)
  var withdrawalDays = Int(BillingPolicy().withdrawalDays)
  var newCustomersPerHour = 25
  var requiresConfirmedEmail = false

  public init() {}

  public static var section: SettingsSection? {
    SettingsSection("billing", "Subscriptions and payments. Must be the same on every node.")
  }

  public static var keys: [SettingKey<Self>] {
    [
      SettingKey(
        section: "billing", name: "provider",
        kind: .choice(\.providerName, Provider.allCases.map(\.rawValue)),
        comment:
          "With none, no plans are sold. With test, plans are sold but no money is charged. With stripe, payments"
          + " are real."
      ),
      SettingKey(
        section: "billing", name: "free", kind: .flag(\.isFree),
        comment:
          "If true and provider is none, anybody who signs up gets the basic plan. If false, that happens only while"
          + " all listeners and listen.public_url are on loopback."
      ),
      SettingKey(
        section: "billing", name: "url", kind: .text(\.url), comment: "The base URL of the Stripe API."),
      SettingKey(
        section: "billing", name: "key_file", kind: .file(\.keyFile),
        comment: "A file with the Stripe secret key."),
      SettingKey(
        section: "billing", name: "webhook_secret_file", kind: .file(\.webhookSecretFile),
        comment: "A file with the signing secret of the Stripe webhook, which must point to /api/v1/billing/webhooks."),
      SettingKey(
        section: "billing", name: "event_urls", kind: .text(\.eventURLs),
        comment: "Space-separated URLs that receive every billing event of every account."),
      SettingKey(
        section: "billing", name: "event_secret_file", kind: .file(\.eventSecretFile),
        comment: "A file with the secret that signs those events."),
      SettingKey(
        section: "billing", name: "payment_methods", kind: .list(\.paymentMethods, example: "[card, link, sepa_debit]"),
        comment: "What new customers can pay with: card, link and sepa_debit. Activate each at Stripe first."),
      SettingKey(
        section: "billing", name: "price_notice_days", kind: .integer(\.priceNoticeDays, 7...28),
        comment: "A higher price is charged only once its notice has been out for this many days."),
      SettingKey(
        section: "billing", name: "withdrawal_days", kind: .integer(\.withdrawalDays, 0...90),
        comment: "For this many days, a new customer can withdraw and get a full refund. 0 turns that off."),
      SettingKey(
        section: "billing", name: "new_customers_per_hour", kind: .integer(\.newCustomersPerHour, 0...3600),
        comment: "How many Stripe customers each node creates for one IP address. 0 means no limit."),
      SettingKey(
        section: "billing", name: "require_confirmed_email", kind: .flag(\.requiresConfirmedEmail),
        comment: "Whether an account must confirm its email address before it adds a card."),
    ]
  }

  public func check(on machine: Machine) throws {
    guard provider != .none else { return }
    for url in subscriberURLs + [url] where !url.hasPrefix("http://") && !url.hasPrefix("https://") {
      throw SettingFailure("billing.url and billing.event_urls must be URLs such as https://HOST/PATH, not \(url)")
    }
    guard !methods.isEmpty, methods.count == paymentMethods.count else {
      throw SettingFailure("billing.payment_methods must list one or more of card, link and sepa_debit")
    }
    var files = subscriberURLs.isEmpty ? [] : [(eventSecretFile, "event_secret_file")]
    if provider == .stripe { files = [(keyFile, "key_file"), (webhookSecretFile, "webhook_secret_file")] + files }
    for (file, key) in files where try machine.secretLine(file).utf8.count < 16 {
      throw SettingFailure("billing.\(key) must name a file with a secret of at least 16 characters")
    }
  }

  var methods: [Card.Kind] { paymentMethods.compactMap(Card.Kind.init(rawValue:)) }

  var subscriberURLs: [String] { eventURLs.split(separator: " ").map(String.init) }

  private var providerName: String {
    get { provider.rawValue }
    set { provider = Provider(rawValue: newValue) ?? provider }
  }
}
