// Decides when a month is counted: when somebody asks and its report is stale, and once when it has closed.

import Base
import Sessions
import Web
import World

/// Loop-bound.
final class CountQueue {
  /// As long as the hourly sums of events are kept.
  private static let keptDays: Int64 = 400
  /// Long enough for a client that polls to learn of it.
  private static let failureLifetime = Duration.seconds(10)

  var counter: MonthCounter
  private let store: ReportStore
  private let clock: any Clock
  private var waiting: Set<Month> = []
  private var closed: Set<Month> = []
  private var lastFailure: (problem: Problem, at: Instant)?

  init(_ counter: MonthCounter) {
    self.counter = counter
    store = ReportStore(session: counter.session)
    clock = counter.world.clock
  }

  var currentMonth: Month { Month(day: today) }
  private var today: Int64 { CivilTime.day(atMilliseconds: clock.wallMilliseconds) }
  private var oldestWholeMonth: Month { Month(day: today - Self.keptDays).next }

  /// - Returns: nil while the month is being counted.
  func report(of month: Month) async throws -> ReportHeader? {
    let stored = try await OutagePolicy.acceptingOneReplica { try await freshReport(of: month) }
    if let header = stored.value { return header }
    guard stored.hadQuorum else { throw MonthCounter.noQuorum }
    guard (oldestWholeMonth...currentMonth).contains(month) else {
      throw Problem(
        404, "no-report", "No viewing is recorded for \(month)",
        "Choose a month from \(oldestWholeMonth) to \(currentMonth).")
    }
    if let lastFailure, clock.now - lastFailure.at < Self.failureLifetime { throw lastFailure.problem }
    waiting.insert(month)
    return nil
  }

  /// Queues one month, the oldest first, since its data is the next to expire.
  func closeMonth(in round: JobRound) async throws {
    for month in sequence(first: oldestWholeMonth, next: \.next).prefix(while: { $0.closingDay <= today }) {
      guard !closed.contains(month), round.owns("\(month)") else { continue }
      guard try await store.header(of: month)?.isFinal == true else {
        waiting.insert(month)
        return
      }
      closed.insert(month)
    }
  }

  func countNext() async throws {
    guard counter.shelf.isWhole, let month = waiting.max() else { return }
    defer { waiting.remove(month) }
    do {
      if try await freshReport(of: month) == nil { try await counter.count(month) }
    } catch {
      let lacksQuorum = (error as? QueryFailure)?.lacksReplicas == true
      lastFailure = (lacksQuorum ? MonthCounter.noQuorum : Problem(error), clock.now)
      throw error
    }
  }

  private func freshReport(of month: Month) async throws -> ReportHeader? {
    try await store.header(of: month).flatMap { $0.isFresh(atMilliseconds: clock.wallMilliseconds) ? $0 : nil }
  }
}
