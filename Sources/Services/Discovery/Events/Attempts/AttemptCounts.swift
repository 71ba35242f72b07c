// The sums of some attempts.

import Base
import Titles

struct AttemptCounts: Equatable, Sendable {
  enum Figure: Int, CaseIterable {
    case started, failedLater, failedToStart, leftBeforeStart, refused, unmeasured, pending
    case retries, slowStarts, rebuffers
    /// These two count only the plays whose watch time is known.
    case watchedMilliseconds, rebufferMilliseconds
  }

  /// The product's requirement for the first frame.
  static let slowStartMilliseconds: Int64 = 2000

  /// Each play's time to the first frame.
  var startupTimes = Durations()
  /// Each stalled play's time stalled.
  var rebufferTimes = Durations()
  private var figures = SIMD16<Int64>.zero

  private(set) subscript(figure: Figure) -> Int64 {
    get { figures[figure.rawValue] }
    set { figures[figure.rawValue] = newValue }
  }

  var plays: Int64 { self[.started] &+ self[.failedLater] }
  /// Those whose viewer either saw a picture or is known not to have.
  var measured: Int64 { plays &+ self[.failedToStart] &+ self[.leftBeforeStart] }
  var attempts: Int64 { measured &+ self[.refused] &+ self[.unmeasured] &+ self[.pending] }

  init() {}

  init(_ attempt: PlaybackAttempt) {
    let outcome: Figure =
      switch attempt.outcome {
      case .started: .started
      case .failedLater: .failedLater
      case .failedToStart: .failedToStart
      case .leftBeforeStart: .leftBeforeStart
      case .refused: .refused
      case .unmeasured: .unmeasured
      case .pending: .pending
      }
    self[outcome] = 1
    self[.retries] = attempt.retries
    guard let startup = attempt.startupMilliseconds else { return }
    // An app that has not stated the time would flatter the percentiles.
    if startup > 0 { startupTimes = Durations(milliseconds: startup) }
    if startup > Self.slowStartMilliseconds { self[.slowStarts] = 1 }
    self[.rebuffers] = attempt.rebuffers
    if attempt.rebuffers > 0 { rebufferTimes = Durations(milliseconds: attempt.rebufferMilliseconds) }
    guard let watched = attempt.watchedMilliseconds else { return }
    self[.watchedMilliseconds] = watched
    self[.rebufferMilliseconds] = attempt.rebufferMilliseconds
  }

  mutating func add(_ other: AttemptCounts) {
    figures &+= other.figures
    startupTimes.add(other.startupTimes)
    rebufferTimes.add(other.rebufferTimes)
  }
}

extension AttemptCounts: ByteCodable {
  func encode(to writer: inout ByteWriter) {
    for figure in Figure.allCases { writer.signedVarint(self[figure]) }
    startupTimes.encode(to: &writer)
    rebufferTimes.encode(to: &writer)
  }

  init(from reader: inout ByteReader) throws(DecodeError) {
    for figure in Figure.allCases { self[figure] = try reader.signedVarint() }
    startupTimes = try Durations(from: &reader)
    rebufferTimes = try Durations(from: &reader)
  }
}
