// The audit's checks of one account against its plans: the length and the price of each period, imports, and the days
// on which revenue is earned. Like the rest of the audit, it shares no code with billing.

import Base

struct PlanAudit {
  private(set) var problems: [String] = []
  /// By month and currency, such as `2027-01 EUR`.
  private(set) var revenue: [String: Int64] = [:]

  /// - Parameter books: the stored price books, oldest first.
  init(events: [JSON], documents: [JSON], entries: [JSON], books: [JSON]) {
    var firstUnpaidDay = ""
    for event in events {
      if event["type"] == "subscription.started" || event["type"] == "subscription.extended" {
        let isPrepaid = event["imported_net_price"] != nil || event["type"] == "subscription.extended"
        firstUnpaidDay = isPrepaid ? event.text("next_day") : ""
      }
      if event["interval"] == "free" || event["type"] == "subscription.granted" { firstUnpaidDay = "" }
      let place = Int(event.number("document"))
      guard event["type"] == "invoice.issued", documents.indices.contains(place - 1) else { continue }
      let invoice = documents[place - 1]
      checkDays(of: invoice, place, interval: event["interval"]?.string ?? "month")
      guard invoice["share"] == nil else { continue }
      checkPrice(of: invoice, place, plan: event.text("plan_id"), books: books)
      let day = event["is_reconciled"] == true ? invoice.text("from") : min(invoice.text("from"), invoice.text("day"))
      if day < firstUnpaidDay {
        problems.append("invoice \(place) comes before \(firstUnpaidDay), the first unpaid day")
      }
    }
    for entry in entries { earn(entry, documents) }
  }

  private mutating func checkDays(of invoice: JSON, _ place: Int, interval: String) {
    let days = invoice.day("until") - invoice.day("from")
    if interval == "free" {
      problems.append("invoice \(place) is for a free plan")
    } else if let share = invoice["share"] {
      if share.number("days") != days { problems.append("invoice \(place) is for other days than it charges") }
    } else if !(interval == "year" ? 365...366 : 28...31).contains(days) {
      problems.append("invoice \(place) is for \(days) days, which is no \(interval)")
    }
  }

  /// An invoice names the day of its price book. The test provider's example is not stored, and so is not checked.
  private mutating func checkPrice(of invoice: JSON, _ place: Int, plan: String, books: [JSON]) {
    let day = String(invoice.text("why").dropLast().suffix(10))
    guard books.contains(where: { $0.text("from") == day }) else { return }
    var prices: [Int64] = []
    for book in books where book.text("from") <= day {
      let places = ["\(invoice.text("country"))-\(invoice.text("region"))", invoice.text("country")]
      let market = places.compactMap { place in
        book["markets"]?.array?.first { $0["countries"]?.array?.contains(.string(place)) == true }
      }.first
      guard let price = market?["prices"]?[plan]?.integer else { continue }
      // One day may have several versions.
      if book.text("from") < day { prices = [] }
      prices.append(price)
    }
    let charged = invoice["lines"]?[0]?.number("amount") ?? 0
    if !prices.isEmpty, !prices.contains(charged) {
      problems.append("invoice \(place) asks \(charged) for \(plan), which costs \(prices)")
    }
  }

  private mutating func earn(_ entry: JSON, _ documents: [JSON]) {
    guard let posting = entry["postings"]?["revenue"]?.integer else { return }
    let first = entry.day("from")
    let days = entry.day("until") - first
    let index = (Int(entry.text("about").drop { !$0.isNumber }) ?? 0) - 1
    let document = documents.indices.contains(index) ? documents[index] : .null
    guard first == max(document.day("from"), document.day("day")), days == max(1, document.day("until") - first) else {
      return problems.append("the revenue of \(entry.text("about")) is earned on other days than it is for")
    }
    var booked: Int64 = 0
    for passed in 1...days where passed == days || CivilTime.date(days: first + passed).day == 1 {
      let total = Int64(Int128(posting) * Int128(passed) / Int128(days))
      let month = CivilTime.dateText(days: first + passed - 1).prefix(7)
      revenue["\(month) \(entry.text("currency"))", default: 0] &-= total &- booked
      booked = total
    }
  }
}

extension JSON {
  /// Days since 1970; 0 unless the member is a date.
  fileprivate func day(_ name: String) -> Int64 {
    let parts = text(name).split(separator: "-").compactMap { Int64($0.prefix(4)) }
    return parts.count == 3 ? CivilTime.days(year: parts[0], month: parts[1], day: parts[2]) : 0
  }
}
