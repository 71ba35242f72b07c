// The plans of one country, in one language.

import Base
import Branding
import HTTP
import Viewers

struct PriceList {
  private struct Card {
    var plan: PricedPlan
    /// Such as "From €4.99 a month".
    var teaser: String
    var content: Markup
    var action: String
    var label: String
  }

  private var cards: [Card] = []
  private var note: String?
  private let heading: String

  /// - Parameters:
  ///   - offers: nil if nothing is sold in the country.
  ///   - country: nil if nothing is sold anywhere.
  init(_ offers: PlanOffers?, in country: String?, _ t: Translator) {
    heading = t("Choose a plan")
    guard let country else { return }
    let place = LocaleFormat(language: t.language).name(ofCountry: country)
    guard let offers else {
      note = t("{service} isn’t sold in {0} yet.", place)
      return
    }
    note = t("Prices for {0}. Change or cancel at any time.", place)
    cards = offers.plans.map { Self.card($0, offers, t) }
  }

  /// Only the plans of these tiers.
  func limited(to tiers: [Plan]) -> PriceList {
    var list = self
    list.cards.removeAll { !tiers.contains($0.plan.terms.limits.tier) }
    if list.cards.isEmpty, !cards.isEmpty { list.note = nil }
    return list
  }

  /// The lowest price, or why there is none.
  var teaser: Markup? {
    (cards.min { $0.plan.price < $1.plan.price }?.teaser ?? note).map { #"<p class="teaser">\#($0)</p>"# }
  }

  /// - Parameter signUp: a URL that has a query.
  func section(signUp: String) -> Markup? {
    guard !cards.isEmpty else { return nil }
    let items: [Markup] = cards.map { card in
      """
      <li class="panel">\(card.content)<a class="button primary" rel="nofollow" aria-label="\(card.label)" \
      href="\(signUp)&amp;plan=\(card.plan.terms.id.percentEncoded)">\(card.action)</a></li>
      """
    }
    return """
      <section class="pricing" id="plans"><h2>\(heading)</h2><ul class="plans">\(items)</ul>\
      <p class="hint">\(note ?? "")</p></section>
      """
  }

  private static func card(_ plan: PricedPlan, _ offers: PlanOffers, _ t: Translator) -> Card {
    let isFree = plan.terms.isFree
    let price = isFree ? t("Free") : LocaleFormat(language: t.language).money(plan.price, of: offers)
    let period = period(plan.terms.interval, isTaxAdded: offers.isTaxAdded, t)
    let name = name(plan.terms, t)
    let hasTrial = offers.trialDays > 0 && !isFree
    let trial = hasTrial ? [t("{0}-day free trial", "\(offers.trialDays)")] : []
    let features: [Markup] = (features(plan.terms.limits, t) + trial).map { "<li>\($0)</li>" }
    let action = hasTrial ? t("Try it free") : t("Choose")
    return Card(
      plan: plan, teaser: isFree ? t("Free with an account") : t("From {0} {1}", price, period),
      content: """
        <h3><bdi>\(name)</bdi></h3><p class="price">\(price) <span class="facts">\(period)</span></p>\
        <ul class="features">\(features)</ul>
        """, action: action, label: "\(action): \(name)")
  }

  private static func name(_ terms: PlanTerms, _ t: Translator) -> String {
    guard let tier = Plan(rawValue: terms.id), terms.name == PlanTerms(tier).name else { return terms.name }
    return switch tier {
    case .basic: t("Basic plan")
    case .standard: t("Standard plan")
    case .premium: t("Premium plan")
    }
  }

  private static func period(_ interval: PlanTerms.Interval, isTaxAdded: Bool, _ t: Translator) -> String {
    switch interval {
    case .month: isTaxAdded ? t("a month, plus tax") : t("a month")
    case .year: isTaxAdded ? t("a year, plus tax") : t("a year")
    case .free: t("No card needed")
    }
  }

  private static func features(_ limits: PlanLimits, _ t: Translator) -> [String] {
    let resolution = limits.maxLines >= 2160 ? "4K" : "\(limits.maxLines)p"
    let screens =
      limits.maxStreams == 1
      ? t("One screen at a time, up to {0}", resolution)
      : t("{0} screens at a time, up to {1}", "\(limits.maxStreams)", resolution)
    return [screens] + (limits.maxDownloads > 0 ? [t("Downloads for offline viewing")] : [])
  }
}
