// A token range that a node has to stream during a move.

import Base

public struct GainedRange: Equatable, Sendable {
  public let keyspace: String
  public let range: TokenRange
  /// The node is a replica already.
  public let isHeld: Bool
  /// The range's replicas after the move.
  private let nextReplicas: Set<UUID>

  public static func all(of hostID: UUID, keyspace: String, in map: ReplicaMap) -> [GainedRange] {
    guard let member = map.members.firstIndex(where: { $0.hostID == hostID }) else { return [] }
    return [false, true].flatMap { isHeld in
      map.fetchedRanges(of: member, isHeld: isHeld).map { range in
        let next = map.writers(of: range.last).filter(\.isNext).map { map.members[$0.member].hostID }
        return GainedRange(keyspace: keyspace, range: range, isHeld: isHeld, nextReplicas: Set(next))
      }
    }
  }

  /// Whether streaming this range makes it needless to stream the other, after nodes were added to the move. A write
  /// in between has reached a quorum of this range's next replicas, which need not be a quorum of any other set.
  public func covers(_ other: GainedRange) -> Bool {
    keyspace == other.keyspace && range.contains(other.range.first) && range.contains(other.range.last)
      && nextReplicas == other.nextReplicas
  }
}
