// Clients that take a lease and write behind its fence, as `Sessions/Leases.swift` has it. They pause for
// longer than they hold it, and take others' before they have run out, as with clocks that are far apart: what keeps
// the writes of two holders apart is the fence alone.

import Base
import Checkers
import Data
import Frames

final class LeaseWorkload: Workload {
  static let name = "leases"
  static let oneRunIn = 3
  private static let leaseMilliseconds: Int64 = 500

  private unowned let runner: WorkloadRunner
  private let table: String
  private var history = LeaseHistory()
  private var lastValue: Int64 = 0

  init(_ runner: WorkloadRunner) {
    self.runner = runner
    table = "\(runner.options.keyspace).leases"
  }

  var bearsClockJumps: Bool { true }
  var figures: [(name: String, count: Int)] { [(Self.name, history.count)] }
  func suffered(_ damage: Damage, at time: Int64) {}

  func setUp(_ client: WorkloadClient) async -> Bool {
    await client.make([
      "CREATE TABLE \(table) (id int PRIMARY KEY, fence bigint, holder int, held_until timestamp, value bigint)"
    ])
  }

  func step(_ client: WorkloadClient) async {
    let key = Int32(runner.random.below(2))
    guard let fence = await acquire(key, client) else { return }
    for _ in 0...runner.random.below(4) {
      let pause = runner.random.below(Int(Self.leaseMilliseconds))
      try? await runner.world.spawner.sleep(.milliseconds(pause))
      guard await write(key, fence, client) else { return }
    }
  }

  /// - Returns: the fence; nil where another has the lease.
  private func acquire(_ key: Int32, _ client: WorkloadClient) async -> Int64? {
    let select = "SELECT fence, held_until FROM \(table) WHERE id = ?"
    guard let found = await client.read(select, [.int(key)], level: .serial) else { return nil }
    let last = found.rows.first.flatMap { integer($0, 0) }
    let until = found.rows.first.flatMap { integer($0, 1) } ?? 0
    let now = runner.world.clock.wallMicroseconds / 1000
    guard until < now || runner.random.oneIn(4) else { return nil }
    let fence = (last ?? 0) + 1
    let update = "UPDATE \(table) SET fence = ?, holder = ?, held_until = ? WHERE id = ? IF fence = ?"
    let values: [BoundValue] = [
      .bigint(fence), .int(Int32(client.number)), .bigint(now + Self.leaseMilliseconds), .int(key),
      last.map { .bigint($0) } ?? .null,
    ]
    guard let answer = await client.decide(update, values, level: .quorum), answer.isApplied else { return nil }
    history.granted(key, fence: fence, answer.span)
    return fence
  }

  /// - Returns: whether the lease is still there, for sure.
  private func write(_ key: Int32, _ fence: Int64, _ client: WorkloadClient) async -> Bool {
    lastValue += 1
    let value = lastValue
    history.sent(key, value, fence: fence, began: runner.world.clock.now.nanoseconds)
    let update = "UPDATE \(table) SET value = ? WHERE id = ? IF fence = ?"
    let answer = await client.decide(update, [.bigint(value), .int(key), .bigint(fence)], level: .quorum)
    // It may yet be made, behind whatever the holder would write next.
    guard let answer else { return false }
    guard answer.isApplied else {
      sometimes("write behind a lost lease refused")
      return false
    }
    runner.counters.acknowledgedWrites += 1
    history.acknowledged(key, value, answer.span)
    return true
  }

  func check(_ client: WorkloadClient) async {
    for key in history.keys {
      let select = "SELECT value FROM \(table) WHERE id = ?"
      let found = await client.demand(select, [.int(key)], level: .serial, node: 0, reader: "a lease's value")
      guard let found else { return }
      for problem in history.problems(key, last: found.rows.first.flatMap { integer($0, 0) }) { runner.fail(problem) }
    }
  }
}
