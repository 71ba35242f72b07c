// Clients that make and drop tables through all nodes at once, while nodes and the leader of the metadata log die.

import Base
import Checkers
import Data
import Frames
import Ring
import World

final class SchemaWorkload: Workload {
  static let name = "schema"
  static let oneRunIn = 4
  private static let maxTables = 16

  private unowned let runner: WorkloadRunner
  private var history = SchemaHistory()
  private var tables = 0

  init(_ runner: WorkloadRunner) { self.runner = runner }

  var bearsClockJumps: Bool { true }
  var figures: [(name: String, count: Int)] { [(Self.name, history.count)] }
  func setUp(_ client: WorkloadClient) async -> Bool { true }
  func suffered(_ damage: Damage, at time: Int64) {}

  func step(_ client: WorkloadClient) async {
    let made = history.made
    if made.count > 2, runner.random.oneIn(3) {
      let table = made[runner.random.below(made.count)]
      history.drops(table)
      history.drop(table, await change("DROP TABLE \(runner.options.keyspace).\(table)", client))
    } else if tables < Self.maxTables {
      tables += 1
      let table = "made_\(tables)"
      let text = "CREATE TABLE \(runner.options.keyspace).\(table) (a int PRIMARY KEY)"
      history.make(table, await change(text, client))
    } else {
      _ = await known(through: client.anyNode, client)
    }
  }

  private func change(_ text: String, _ client: WorkloadClient) async -> SchemaHistory.Outcome {
    let parameters = QueryParameters(consistency: Consistency.one.rawValue)
    switch await client.ask(.query(text, parameters), node: client.anyNode) {
    case .answered(.schemaChange):
      runner.counters.acknowledgedWrites += 1
      return .done
    case .answered(.error(let error)) where error.code == .alreadyExists || error.code == .invalid:
      return .contradicted
    case .answered, .unknown:
      runner.counters.unknown += 1
      return .unknown
    }
  }

  private func known(through node: Int, _ client: WorkloadClient) async -> Set<String>? {
    let answer = await client.read(
      "SELECT table_name FROM system_schema.tables WHERE keyspace_name = ?", [.text(runner.options.keyspace)],
      level: .one, node: node)
    return answer.map { Set($0.rows.compactMap { text($0, 0) }) }
  }

  // MARK: The end

  func check(_ client: WorkloadClient) async {
    // One that nobody answered may be made yet; behind this one all are.
    guard await client.make(["CREATE TABLE \(runner.options.keyspace).made_last (a int PRIMARY KEY)"]) else {
      return runner.fail("the schema cannot be changed after healing")
    }
    var nodes: [Set<String>] = []
    for node in runner.options.nodes.indices {
      guard let known = await known(through: node, client) else { return runner.fail("node \(node + 1) has no schema") }
      nodes.append(known)
    }
    for problem in history.problems(nodes: nodes) { runner.fail(problem) }
  }
}
