// Whether a restarted node knows that its peers cannot connect to it.

import Base
import Metadata
import TestWorld
import Testing
import World

@testable import Membership
@testable import Peers

@Suite struct UnreachedTests {
  private func restartLast(of bed: MembershipBed) throws -> MemberNode {
    bed.nodes[2].kill()
    bed.net.pass(seconds: 1)
    return try MemberNode(bed.net, 3, seeds: MembershipBed.seeds, disk: bed.nodes[2].disk)
  }

  @Test func aNodeIsUnreachedUntilThePeersThatAnswerItConnect() throws {
    let bed = try MembershipBed(3)
    let node = try restartLast(of: bed)
    node.peers.listener.close()
    bed.net.pass(seconds: 30)
    #expect(node.isSettled && node.membership.isUnreached)
    #expect(!bed.nodes[0].isAlive(node))
    try node.peers.listen(node.endpoint)
    bed.net.pass(seconds: 3)
    #expect(!node.membership.isUnreached)
    #expect(bed.nodes[0].isAlive(node) && bed.nodes[1].isAlive(node))
  }

  @Test func deadPeersAreNotWaitedFor() throws {
    let bed = try MembershipBed(3)
    let node = try restartLast(of: bed)
    node.peers.listener.close()
    bed.net.pass(seconds: 1)
    bed.nodes[0].kill()
    bed.net.pass(seconds: 1)
    #expect(node.membership.isUnreached)
    bed.nodes[1].kill()
    bed.net.pass(seconds: 1)
    #expect(!node.membership.isUnreached)
  }

  @Test func anotherNodeAtADeadPeersAddressIsNotWaitedFor() throws {
    let bed = try MembershipBed(3)
    bed.nodes[1].kill()
    let endpoint = bed.nodes[1].endpoint
    let hello = Hello(clusterName: "c", hostID: UUID(random: 9, 9), epoch: 0, address: endpoint.host, port: 7000)
    let otherNode = Peers(world: bed.net.world(address: endpoint.host), identity: hello, owner: .nobody)
    try otherNode.listen(endpoint)
    let node = try restartLast(of: bed)
    bed.net.pass(seconds: 3)
    #expect(otherNode.listener.connectionCount > 0)
    #expect(!node.membership.isUnreached)
  }
}
