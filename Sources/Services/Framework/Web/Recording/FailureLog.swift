// Writes failed and shed requests to the node's log at a limited rate, and says how many it left out.

import Base
import World

/// Loop-bound.
final class FailureLog {
  private static let summaryInterval = Duration.seconds(10)

  private let logger: Logger
  private let clock: any Clock
  private let timers: any Timers
  private var lines = RequestRates(perSecond: 1)
  /// Bugs have their own allowance, so that an outage does not hide them.
  private var internalLines = RequestRates(perSecond: 10)
  private var omittedCount = 0
  private var shedCount = 0
  private var lastShed: FinishedRequest?
  private var isSummaryScheduled = false

  init(logger: Logger, world: World) {
    self.logger = logger
    clock = world.clock
    timers = world.timers
  }

  /// - Parameter thrown: what the handler threw.
  func note(_ request: FinishedRequest, thrown: (any Error)?) {
    guard logger.sink != nil else { return }
    if request.problem == "busy" {
      shedCount += 1
      lastShed = request
      if !isSummaryScheduled { summarize() }
      return
    }
    guard request.status >= 500, let thrown else { return }
    let isInternal = request.status == 500
    guard isInternal ? internalLines.take("", now: clock.now) : lines.take("", now: clock.now) else {
      omittedCount += 1
      return scheduleSummary()
    }
    logger.log(
      isInternal ? .error : .info, "a request failed",
      [
        "operation": request.operation, "request": request.id, "status": "\(request.status)",
        "account": request.account?.description ?? "", "error": thrown is Problem ? request.cause.text : "\(thrown)",
        "replicas": request.cause.replicas.joined(separator: "; "),
      ])
  }

  private func summarize() {
    if omittedCount > 0 {
      logger.info("failed requests were left out of the log; see marquee failures", ["count": "\(omittedCount)"])
      omittedCount = 0
    }
    guard let last = lastShed else { return }
    logger.warning(
      "shedding load; see marquee failures",
      ["count": "\(shedCount)", "operation": last.operation, "request": last.id, "why": last.cause.text])
    shedCount = 0
    lastShed = nil
    scheduleSummary()
  }

  private func scheduleSummary() {
    guard !isSummaryScheduled else { return }
    isSummaryScheduled = true
    timers.schedule(after: Self.summaryInterval) { [weak self] in
      self?.isSummaryScheduled = false
      self?.summarize()
    }
  }
}
