// Keeps a peer down, although its gossip arrives, while this node cannot connect to it or keeps losing it. Requests to
// such a peer would wait for their timeouts, whereas a peer that is down gets hints at once.

import Base

public struct PeerProbation: Sendable {
  public enum Doubt: Sendable {
    case oneWay, flapping
  }

  private struct Record {
    /// A restart clears the record.
    var generation: Int64
    /// When it last went down, oldest first.
    var falls: [Instant] = []
    /// The first and the last of the messages that were turned away without a long gap.
    var refused: ClosedRange<Instant>?
    var doubt: Doubt?
    var connectionLostAt: Instant?
  }

  /// So many falls within the window are flapping.
  private static let maxFalls = 3
  private static let window = Duration.seconds(60)
  /// For so long a flapping peer must be heard and reachable.
  private static let steadyTime = Duration.seconds(10)
  private static let maxGap = Duration.seconds(8)
  /// A peer that has just started is heard a moment before it is connected to.
  private static let reportAfter = Duration.seconds(2)

  private var records: [UUID: Record] = [:]

  public init() {}

  public mutating func wentDown(_ hostID: UUID, generation: Int64, now: Instant) {
    let falls = record(of: hostID, generation).falls.filter { now - $0 < Self.window } + [now]
    records[hostID] = Record(generation: generation, falls: falls.suffix(Self.maxFalls))
  }

  /// A peer that is kept down is not steady yet.
  public mutating func connectionLost(to hostID: UUID, now: Instant) { records[hostID]?.connectionLostAt = now }

  /// A message has come from a peer that is down.
  /// - Parameters:
  ///   - isReachable: false if this node's last connection to it has failed.
  ///   - isNeeded: whether an unsteady peer is better than none.
  /// - Returns: whether the message may bring it up.
  public mutating func admits(_ hostID: UUID, generation: Int64, isReachable: Bool, isNeeded: Bool, now: Instant)
    -> Bool
  {
    var record = record(of: hostID, generation)
    let doubt = isReachable ? Doubt.flapping : .oneWay
    var since = now
    if let refused = record.refused, record.doubt == doubt, now - refused.upperBound < Self.maxGap {
      since = refused.lowerBound
    }
    let isSteady = now - max(since, record.connectionLostAt ?? since) >= Self.steadyTime
    let isAdmitted = isReachable && (isNeeded || record.falls.count < Self.maxFalls || isSteady)
    record.refused = isAdmitted ? nil : since...now
    record.doubt = doubt
    records[hostID] = record
    return isAdmitted
  }

  /// Why a peer that is being heard is kept down.
  public func doubt(about hostID: UUID, now: Instant) -> Doubt? {
    guard let refused = records[hostID]?.refused, now - refused.upperBound < Self.maxGap,
      refused.upperBound - refused.lowerBound >= Self.reportAfter
    else { return nil }
    return records[hostID]?.doubt
  }

  public mutating func forget(_ hostID: UUID) { records[hostID] = nil }

  private func record(of hostID: UUID, _ generation: Int64) -> Record {
    records[hostID].flatMap { $0.generation == generation ? $0 : nil } ?? Record(generation: generation)
  }
}
