// What a client may take of the node before it is ready for requests, when it may be anybody.

import Access
import Base
import Frames
import Sessions
import TestWorld
import Testing
import World

@testable import CQLServer

/// Lets nobody in.
private final class ClosedDoor: Authenticator {
  let className = "org.apache.cassandra.auth.PasswordAuthenticator"

  func authenticate(
    name: String, password: [UInt8], from place: String,
    completion: @escaping (Result<Principal, AuthenticationFailure>) -> Void
  ) { completion(.failure(AuthenticationFailure(.overloaded, "busy"))) }
}

@Suite struct CQLStrangerTests {
  private static func server(_ client: CQLClient) throws -> NetStream {
    try #require((client.stream as? NetStream)?.other)
  }

  @Test(arguments: [false, true])
  func strangersThatReadNothingTakeNextToNothing(hasStarted: Bool) throws {
    let bed = try CQLBed(authenticator: ClosedDoor())
    let options = (0..<60_000).flatMap { _ in CQLClient.frame(.options, stream: 1) }
    var queuedBytes = 0
    for _ in 0..<40 {
      let client = bed.client()
      if hasStarted { _ = try client.start() }
      let server = try Self.server(client)
      server.isBlocked = true
      client.send(options)
      queuedBytes += server.queuedBytes
    }
    #expect(queuedBytes < 40 * 64 << 10)
    // The last of them is refused.
    #expect(bed.listener.counters.requests(.options) <= 40 * 17)
  }

  @Test func passwordsThatAreNotCheckedCountToo() throws {
    let bed = try CQLBed(authenticator: ClosedDoor())
    let client = bed.client()
    _ = try client.start()
    let password = Request.authResponse(PlainCredentials(name: "ada", password: [0x70]).token)
    for _ in 0..<3 {
      #expect(!client.isClosed)
      try client.ask(password)
    }
    #expect(client.isClosed)
  }

  /// However it divides them.
  @Test func tenSecondsAreAllThatItHas() throws {
    let bed = try CQLBed(authenticator: ClosedDoor())
    let client = bed.client()
    bed.net.pass(.seconds(7))
    _ = try client.start()
    bed.net.pass(.seconds(2))
    #expect(!client.isClosed)
    bed.net.pass(.seconds(2))
    #expect(client.isClosed)
  }

  /// v5: a segment may be twice as long as a stranger's frame, and a frame may come in many.
  @Test func aLongSegmentIsNotHeld() throws {
    let bed = try CQLBed(authenticator: ClosedDoor())
    let client = bed.client(.v5)
    _ = try client.start()
    var segment = ByteWriter()
    let frame = client.frame(.query(String(repeating: "x", count: 120_000), QueryParameters(consistency: 1)), stream: 2)
    SegmentWriter.seal(frame.span.bytes, isCompressed: false, to: &segment)
    client.send(Array(segment.bytes[..<60_000]))
    #expect(!client.isClosed)
    client.send(Array(segment.bytes[60_000..<80_000]))
    #expect(client.isClosed)
  }

  /// Its answers wait for it also when it has ended.
  @Test func whoEndsAndNeverReadsLosesItsPlace() throws {
    let bed = try CQLBed()
    let client = try bed.readyClient()
    try Self.server(client).isBlocked = true
    let select = Request.query("SELECT * FROM system_schema.columns", QueryParameters(consistency: 1))
    client.send(CQLClient.frame(select, stream: 1) + CQLClient.frame(.startup(options: [:]), stream: 2))
    #expect(bed.listener.counters.connectionsNow == 1)
    bed.net.pass(seconds: 45)
    #expect(bed.listener.counters.connectionsNow == 0)
  }
}
