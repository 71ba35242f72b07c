// Devices that are signed out, and titles that are taken down, while nodes die and links are cut: whoever asks from
// then on is refused, at whatever node, or told that nobody can say.

import Base
import Checkers
import World

final class EndWorkload: Workload {
  static let name = "ends"
  static let oneRunIn = 12
  /// The households of `streams`, which may share a run, have the numbers from 10,000.
  private static let account = Account(20_000)
  private static let titles = (0..<8).map { "title-\($0)" }
  /// Each costs as much as a password's check does.
  private static let maxSignIns = 3
  /// Shorter than any fault.
  private static let promptNanoseconds: Int64 = 50_000_000
  private static let person = JSON.object(["email": "ada@example.org", "password": "analytical engine"])

  private unowned let runner: WorkloadRunner
  private var history = EndHistory()
  private var titles = EndWorkload.titles
  private var signIns = 0

  init(_ runner: WorkloadRunner) { self.runner = runner }

  var bearsClockJumps: Bool { false }
  var figures: [(name: String, count: Int)] { [(Self.name, history.count)] }
  func suffered(_ damage: Damage, at time: Int64) {}

  func setUp(_ client: WorkloadClient) async -> Bool {
    guard await client.makeServices(accounts: 0), await client.makeTitles(Self.titles) else { return false }
    let rows = [
      "INSERT INTO marquee.users (user_id, subscription) VALUES (\(Self.account.user), 'premium')",
      "INSERT INTO marquee.profiles (user_id, profile_id) VALUES (\(Self.account.user), \(Self.account.profile))",
    ]
    guard await client.insert(rows) else { return false }
    return await client.ask(.post, "/api/v1/accounts", Self.person, as: "", node: 0)?.isSuccess ?? false
  }

  func step(_ client: WorkloadClient) async {
    if signIns < Self.maxSignIns, runner.random.oneIn(3) { return await signOut(client) }
    guard let title = titles.popLast() else {
      // There is nothing left to end.
      try? await runner.world.spawner.sleep(.milliseconds(500))
      return
    }
    await takeDown(title, client)
  }

  private func signOut(_ client: WorkloadClient) async {
    signIns += 1
    let device = await client.ask(.post, "/api/v1/sessions", Self.person, as: "", node: client.anyNode)
    guard let device, let token = device.json["access_token"]?.string, let id = device.json["session_id"]?.string
    else { return }
    await use(client, as: id) { await client.ask(.get, "/api/v1/sessions", token: token, node: client.anyNode) }
    let end = await client.ask(.delete, "/api/v1/sessions/\(id)", token: token, node: client.anyNode)
    if let end, end.isSuccess {
      runner.counters.acknowledgedWrites += 1
      history.ended(id, end.span)
    }
    await use(client, as: id) { await client.ask(.get, "/api/v1/sessions", token: token, node: client.anyNode) }
    if let end, end.isSuccess { await read(client, token: token, as: "\(id) for reading", after: end.span) }
  }

  /// Reads may pass for two more seconds, and without a quorum. So a read counts only if the same node had a quorum
  /// just before and just after it.
  private func read(_ client: WorkloadClient, token: String, as name: String, after end: Span) async {
    try? await runner.world.spawner.sleep(.seconds(2))
    history.ended(name, end)
    let node = client.anyNode
    guard let before = await client.ask(.get, "/api/v1/sessions", token: token, node: node), before.status == 401,
      let read = await client.ask(.get, "/api/v1/profiles", token: token, node: node), read.isSuccess,
      let after = await client.ask(.get, "/api/v1/sessions", token: token, node: node), after.status == 401,
      after.span.ended - before.span.began < Self.promptNanoseconds
    else { return }
    history.used(name, read.span)
  }

  private func takeDown(_ title: String, _ client: WorkloadClient) async {
    let play = { await client.manifest(title, Self.account, device: title, isDemanded: false) }
    await use(client, as: title, play)
    let end = await client.ask(
      .put, "/api/v1/licences/\(title)/take-down", .object(["why": "a test"]), as: "editor", scopes: ["licensing"],
      node: client.anyNode)
    if let end, end.isSuccess {
      runner.counters.acknowledgedWrites += 1
      history.ended(title, end.span)
    }
    await use(client, as: title, play)
  }

  private func use(_ client: WorkloadClient, as name: String, _ ask: () async -> ServiceAnswer?) async {
    for _ in 0...runner.random.below(4) {
      if let answer = await ask(), answer.isSuccess { history.used(name, answer.span) }
      try? await runner.world.spawner.sleep(.milliseconds(runner.random.below(400)))
    }
  }

  func check(_ client: WorkloadClient) async {
    for problem in history.problems { runner.fail(problem) }
  }
}
