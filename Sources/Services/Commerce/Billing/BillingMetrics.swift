// This node's counters of payments, webhooks and failures.

import Base
import Payments
import Web
import World

/// Loop-bound.
final class BillingMetrics {
  let logger: Logger
  /// By metric and label.
  private(set) var counts: [String: [String: Int]] = [:]

  init(logger: Logger) { self.logger = logger }

  func count(_ metric: String, _ label: String) { counts[metric, default: [:]][label, default: 0] += 1 }

  func report(_ failure: ProviderFailure, of account: UUID) {
    count("provider_failures", "")
    logger.warning("a call to the payment provider failed", ["account": "\(account)", "why": "\(failure)"])
  }

  var gauges: [ServiceGauge] {
    func total(_ metric: String, _ help: String, by name: String? = nil, _ labels: [String] = [""]) -> [ServiceGauge] {
      labels.map { label in
        ServiceGauge("billing_\(metric)_total", help, counts[metric]?[label] ?? 0, label: name.map { ($0, label) })
      }
    }
    return total("payments", "Payments completed by this node, by outcome.", by: "outcome", ["succeeded", "failed"])
      + total(
        "webhooks", "Payment provider webhooks, by outcome. A stray one reports a charge that is not in the ledger.",
        by: "outcome",
        WebhookOutcome.allCases.map(\.rawValue))
      + total("provider_failures", "Failed calls to the payment provider.")
      + total("event_failures", "Failed deliveries of billing events and emails.")
  }
}
