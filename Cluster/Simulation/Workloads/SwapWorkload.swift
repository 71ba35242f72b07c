// Clients that change a value only where it is what they think, and reads, serial ones and others: all of it in one
// order. Where nothing is written without being decided, a quorum shows all that was, and nothing else.

import Base
import Checkers
import Data
import Frames
import Ring

final class SwapWorkload: Workload {
  static let name = "swaps"
  static let oneRunIn = 2

  private static let restNanoseconds: Int64 = 12_000_000_000

  private unowned let runner: WorkloadRunner
  let table: String
  private var history = SwapHistory()
  /// What somebody saw last.
  private var known: [Int32: Int64] = [:]
  private var lastValue: Int64 = 0
  /// A key for one client at a time, which writes with and without a condition; a new one where an outcome is unknown.
  private var mixedKey: Int32 = 1000
  private var isMixing = false
  private var isDamaged = false

  convenience init(_ runner: WorkloadRunner) { self.init(runner, table: Self.name) }

  init(_ runner: WorkloadRunner, table: String) {
    self.runner = runner
    self.table = "\(runner.options.keyspace).\(table)"
  }

  var bearsClockJumps: Bool { true }
  var figures: [(name: String, count: Int)] { [(Self.name, history.count)] }
  func suffered(_ damage: Damage, at time: Int64) {
    // What is decided outlives it, other writes need not.
    if case .powerLost = damage { isDamaged = true }
  }

  func setUp(_ client: WorkloadClient) async -> Bool {
    await client.make(["CREATE TABLE \(table) (id int PRIMARY KEY, value bigint)"])
  }

  func step(_ client: WorkloadClient) async {
    if !isMixing, !isDamaged, runner.random.oneIn(8) { return await mix(client) }
    let key = Int32(runner.random.below(3)) + rest
    if runner.random.oneIn(3) {
      _ = await look(key, client, level: runner.random.oneIn(2) ? .serial : .quorum, node: nil)
    } else {
      await swap(key, client)
    }
  }

  /// For two thirds of the time a key is left alone: replicas forget what they have said of it.
  private var rest: Int32 { Int32(runner.world.clock.now.nanoseconds / Self.restNanoseconds % 3) * 3 }

  private func look(
    _ key: Int32, _ client: WorkloadClient, level: Consistency = .serial, node: Int?
  ) async -> Int64?? {
    let select = "SELECT value FROM \(table) WHERE id = ?"
    let answer =
      if let node {
        await client.demand(select, [.int(key)], level: level, node: node, reader: "a serial read")
      } else {
        await client.read(select, [.int(key)], level: level)
      }
    guard let answer else { return nil }
    let value = answer.rows.first.flatMap { integer($0, 0) }
    saw(key, value, answer.span)
    return .some(value)
  }

  /// What was written without being decided is there for the next decision.
  private func mix(_ client: WorkloadClient) async {
    isMixing = true
    defer { isMixing = false }
    let key = BoundValue.int(mixedKey)
    let select = "SELECT value, writetime(value) FROM \(table) WHERE id = ?"
    guard let found = await client.read(select, [key], level: .serial) else { return }
    let last = found.rows.first.flatMap { integer($0, 1) } ?? 0
    // Whoever goes by the rows of before would make a change that names their value.
    let before = found.rows.first.flatMap { integer($0, 0) }
    let named = runner.random.oneIn(2) ? before : nil
    lastValue += 2
    let (expected, swapped) = (lastValue - 1, lastValue)
    let write = "UPDATE \(table) USING TIMESTAMP \(last + 1) SET value = ? WHERE id = ?"
    let swap = "UPDATE \(table) SET value = ? WHERE id = ? IF value = ?"
    mixedKey += 1
    let plain = Request.query(
      write, QueryParameters(consistency: Consistency.quorum.rawValue, values: [.bigint(expected), key]))
    guard await client.attempt(plain, level: .quorum, node: client.anyNode) != nil,
      let answer = await client.decide(
        swap, [.bigint(swapped), key, .bigint(named ?? expected)], level: .quorum)
    else { return }
    mixedKey -= 1
    sometimes("conditional write behind another")
    let seen = answer.isApplied ? named ?? expected : integer(answer.row, 1)
    let isOwnFirstTry = runner.options.tries > 1 && named == nil && seen == swapped
    guard seen != expected, !isOwnFirstTry, !isDamaged else { return }
    runner.fail("a conditional write saw \(seen ?? 0), not \(expected), which was acknowledged before")
  }

  func saw(_ key: Int32, _ value: Int64?, _ span: Span) {
    history.saw(key, value, span)
    known[key] = value
  }

  func swap(_ key: Int32, _ client: WorkloadClient) async {
    lastValue += 1
    let value = lastValue
    let old = known[key]
    let level = runner.options.levels.write(&runner.random)
    let text =
      old == nil
      ? "INSERT INTO \(table) (value, id) VALUES (?, ?) IF NOT EXISTS"
      : "UPDATE \(table) SET value = ? WHERE id = ? IF value = ?"
    let values = [.bigint(value), .int(key)] + (old.map { [BoundValue.bigint($0)] } ?? [])
    let began = runner.world.clock.now.nanoseconds
    // Until somebody says otherwise it may be made at any time.
    history.swapped(key, from: old, to: value, Span(began: began, ended: .max, node: 0), isApplied: false)
    guard let answer = await client.decide(text, values, level: level) else { return }
    guard answer.isApplied else {
      sometimes("conditional write refused")
      return saw(key, integer(answer.row, old == nil ? 2 : 1), answer.span)
    }
    sometimes("conditional write applied")
    runner.counters.acknowledgedWrites += 1
    history.swapped(key, from: old, to: value, answer.span, isApplied: true)
    known[key] = value
  }

  func check(_ client: WorkloadClient) async {
    for key in history.keys {
      guard let last = await look(key, client, node: 0) else { return }
      for node in runner.options.nodes.indices.dropFirst() {
        guard let other = await look(key, client, node: node) else { return }
        if other != last { runner.fail("\(runner.name(of: node)) reads \(String(describing: other)) of key \(key)") }
      }
      for problem in history.problems(key, last: last) { runner.fail(problem) }
    }
  }
}
