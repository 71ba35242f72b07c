// Two nodes over the in-memory wire, with calls of the test's own between them.

import Base
import TestWorld
import Testing
import World

@testable import Peers

let addressA = Endpoint("127.0.0.1", 7000)
let addressB = Endpoint("127.0.0.2", 7000)
let hostA = UUID(random: 1, 1)
let hostB = UUID(random: 2, 2)

func identity(_ host: UUID, _ endpoint: Endpoint, cluster: String = "Test Cluster") -> Hello {
  Hello(clusterName: cluster, hostID: host, epoch: 0, address: endpoint.host, port: endpoint.port)
}

/// What these nodes ask one another.
struct Note: ByteCodable, Equatable {
  var bytes: [UInt8]
  init(_ bytes: [UInt8]) { self.bytes = bytes }
  func encode(to writer: inout ByteWriter) { writer.lengthPrefixed(bytes) }
  init(from reader: inout ByteReader) throws(DecodeError) { bytes = try reader.lengthPrefixed() }
}

/// A node whose answers are under the test's hand.
final class TestNode {
  let peers: Peers
  /// Any verbs will do; `bulk` has one of the other lane.
  let question: Call<Note, Note>
  let bulk: Call<Note, Acknowledgement>
  /// Two answers each.
  let twice: Call<Note, Note>
  let news: Notice<Note>
  var asked: [Note] = []
  var held: [Call<Note, Note>.Completion] = []
  var holds = false
  var failure: PeerFailure?
  var heard: [Note] = []
  var bulkTaken = 0
  var onAsked: () -> Void = {}
  var rememberedStamp: (UUID) -> Int64? = { _ in nil }
  var onRemembered: (Int64, UUID) -> Void = { _, _ in }
  var lost: [UUID] = []
  var greeted: [(host: UUID, epoch: UInt32)] = []

  init(
    _ net: TestNet, _ host: UUID, _ endpoint: Endpoint, epoch: UInt32, cluster: String,
    _ configuration: PeerConfiguration
  ) {
    weak var node: TestNode?
    let owner = PeersOwner(
      epoch: { epoch }, onGreeted: { node?.greeted.append(($0, $1)) }, rememberedStamp: { node?.rememberedStamp($0) },
      onRemembered: { node?.onRemembered($0, $1) }, onLost: { node?.lost.append($0) })
    peers = Peers(
      world: net.world(address: endpoint.host), identity: identity(host, endpoint, cluster: cluster),
      owner: owner, configuration: configuration)
    question = Call(.write, peers)
    bulk = Call(.handOver, peers)
    twice = Call(.forward, peers, answerCount: { _ in 2 })
    news = Notice(.gossip, peers)
    node = self
    question.serve { [unowned self] note, _, answer in
      asked.append(note)
      onAsked()
      if holds {
        held.append(answer)
      } else {
        answer(failure.map { .failure($0) } ?? .success(Note(note.bytes.reversed())))
      }
    }
    bulk.serve { [unowned self] _, _, answer in
      bulkTaken += 1
      answer(.success(Acknowledgement()))
    }
    twice.serve { note, _, answer in
      answer(.success(note))
      answer(.success(Note([])))
    }
    news.receive { [unowned self] note, _ in heard.append(note) }
  }
}

final class Box<Value> {
  private(set) var values: [Value] = []
  var value: Value? { values.last }
  func set(_ value: Value) { values.append(value) }
}

extension Box where Value == Result<Note, PeerFailure> {
  var isSuccess: Bool { if case .success = value { true } else { false } }
  var failure: PeerFailure? { if case .failure(let failure) = value { failure } else { nil } }
}

final class PeerBed {
  let net = TestNet()
  let a: TestNode
  private(set) var b: TestNode
  private let configuration: PeerConfiguration

  /// - Parameter configurationOfB: where it differs.
  init(
    _ configuration: PeerConfiguration = .init(), ofB configurationOfB: PeerConfiguration? = nil,
    clusterOfB: String = "Test Cluster"
  ) throws {
    self.configuration = configurationOfB ?? configuration
    a = TestNode(net, hostA, addressA, epoch: 3, cluster: "Test Cluster", configuration)
    b = TestNode(net, hostB, addressB, epoch: 5, cluster: clusterOfB, self.configuration)
    try b.peers.listen(addressB)
    a.peers.setEndpoint(addressB, of: hostB)
  }

  /// Another process at B's address.
  func restart(as host: UUID = hostB) throws {
    b.peers.close()
    net.pump()
    b = TestNode(net, host, addressB, epoch: 5, cluster: "Test Cluster", configuration)
    try b.peers.listen(addressB)
  }

  func ask(_ bytes: [UInt8], of host: UUID = hostB) -> Box<Result<Note, PeerFailure>> {
    let box = Box<Result<Note, PeerFailure>>()
    a.question.ask(Note(bytes), of: host) { box.set($0) }
    #expect(box.value == nil, "completed within the call")
    return box
  }
}
