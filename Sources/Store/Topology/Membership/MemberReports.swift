// What the members have said about themselves through gossip, as the metadata service needs it.

import Base
import Gossip

public protocol MemberReports: AnyObject {
  /// Whether the other seeds were heard or cannot be reached, and no node that was heard has a higher epoch.
  func isNewest(_ epoch: UInt32) -> Bool
  /// The highest epoch that a node is known to have had.
  func knownEpoch(of hostID: UUID) -> UInt32
  /// Whether a node was last heard of at this node's address.
  func hadThisAddress(_ hostID: UUID) -> Bool
  /// Nil if the member has not reported lately.
  func vitals(of hostID: UUID) -> Vitals?
}

extension Membership: MemberReports {
  public func vitals(of hostID: UUID) -> Vitals? { vitals.vitals(of: hostID) }
}
