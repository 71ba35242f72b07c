// Who may have a connection, and who loses it.

import Base
import Frames
import Sessions
import TestWorld
import Testing
import World

@testable import CQLServer

@Suite struct CQLPlacesTests {
  private func bed(places: Int) throws -> CQLBed {
    var configuration = CQLConfiguration()
    configuration.maxConnections = places
    return try CQLBed(configuration)
  }

  private func isRefused(_ client: CQLClient) throws -> Bool {
    client.send(CQLClient.frame(.startup(options: ["CQL_VERSION": "3.0.0"]), stream: 1))
    guard case .error(let error) = try client.frames().first?.body.response else { return false }
    #expect(error.code == .overloaded)
    return client.isClosed
  }

  @Test func whoFindsNoPlaceIsToldSo() throws {
    let bed = try bed(places: 2)
    let first = try bed.readyClient()
    _ = try bed.readyClient()
    #expect(try isRefused(bed.client()))
    #expect(bed.listener.counters.connectionsRefused == 1)
    first.stream?.finish()
    bed.net.pump()
    #expect(try !isRefused(bed.client()))
  }

  /// Also those that are told so take a place, so they are few.
  @Test func theVeryManyAreClosedAtOnce() throws {
    let bed = try bed(places: 2)
    for _ in 0..<2 { _ = try bed.readyClient() }
    let more = (0..<5).map { _ in bed.client() }
    #expect(more.map(\.isClosed) == [false, true, true, true, true])
  }

  @Test func whoHasBeenIdleLongestGivesWay() throws {
    let bed = try bed(places: 4)
    let registered = try bed.readyClient()
    try registered.ask(.register(eventTypes: ["STATUS_CHANGE"]))
    let busy = try bed.readyClient(withTable: true)
    busy.send(
      CQLClient.frame(.query("INSERT INTO k.t (a, b) VALUES (1, 'x')", QueryParameters(consistency: 1)), stream: 5))
    let idle = try bed.readyClient()
    let active = try bed.readyClient()
    bed.net.pass(.seconds(30))
    try active.ask(.options)
    bed.net.pass(.seconds(2))
    #expect(try !isRefused(bed.client()))
    #expect([registered, busy, idle, active].map(\.isClosed) == [false, false, true, false])
    #expect(bed.listener.counters.connectionsEvicted == 1)
  }

  /// Who says nothing may be anybody, and comes in any number.
  @Test func whoSaysNothingTakesNobodysPlace() throws {
    let bed = try bed(places: 2)
    let known = [try bed.readyClient(), try bed.readyClient()]
    bed.net.pass(.seconds(2))
    let silent = (0..<5).map { _ in bed.client() }
    #expect(known.map(\.isClosed) == [false, false])
    #expect(silent.map(\.isClosed) == [false, true, true, true, true])
    bed.net.pass(.seconds(2))
    #expect(try !isRefused(bed.client()))
    #expect(silent[0].isClosed)
    #expect(known.map(\.isClosed) == [true, false])
  }

  /// OPTIONS may be asked before STARTUP, and do not put it off.
  @Test func whoNeverStartsIsEnded() throws {
    let bed = try CQLBed()
    let client = bed.client()
    for _ in 0..<3 {
      bed.net.pass(.seconds(3))
      try client.ask(.options)
    }
    #expect(!client.isClosed)
    bed.net.pass(.seconds(2))
    #expect(client.isClosed)
  }

  @Test func whoNeverReadsLosesItsPlace() throws {
    let bed = try CQLBed()
    let deaf = try bed.readyClient()
    let reader = try bed.readyClient()
    let server = try #require((deaf.stream as? NetStream)?.other)
    server.isBlocked = true
    for client in [deaf, reader] {
      client.send(
        CQLClient.frame(.query("SELECT * FROM system_schema.columns", QueryParameters(consistency: 1)), stream: 1))
    }
    bed.net.pass(seconds: 29)
    #expect(!deaf.isClosed)
    bed.net.pass(seconds: 20)
    #expect(deaf.isClosed)
    #expect(!reader.isClosed)
  }
}
