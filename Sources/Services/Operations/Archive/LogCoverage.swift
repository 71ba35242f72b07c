// The seconds for which enough nodes' write logs are complete. Every replica logs a write, so some logs may be
// missing as long as each write that a quorum acknowledged, in any token range, is in another.

import Base
import Data

public struct LogCoverage {
  /// A write is stored at most so long after its second began: that second, and a write's timeout.
  public static let marginSeconds: Int64 = 3
  /// After a change of the ring, the logs that were needed before are still needed for so long: clocks differ.
  public static let overlapSeconds: Int64 = 2

  /// Seconds of one node's log.
  public struct Stretch: Hashable, Sendable {
    let hostID: UUID
    let from: Int64
    fileprivate(set) var until: Int64
    /// How many nodes' logs are needed for them. It counts only where no ring is known, as in a target of format 1.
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

  /// By any unique names.
  public var rings: [String: RingChange] = [:]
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
    let changes = rings.sorted { ($0.value.epoch, $0.key) < ($1.value.epoch, $1.key) }.map(\.value)
    let changeBounds = changes.flatMap { [$0.seconds, $0.seconds + Self.overlapSeconds] }
    let bounds = Set(all.flatMap { [$0.from, $0.until] } + changeBounds).sorted()
    var spans: [Range<Int64>] = []
    for (from, until) in zip(bounds, bounds.dropFirst()) {
      let covering = all.filter { $0.from <= from && until <= $0.until }
      let current = [from - Self.overlapSeconds, from].compactMap { time in changes.last { $0.seconds <= time } }
      guard Self.suffice(covering, for: current) else { continue }
      if let last = spans.last, last.upperBound == from {
        spans[spans.count - 1] = last.lowerBound..<until
      } else {
        spans.append(from..<until)
      }
    }
    return spans
  }

  private static func suffice(_ stretches: [Stretch], for rings: [RingChange]) -> Bool {
    let hostIDs = Set(stretches.map(\.hostID))
    guard rings.isEmpty else { return rings.allSatisfy { $0.quorums?.areMet(by: hostIDs) == true } }
    let timely = stretches.filter { !$0.isLate }
    return hostIDs.count >= ((timely.isEmpty ? stretches : timely).map(\.needed).max() ?? 1)
  }

  /// The name of a damaged ring that keeps the seconds after `reach` from being restored.
  func damagedRing(after reach: Int64) -> String? {
    let changes = rings.sorted { ($0.value.epoch, $0.key) < ($1.value.epoch, $1.key) }
    let current = (reach - Self.overlapSeconds...reach + Self.marginSeconds).compactMap { time in
      changes.last { $0.value.seconds <= time }
    }
    return current.first { $0.value.quorums == nil }?.key
  }

  /// How many nodes have shipped something.
  public var hostCount: Int { Set(stretches.map(\.hostID)).count }

  /// The newest second that can be restored from a base backup of this one.
  public func reach(from seconds: Int64) -> Int64 {
    max(seconds, (spans.first { $0.contains(seconds) }?.upperBound ?? 0) - Self.marginSeconds)
  }
}
