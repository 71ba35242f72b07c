// Profiles that report viewings of whatever title, allowed or not. The chart and the licensors' minutes must hold
// exactly those that the model allows. They live in a country of their own, so other viewers change neither.

import Base
import Checkers

final class CatalogAudience {
  private struct Member {
    let account: ViewerAccount
    let profileID: UUID
    let level: String
    let plan: String?
    /// The films and episodes that it was given a manifest for.
    var granted: Set<String> = []

    var viewer: CatalogModel.Viewer {
      CatalogModel.Viewer(age: level == "kids" ? 0 : 18, country: CatalogAudience.country, plan: plan ?? "basic")
    }
  }

  /// An account's plays of a title count once an hour.
  private struct Play: Hashable {
    let account: Int
    let hour: Int64
  }

  private static let country = "FR"
  /// By account. The first has three profiles, the last of them a child's.
  private static let plans: [String?] = ["premium", "premium", "basic", "premium", nil, nil]

  private var members: [Member] = []
  private var random: SeededGenerator
  /// By film or series.
  private var plays: [String: Set<Play>] = [:]
  private var playedMilliseconds: Int64 = 0

  init(seed: UInt64) {
    random = SeededGenerator(seed: seed &+ 0x5EED)
    for (index, plan) in Self.plans.enumerated() {
      let account = ViewerAccount(number: 100 + index)
      let levels = index == 0 ? ["adult", "adult", "kids"] : ["adult"]
      for (place, level) in levels.enumerated() {
        let profileID = ViewerAccount(number: 100 + index + 10 * place).profile
        members.append(Member(account: account, profileID: profileID, level: level, plan: plan))
      }
    }
  }

  var rows: [String] {
    members.flatMap { member in
      let plan = member.plan.map { "'\($0)'" } ?? "null"
      return [
        "INSERT INTO marquee.users (user_id, country, subscription)"
          + " VALUES (\(member.account.user), '\(Self.country)', \(plan))",
        "INSERT INTO marquee.profiles (user_id, profile_id, maturity_level)"
          + " VALUES (\(member.account.user), \(member.profileID), '\(member.level)')",
      ]
    }
  }

  /// Some of the profiles report a film or an episode.
  func watch(_ id: String, _ probe: () -> CatalogProbe) throws {
    for index in members.indices where random.oneIn(2) { try report(id, by: index, probe()) }
  }

  private func report(_ id: String, by index: Int, _ probe: CatalogProbe) throws {
    let model = probe.model
    guard let title = SimulatedEditor.films.contains(id) ? id : model.series(of: id) else { return }
    let isAdmitted = members[index].plan != nil && model.admits(members[index].viewer, id, at: probe.now)
    if isAdmitted, random.oneIn(3) {
      let request = JSON.object(["video_id": .string(id), "device": .object(["type": "web"])])
      if try ask("playbackManifest", request, by: index, probe).isSuccess { members[index].granted.insert(id) }
    }
    let isTakenDown = model[id].isTakenDown || model[title].isTakenDown
    let isAllowed = isAdmitted || (members[index].granted.contains(id) && !isTakenDown)

    let isWatched = !random.oneIn(3)
    let position = JSON.object([
      "video_id": .string(id), "position_ms": .integer(isWatched ? 100_000 : 10_000), "completed": .bool(isWatched),
    ])
    let isKept = try ask("playbackPosition", position, by: index, probe).isSuccess
    try probe.expect(isKept || !isAdmitted, "a position in \(probe.described(id)) is refused")
    if isKept, isAllowed, isWatched {
      plays[title, default: []].insert(Play(account: members[index].account.number, hour: probe.now / 3_600_000))
    }

    let played = Int64(1 + random.below(60_000))
    let viewing = JSON.object([
      "video_id": .string(id), "viewing_id": .string("\(probe.client.site.terminal.world.timeUUIDs.next())"),
      "started_at_ms": .integer(probe.now), "played_ms": .integer(played),
    ])
    let isTaken = try ask("offlineViewing", viewing, by: index, probe).isSuccess
    // These profiles download nothing, and a stream's grant does not cover offline viewing.
    let earnsMinutes = isAdmitted && model.plays(members[index].viewer, id, at: probe.now)
    try probe.expect(isTaken || !earnsMinutes, "an offline viewing of \(probe.described(id)) is refused")
    if isTaken, earnsMinutes { playedMilliseconds += played }
  }

  private func ask(_ operation: String, _ body: JSON, by index: Int, _ probe: CatalogProbe) throws
    -> CatalogClient.Answer
  {
    let member = members[index]
    return try probe.client.call(
      operation, body: body.adding([JSON.Member("profile_id", .string("\(member.profileID)"))]),
      token: probe.client.token(of: "\(member.account.user)"))
  }

  func check(_ site: OperatedCluster) throws {
    site.cluster.run(seconds: 20)
    try checkChart(site)
    try checkMinutes(site)
  }

  private func checkChart(_ site: OperatedCluster) throws {
    let places = try site.require(.get, "/charts/\(Self.country)")["top"]?.array ?? []
    for title in SimulatedEditor.titles {
      let own = plays[title] ?? []
      let expected = Set(own.map(\.account)).count >= 3 ? own.count : 0
      let counted = places.first { $0["video_id"]?.string == title }?["plays"]?.number ?? 0
      // An hour takes less than two of a hundred away.
      guard Int(counted.rounded(.up)) == expected else {
        throw OperatorFailure("the chart has \(counted) plays of \(title), not \(expected)")
      }
    }
  }

  private func checkMinutes(_ site: OperatedCluster) throws {
    for _ in 0..<20 {
      let report = try site.require(.get, "/reports/viewing?by=country")
      if report["as_of_ms"]?.integer != nil {
        let row = report["rows"]?.array?.first { $0["country"]?.string == Self.country }
        let reported = row?["played_ms"]?.integer ?? 0
        if reported == playedMilliseconds { return }
        throw OperatorFailure("licensors are paid for \(reported) ms, not \(playedMilliseconds)")
      }
      site.cluster.run(seconds: 1)
    }
    throw OperatorFailure("the month's viewing was never counted")
  }
}
