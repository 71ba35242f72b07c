// Most of a page's work comes after its task, where the scheduler cannot interrupt it. A segment takes several turns of
// the loop, so it is late if each turn holds many pages. The pages that start in one turn therefore follow the turns'
// length, by additive increase and multiplicative decrease.

import Base

struct PageAllowance {
  private static let maxPages = 32
  private static let maxTurn = Duration.milliseconds(20)

  private var limit = maxPages
  private var started = 0
  private var turn = Instant(nanoseconds: .min)

  /// - Parameter wait: how long the queued tasks have waited for this turn.
  mutating func beginSlice(after wait: Duration, now: Instant) {
    limit = wait > Self.maxTurn ? max(1, limit / 2) : min(Self.maxPages, limit + 1)
    turn = now
    started = 0
  }

  /// - Parameter now: the start of the turn.
  func allows(_ workload: Workload, now: Instant) -> Bool {
    !Self.isPage(workload) || limit == Self.maxPages || now != turn || started < limit
  }

  mutating func noteStart(of workload: Workload, now: Instant) {
    guard Self.isPage(workload) else { return }
    started = now == turn ? started + 1 : 1
    turn = now
  }

  private static func isPage(_ workload: Workload) -> Bool {
    workload.kind == .request && workload.priority == .browsing
  }
}
