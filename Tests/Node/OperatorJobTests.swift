// Which tables an operator's job covers, and how many jobs a node keeps.

import Base
import Data
import Testing

@testable import Node
@testable import Web

private func refusal(_ body: () throws -> Void) -> Problem? {
  do { try body() } catch { return error as? Problem }
  return nil
}

@Suite struct JobListTests {
  private func id(_ number: Int) -> UUID { UUID(high: 0, low: UInt64(number)) }

  @Test func onlyAFewJobsRunAtOnce() throws {
    var done: Set<Int> = []
    let jobs = JobList<Int>(of: "repair") { done.contains($0) }
    for number in 0..<JobList<Int>.maxRunning { _ = try jobs.add(id(number)) { number } }
    var isStarted = false
    let problem = refusal {
      _ = try jobs.add(id(9)) {
        isStarted = true
        return 9
      }
    }
    #expect(problem?.status == 429 && !isStarted)
    done.insert(0)
    _ = try jobs.add(id(9)) { 9 }
    #expect(try jobs.job(id(9)) == 9)
  }

  @Test func oldFinishedJobsAreForgottenAndRunningOnesAreNot() throws {
    let jobs = JobList<Int>(of: "repair") { $0 > 0 }
    for number in 0...100 { _ = try jobs.add(id(number)) { number } }
    let kept = (0...100).filter { (try? jobs.job(id($0))) != nil }
    let newest = Array((100 - JobList<Int>.maxFinished)...100)
    #expect(kept == [0] + newest)
    let problem = refusal { _ = try jobs.job(id(1)) }
    #expect(problem?.name == "unknown-job")
  }
}

@Suite struct TableSelectionTests {
  private let schema = Schema(keyspaces: ["Shop": Keyspace(name: "Shop", replication: .simple(1))])

  private func names(_ body: KeyValuePairs<String, JSON>) throws -> [String]? {
    try TableSelection(request: RequestValue(.object(body))).tables(in: schema)?.map(\.name)
  }

  @Test func aBodyNamesAllTablesAKeyspaceOrATable() throws {
    #expect(try names([:]) == nil)
    #expect(try names(["keyspace": "Shop"]) == [])
    #expect(try names(["keyspace": "system_traces"]) == ["events", "sessions"])
    #expect(try names(["keyspace": "system_traces", "table": "events"]) == ["events"])
  }

  @Test func unknownNamesAreRefusedWithARemedy() {
    let keyspace = refusal { _ = try names(["keyspace": "shop"]) }
    #expect(keyspace?.status == 404)
    #expect(keyspace?.text.hasPrefix("Unknown keyspace shop: Did you mean \"Shop\"?") == true)
    let table = refusal { _ = try names(["keyspace": "Shop", "table": "x"]) }
    #expect(table?.text == "Unknown table Shop.x: Check the name with DESCRIBE TABLES in cqlsh.")
    let alone = refusal { _ = try names(["table": "x"]) }
    #expect(alone?.status == 400)
  }
}
