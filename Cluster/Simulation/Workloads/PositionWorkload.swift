// Players that report where their profiles are in a title, and ask where they left off. Each client is a profile's only
// player, so its reports follow one another.

import Base
import Checkers
import Data
import Frames
import Ring

final class PositionWorkload: Workload {
  static let name = "positions"
  static let oneRunIn = 8

  private unowned let runner: WorkloadRunner
  private var history = PositionHistory()
  private var lastPosition: Int64 = 0
  private static let titles = 3

  init(_ runner: WorkloadRunner) { self.runner = runner }

  /// The services' rows are ordered by their nodes' clocks: an hour's jump hides an hour of them.
  var bearsClockJumps: Bool { false }

  var figures: [(name: String, count: Int)] { [(Self.name, Int(lastPosition))] }

  func setUp(_ client: WorkloadClient) async -> Bool {
    guard await client.makeServices(accounts: runner.options.clients) else { return false }
    // A manifest tells where a profile is in them.
    return await client.makeTitles((0..<Self.titles).map(Self.video))
  }

  private static func video(_ title: Int) -> String { "film-\(title)" }

  func step(_ client: WorkloadClient) async {
    let key = PositionHistory.Key(profile: client.number, title: runner.random.below(Self.titles))
    if runner.random.oneIn(4) { await read(key, client, isHealed: false) } else { await report(key, client) }
  }

  private func report(_ key: PositionHistory.Key, _ client: WorkloadClient) async {
    lastPosition += 1
    let account = Account(key.profile)
    let body = JSON.object([
      "video_id": .string(Self.video(key.title)), "profile_id": .string("\(account.profile)"),
      "position_ms": .integer(lastPosition),
    ])
    history.sent(lastPosition, of: key, at: runner.world.clock.now.nanoseconds)
    let answer = await client.ask(
      .put, "/api/v1/playback/position", body, as: "\(account.user)", node: client.anyNode)
    guard let answer else { return }
    if answer.isSuccess { runner.counters.acknowledgedWrites += 1 }
    history.answered(key, answer.span, isAcknowledged: answer.isSuccess)
  }

  private func read(_ key: PositionHistory.Key, _ client: WorkloadClient, isHealed: Bool) async {
    let answer = await client.manifest(Self.video(key.title), Account(key.profile), isDemanded: isHealed)
    guard let answer, answer.isSuccess || isHealed else { return }
    runner.counters.reads += 1
    guard let position = answer.json["bookmarks"]?["resume_position_ms"]?.integer else {
      return runner.fail("a manifest without a position: \(answer.status) \(answer.json.text)")
    }
    if let problem = history.check(key, position, isHealed: isHealed) { runner.fail(problem) }
  }

  func check(_ client: WorkloadClient) async {
    for key in history.keys { await read(key, client, isHealed: true) }
  }

  func suffered(_ damage: Damage, at time: Int64) { history.suffered(damage, at: time) }
}
