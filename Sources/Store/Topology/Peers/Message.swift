// What nodes say to one another: messages in a row on one connection, each with its length, verb, request id and
// checksum before it. Many requests are under way at once; an answer bears its request's id and comes on the same
// connection.
//
//     length 4 | verb 1 | request id 8 | checksum 8 | payload
//
// The length is the payload's. The checksum is XXH3 of the payload, seeded with all that stands before it, so that one
// pass covers everything. It is there against broken hardware, not against an adversary.

import Base
import Codec

public struct MessageLimits: Sendable {
  /// One payload. A node that sends more is cut off. Answers end long before, but for a single row that has grown: one
  /// as long as may be read (`EntryCodec.maxValueBytes`) has room, with what stands around it.
  public var maxPayloadBytes = 520 << 20
  /// A payload before the hello was accepted.
  var maxHelloBytes = 4096

  public init() {}
}

/// Why no message can be read from a connection any more.
public enum MessageProblem: Error, Equatable, Sendable {
  case tooLong(Int)
  case checksum
}

public struct MessageHeader: Equatable, Sendable {
  /// What stands before each payload.
  public static let bytes = 21

  /// nil where the verb is newer than this node.
  public var verb: Verb?
  public var rawVerb: UInt8
  /// Chosen by who asks; 0 where no answer is awaited.
  public var requestID: UInt64
  public var payloadBytes: Int
  var checksum: UInt64

  /// Reads the bytes before a payload.
  public init(_ head: RawSpan) throws(DecodeError) {
    var reader = ByteReader(head)
    guard let length = Int(exactly: try reader.uint32()) else { throw .badLength(.max) }
    payloadBytes = length
    rawVerb = try reader.uint8()
    verb = Verb(rawValue: rawVerb)
    requestID = try reader.uint64()
    checksum = try reader.uint64()
  }

  /// Whether the payload, and the header itself, are as they were sent.
  public func matches(_ payload: RawSpan) -> Bool {
    payload.byteCount == payloadBytes && Self.checksum(rawVerb, requestID, payload) == checksum
  }

  static func checksum(_ verb: UInt8, _ requestID: UInt64, _ payload: RawSpan) -> UInt64 {
    let seed = requestID &* 0x9E37_79B9_7F4A_7C15 ^ UInt64(verb) << 56 ^ UInt64(payload.byteCount)
    return XXH3.hash(payload, seed: seed)
  }
}

/// Writes messages into a connection's output.
public enum MessageWriter {
  /// Appends a message around what `body` writes.
  public static func write(
    _ verb: Verb, requestID: UInt64, to writer: inout ByteWriter, _ body: (inout ByteWriter) -> Void
  ) {
    let start = writer.count
    writer.uint32(0)
    writer.uint8(verb.rawValue)
    writer.uint64(requestID)
    writer.uint64(0)
    body(&writer)
    let payloadStart = start + MessageHeader.bytes
    writer.setInt32(Int32(truncatingIfNeeded: writer.count - payloadStart), at: start)
    let checksum = checksum(verb, requestID, of: writer.bytes, from: payloadStart)
    writer.setInt32(Int32(truncatingIfNeeded: checksum >> 32), at: start + 13)
    writer.setInt32(Int32(truncatingIfNeeded: checksum), at: start + 17)
  }

  /// Apart, so that no second owner of the bytes is left when the checksum is put in.
  private static func checksum(_ verb: Verb, _ requestID: UInt64, of bytes: [UInt8], from start: Int) -> UInt64 {
    let span = unsafe bytes.span.bytes
    return MessageHeader.checksum(verb.rawValue, requestID, span.extracting(start..<span.byteCount))
  }

  /// Appends a message whose payload stands ready.
  public static func write(_ verb: Verb, requestID: UInt64, payload: [UInt8] = [], to writer: inout ByteWriter) {
    writer.uint32(UInt32(truncatingIfNeeded: payload.count))
    writer.uint8(verb.rawValue)
    writer.uint64(requestID)
    writer.uint64(unsafe MessageHeader.checksum(verb.rawValue, requestID, payload.span.bytes))
    writer.append(payload)
  }
}
