// An account of the `streams` workload, and what its devices know of its slots. Times are nanoseconds.

import Base
import Checkers

final class Household {
  /// Standard's.
  static let limit = 2
  /// A lease is 45 s long; nodes' clocks may be a second apart.
  static let leaseNanoseconds: Int64 = 44_000_000_000
  private static let maxHeldNanoseconds: Int64 = 60_000_000_000

  let user: UUID
  var history = StreamHistory(limit: Household.limit, leaseNanoseconds: Household.leaseNanoseconds)
  /// By stream: when its last request was answered. Nil once one has had no answer, because a node may run it later.
  private var lastAnswers: [String: Int64] = [:]
  private var hasUnansweredRequest = false

  init(_ number: Int) { user = Account(10_000 + number).user }

  func started(_ stream: String, _ span: Span) { lastAnswers[stream] = span.ended }

  func startWasUnanswered() { hasUnansweredRequest = true }

  /// Runs a request that may renew the stream.
  func renewing(_ stream: String, _ request: () async -> ServiceAnswer?) async -> ServiceAnswer? {
    let wasKnown = lastAnswers.removeValue(forKey: stream) != nil
    let answer = await request()
    if answer == nil { hasUnansweredRequest = true }
    if wasKnown { lastAnswers[stream] = answer?.span.ended }
    return answer
  }

  /// - Returns: a stream that a refused start lists, although its player has been silent for a minute.
  func overdueStream(in refusal: ServiceAnswer) -> String? {
    let listed = (refusal.json["streams"]?.array ?? []).compactMap { $0["stream_id"]?.string }
    return listed.first { stream in
      lastAnswers[stream].map { $0 + Self.maxHeldNanoseconds < refusal.span.began } ?? false
    }
  }

  /// For a household whose players have all stopped.
  func allFreeAt(healedAt: Int64) -> Int64 {
    max(lastAnswers.values.max() ?? 0, hasUnansweredRequest ? healedAt : 0) + Self.maxHeldNanoseconds
  }
}
