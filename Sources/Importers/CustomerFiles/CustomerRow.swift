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

  private static let renewing: Set = ["active", "trial", "trialing", "trialling", "enabled", "subscribed", "paid"]
  private static let ending: Set = ["ending", "cancelled", "canceled", "nonrenewing", "pendingcancellation"]
  /// Their current period was not paid for.
  private static let lapsed: Set = [
    "pastdue", "unpaid", "incomplete", "incompleteexpired", "paused", "expired", "inactive", "disabled", "refunded",
  ]
  private static let flags = ["true": true, "yes": true, "1": true, "false": false, "no": false, "0": false]

  let line: Int
  var texts: [CustomerField: String] = [:]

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
    var values = texts.filter { [.email, .plan, .stripeCustomer].contains($0.key) }
    values[.name] = texts[.name].map(Self.profileName)
    values[.country] = texts[.country].map { $0.uppercased() == "UK" ? "GB" : $0.uppercased() }
    values[.language] = texts[.language].map { String($0.map { $0 == "_" ? "-" : $0 }) }
    let status = CustomerColumns.key(texts[.status] ?? "active")
    if Self.lapsed.contains(status) {
      warnings.add("The subscription is not paid up, so the account gets no plan.", line: line, example: texts[.status])
      values[.plan] = nil
    } else if Self.renewing.contains(status) || Self.ending.contains(status) {
      values[.paidUntil] = try paidUntil(dateOrder)
    } else {
      throw refusal(.status, "Expected active, trial, cancelled, past_due, paused or expired.")
    }
    var customer: ImportedCustomer
    do {
      let members = values.map { JSON.Member($0.key.rawValue, .string($0.value)) }
      customer = try ImportedCustomer(request: RequestValue(.object(members)))
    } catch {
      let field = CustomerField(rawValue: String(error.pointer?.dropFirst() ?? ""))
      throw Refusal(message: error.asRowProblem, example: field.flatMap { texts[$0] })
    }
    customer.line = line
    let renews = try flag(.renews)
    if try flag(.isEnding) == true || renews == false || !Self.renewing.contains(status) { customer.isEnding = true }
    return customer
  }

  private static func profileName(_ text: String) -> String {
    var name = text.prefix(64).split(whereSeparator: \.isWhitespace).joined(separator: " ")
    while name.utf8.count > 64 { name.removeLast() }
    return name
  }

  private func flag(_ field: CustomerField) throws(Refusal) -> Bool? {
    guard let text = texts[field] else { return nil }
    guard let flag = Self.flags[text.lowercased()] else { throw refusal(field, "Expected true or false.") }
    return flag
  }

  private func paidUntil(_ order: TypedDate.Order?) throws(Refusal) -> String? {
    guard let text = texts[.paidUntil] else { return nil }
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
