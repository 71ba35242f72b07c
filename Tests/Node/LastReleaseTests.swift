// Nodes of different releases work together during a rolling upgrade, so released internode messages keep their bytes.
// Cluster/last-release.messages was recorded once (Tools/fuzz/record.py) and is not replaced at a release: it pins the
// oldest encodings, and `Tools/test --upgrade` exercises the later ones. In it, each kind of answer has its own number.

import Base
import Data
import Glibc
import Testing

@testable import Gossip
@testable import Peers
@testable import Replica

@Suite struct LastReleaseTests {
  private static func recording() throws -> [UInt8] {
    let file = try #require(unsafe fopen("Cluster/last-release.messages", "r"))
    defer { unsafe fclose(file) }
    var bytes: [UInt8] = []
    while case let byte = unsafe fgetc(file), byte != EOF { bytes.append(UInt8(truncatingIfNeeded: byte)) }
    return bytes
  }

  /// Reads a value and writes it again.
  private func again<Value: ByteCodable>(_ type: Value.Type, _ payload: [UInt8]) throws -> [UInt8] {
    let value = try payload.withReader { (reader: inout ByteReader) throws(DecodeError) in try Value(from: &reader) }
    var writer = ByteWriter()
    value.encode(to: &writer)
    return writer.take()
  }

  private func again(_ number: UInt8, _ payload: [UInt8]) throws -> [UInt8]? {
    switch number {
    case Verb.hello.rawValue: try again(Hello.self, payload)
    case Verb.failure.rawValue: try again(PeerFailure.self, payload)
    case Verb.write.rawValue, Verb.handOver.rawValue: try again(Mutation.self, payload)
    case Verb.read.rawValue, Verb.readDigest.rawValue: try again(ReadCommand.self, payload)
    case Verb.gossip.rawValue: try again(NodeStates.self, payload)
    case Verb.forward.rawValue: try again(ForwardedWrite.self, payload)
    case Verb.storeBatch.rawValue: try again(KeptBatch.self, payload)
    case Verb.removeBatch.rawValue: try again(UUID.self, payload)
    case Verb.pullSchema.rawValue, Verb.ping.rawValue: payload
    case Verb.pushSchema.rawValue, 9: try ClusterMetadata(encoded: payload).encoded
    case 6: try again(ReadResponse.self, payload)
    case 11: try again(UInt32.self, payload)
    case 17: try again(UInt64.self, payload)
    case 19: try again(ForwardAnswer.self, payload)
    default: nil
    }
  }

  @Test func eachMessageIsReadAndWrittenAsItWas() throws {
    var rest = try Self.recording()[...]
    var kinds: Set<UInt8> = []
    while !rest.isEmpty {
      let header = try MessageHeader(Array(rest.prefix(MessageHeader.bytes)).span.bytes)
      let payload = Array(rest.dropFirst(MessageHeader.bytes).prefix(header.payloadBytes))
      rest = rest.dropFirst(MessageHeader.bytes + header.payloadBytes)
      #expect(try again(header.rawVerb, payload) == payload, "a message of kind \(header.rawVerb)")
      kinds.insert(header.rawVerb)
    }
    // All but the old way to change the schema, which has gone.
    #expect(kinds == [1, 3, 5, 6, 7, 8, 9, 10, 11, 16, 17, 18, 19, 20, 21, 22])
  }
}
