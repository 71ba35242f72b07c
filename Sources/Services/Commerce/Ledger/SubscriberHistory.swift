// Replays an account's events to find when it was on trial, free or paying, and at what rate. It also understands the
// events of earlier releases, which name only the tier.

import Viewers

public struct SubscriberHistory {
  public private(set) var figures = MonthlyFigures()
  /// `trials`, `free` or `subscribers`; nil without access.
  private var status: MonthlyFigures.Measure?
  private var yearlyRate: Int64 = 0
  private var currency = ""
  private var month: Int64 = 0
  /// The month in which it first paid.
  private var cohort: Int64?

  public init(events: [Event], documents: [Document]) {
    for (index, event) in events.enumerated() {
      month = max(month, event.day.monthNumber)
      let wasOnFreePlan = index > 0 && events[index - 1].interval == .free
      if event.plan == nil {
        move(to: nil)
      } else if event.interval == .free || event.type == "subscription.granted" {
        move(to: .free)
      } else if let price = event.importedNetPrice {
        move(to: .subscribers, isImported: true)
        setRate(price * 12 / (event.interval ?? .month).months, in: event.currency ?? "")
      } else if event.type == "invoice.paid", let invoice = documents[place: event.document] {
        pay(invoice)
      } else if event.type == "subscription.started" || (wasOnFreePlan && event.type == "subscription.changed") {
        // A purchase is invoiced at once, and a trial on a later day.
        let next = events.dropFirst(index + 1).first
        if next?.type != "invoice.issued" || next?.day != event.day { move(to: .trials) }
      }
    }
  }

  private mutating func pay(_ invoice: Document) {
    move(to: .subscribers)
    guard let share = invoice.share, let currency = Currency(invoice.currency) else {
      let months = Day.months(inPeriodOf: invoice.until - invoice.from)
      return setRate((invoice.total - invoice.tax) * 12 / months, in: invoice.currency)
    }
    let increase = invoice.taxRule.on(share.of, currency)
    setRate(yearlyRate + (increase.total - increase.tax) * 12 / Day.months(inPeriodOf: share.inDays), in: currency.code)
  }

  private mutating func move(to next: MonthlyFigures.Measure?, isImported: Bool = false) {
    guard next != status else { return }
    if let status { figures.add(-1, to: status, in: month) }
    if let next { figures.add(1, to: next, in: month) }
    if next == .trials { figures.add(1, to: .trialsStarted, in: month) }
    if next == .subscribers { figures.add(1, to: isImported ? .imported : .new, in: month) }
    if next == .subscribers, status == .trials { figures.add(1, to: .trialsConverted, in: month) }
    if next == .subscribers, cohort == nil {
      cohort = month
      figures.add(1, to: .joined, in: month)
    }
    if let cohort, next == .subscribers || status == .subscribers {
      figures.add(next == .subscribers ? 1 : -1, toCohort: cohort, in: month)
    }
    if status == .subscribers {
      figures.add(1, to: .churned, in: month)
      setRate(0, in: currency)
    }
    status = next
  }

  private mutating func setRate(_ rate: Int64, in code: String) {
    guard rate != yearlyRate || code != currency else { return }
    figures.add(-yearlyRate, to: .yearlyRate, in: month, currency: currency)
    figures.add(rate, to: .yearlyRate, in: month, currency: code)
    yearlyRate = rate
    currency = code
  }
}
