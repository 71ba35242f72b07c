// Households with more viewers than their plans have streams. No more play than may, a live stream keeps its slot, and
// acknowledged positions and events are kept. One profile is erased while it plays.

import Base
import Checkers
import World

final class StreamWorkload: Workload {
  static let name = WorkloadRunner.streamWorkload
  static let oneRunIn = 8
  static let titles = (0..<4).map { "stream-film-\($0)" }
  /// Each viewer's. In the full ones, viewers wait for a slot. In the others, they can always resume at once.
  private static let householdNumbers = [0, 0, 0, 1, 1, 1, 2, 2, 2, 3, 4, 5]
  /// For what follows the healing: a dead node's journal is replayed, and a minute's events are summed.
  private static let catchUpTime = Duration.seconds(420)

  unowned let runner: WorkloadRunner
  var positions = PositionHistory()
  var events = EventHistory()
  var resumes = 0
  private let households = Set(householdNumbers).sorted().map(Household.init)
  private lazy var viewers = Self.householdNumbers.enumerated().map {
    StreamViewer($0.offset, of: households[$0.element], in: self)
  }
  private var erased: StreamViewer { viewers[0] }

  init(_ runner: WorkloadRunner) { self.runner = runner }

  /// Leases end by the clock.
  var bearsClockJumps: Bool { false }

  var figures: [(name: String, count: Int)] {
    [(Self.name, households.reduce(0) { $0 + $1.history.count }), ("resumes", resumes), ("events", events.count)]
  }

  func suffered(_ damage: Damage, at time: Int64) {
    positions.suffered(damage, at: time)
    events.suffered(damage, at: time)
  }

  func setUp(_ client: WorkloadClient) async -> Bool {
    guard await client.makeServices(accounts: 0), await client.makeTitles(Self.titles) else { return false }
    erased.heartbeatsUntilErasure = 2 + runner.random.below(5)
    let users = households.map { "INSERT INTO marquee.users (user_id, subscription) VALUES (\($0.user), 'standard')" }
    let profiles = viewers.map {
      "INSERT INTO marquee.profiles (user_id, profile_id) VALUES (\($0.account.user), \($0.account.profile))"
    }
    return await client.insert(users + profiles)
  }

  /// A film outlasts many steps, so it plays in a task of its own.
  func step(_ client: WorkloadClient) async {
    let viewer = viewers[runner.random.below(viewers.count)]
    if viewer.wantsToWatch { runner.world.spawner.spawn { await viewer.watch() } }
  }

  func check(_ client: WorkloadClient) async {
    let healedAt = runner.world.clock.now.nanoseconds
    while viewers.contains(where: \.isWatching) { try? await runner.world.spawner.sleep(.seconds(1)) }
    for household in households { household.history.problems.forEach(runner.fail) }
    if await client.demand(.delete, erased.profilePath, as: "\(erased.account.user)")?.isSuccess == false {
      runner.fail("a profile cannot be erased")
    }
    // Only some runs wait a minute for the last slots, or three for a busy node's sums. That would double their cost.
    if runner.random.oneIn(4) {
      for household in households { await checkSlotsAreFree(of: household, healedAt: healedAt, client) }
    }
    let awaitsSums = runner.random.oneIn(8)
    await client.converge(within: Self.catchUpTime) {
      await bookmarkProblems(client) + eventProblems(client, awaitsSums: awaitsSums)
    }
    await checkErasure(client)
  }

  private func checkSlotsAreFree(of household: Household, healedAt: Int64, _ client: WorkloadClient) async {
    let wait = household.allFreeAt(healedAt: healedAt) - runner.world.clock.now.nanoseconds
    try? await runner.world.spawner.sleep(.nanoseconds(max(0, wait)))
    guard let viewer = viewers.last(where: { $0.household === household }) else { return }
    for slot in 0..<Household.limit {
      let answer = await client.manifest(Self.titles[0], viewer.account, device: "last \(slot)", isDemanded: true)
      if let answer, !answer.isSuccess { runner.fail("nobody plays, and nobody may: \(answer.json.text)") }
    }
  }

  private func rows(_ statement: String, _ client: WorkloadClient) async -> [[[UInt8]?]] {
    await client.demand(statement, [], level: .all, node: 0, reader: statement)?.rows ?? []
  }

  private func bookmarkProblems(_ client: WorkloadClient) async -> [String] {
    var problems: [String] = []
    for key in positions.keys where key.profile != erased.number {
      let row = await rows(
        "SELECT position_ms FROM marquee.bookmarks WHERE profile_id = \(viewers[key.profile].account.profile)"
          + " AND video_id = '\(Self.titles[key.title])'", client
      ).first
      let position = row.flatMap { integer($0, 0) } ?? 0
      if let problem = positions.checkStored(key, position) { problems.append("in bookmarks, \(problem)") }
    }
    return problems
  }

  private func eventProblems(_ client: WorkloadClient, awaitsSums: Bool) async -> [String] {
    let stored = await rows("SELECT video_id, sequence FROM marquee.playback_events", client)
      .filter { Self.titles.contains(text($0, 0) ?? "") }.compactMap { integer($0, 1) }
    let report = await client.demand(.get, "/quality?by=video_id&hours=3", as: "operator", scopes: ["operations"])
    let sums = (report?.json["sums"]?.array ?? []).filter { Self.titles.contains($0["name"]?.string ?? "") }
    let counted = Int(sums.reduce(0) { $0 + ($1["rebuffers"]?.integer ?? 0) })
    return [events.check(stored: stored), events.check(counted: counted, isFinal: awaitsSums)].compactMap { $0 }
  }

  /// Looks for the profile's ID in any column of the tables that heartbeats write to.
  private func checkErasure(_ client: WorkloadClient) async {
    let id = erased.account.profile
    for table in ["marquee.bookmarks", "marquee.viewing_history", "marquee_strong.heartbeats"] {
      let values = await rows("SELECT * FROM \(table)", client).joined().compactMap { $0 }
      if values.contains(where: { $0.contains(id.bytes) || $0.contains("\(id)".utf8) }) {
        runner.fail("\(table) still names an erased profile")
      }
    }
  }
}
