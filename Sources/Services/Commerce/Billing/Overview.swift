// How an account stands, as its customer is told. Amounts are minor units: so many of them are `unit`.

import Base
import Ledger
import Web

struct Overview {
  private static func optional(_ name: String, _ kind: RouteField.Kind, _ note: String = "") -> RouteField {
    RouteField(name, kind, isRequired: false, note)
  }

  private static let offer = [
    RouteField("plan", .oneOf(Plan.names)), RouteField("price", .integer, "Monthly price, in minor units."),
    RouteField("max_streams", .integer), RouteField("max_lines", .integer),
    RouteField("total", .integer, "Total of today's invoice for this plan, including tax."),
    RouteField("to_pay", .integer, "The part of the total that would be charged to the card."),
    RouteField("renews_on", .string, format: "date"),
    RouteField("next_total", .integer, "Total of the invoice on renews_on."),
    RouteField("is_trial", .boolean),
    RouteField("is_later", .boolean, "Whether the plan would start only with the next period."),
  ]

  static let fields = [
    RouteField("state", .oneOf(["none"] + Subscription.State.allCases.map(\.rawValue))),
    optional("plan", .oneOf(Plan.names)), optional("next_plan", .oneOf(Plan.names)),
    optional("next_day", .string, "Date of the next renewal, end, pause, resumption or payment retry."),
    optional("next_total", .integer, "Total of the past-due invoice, or else of the next invoice."),
    optional("is_ending", .boolean), optional("pause_months", .integer), optional("is_unpaid", .boolean),
    optional("country", .string), RouteField("countries", .array(of: .string), "Countries where plans are sold."),
    optional("currency", .string), optional("unit", .integer), optional("is_tax_added", .boolean),
    optional(
      "promotion", .object([RouteField("percent", .integer), RouteField("months", .integer)]),
      "The promotion that the code parameter names."),
    optional("credit", .integer), RouteField("offers", .array(of: .object(offer))),
    optional(
      "card",
      .object([
        RouteField("brand", .string), RouteField("last_digits", .string), RouteField("year", .integer),
        RouteField("month", .integer),
      ])),
    optional(
      "payment",
      .object([
        RouteField("state", .oneOf(["pending", "succeeded", "failed"])), optional("action_url", .string),
        optional("failure", .string),
      ]),
      "The most recent payment."),
  ]

  let json: JSON

  /// - Throws: where the promotion is not for this account.
  init(_ books: Books, _ promotion: Promotion?) throws {
    let (standing, market) = (books.standing, books.market)
    let subscription = standing.subscription.flatMap { $0.state == .cancelled ? nil : $0 }
    // Who is past due can choose none.
    let plans = subscription?.state == .pastDue ? [] : Plan.allCases
    let offers = try market.map { market in try plans.map { try Self.offer($0, promotion, books, market) } }
    let card = standing.card.map { JSON.object($0.json.members?.filter { $0.key != "id" } ?? []) }
    // An amount that was too small to charge is carried over, which is no failure to the customer.
    let last = books.payments.last.flatMap { $0.failure == FailureCode.tooSmall ? nil : $0.forCustomer }
    let payment = last.map {
      JSON.present(["state": $0.state.json, "action_url": $0.actionURL?.json, "failure": $0.failure?.json])
    }
    json = .present([
      "state": standing.subscription?.state.json ?? "none", "plan": subscription?.plan.json,
      "next_plan": subscription?.nextPlan?.json, "next_day": subscription?.nextDay.json,
      "next_total": subscription.map { books.nextTotal(of: $0).json },
      "is_ending": subscription?.isEnding.json, "pause_months": subscription?.pauseMonths.json,
      "is_unpaid": subscription?.isUnpaid.json, "country": standing.country?.json,
      "countries": books.prices.countries.json,
      "currency": market?.currency.code.json, "unit": market?.currency.unit.json,
      "is_tax_added": market.map { .bool(!$0.tax.isIncluded) },
      "credit": market.map { standing.credit[$0.currency.code, default: 0].json }, "offers": .array(offers ?? []),
      "promotion": promotion.map { .object(["percent": $0.percent.json, "months": $0.months.json]) },
      "card": card, "payment": payment,
    ])
  }

  private static func offer(_ plan: Plan, _ promotion: Promotion?, _ books: Books, _ market: Market) throws -> JSON {
    let order = try books.order(plan, with: promotion)
    return .object([
      "plan": plan.json, "price": market.price(of: plan).json, "max_streams": Int64(plan.maxStreams).json,
      "max_lines": Int64(plan.maxLines).json, "total": .integer(order.invoice?.total ?? 0),
      "to_pay": .integer(order.invoice.map(books.toCharge) ?? 0), "renews_on": order.subscription.nextDay.json,
      "next_total": books.nextTotal(of: order.subscription).json,
      "is_trial": .bool(order.subscription.state == .trial), "is_later": .bool(order.subscription.nextPlan == plan),
    ])
  }
}
