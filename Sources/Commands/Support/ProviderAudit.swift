// The audit's comparison with Stripe: it has a node make one, and says what that covered.

import Billing
import CLI
import Connect
import Web

struct ProviderAudit {
  /// Why Stripe's present records were not compared.
  private(set) var omission: String?
  private var status = ComparisonStatus.blank

  init(_ arguments: Arguments, isSkipped: Bool) {
    guard !isSkipped else {
      omission = "part 1 does that"
      return
    }
    do {
      status = try BillingService.compare.call().sendToBilling(arguments).value
      if status.isRunning {
        status = try BillingService.comparisonStatus.call().pollBilling(arguments) { !$0.isRunning }
      }
      omission = status.error
      if isStripe, omission == nil, status.comparedSeconds == nil { omission = "the comparison did not finish" }
    } catch { omission = "\(error)" }
  }

  var isStripe: Bool { status.hasProvider }

  var discrepancies: [String] {
    status.differences.filter { $0.kind == .unmatched || $0.kind == .unreadEvent }
      .map { "\($0.providerID ?? ""): \($0.text)" }
  }

  /// Whether the comparison began, and did not finish.
  var hasFailed: Bool { status.error != nil }

  var lines: [String] {
    var lines: [String] = []
    if let seconds = status.comparedSeconds {
      lines = [
        "Stripe's charges, refunds and disputes were compared up to \(TextTable.time(seconds &* 1000))",
        "not compared: payouts, Stripe's own invoices and monthly fees, and charges that Marquee did not make",
      ]
    }
    if !status.differences.isEmpty {
      lines.append("open differences: \(status.differences.count); run `marquee billing differences`")
    }
    return lines
  }
}
