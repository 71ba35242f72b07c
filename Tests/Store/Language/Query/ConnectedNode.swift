import Base
import Data
import Metadata
import Peers
import Ring
import TestWorld
import World

/// A member that sees all others up, and can call them.
struct ConnectedNode {
  let world: World
  let metadata: Metadata
  let peers: Peers

  init(_ member: Member, of members: [Member], on net: TestNet) throws {
    world = net.world(address: member.address, seed: UInt64(member.tokens[0]))
    let cluster = ClusterMetadata(epoch: 1, schema: Schema(keyspaces: [:]))
    metadata = Metadata(
      snapshot: ClusterSnapshot(clusterName: "c", localHostID: member.hostID, cluster: cluster, members: members))
    let hello = Hello(clusterName: "c", hostID: member.hostID, epoch: 1, address: member.address, port: 7000)
    peers = Peers(world: world, identity: hello, owner: .nobody)
    try peers.listen(Endpoint(member.address, 7000))
    for other in members {
      metadata.setAlive(other.hostID, true)
      peers.setEndpoint(Endpoint(other.address, 7000), of: other.hostID)
    }
  }
}
