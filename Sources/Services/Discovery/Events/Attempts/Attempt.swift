// Decides what came of an attempt to play, from its rows in the order of their keys.

import Base
import Titles
import World

struct Attempt: Sendable {
  /// An app that reports has failed to start if it says nothing for so long after a manifest.
  static let silenceSeconds: Int64 = 120
  static let silenceError = "silence"
  /// More is believed only of an attempt that is as old.
  private static let plausibleStallMilliseconds: Int64 = 120_000

  let id: UUID
  /// Nil if an erasure could not find its first request.
  let account: Int?
  private let origin: PlayOrigin?
  private var latest: AttemptSlice
  private var error: String?
  private var retries: Int64 = 0
  private var startupMilliseconds: Int64?
  private var hasFailedLater = false
  private var rebuffers: Int64 = 0
  private var rebufferMilliseconds: Int64 = 0
  private var earlierWatchedMilliseconds: Int64 = 0

  /// The latest request, and what its playback has reported.
  private var request: AttemptRow
  private var hasStopped = false
  private var watchedMilliseconds: Int64?

  /// Nil unless the row is a request.
  init?(_ row: AttemptRow) {
    guard row.isRequest else { return nil }
    id = row.attemptID
    account = row.account
    origin = row.origin
    latest = row.slice
    request = row
    if row.kind == .failed { fail(with: row) }
  }

  /// Ignores another account's requests, and the events of a playback that no request has begun.
  mutating func add(_ row: AttemptRow) {
    if row.isRequest {
      if account == nil || row.account == nil || row.account == account { retry(with: row) }
      return
    }
    guard row.playbackID == request.playbackID, request.kind == .granted else { return }
    if !row.slice[.source].isEmpty, row.kind == .start || row.kind == .error, error == nil {
      latest[.source] = row.slice[.source]
    }
    watchedMilliseconds = [watchedMilliseconds, row.watchedMilliseconds].compactMap(\.self).max()
    switch row.kind {
    case .start: startupMilliseconds = startupMilliseconds ?? row.durationMilliseconds ?? 0
    case .rebuffer:
      rebuffers += 1
      rebufferMilliseconds += row.durationMilliseconds ?? 0
    case .error: fail(with: row)
    case .stop: hasStopped = true
    case .granted, .refused, .failed, .left: break
    }
  }

  private mutating func retry(with row: AttemptRow) {
    retries += 1
    // A request that was not granted may not know its episode or its source.
    for dimension in AttemptDimension.allCases where latest[dimension].isEmpty {
      latest[dimension] = row.slice[dimension]
    }
    request = row
    hasStopped = false
    earlierWatchedMilliseconds += watchedMilliseconds.take() ?? 0
    if row.kind == .failed { fail(with: row) }
  }

  /// The error that counts is the first since the start, or else the first of all.
  private mutating func fail(with row: AttemptRow) {
    let isFirstSinceStart = startupMilliseconds != nil && !hasFailedLater
    if error == nil || isFirstSinceStart { error = row.slice[.error] }
    if isFirstSinceStart { hasFailedLater = true }
  }

  private func outcome(atMilliseconds now: Int64) -> (outcome: PlaybackAttempt.Outcome, error: String) {
    if startupMilliseconds != nil { return (hasFailedLater ? .failedLater : .started, error ?? "") }
    if let error { return (.failedToStart, error) }
    if request.kind == .refused { return (.refused, request.slice[.error]) }
    if hasStopped || request.kind == .left { return (.leftBeforeStart, "") }
    guard request.isReporting == true else { return (.unmeasured, "") }
    let silence = now - (TimeUUIDs.milliseconds(of: request.playbackID) ?? 0)
    return silence < Self.silenceSeconds * 1000 ? (.pending, "") : (.failedToStart, Self.silenceError)
  }

  func record(atMilliseconds now: Int64) -> PlaybackAttempt {
    var record = PlaybackAttempt.blank
    for (dimension, path) in zip(AttemptDimension.allCases, PlaybackAttempt.dimensions) {
      record[keyPath: path] = latest[dimension]
    }
    (record.outcome, record.error) = outcome(atMilliseconds: now)
    record.origin = origin
    record.retries = retries
    record.startupMilliseconds = startupMilliseconds
    record.rebuffers = rebuffers
    let age = now - (TimeUUIDs.milliseconds(of: id) ?? now)
    record.rebufferMilliseconds = min(rebufferMilliseconds, max(age, Self.plausibleStallMilliseconds))
    let isCounted = request.kind != .granted && earlierWatchedMilliseconds > 0
    record.watchedMilliseconds = (isCounted ? 0 : watchedMilliseconds).map { $0 + earlierWatchedMilliseconds }
    return record
  }

  /// Passes on each attempt that the rows complete. The last one stays in `open`.
  static func gather(_ rows: [AttemptRow], open: inout Attempt?, take: (Attempt) -> Void) {
    for row in rows {
      if open?.id == row.attemptID {
        open?.add(row)
        continue
      }
      if let complete = open { take(complete) }
      open = Attempt(row)
    }
  }
}

extension PlaybackAttempt {
  /// In the order of `AttemptDimension`.
  fileprivate static var dimensions: [WritableKeyPath<Self, String>] {
    [\.videoID, \.episodeID, \.device, \.browser, \.system, \.appVersion, \.country, \.source, \.error]
  }

  var slice: AttemptSlice { AttemptSlice(values: Self.dimensions.map { self[keyPath: $0] }) }
}
