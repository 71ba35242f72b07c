// Reads a request for the report on attempts, and computes that report from the stored totals.

import Base
import Web

struct AttemptQuery: Sendable {
  private static let maxHours: Int64 = 744
  private static let maxDays = Int64(AttemptTree.keptDays / 2)
  private static let maxGroups = 200
  /// A start is called slow by one of these percentiles of the previous period. The higher ones find a slice that was
  /// slow already.
  private static let slowPercentiles = [0.75, 0.95, 0.995]

  static let fields =
    [
      RouteField("hours", .integer, isRequired: false, "The period, by the hour: up to \(maxHours). Default: 24."),
      RouteField("days", .integer, isRequired: false, "Or by the day, which is quicker: up to \(maxDays)."),
      RouteField("until_ms", .integer, isRequired: false, "A time in the period's last hour or day. Default: now."),
      RouteField(
        "by", .oneOf(AttemptDimension.allCases.map(\.rawValue)), isRequired: false,
        "What to group by. Default: video_id."),
    ] + AttemptDimension.allCases.map { RouteField($0.rawValue, .string, isRequired: false, "Only with this value.") }

  let span: AttemptTree.Span
  /// The beginning of each step of the previous period, and then of this one.
  let steps: [Hour]
  private let grouping: AttemptDimension
  private let filters: [(dimension: AttemptDimension, value: String)]
  private var sums = (previous: AttemptSums(), current: AttemptSums())
  /// Each step's sum.
  private var totals: [AttemptCounts]
  private var timelines: [ChangeTimeline] = []

  /// - Parameter isEpisode: a `video_id` that is one filters by episode.
  init(_ query: RequestValue, nowMilliseconds now: Int64, isEpisode: (String) -> Bool) throws(Problem) {
    let hours = try query.optional("hours")?.integer(in: 1...Self.maxHours)
    let days = try query.optional("days")?.integer(in: 1...Self.maxDays)
    guard hours == nil || days == nil else { throw query["days"].refused("Give either hours or days, not both.") }
    span = days == nil ? .hour : .day
    let until = min(now, try query.optional("until_ms")?.integer(in: 0 ... .max) ?? now)
    let last = AttemptTree.node(span, at: Hour(atMilliseconds: until)).hour
    steps = (0..<2 * (days ?? hours ?? 24)).reversed().map { last - $0 * (days == nil ? 1 : 24) }
    grouping = try query.optional("by").map(AttemptDimension.init(request:)) ?? .videoID
    var filters: [(AttemptDimension, String)] = []
    for dimension in AttemptDimension.allCases {
      guard let value = try query.optional(dimension.rawValue)?.text() else { continue }
      let wanted = dimension == .country ? value.uppercased() : value
      filters.append((dimension == .videoID && isEpisode(value) ? .episodeID : dimension, wanted))
    }
    self.filters = filters
    totals = steps.map { _ in AttemptCounts() }
  }

  private static func filter(_ conditions: [(dimension: AttemptDimension, value: String)]) -> (AttemptSlice) -> Bool {
    let wanted = conditions.map { ($0.dimension.index, $0.value) }
    return { slice in wanted.allSatisfy { slice.values[$0] == $1 } }
  }

  mutating func add(pages: [[UInt8]], ofStep step: Int) throws(DecodeError) {
    let isWanted = Self.filter(filters)
    func add(to sums: inout AttemptSums) throws(DecodeError) -> AttemptCounts {
      defer { sums.limit(to: 2 * AttemptSums.maxSlices) }
      return try sums.add(pages: pages, where: isWanted)
    }
    totals[step] = try step < steps.count / 2 ? add(to: &sums.previous) : add(to: &sums.current)
  }

  /// Once all steps have been added.
  /// - Returns: the steps that `trace` needs, to tell when each change began.
  mutating func findChanges() -> Range<Int> {
    // Every attempt with an error is a bad one, so no share can change.
    if !filters.contains(where: { $0.dimension == .error }) { timelines = changes(since: sums.previous.total) }
    return timelines.isEmpty ? 0..<0 : steps.count / 2..<steps.count
  }

  mutating func trace(pages: [[UInt8]], ofStep step: Int) throws(DecodeError) {
    let isWanted = Self.filter(filters)
    let slices = timelines.map { Self.filter($0.change.slice.map { ($0.dimension, $0.value) }) }
    var changed = AttemptSums()
    try changed.add(pages: pages) { slice in isWanted(slice) && slices.contains { $0(slice) } }
    for (index, isInSlice) in slices.enumerated() {
      var total = AttemptCounts()
      for (slice, counts) in changed.slices where isInSlice(slice) { total.add(counts) }
      timelines[index].add(total, ofStep: step - steps.count / 2)
    }
  }

  /// Once the changes have been traced. The values' names are still their IDs.
  var report: AttemptReport {
    let half = steps.count / 2
    let previous = sums.previous.total
    var report = AttemptReport(current: AttemptFigures(sums.current.total), previous: AttemptFigures(previous))
    report.stepMilliseconds = (steps[1].number - steps[0].number) * Hour.milliseconds
    report.fromMilliseconds = steps[half].number * Hour.milliseconds
    report.untilMilliseconds = report.fromMilliseconds + Int64(half) * report.stepMilliseconds
    report.filters = filters.map(Self.value)
    report.points = (0..<half).map {
      AttemptReport.Point(
        atMilliseconds: steps[half + $0].number * Hour.milliseconds, current: AttemptFigures(totals[half + $0]),
        previous: AttemptFigures(totals[$0]))
    }
    (report.groups, report.groupCount) = groups
    for timeline in timelines {
      var change = timeline.change
      let worst = timeline.worstSteps(of: half)
      change.fromMilliseconds = report.fromMilliseconds + Int64(worst.lowerBound) * report.stepMilliseconds
      change.untilMilliseconds = report.fromMilliseconds + Int64(worst.upperBound) * report.stepMilliseconds
      report.changes.append(change)
    }
    return report
  }

  private static func value(_ dimension: AttemptDimension, _ text: String) -> AttemptReport.Value {
    AttemptReport.Value(dimension: dimension, value: text, name: text)
  }

  private var groups: (first: [AttemptReport.Group], count: Int) {
    func grouped(_ sums: AttemptSums) -> [String: AttemptCounts] {
      let index = grouping.index
      return sums.slices.reduce(into: [:]) { $0[$1.key.values[index], default: AttemptCounts()].add($1.value) }
    }
    let previous = grouped(sums.previous)
    let ranked = grouped(sums.current).map { value, counts in
      (bad: counts[.failedToStart] &+ counts[.failedLater] &+ counts.rebufferTimes.count, value: value, counts: counts)
    }.sorted { ($1.bad, $1.counts.attempts, $0.value) < ($0.bad, $0.counts.attempts, $1.value) }
    let first = ranked.prefix(Self.maxGroups).map {
      AttemptReport.Group(
        value: Self.value(grouping, $0.value), current: AttemptFigures($0.counts),
        previous: AttemptFigures(previous[$0.value] ?? AttemptCounts()))
    }
    return (first, ranked.count)
  }

  private func changes(since previous: AttemptCounts) -> [ChangeTimeline] {
    let search = RegressionSearch(sums.current, previous: sums.previous)
    func changes(_ name: AttemptReport.Metric, slow: Int64? = nil, _ metric: @escaping RegressionSearch.Metric)
      -> [(score: Double, timeline: ChangeTimeline)]
    {
      search.regressions(in: metric).map {
        let change = AttemptReport.Change(
          metric: name, slice: $0.conditions.map(Self.value), slowerThanMilliseconds: slow, affected: $0.bad,
          base: $0.trials, expected: $0.expected)
        return ($0.score, ChangeTimeline(change, metric: metric))
      }
    }
    var all = changes(.startFailures) { ($0.measured, $0[.failedToStart]) }
    all += changes(.exitsBeforeStart) { ($0.measured, $0[.leftBeforeStart]) }
    all += changes(.playbackFailures) { ($0.plays, $0[.failedLater]) }
    all += changes(.rebuffering) { ($0.plays, $0.rebufferTimes.count) }
    let slow = Self.slowPercentiles.compactMap { share in
      previous.startupTimes.counter(above: share).map { slower in
        changes(.startupTime, slow: previous.startupTimes.percentile(share)) { ($0.plays, slower($0.startupTimes)) }
      }
    }
    all += slow.max { ($0.first?.score ?? 0) < ($1.first?.score ?? 0) } ?? []
    return all.map(\.timeline).sorted { $0.change.excess > $1.change.excess }
  }
}
