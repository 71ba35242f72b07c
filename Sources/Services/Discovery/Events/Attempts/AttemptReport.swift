// The JSON of the report on attempts to play. The metrics have Conviva's and Mux Data's names and definitions.

import Web

public struct AttemptFigures: APIObject, Sendable {
  public static var blank: Self { Self() }
  public var attempts: Int64 = 0
  public var plays: Int64 = 0
  public var startFailures: Int64 = 0
  public var exitsBeforeStart: Int64 = 0
  public var playbackFailures: Int64 = 0
  public var refused: Int64 = 0
  public var unmeasured: Int64 = 0
  public var pending: Int64 = 0
  public var retries: Int64 = 0
  public var rebuffers: Int64 = 0
  public var startFailureShare: Double?
  public var exitShare: Double?
  public var playbackFailureShare: Double?
  var slowStartShare: Double?
  public var rebufferedShare: Double?
  public var rebufferingRatio: Double?
  public var startupMedian: Int64?
  public var startup95: Int64?
  public var rebufferMedian: Int64?
  public var rebuffer95: Int64?

  public mutating func list(_ field: inout APIFields) {
    field("attempts", &attempts, "All of them. A retry belongs to its attempt.")
    field("plays", &plays, "Attempts that showed a first frame.")
    field("video_start_failures", &startFailures)
    field("exits_before_video_start", &exitsBeforeStart)
    field("video_playback_failures", &playbackFailures, "Plays that an error interrupted.")
    field("refused", &refused, "Answered with 402, 403 or 409.")
    field("unmeasured", &unmeasured, "Silent, from apps that do not declare that they report.")
    field("pending", &pending, "Silent for less than two minutes so far.")
    field("retries", &retries)
    field("rebuffers", &rebuffers)
    field(
      "video_start_failure_share", &startFailureShare,
      "Of the plays, start failures and exits. A share is from 0 to 1, and absent if it has no base.")
    field("exit_before_video_start_share", &exitShare, "Of the plays, start failures and exits.")
    field("video_playback_failure_share", &playbackFailureShare, "Of the plays.")
    field("slow_start_share", &slowStartShare, "Of the plays, those whose first frame took over two seconds.")
    field("rebuffered_share", &rebufferedShare, "Of the plays, those with a stall.")
    field(
      "rebuffering_ratio", &rebufferingRatio, "Time stalled over time played and stalled, in plays that have ended.")
    field("video_startup_time_p50_ms", &startupMedian, "Percentiles are within 3%.")
    field("video_startup_time_p95_ms", &startup95)
    field("rebuffer_duration_p50_ms", &rebufferMedian, "A play's time stalled, among the plays with a stall.")
    field("rebuffer_duration_p95_ms", &rebuffer95)
  }
}

extension AttemptFigures {
  init(_ counts: AttemptCounts) {
    func share(_ part: Int64, of whole: Int64) -> Double? { whole > 0 ? Double(part) / Double(whole) : nil }
    let stalled = counts[.rebufferMilliseconds]
    self.init(
      attempts: counts.attempts, plays: counts.plays, startFailures: counts[.failedToStart],
      exitsBeforeStart: counts[.leftBeforeStart], playbackFailures: counts[.failedLater], refused: counts[.refused],
      unmeasured: counts[.unmeasured], pending: counts[.pending], retries: counts[.retries],
      rebuffers: counts[.rebuffers], startFailureShare: share(counts[.failedToStart], of: counts.measured),
      exitShare: share(counts[.leftBeforeStart], of: counts.measured),
      playbackFailureShare: share(counts[.failedLater], of: counts.plays),
      slowStartShare: share(counts[.slowStarts], of: counts.plays),
      rebufferedShare: share(counts.rebufferTimes.count, of: counts.plays),
      rebufferingRatio: share(stalled, of: counts[.watchedMilliseconds] &+ stalled),
      startupMedian: counts.startupTimes.percentile(0.5), startup95: counts.startupTimes.percentile(0.95),
      rebufferMedian: counts.rebufferTimes.percentile(0.5), rebuffer95: counts.rebufferTimes.percentile(0.95))
  }
}

public struct AttemptReport: APIObject, Sendable {
  public enum Metric: String, CaseIterable, APIValue, Sendable {
    case startFailures = "video_start_failures"
    case exitsBeforeStart = "exits_before_video_start"
    case playbackFailures = "video_playback_failures"
    case startupTime = "video_startup_time"
    case rebuffering
  }

  public struct Point: APIObject, Sendable {
    public static var blank: Self { Self() }
    public var atMilliseconds: Int64 = 0
    public var current = AttemptFigures()
    public var previous = AttemptFigures()

    public mutating func list(_ field: inout APIFields) {
      field("at_ms", &atMilliseconds, "The beginning of its hour or day, in UTC.")
      field("current", &current)
      field("previous", &previous, "One period earlier.")
    }
  }

  public struct Value: APIObject, Sendable {
    public static var blank: Self { Self() }
    public var dimension = AttemptDimension.videoID
    public var value = ""
    public var name = ""

    public mutating func list(_ field: inout APIFields) {
      field("dimension", &dimension, "The name of its filter.")
      field("value", &value, "Empty for the attempts that have none.")
      field("name", &name, "A title's or an episode's name; otherwise the value.")
    }
  }

  public struct Group: APIObject, Sendable {
    public static var blank: Self { Self() }
    public var value = Value()
    public var current = AttemptFigures()
    public var previous = AttemptFigures()

    public mutating func list(_ field: inout APIFields) {
      value.list(&field)
      field("current", &current)
      field("previous", &previous)
    }
  }

  public struct Change: APIObject, Sendable {
    public static var blank: Self { Self() }
    public var metric = Metric.startFailures
    public var slice: [Value] = []
    public var slowerThanMilliseconds: Int64?
    public var affected: Int64 = 0
    public var base: Int64 = 0
    public var expected = 0.0
    public var fromMilliseconds: Int64 = 0
    public var untilMilliseconds: Int64 = 0

    public var excess: Double { Double(affected) - expected }

    public mutating func list(_ field: inout APIFields) {
      field("metric", &metric)
      field("slice", &slice, "The conditions that its attempts meet, besides the filters. Empty for all attempts.")
      field("slower_than_ms", &slowerThanMilliseconds, "For video_startup_time: which starts count as affected.")
      field("affected", &affected, "Its attempts that failed, were left, were slow or stalled.")
      field("base", &base, "Those that could have.")
      field("expected", &expected, "How many would have, at the previous period's rates.")
      field("from_ms", &fromMilliseconds, "The hour or day in which it most likely began, within the period.")
      field("until_ms", &untilMilliseconds, "When it most likely ended; the report's until_ms if it goes on.")
    }
  }

  public static var blank: Self { Self() }
  public var fromMilliseconds: Int64 = 0
  public var untilMilliseconds: Int64 = 0
  var stepMilliseconds: Int64 = 0
  public var filters: [Value] = []
  public var current = AttemptFigures()
  public var previous = AttemptFigures()
  public var points: [Point] = []
  public var groups: [Group] = []
  public var groupCount = 0
  public var changes: [Change] = []

  public mutating func list(_ field: inout APIFields) {
    field("from_ms", &fromMilliseconds)
    field("until_ms", &untilMilliseconds, "The end of the last hour or day, which may not be over.")
    field("step_ms", &stepMilliseconds)
    field("filters", &filters)
    field("current", &current, "The attempts that began in the period and pass the filters.")
    field("previous", &previous, "The same for the period of equal length before it.")
    field("points", &points, "Each hour or day, the oldest first.")
    field("groups", &groups, "Up to 200, those with the most failures and stalled plays first.")
    field("group_count", &groupCount, "How many there are in all.")
    field("changes", &changes, "The slices that have become worse beyond chance, by affected minus expected.")
  }
}
