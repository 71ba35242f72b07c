// Reports what became of this node's emails: in the log, the metrics and `marquee doctor`.

import Base
import Web
import World

/// Loop-bound.
public final class EmailOutcomes {
  public enum DropReason: String, CaseIterable {
    case noMailbox = "no_mailbox"
    case expired
  }

  private struct Drops {
    var count = 0
    var lastCause = ""
    var shownUntil = Instant(nanoseconds: 0)
  }

  private static let dropsShownFor = Duration.seconds(86_400)
  private static let maxLateSeconds = 600

  /// How long the oldest email in this node's share of the queue has been due.
  public var lateSeconds = 0
  private let clock: any Clock
  private let logger: Logger
  private var sentCount = 0
  private var deferredCount = 0
  private var drops: [DropReason: Drops] = [:]

  public init(clock: any Clock, logger: Logger) {
    self.clock = clock
    self.logger = logger
  }

  public func sent() { sentCount += 1 }
  public func deferred() { deferredCount += 1 }

  public func dropped(_ kind: String, to account: UUID, _ reason: DropReason, cause: String) {
    logger.warning("an email was dropped", ["kind": kind, "account": "\(account)", "why": cause])
    let count = (drops[reason]?.count ?? 0) + 1
    drops[reason] = Drops(count: count, lastCause: cause, shownUntil: clock.now + Self.dropsShownFor)
  }

  public var gauges: [ServiceGauge] {
    let dropped = DropReason.allCases.map {
      ServiceGauge(
        "emails_dropped_total", "Emails that were given up, by reason.", drops[$0]?.count ?? 0,
        label: ("reason", $0.rawValue))
    }
    return dropped + [
      ServiceGauge("emails_sent_total", "Emails that the mail server accepted.", sentCount),
      ServiceGauge("emails_deferred_total", "Failed sends of account emails that will be retried.", deferredCount),
      ServiceGauge("email_late_seconds", "Seconds that the oldest queued account email has been due.", lateSeconds),
    ]
  }

  public var findings: [ServiceFinding] {
    var findings = DropReason.allCases.compactMap { reason -> ServiceFinding? in
      guard let drops = drops[reason], clock.now < drops.shownUntil else { return nil }
      let remedy = reason == .noMailbox ? "correct a mistyped address with marquee account email" : "check mail.url"
      return ServiceFinding(
        "email", "\(drops.count) dropped since this node started; the last: \(drops.lastCause)",
        remedy: "search the log for \"an email was dropped\", and \(remedy)")
    }
    if lateSeconds > Self.maxLateSeconds {
      let text = "the oldest queued email has been due for \(lateSeconds / 60) minutes"
      findings.append(ServiceFinding("email", text, remedy: "look for the mail server's replies in the log"))
    }
    return findings
  }
}
