// Verbs and connections follow the cluster's feature level.

import Base
import TestWorld
import Testing

@testable import Peers

@Suite struct VerbLevelTests {
  @Test func aVerbOfALaterLevelIsNotSent() throws {
    let bed = try PeerBed()
    bed.a.peers.level = FeatureLevel(1)
    let answer = bed.ask([1])
    bed.net.pump()
    #expect(answer.failure == .failed(FeatureLevel.initial.refusal(of: "write", at: FeatureLevel(1))))
    #expect(bed.b.asked.isEmpty)
  }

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
