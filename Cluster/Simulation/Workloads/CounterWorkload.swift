// Counters whose increments are different powers of two, so that a value shows which of them have been counted. One
// that was counted twice carries into another's bit.

import Base
import Checkers
import Data
import Frames
import Ring

final class CounterWorkload: Workload {
  static let name = "counters"
  static let oneRunIn = 0
  /// Every other bit stays free for the carry.
  private static let incrementsPerCounter = 31
  private static let countersInUse = 2

  /// Sums of increments.
  private struct Sums {
    /// Without those that were refused in a way that drivers retry.
    var attempted: Int64 = 0
    var acknowledged: Int64 = 0
    var acknowledgedByQuorum: Int64 = 0
  }

  private unowned let runner: WorkloadRunner
  private let table: String
  private var counters: [Int32: Sums] = [:]
  private var increments = 0

  init(_ runner: WorkloadRunner) {
    self.runner = runner
    table = "\(runner.options.keyspace).counters"
  }

  var bearsClockJumps: Bool { true }
  var figures: [(name: String, count: Int)] { [(Self.name, increments)] }
  func suffered(_ damage: Damage, at time: Int64) {}

  func setUp(_ client: WorkloadClient) async -> Bool {
    await client.make(["CREATE TABLE \(table) (id int PRIMARY KEY, total counter)"])
  }

  func step(_ client: WorkloadClient) async {
    guard increments > 0, runner.random.oneIn(3) else { return await increment(client) }
    let key = Self.place(of: max(0, increments - 1 - runner.random.below(Self.countersInUse))).key
    let level: Consistency = runner.random.oneIn(2) ? .serial : .quorum
    let before = counters[key] ?? Sums()
    guard let answer = await client.read(select, [.int(key)], level: level) else { return }
    check(key, answer.rows, holds: level == .serial ? before.acknowledged : before.acknowledgedByQuorum, level)
  }

  private static func place(of increment: Int) -> (key: Int32, amount: Int64) {
    let turn = increment / countersInUse
    let key = turn / incrementsPerCounter * countersInUse + increment % countersInUse
    return (Int32(key), 1 << Int64(turn % incrementsPerCounter * 2))
  }

  private func increment(_ client: WorkloadClient) async {
    let (key, amount) = Self.place(of: increments)
    increments += 1
    counters[key, default: Sums()].attempted += amount
    let level = runner.options.levels.write(&runner.random)
    let parameters = QueryParameters(consistency: level.rawValue, values: [.bigint(amount), .int(key)])
    let request = Request.query("UPDATE \(table) SET total = total + ? WHERE id = ?", parameters)
    switch await client.ask(request, node: client.anyNode) {
    case .answered(.void):
      runner.counters.acknowledgedWrites += 1
      counters[key]?.acknowledged += amount
      if level == .quorum || level == .all { counters[key]?.acknowledgedByQuorum += amount }
    case .answered(.error(let error)):
      runner.counters.refused += 1
      if error.code == .serverError { runner.fail("a server error: \(error.message)") }
      if [.unavailable, .overloaded, .invalid].contains(error.code) { counters[key]?.attempted -= amount }
    case .answered(let response): runner.fail("an increment is answered \(response)")
    case .unknown: runner.counters.unknown += 1
    }
  }

  private var select: String { "SELECT total FROM \(table) WHERE id = ?" }

  private func check(_ key: Int32, _ rows: [[[UInt8]?]], holds acknowledged: Int64, _ level: Consistency) {
    let total = rows.first.flatMap { integer($0, 0) } ?? 0
    let subject = "counter \(key) at \(level.name)"
    let lost = acknowledged & ~total
    let surplus = total & ~(counters[key]?.attempted ?? 0)
    if surplus != 0 { runner.fail("\(subject) has \(surplus) that was refused or is counted twice") }
    if lost != 0 { runner.fail("\(subject) lacks \(lost) that was acknowledged") }
  }

  func check(_ client: WorkloadClient) async {
    for (key, sums) in counters.sorted(by: { $0.key < $1.key }) {
      guard let answer = await client.demand(select, [.int(key)], level: .serial, node: 0, reader: "a counter's read")
      else { continue }
      check(key, answer.rows, holds: sums.acknowledged, .serial)
    }
  }
}
