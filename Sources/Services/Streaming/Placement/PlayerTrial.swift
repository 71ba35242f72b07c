// Steers one stock player by the throughput that it reports. Low throughput may be the source's fault or the line's,
// so the player is sent to another source, and the two are compared. The web app does the same by itself, in
// UI/Site/player/source-trial.js.
//
// The state travels in the steering URL, so that any node can take the next step.

import Base

public struct PlayerTrial: Equatable {
  public struct Sample: Equatable {
    public let source: String
    /// Per second.
    public let kilobits: Int

    public init(_ source: String, kilobits: Int) {
      self.source = source
      self.kilobits = kilobits
    }
  }

  /// A stream that starts below this is tried elsewhere.
  private static let doubtfulKilobits = 2000
  /// The nodes could not take all viewers with modest lines at a premiere.
  private static let originKilobits = 1000
  /// Players report an average, which follows a change slowly.
  private static let reportsPerSource = 2
  private static let maxSources = 4

  /// What the last response had first; empty before it.
  private var offered = ""
  private var wasReordered = false
  /// The best throughput since the last trial.
  private var lineKilobits = 0
  private var isLineKnown = false
  private var lastKilobits = 0
  /// The average has lost a third since the last report, so the true rate may be far lower.
  private var isFalling = false
  private var suspects: [Sample] = []
  private var waitedReports = 0
  private var avoided: [String] = []

  public init() {}

  /// If so, the player should report again soon.
  public var isUndecided: Bool { offered.isEmpty || lineKilobits == 0 || isFalling || !suspects.isEmpty }

  /// - Parameters:
  ///   - samples: of the sources that the player has used.
  ///   - order: the usual one, which includes `origin`.
  ///   - topKilobits: the highest bitrate that the player may choose.
  ///   - leftElsewhere: the sources that any network has left. None of them is tried.
  /// - Returns: the order for this player; the sources that it has found slow; and the one that it is content with,
  ///   whose rate is 0 if the report does not prove it.
  public mutating func advance(
    with samples: [Sample], order: [String], origin: String, topKilobits: Int, leftElsewhere: Set<String> = [],
    site: (String) -> String?
  ) -> (order: [String], slow: [Sample], content: Sample?) {
    var slow: [Sample] = []
    var content: Sample?
    isFalling = false
    // The first report has only the player's default.
    if let own = samples.first(where: { $0.source == offered }) {
      isFalling = 3 * own.kilobits < 2 * lastKilobits
      // dash.js's average stays high through several slow segments. Each lowers it a little, and nothing in between.
      let isStale = own.kilobits == lastKilobits || 10 * own.kilobits < 9 * lastKilobits
      lastKilobits = own.kilobits
      slow = compare(own)
      if suspects.isEmpty {
        if isDoubtful(own, topKilobits: topKilobits) {
          suspects = [own]
        } else {
          content = isStale ? Sample(own.source, kilobits: 0) : own
        }
        lineKilobits = max(lineKilobits, own.kilobits)
      }
    } else if !offered.isEmpty, !samples.isEmpty {
      // It has failed over by itself, unless it has not followed a new order yet.
      if !wasReordered, offered != origin { slow = [Sample(offered, kilobits: 0)] }
      if !suspects.isEmpty, waitedReports >= Self.reportsPerSource { concludeSlowLine() } else { waitedReports += 1 }
    }
    slow.removeAll { $0.source == origin || !order.contains($0.source) }
    avoided = Array((avoided + slow.map(\.source)).suffix(Self.maxSources))
    let usable = order.filter { !avoided.contains($0) }
    let worthTrying = usable.filter { !leftElsewhere.contains($0) }
    let tried = suspects.isEmpty ? nil : nextSource(among: worthTrying, origin: origin, site: site)
    if tried == nil, !suspects.isEmpty { concludeSlowLine() }
    // A player that has found a good source stays there.
    let fallback = worthTrying.contains(offered) ? offered : worthTrying.first
    let first = tried ?? (avoided.isEmpty ? usable.first : fallback) ?? origin
    if first != offered {
      wasReordered = !offered.isEmpty
      waitedReports = 0
    }
    offered = first
    return ([first] + (usable + order.filter(avoided.contains)).filter { $0 != first }, slow, content)
  }

  private func isDoubtful(_ sample: Sample, topKilobits: Int) -> Bool {
    let isLow = !isLineKnown && sample.kilobits < Self.doubtfulKilobits
    return sample.kilobits < topKilobits && (isLow || 3 * sample.kilobits < lineKilobits)
  }

  /// - Returns: the suspects, if this source has proved much faster.
  private mutating func compare(_ sample: Sample) -> [Sample] {
    guard let best = suspects.map(\.kilobits).max() else { return [] }
    waitedReports += 1
    guard sample.kilobits >= 2 * best else {
      if waitedReports >= Self.reportsPerSource { suspects.append(sample) }
      return []
    }
    defer { suspects = [] }
    lineKilobits = sample.kilobits
    isLineKnown = true
    return suspects
  }

  private mutating func concludeSlowLine() {
    lineKilobits = suspects.map(\.kilobits).max() ?? 0
    isLineKnown = true
    suspects = []
  }

  /// One other edge, of another site if possible, and then the nodes.
  private func nextSource(among usable: [String], origin: String, site: (String) -> String?) -> String? {
    let untried = usable.filter { source in !suspects.contains { $0.source == source } }
    let others = untried.filter { $0 != origin }
    if suspects.count == 1, let other = others.first(where: { site($0) != site(suspects[0].source) }) ?? others.first {
      return other
    }
    let best = suspects.map(\.kilobits).max() ?? 0
    return untried.contains(origin) && best < Self.originKilobits ? origin : nil
  }
}

extension PlayerTrial: ByteCodable {
  public func encode(to writer: inout ByteWriter) {
    writer.lengthPrefixed(offered)
    writer.flag(wasReordered)
    writer.count(lineKilobits)
    writer.flag(isLineKnown)
    writer.count(lastKilobits)
    writer.list(suspects) { writer, sample in
      writer.lengthPrefixed(sample.source)
      writer.count(sample.kilobits)
    }
    writer.count(waitedReports)
    writer.list(avoided) { $0.lengthPrefixed($1) }
  }

  public init(from reader: inout ByteReader) throws(DecodeError) {
    offered = try reader.lengthPrefixedString()
    wasReordered = try reader.flag()
    lineKilobits = try reader.number()
    isLineKnown = try reader.flag()
    lastKilobits = try reader.number()
    for _ in 0..<(try reader.count(max: Self.maxSources)) {
      suspects.append(Sample(try reader.lengthPrefixedString(), kilobits: try reader.number()))
    }
    waitedReports = try reader.number()
    for _ in 0..<(try reader.count(max: Self.maxSources)) { avoided.append(try reader.lengthPrefixedString()) }
  }
}
