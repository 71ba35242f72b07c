// Whose word decides about a partition.

import Base
import Ring

public struct Electorate: Equatable, Sendable {
  public struct Voter: Equatable, Sendable {
    public var hostID: UUID
    /// Index into `ReplicaMap.datacenters`.
    public var datacenter: Int
    public var isAlive: Bool
    /// While the ring changes: whether it counts among the replicas before that, and behind it.
    public var isNow: Bool
    public var isNext: Bool
    /// It is gaining the range, and plain reads do not ask it yet.
    public var isFilling = false

    public init(hostID: UUID, datacenter: Int = 0, isAlive: Bool = true, isNow: Bool = true, isNext: Bool = true) {
      self.hostID = hostID
      self.datacenter = datacenter
      self.isAlive = isAlive
      self.isNow = isNow
      self.isNext = isNext
    }
  }

  public let voters: [Voter]
  let now: Requirement
  /// While the ring changes, what is asked of the replicas behind that as well: so two neighbouring steps agree.
  let next: Requirement?
  /// Who is asked: those that live, and whose word counts.
  public let asked: [UUID]

  public init(voters: [Voter], now: Requirement, next: Requirement? = nil) {
    self.voters = voters
    self.now = now
    self.next = next
    asked = voters.filter { voter in
      voter.isAlive && (now.counts(voter.datacenter) || next?.counts(voter.datacenter) ?? false)
    }.map(\.hostID)
  }

  /// Whether behind the change of the ring nothing can be decided without it.
  public func needs(_ host: UUID) -> Bool { next.map { !isMet($0) { $0.isNext && $0.hostID != host } } ?? false }

  /// Whether so many have agreed as the level asks for.
  public func isEnough(_ agreed: Set<UUID>) -> Bool { isEnough { agreed.contains($0) } }

  /// Whether so many can agree.
  public var canDecide: Bool { canDecide { _ in false } }

  /// Whether so many could agree without these, if all others lived.
  public func couldDecide(without hosts: Set<UUID>) -> Bool { isEnough { !hosts.contains($0) } }

  /// - Parameter isOut: who will not agree.
  func canDecide(without isOut: (UUID) -> Bool) -> Bool { isEnough { asked.contains($0) && !isOut($0) } }

  private func isEnough(_ agrees: (UUID) -> Bool) -> Bool {
    isMet(now) { $0.isNow && agrees($0.hostID) } && next.map { isMet($0) { $0.isNext && agrees($0.hostID) } } ?? true
  }

  private func isMet(_ requirement: Requirement, _ agrees: (Voter) -> Bool) -> Bool {
    guard requirement.each.isEmpty else {
      return requirement.each.allSatisfy { share in
        voters.count { $0.datacenter == share.datacenter && agrees($0) } >= share.required
      }
    }
    return voters.count { requirement.counts($0.datacenter) && agrees($0) } >= requirement.total
  }

  /// Whether all live who have the rows, and nobody else will soon.
  public var isSteady: Bool { next == nil && voters.allSatisfy(\.isAlive) }

  /// Whether all whose word counts live, and nobody else's will soon.
  var isWhole: Bool {
    next == nil && voters.allSatisfy { $0.isAlive || !now.counts($0.datacenter) }
  }

  public var required: Int { now.total }
}
