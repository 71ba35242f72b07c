// Clients that ask for much: what waits for them is bounded, and the others get their turns.

import Base
import Data
import Frames
import Sessions
import TestWorld
import Testing
import World

@testable import CQLServer

/// A server whose one table has a row of 1 MB under every key but 0, whose row is short.
private final class LoadBed {
  static let longBytes = 1_000_000
  let bed: CQLBed
  let short: Partition
  private var streams: [NetStream] = []

  init(_ change: (inout CQLConfiguration) -> Void = { _ in }) throws {
    var configuration = CQLConfiguration()
    configuration.maxResultBytes = 20 << 20
    change(&configuration)
    bed = try CQLBed(configuration)
    let client = try bed.readyClient(withTable: true)
    bed.data.isPrompt = true
    var rows: [Partition] = []
    for text in ["short", String(repeating: "x", count: Self.longBytes)] {
      try client.query("INSERT INTO k.t (a, b) VALUES (0, '\(text)')")
      rows.append(try #require(bed.data.requests.last?.mutations.first?.partition))
    }
    let (short, long) = (rows[0], rows[1])
    self.short = short
    bed.data.answer = { [weak bed] command in
      guard case .partition(let key) = command.scope else { return ReadResponse(partitions: [], hasMore: false) }
      let row = key == short.key ? short : long
      bed?.net.clock.turnSoFar += .microseconds(key == short.key ? 100 : 400)
      return ReadResponse(partitions: [Partition(key: key, entries: row.entries)], hasMore: false)
    }
    bed.net.onTurn = { [clock = bed.net.clock] in clock.turnSoFar = .zero }
    client.stream?.finish()
    bed.net.pump()
  }

  static func select(_ key: Int, stream: Int16 = 1) -> [UInt8] {
    CQLClient.frame(.query("SELECT b FROM k.t WHERE a = \(key)", QueryParameters(consistency: 1)), stream: stream)
  }

  /// A client that reads nothing behind STARTUP's answer.
  func deafClient() throws -> CQLClient {
    let client = try bed.readyClient()
    let stream = try #require((client.stream as? NetStream)?.other)
    stream.isBlocked = true
    streams.append(stream)
    return client
  }

  /// Bytes that wait for deaf clients.
  var unsentBytes: Int { streams.reduce(0) { $0 + $1.queuedBytes } }

  /// They read all that comes.
  func listen() {
    for stream in streams { stream.unblock() }
    for _ in 0..<100 { bed.net.pass(.milliseconds(50)) }
  }
}

@Suite struct CQLLoadTests {
  @Test func clientsThatReadNothingHoldNoMoreThanTheBudget() throws {
    let load = try LoadBed()
    let deaf = try (0..<40).map { _ in try load.deafClient() }
    for client in deaf { client.send((1...5).flatMap { LoadBed.select(Int($0), stream: $0) }) }
    #expect(load.unsentBytes > 10 << 20)
    #expect(load.unsentBytes <= 20 << 20)
    // What others ask is small, and answered at once.
    let other = try load.bed.readyClient()
    other.send(LoadBed.select(0))
    #expect(try other.frames().count == 1)
    // Each gets what it has asked for, once it and the others read.
    load.listen()
    for client in deaf { #expect(try client.frames().count == 5) }
    #expect(load.bed.listener.counters.inFlightNow == 0)
  }

  @Test func oneClientHoldsNoMoreThanItsOwnShare() throws {
    let load = try LoadBed { $0.maxUnsentBytes = 2 << 20 }
    let client = try load.deafClient()
    client.send((1...200).flatMap { LoadBed.select(Int($0), stream: $0) })
    #expect(load.unsentBytes < 4 << 20)
    load.listen()
    #expect(try client.frames().count == 200)
  }

  @Test func whoWaitsForTooLongForOthersIsToldSo() throws {
    let load = try LoadBed()
    for _ in 0..<20 { try load.deafClient().send((1...5).flatMap { LoadBed.select(Int($0), stream: $0) }) }
    let other = try load.bed.readyClient()
    other.send(LoadBed.select(1))
    #expect(try other.frames().isEmpty)
    load.bed.net.pass(.seconds(11))
    guard case .error(let error) = try other.frames().first?.body.response else {
      Issue.record("no error")
      return
    }
    #expect(error.code == .overloaded)
  }

  @Test func workForWhoHasGoneStops() throws {
    let load = try LoadBed()
    for _ in 0..<20 { try load.deafClient().send((1...5).flatMap { LoadBed.select(Int($0), stream: $0) }) }
    let inFlight = load.bed.listener.counters.inFlightNow
    let other = try load.bed.readyClient()
    other.send((1...5).flatMap { LoadBed.select(Int($0), stream: $0) })
    #expect(load.bed.listener.counters.inFlightNow == inFlight + 5)
    let reads = load.bed.data.commands.count
    other.stream?.close()
    load.bed.net.pump()
    #expect(load.bed.listener.counters.inFlightNow == inFlight)
    #expect(load.bed.data.commands.count == reads)
  }

  /// Three long rows use up a time slice. A client that asks for little waits for one more slice, not for all fifty.
  @Test func aTurnOfTheLoopReadsSoMuchAndNoMore() throws {
    let load = try LoadBed { $0.maxResultBytes = 1 << 30 }
    var most = 0
    var before = load.bed.data.commands.count
    load.bed.net.onTurn = {
      load.bed.net.clock.turnSoFar = .zero
      most = max(most, load.bed.data.commands.count - before)
      before = load.bed.data.commands.count
    }
    let greedy = try load.bed.readyClient()
    let modest = try load.bed.readyClient()
    greedy.stream?.withOutput { $0.append((1...50).flatMap { LoadBed.select(Int($0), stream: $0) }) }
    modest.stream?.withOutput { $0.append(LoadBed.select(0)) }
    load.bed.net.pump()
    #expect(most <= 4)
    #expect(try greedy.frames().count == 50)
    #expect(try modest.frames().count == 1)
    let order = load.bed.data.commands.suffix(51).map(\.scope)
    #expect(order.firstIndex(of: .partition(load.short.key)) == 6)
  }

  @Test func aTurnTakesSoManyRequestsAndNoMore() throws {
    let load = try LoadBed()
    var most = 0
    var before = load.bed.data.commands.count
    load.bed.net.onTurn = {
      load.bed.net.clock.turnSoFar = .zero
      most = max(most, load.bed.data.commands.count - before)
      before = load.bed.data.commands.count
    }
    let client = try load.bed.readyClient()
    client.send((1...100).flatMap { LoadBed.select(0, stream: $0) })
    #expect(try client.frames().count == 100)
    #expect(most == 10)
  }
}
