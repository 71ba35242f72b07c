// Makes a customer of a row's cells. A cell that decides about a charge is refused unless it is understood.

import Accounts
import Base
import Records
import Text
import Web

struct CustomerRow {
  struct Refusal: Error {
    var message: String
    var example: String?
  }

  private static let trial: Set = ["trial", "trialing", "trialling", "intrial"]
  private static let renewing = trial.union(["active", "activepatron", "enabled", "subscribed", "paid"])
  private static let ending: Set = ["ending", "cancelled", "canceled", "nonrenewing", "pendingcancellation"]
  /// Their current period was not paid for.
  private static let lapsed: Set = [
    "pastdue", "unpaid", "incomplete", "incompleteexpired", "paused", "expired", "inactive", "disabled", "refunded",
    "onhold", "churned", "declinedpatron", "formerpatron",
  ]
  private static let months = ["month": 1, "monthly": 1, "year": 12, "yearly": 12, "annual": 12, "annually": 12]

  let line: Int
  var texts: [CustomerField: String] = [:]
  /// The unknown columns whose values could stop a charge.
  var unreadColumns: [String] = []
  /// By the name of one of those.
  var trialEnds: [String: String] = [:]
  var hasRenewsColumn = false

  mutating func set(_ field: CustomerField, to cell: RecordCell) throws(Refusal) {
    let text =
      switch cell {
      case .value(.null): ""
      case .value(let json): (json.string ?? json.text).withoutPadding
      case .date(let milliseconds): CivilTime.dateText(days: milliseconds / CivilTime.millisecondsPerDay)
      case .duration: throw Refusal(message: "\(field.rawValue): The cell is a time of day.")
      case .unreadable(let what): throw Refusal(message: "\(field.rawValue): The cell is \(what).")
      }
    if !text.isEmpty { texts[field] = text }
  }

  /// The only order in which its date can be read, if there is just one.
  var provenDateOrder: TypedDate.Order? {
    let orders = TypedDate.Order.allCases.filter { TypedDate(texts[.paidUntil] ?? "", order: $0) != nil }
    return orders.count == 1 ? orders.first : nil
  }

  func customer(dateOrder: TypedDate.Order?, warnings: Findings) throws(Refusal) -> ImportedCustomer {
    var values = texts.filter { [.email, .plan, .stripeCustomer, .stripeSubscription].contains($0.key) }
    values[.name] = texts[.name].map(Self.profileName)
    values[.country] = texts[.country].map { $0.uppercased() == "UK" ? "GB" : $0.uppercased() }
    values[.language] = texts[.language].map { String($0.map { $0 == "_" ? "-" : $0 }) }
    let status = CustomerColumns.key(texts[.status] ?? "active")
    if texts[.endedAt] != nil {
      guard texts[.endedAt, default: ""].count(where: \.isNumber) >= 4 else {
        throw refusal(.endedAt, "Expected a date, or an empty cell.")
      }
      guard !Self.renewing.contains(status) || texts[.status] == nil else {
        throw refusal(.endedAt, "The subscription has ended, but its status says that it renews. Correct either.")
      }
      warnings.add("The subscription has ended, so the account gets no plan.", line: line, example: texts[.endedAt])
      values[.plan] = nil
    } else if Self.lapsed.contains(status) {
      warnings.add("The subscription is not paid up, so the account gets no plan.", line: line, example: texts[.status])
      values[.plan] = nil
    } else if Self.renewing.contains(status) || Self.ending.contains(status) {
      values[.paidUntil] = try day(texts[.paidUntil], dateOrder)
      values[.amount] = try amount()
      if texts[.amount] == nil, texts[.currency] != nil || texts[.interval] != nil {
        warnings.add("The row has no amount, so Stripe or the price book decides it.", line: line)
      }
      values[.currency] = texts[.currency]?.uppercased()
      values[.interval] = try interval()
      if values[.plan] == nil, values[.stripeCustomer] == nil, (values[.amount] ?? "0") != "0" {
        throw refusal(.amount, "The customer pays, but the row has no plan.")
      }
    } else {
      throw refusal(.status, "Expected active, trial, cancelled, past_due, paused or expired. --values maps others.")
    }
    var customer: ImportedCustomer
    do {
      let members = values.map { JSON.Member($0.key.rawValue, .string($0.value)) }
      customer = try ImportedCustomer(request: RequestValue(.object(members)))
    } catch {
      let field = CustomerField(rawValue: String(error.pointer?.dropFirst() ?? ""))
      let hint = field == .country ? " --values maps names, as in country:Ireland=IE." : ""
      throw Refusal(message: error.asRowProblem + hint, example: field.flatMap { texts[$0] })
    }
    customer.line = line
    let renews = try flag(.renews)
    if try flag(.isEnding) == true || renews == false || !Self.renewing.contains(status) { customer.isEnding = true }
    if texts[.endedAt] != nil { customer.isEnding = true }
    if Self.trial.contains(status) { customer.isTrial = true }
    if hasRenewsColumn, renews == nil, customer.plan != nil, customer.isEnding != true {
      throw refusal(.renews, "The cell is empty, which could mean no. Write true or false.")
    }
    return customer
  }

  func unreadColumns(of customer: ImportedCustomer, dateOrder: TypedDate.Order?) -> [String] {
    // Refusing a row that ends the subscription anyway would only keep an earlier import's renewal.
    guard customer.isEnding != true else { return [] }
    return unreadColumns.filter { name in
      guard let trialEnd = try? day(trialEnds[name], dateOrder), let paidUntil = customer.paidUntil else { return true }
      return trialEnd > paidUntil
    }
  }

  /// With a decimal point, and without trailing zeros.
  private func amount() throws(Refusal) -> String? {
    guard Double(texts[.quantity] ?? "1") == 1 else {
      throw refusal(.quantity, "Expected 1. Put the customer's total into the amount instead.")
    }
    guard let text = texts[.amount] else { return nil }
    // Three digits after a separator could also be thousands, unless the currency has three decimals.
    let hasMils = ["BHD", "JOD", "KWD", "OMR", "TND"].contains(texts[.currency]?.uppercased())
    guard let match = text.wholeMatch(of: /([0-9]{1,12})(?:[.,]([0-9]{1,3}))?/), match.2?.count != 3 || hasMils else {
      throw refusal(.amount, "Expected a number such as 6.99, without a currency or a thousands separator.")
    }
    var decimals = match.2 ?? ""
    while decimals.last == "0" { decimals.removeLast() }
    return decimals.isEmpty ? String(match.1) : "\(match.1).\(decimals)"
  }

  private func interval() throws(Refusal) -> String? {
    guard texts[.interval] != nil || texts[.intervalCount] != nil else { return nil }
    let unit = Self.months[CustomerColumns.key(texts[.interval] ?? "")] ?? 0
    switch Double(unit) * (Double(texts[.intervalCount] ?? "1") ?? 0) {
    case 1: return "month"
    case 12: return "year"
    default: throw refusal(.interval, "Expected one month or one year. --values maps other words.")
    }
  }

  private static func profileName(_ text: String) -> String {
    var name = text.prefix(64).split(whereSeparator: \.isWhitespace).joined(separator: " ")
    while name.utf8.count > 64 { name.removeLast() }
    return name
  }

  private func flag(_ field: CustomerField) throws(Refusal) -> Bool? {
    guard let text = texts[field] else { return nil }
    // The date of a cancellation.
    if field == .isEnding, TypedDate.Order.allCases.contains(where: { TypedDate(text, order: $0) != nil }),
      text.contains(where: { ("1"..."9").contains($0) })
    {
      return true
    }
    guard let flag = ColumnScreen.flag(text) else { throw refusal(field, "Expected true or false.") }
    return flag
  }

  private func day(_ text: String?, _ order: TypedDate.Order?) throws(Refusal) -> String? {
    guard let text else { return nil }
    // Unix time, as Stripe's API gives it.
    if text.utf8.count == 10, let seconds = UInt32(text) { return CivilTime.dateText(days: Int64(seconds) / 86_400) }
    if let date = TypedDate(text, order: order) {
      let year = date.hasShortYear ? 2000 + date.year % 100 : date.year
      if CivilTime.isValid(year: year, month: date.month, day: date.day) {
        return CivilTime.dateText(days: CivilTime.days(year: year, month: date.month, day: date.day))
      }
    } else if order == nil, TypedDate(text, order: .dayFirst) != nil {
      throw refusal(.paidUntil, "The day and the month could be swapped: pass --date-order dmy or mdy.")
    }
    throw refusal(.paidUntil, "Expected a date, such as 2027-03-31.")
  }

  private func refusal(_ field: CustomerField, _ message: String) -> Refusal {
    Refusal(message: "\(field.rawValue): \(message)", example: texts[field])
  }
}
