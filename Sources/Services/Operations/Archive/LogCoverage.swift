// The seconds for which enough nodes' write logs are complete. Every replica logs a write, so one node's log may be
// missing as long as each write that a quorum acknowledged is also on another.

import Base

public struct LogCoverage {
  /// A write is stored at most so long after its second began: that second, and a write's timeout.
  public static let marginSeconds: Int64 = 3

  /// Seconds of one node's log.
  public struct Stretch: Hashable, Sendable {
    let hostID: UUID
    let from: Int64
    fileprivate(set) var until: Int64
    /// How many nodes' logs are needed for them.
    let needed: Int
    /// If it was shipped much later, `needed` may not be that of its time.
    let isLate: Bool

    public init(hostID: UUID, from: Int64, until: Int64, needed: Int, isLate: Bool = false) {
      self.hostID = hostID
      self.from = from
      self.until = until
      self.needed = needed
      self.isLate = isLate
    }
  }

  private struct Start: Hashable {
    let hostID: UUID
    let from: Int64
  }

  private var stretches: [Stretch] = []
  private var parts: [Start: Set<UInt64>] = [:]
  /// Stretches that count only with this many parts before them.
  private var divided: [Stretch: UInt64] = [:]

  public init() {}

  /// The same stretch may be added again, and in any order.
  /// - Parameter part: as `LogSpool` numbers the segments with one `from`.
  public mutating func add(_ stretch: Stretch, part: UInt64 = 0) {
    guard stretch.until > stretch.from else {
      parts[Start(hostID: stretch.hostID, from: stretch.from), default: []].insert(part)
      return
    }
    guard hasParts(part, before: stretch) else {
      divided[stretch] = part
      return
    }
    let earlier = stretches.lastIndex {
      $0.hostID == stretch.hostID && $0.needed == stretch.needed && $0.isLate == stretch.isLate
        && ($0.from...$0.until).contains(stretch.from)
    }
    guard let earlier else { return stretches.append(stretch) }
    stretches[earlier].until = max(stretches[earlier].until, stretch.until)
  }

  private func hasParts(_ count: UInt64, before stretch: Stretch) -> Bool {
    count == 0 || parts[Start(hostID: stretch.hostID, from: stretch.from)]?.count(where: { $0 < count }) == Int(count)
  }

  /// Sorted, and with gaps between them.
  public var spans: [Range<Int64>] {
    let all = stretches + divided.filter { hasParts($0.value, before: $0.key) }.keys
    let bounds = Set(all.flatMap { [$0.from, $0.until] }).sorted()
    var spans: [Range<Int64>] = []
    for (from, until) in zip(bounds, bounds.dropFirst()) {
      let covering = all.filter { $0.from <= from && until <= $0.until }
      let timely = covering.filter { !$0.isLate }
      guard let needed = (timely.isEmpty ? covering : timely).map(\.needed).max(),
        Set(covering.map(\.hostID)).count >= needed
      else { continue }
      if let last = spans.last, last.upperBound == from {
        spans[spans.count - 1] = last.lowerBound..<until
      } else {
        spans.append(from..<until)
      }
    }
    return spans
  }

  /// How many nodes have shipped something.
  public var hostCount: Int { Set(stretches.map(\.hostID)).count }

  /// The newest second that can be restored from a base backup of this one.
  public func reach(from seconds: Int64) -> Int64 {
    max(seconds, (spans.first { $0.contains(seconds) }?.upperBound ?? 0) - Self.marginSeconds)
  }
}
