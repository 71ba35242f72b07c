// Clients write, delete, and send batches and lightweight transactions under continuous backup, while operators back
// up, prune and restore. In the end every backup must be intact, and each restored table as it was at its second.

import Base
import Checkers
import Frames
import Ring
import World

final class BackupWorkload: Workload {
  static let name = "backups"
  static let oneRunIn = 24
  private static let table = "backed"
  private static let maxEarlyRestores = 2
  /// The lock of a node that is gone expires within it.
  private static let patience = Duration.seconds(400)

  private unowned let runner: WorkloadRunner
  private var history = RestoreHistory()
  private var lastRow: Int32 = 0
  private var deletable: [Int32] = []
  /// The milliseconds to which restores were started, by their number.
  private var restores: [Int64] = []
  private var compared = 0

  init(_ runner: WorkloadRunner) { self.runner = runner }

  var bearsClockJumps: Bool { false }
  var figures: [(name: String, count: Int)] { [(Self.name, history.count), ("restores", compared)] }
  func suffered(_ damage: Damage, at time: Int64) { history.suffered(damage) }

  private var keyspace: String { runner.options.keyspace }
  private var now: Int64 { runner.world.clock.wallMilliseconds }

  func setUp(_ client: WorkloadClient) async -> Bool {
    guard await client.make(["CREATE TABLE \(keyspace).\(Self.table) (id int PRIMARY KEY)"]) else { return false }
    // The simulated bucket fails now and then, even before the faults begin.
    for _ in 0..<10 where await run(["action": "create"], client)?["result"] != nil { return true }
    return false
  }

  func step(_ client: WorkloadClient) async {
    switch runner.random.below(60) {
    case 0: _ = await start(["action": "create"], client, node: client.anyNode)
    case 1, 2: _ = await start(["action": "prune", "keep_s": 20], client, node: client.anyNode)
    case 3 where restores.count < Self.maxEarlyRestores:
      restores.append(now / 1000 * 1000 - 10_000)
      _ = await start(restoring(restores.count - 1), client, node: client.anyNode)
    case 4..<14: await delete(client)
    case 14..<24: await insert(rows: 1, isConditional: true, client)
    case 24..<40: await insert(rows: 3, client)
    default: await insert(rows: 1, client)
    }
  }

  private func insert(rows count: Int32, isConditional: Bool = false, _ client: WorkloadClient) async {
    let rows = Array(lastRow + 1...lastRow + count)
    lastRow += count
    let ending = isConditional ? "IF NOT EXISTS" : "USING TIMESTAMP 1"
    let inserts = rows.map { "INSERT INTO \(keyspace).\(Self.table) (id) VALUES (\($0)) \(ending)" }
    let write = history.sent(rows, at: now)
    if !isConditional { deletable.append(rows[0]) }
    let statement = count == 1 ? inserts[0] : "BEGIN BATCH \(inserts.joined(separator: "; ")) APPLY BATCH"
    if await isAcknowledged(statement, client) { history.acknowledged(write: write, at: now) }
  }

  private func delete(_ client: WorkloadClient) async {
    guard !deletable.isEmpty else { return }
    let row = deletable[runner.random.below(deletable.count)]
    guard history.sentDeletion(of: row, at: now),
      await isAcknowledged("DELETE FROM \(keyspace).\(Self.table) USING TIMESTAMP 2 WHERE id = \(row)", client)
    else { return }
    history.acknowledgedDeletion(of: row, at: now)
  }

  private func isAcknowledged(_ statement: String, _ client: WorkloadClient) async -> Bool {
    let request = Request.query(statement, QueryParameters(consistency: Consistency.quorum.rawValue))
    guard await client.attempt(request, level: .quorum, node: client.anyNode) != nil else { return false }
    runner.counters.acknowledgedWrites += 1
    return true
  }

  // MARK: Operators

  private func restoring(_ number: Int) -> KeyValuePairs<String, JSON> {
    [
      "action": "restore", "keyspace": .string(keyspace), "table": .string(Self.table),
      "new_table": .string("copy\(number)"), "at_ms": .integer(restores[number]),
    ]
  }

  private func start(_ request: KeyValuePairs<String, JSON>, _ client: WorkloadClient, node: Int) async -> String? {
    let body = JSON.object(request.map { JSON.Member($0.key, $0.value) })
    return await client.ask(.post, "/backup-jobs", body, as: "operator", scopes: ["operations"], node: node)?
      .json["id"]?.string
  }

  /// - Returns: the job's last report.
  private func run(_ request: KeyValuePairs<String, JSON>, _ client: WorkloadClient) async -> JSON? {
    let deadline = runner.world.clock.now + Self.patience
    var id: String?
    while runner.world.clock.now < deadline {
      if id == nil { id = await start(request, client, node: 0) }
      try? await runner.world.spawner.sleep(.seconds(1))
      guard let id else { continue }
      let report = await client.ask(.get, "/backup-jobs/\(id)", as: "operator", scopes: ["operations"], node: 0)?.json
      if report?["is_done"] == true { return report }
    }
    runner.fail("a backup job has no end: \(request)")
    return nil
  }

  // MARK: The check

  func check(_ client: WorkloadClient) async {
    let ended = now
    await client.converge(within: Self.patience) {
      let status = await client.ask(.get, "/backup", as: "operator", scopes: ["operations"], node: 0)?.json
      let isCurrent = status?["restorable_ms"]?.integer ?? 0 > ended
      return isCurrent ? [] : ["continuous backup does not catch up: \(status?.text ?? "")"]
    }
    guard let report = await run(["action": "verify"], client) else { return }
    guard let windows = report["result"]?["windows"]?.array, report["result"]?["problems"]?.array == [] else {
      return runner.fail("a listed backup is not intact: \(report.text)")
    }
    let early = restores.count
    for window in windows.suffix(2) {
      guard let from = window["from_ms"]?.integer, let to = window["to_ms"]?.integer else { continue }
      let seconds = runner.random.below(Int(max(0, min(to, ended - 12_000) - from) / 1000) + 1)
      restores += [from, from + Int64(seconds) * 1000]
    }
    // If two nodes have crashed together, the last window begins with the base backup that followed.
    restores.append(max(ended / 1000 * 1000 + 1000, windows.last?["from_ms"]?.integer ?? 0))
    for number in restores.indices { await compare(number, mayBeRefused: number < early, client) }
  }

  /// A restore that a fault has interrupted is resumed.
  private func compare(_ number: Int, mayBeRefused: Bool, _ client: WorkloadClient) async {
    guard let report = await run(restoring(number), client) else { return }
    if let failure = report["failure"]?.string, !failure.contains("overwrites nothing") {
      if !mayBeRefused || !failure.contains("cannot be restored") { runner.fail("a restore failed: \(failure)") }
      return
    }
    let select = "SELECT id FROM \(keyspace).copy\(number)"
    guard let answer = await client.demand(select, [], level: .quorum, node: 0, reader: "a restored table") else {
      return
    }
    compared += 1
    let rows = Set(answer.rows.compactMap { integer($0, 0).map(Int32.init) })
    history.problems(restored: rows, at: restores[number]).forEach(runner.fail)
  }
}
