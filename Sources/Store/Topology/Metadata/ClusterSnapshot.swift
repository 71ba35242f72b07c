// What a node knows of the cluster at one moment, unchangeable: members, ring, metadata. Requests read one snapshot
// from begin to end; a change is a new snapshot.

import Base
import Data
import Ring

public final class ClusterSnapshot: Sendable {
  public let clusterName: String
  public let localHostID: UUID
  public let cluster: ClusterMetadata
  public let ring: TokenRing
  /// Stored beside `cluster` because every request reads them.
  public let schema: Schema
  public let epoch: UInt32

  public init(clusterName: String, localHostID: UUID, cluster: ClusterMetadata, ring: TokenRing) {
    self.clusterName = clusterName
    self.localHostID = localHostID
    self.cluster = cluster
    self.ring = ring
    schema = cluster.schema
    epoch = cluster.epoch
  }

  /// - Parameter members: those that are known; the topology adds those that have joined.
  public convenience init(clusterName: String, localHostID: UUID, cluster: ClusterMetadata, members: [Member]) {
    let hosts = cluster.topology
    let joining = hosts.transition?.newcomers ?? []
    // `admits` searches lists, which is too slow for each of thousands of members.
    let holders = Set(hosts.ids).subtracting(hosts.left)
    var all = members.filter { holders.contains($0.hostID) || hosts.admits($0.hostID) || $0.hostID == localHostID }
    var indices = Dictionary(all.enumerated().map { ($1.hostID, $0) }) { first, _ in first }
    for member in hosts.joined + joining {
      if let index = indices[member.hostID] {
        all[index].tokens = member.tokens
      } else {
        indices[member.hostID] = all.count
        all.append(member)
      }
    }
    self.init(
      clusterName: clusterName, localHostID: localHostID, cluster: cluster,
      ring: TokenRing(members: all, transition: hosts.transition))
  }

  @inlinable public var topology: DataHosts { cluster.topology }
  @inlinable public var level: FeatureLevel { cluster.level }

  /// By host id.
  public var members: [Member] { ring.members }

  public func member(_ hostID: UUID) -> Member? {
    let members = ring.members
    var low = 0
    var high = members.count
    while low < high {
      let middle = (low + high) / 2
      if members[middle].hostID < hostID { low = middle + 1 } else { high = middle }
    }
    return low < members.count && members[low].hostID == hostID ? members[low] : nil
  }

  public var local: Member {
    guard let member = member(localHostID) else { preconditionFailure("\(localHostID) is not in its own ring") }
    return member
  }
}
