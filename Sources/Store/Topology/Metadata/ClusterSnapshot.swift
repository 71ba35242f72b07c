// What a node knows of the cluster at one moment, unchangeable: members, ring, schema. Requests read one snapshot from
// begin to end; a change is a new snapshot.

import Base
import Data
import Ring

public final class ClusterSnapshot: Sendable {
  public let clusterName: String
  public let localHostID: UUID
  public let schema: Schema
  public let ring: TokenRing

  public init(clusterName: String, localHostID: UUID, schema: Schema, ring: TokenRing) {
    self.clusterName = clusterName
    self.localHostID = localHostID
    self.schema = schema
    self.ring = ring
  }

  /// - Parameter members: those that are known; who has joined is known from the schema at least.
  public convenience init(clusterName: String, localHostID: UUID, schema: Schema, members: [Member]) {
    let hosts = schema.dataHosts
    var all = members.filter { hosts.admits($0.hostID) || $0.hostID == localHostID }.map(hosts.placed)
    for member in hosts.joined + (hosts.transition?.joining ?? []) {
      if !all.contains(where: { $0.hostID == member.hostID }) { all.append(member) }
    }
    self.init(
      clusterName: clusterName, localHostID: localHostID, schema: schema,
      ring: TokenRing(members: all, transition: hosts.transition))
  }

  /// By host id.
  public var members: [Member] { ring.members }

  public func member(_ hostID: UUID) -> Member? { ring.members.first { $0.hostID == hostID } }

  public var local: Member {
    guard let member = member(localHostID) else { preconditionFailure("\(localHostID) is not in its own ring") }
    return member
  }
}
