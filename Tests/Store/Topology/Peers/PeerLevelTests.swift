// Connections follow the cluster's feature level.

import Base
import TestWorld
import Testing

@testable import Peers

@Suite struct PeerLevelTests {
  @Test func aConnectionEndsWhenTheLevelPassesItsNode() throws {
    let bed = try PeerBed()
    let answer = bed.ask([1])
    bed.net.pump()
    #expect(answer.isSuccess && bed.a.peers.agreedLevel(with: hostB) == .newest)
    bed.a.peers.level = FeatureLevel(FeatureLevel.newest.number + 1)
    bed.net.pass(seconds: 2)
    #expect(!bed.a.peers.isConnected(hostB))
  }
}
