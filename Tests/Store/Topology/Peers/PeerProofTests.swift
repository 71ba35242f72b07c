// Who does not know the cluster's secret is no node, whatever it has seen and says.

import Base
import Testing
import World

@testable import Peers

@Suite struct PeerProofTests {
  static let secret = [UInt8]("thirty-two characters, or more of them".utf8)

  static func configuration(_ secret: [UInt8] = secret) -> PeerConfiguration {
    var configuration = PeerConfiguration()
    configuration.secret = secret
    return configuration
  }

  @Test func nodesThatKnowTheSecretSpeak() throws {
    let bed = try PeerBed(Self.configuration())
    let box = bed.ask([1, 2])
    bed.net.pump()
    #expect(box.isSuccess)
    #expect(bed.a.greeted.map(\.host) == [hostB] && bed.b.greeted.map(\.host) == [hostA])
  }

  @Test(arguments: [[], [UInt8]("another secret, as long as the first one".utf8)])
  func whoDoesNotKnowItIsNoNode(secret: [UInt8]) throws {
    let bed = try PeerBed(Self.configuration(), ofB: Self.configuration(secret))
    let box = bed.ask([1])
    bed.net.pump()
    #expect(box.failure == .unreachable)
    #expect(bed.a.greeted.isEmpty && bed.b.greeted.isEmpty && bed.b.asked.isEmpty)
    #expect(bed.a.peers.trouble(at: addressB)?.contains("cluster_secret_file") == true)
  }

  @Test func aStrangerIsToldNothing() throws {
    let bed = try PeerBed(Self.configuration())
    for verb in Verb.allCases where verb != .challenge {
      let stranger = RawPeer(bed.net, to: addressB)
      stranger.send(verb, identity(hostA, addressA).encoded)
      #expect(stranger.isClosed && stranger.bytes.isEmpty, "\(verb)")
    }
    #expect(bed.b.greeted.isEmpty)
  }

  /// A whole conversation, said again; and what this side seals, sent back to it.
  @Test func whatWasSeenIsWorthNothing() throws {
    let bed = try PeerBed(Self.configuration())
    var node = PeerProof(secret: Self.secret, side: .connects, number: [UInt8](repeating: 1, count: 32))
    let first = RawPeer(bed.net, to: addressB)
    first.send(.challenge, node.number)
    let theirs = try #require(first.messages().first?.2)
    try node.challenged(theirs.span.bytes)
    let proof = try #require(node.sealed(identity(hostA, addressA)))
    first.send(.sealedHello, proof)
    let answer = try #require(first.messages().first)
    #expect(answer.0 == .sealedHello && !first.isClosed)

    for bytes in [proof, answer.2] {
      let second = RawPeer(bed.net, to: addressB)
      second.send(.challenge, node.number)
      #expect(second.messages().map(\.0) == [.challenge])
      second.send(.sealedHello, bytes)
      #expect(second.isClosed && second.bytes.isEmpty)
    }
    #expect(bed.b.greeted.count == 1)
  }

  /// Somebody between two nodes who passes on what each says has their conversation, and none of its own.
  @Test func aChallengeIsTakenOnce() throws {
    let bed = try PeerBed(Self.configuration())
    let peer = RawPeer(bed.net, to: addressB)
    let number = [UInt8](repeating: 1, count: 32)
    peer.send(.challenge, number)
    #expect(peer.messages().count == 1)
    peer.send(.challenge, number)
    #expect(peer.isClosed && peer.bytes.isEmpty)
    for length in [0, 31, 33] {
      let peer = RawPeer(bed.net, to: addressB)
      peer.send(.challenge, [UInt8](repeating: 1, count: length))
      #expect(peer.isClosed && peer.bytes.isEmpty)
    }
  }
}
