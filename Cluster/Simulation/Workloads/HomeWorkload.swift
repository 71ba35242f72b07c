// Viewers report positions, keep lists, rate, send events more than once, and look at their home pages. Each client is
// the only one of its profile, and each change has a number that decides what it says.

import Base
import Checkers
import World

final class HomeWorkload: Workload {
  static let name = "home"
  static let oneRunIn = 16
  private static let titles = (0..<4).map { "offered-\($0)" }
  /// They watch every title at the end, since a chart has only what three accounts have watched.
  private static let lateAccounts = 3

  /// What a profile changes about a title.
  private enum Aspect: Int, CaseIterable {
    case position, list, thumb

    /// What the change with this number has shown of the title; nil: it is not there.
    func shown(_ number: Int64) -> String? {
      switch self {
      case .position: number % 4 == 0 ? nil : "\(HomeWorkload.position(number))"
      case .list: number % 2 == 0 ? nil : "movie"
      case .thumb: [nil, "up", "down"][Int(number % 3)]
      }
    }

    /// Where it is shown, and by which member.
    var place: (path: String, member: String) {
      switch self {
      case .position: ("home/rows/continue_watching?whole=true&", "position_ms")
      case .list: ("home/rows/my_list?whole=true&", "type")
      case .thumb: ("ratings?", "thumb")
      }
    }
  }

  private unowned let runner: WorkloadRunner
  private var histories = Aspect.allCases.map { _ in PositionHistory() }
  private var lastChange: Int64 = 0
  private var events = CountHistory()
  private var plays = CountHistory()
  /// When all that is counted has happened, milliseconds since 1970.
  private var began: Int64 = 0

  init(_ runner: WorkloadRunner) { self.runner = runner }

  var bearsClockJumps: Bool { false }
  var figures: [(name: String, count: Int)] { [(Self.name, Int(lastChange))] }

  func suffered(_ damage: Damage, at time: Int64) {
    for index in histories.indices { histories[index].suffered(damage, at: time) }
    events.suffered(damage, at: time)
    plays.suffered(damage, at: time)
  }

  func setUp(_ client: WorkloadClient) async -> Bool {
    began = runner.world.clock.wallMilliseconds
    guard await client.makeServices(accounts: runner.options.clients + Self.lateAccounts) else { return false }
    return await client.insert(
      (Self.titles + Self.titles.map(Self.counted)).map {
        "INSERT INTO marquee.videos (video_id, title, duration_ms) VALUES ('\($0)', '\($0)', 1000000)"
      })
  }

  /// Titles whose events and viewings are counted.
  private static func counted(_ title: String) -> String { "counted-" + title }

  func step(_ client: WorkloadClient) async {
    let key = PositionHistory.Key(profile: client.number, title: runner.random.below(Self.titles.count))
    if let aspect = Aspect(rawValue: runner.random.below(5)) { return await change(aspect, key, client) }
    if runner.random.oneIn(2) { await tell(key, client) } else { await look(client) }
  }

  private func change(_ aspect: Aspect, _ key: PositionHistory.Key, _ client: WorkloadClient) async {
    lastChange += 1
    let (account, title, shown) = (Account(key.profile), Self.titles[key.title], aspect.shown(lastChange))
    let profile = JSON.string("\(account.profile)")
    // Backwards, as seeks: what only goes on reaches the page later, and not at all through a node that dies.
    let report = JSON.object([
      "profile_id": profile, "video_id": .string(title), "position_ms": .integer(Self.position(lastChange)),
      "completed": .bool(shown == nil),
    ])
    let (method, path, body): (FetchMethod, String, JSON?) =
      switch (aspect, shown) {
      case (.position, _): (.put, "playback/position", report)
      case (.list, _): (shown == nil ? .delete : .put, "my-list/\(title)?profile_id=\(account.profile)", nil)
      case (.thumb, nil): (.delete, "ratings/\(title)?profile_id=\(account.profile)", nil)
      case (.thumb, let thumb?): (.put, "ratings/\(title)", .object(["profile_id": profile, "thumb": .string(thumb)]))
      }
    histories[aspect.rawValue].sent(lastChange, of: key, at: runner.world.clock.now.nanoseconds)
    guard let answer = await client.ask(method, "/api/v1/" + path, body, as: "\(account.user)", node: client.anyNode)
    else { return }
    if answer.isSuccess { runner.counters.acknowledgedWrites += 1 }
    histories[aspect.rawValue].answered(key, answer.span, isAcknowledged: answer.isSuccess)
  }

  private static func position(_ change: Int64) -> Int64 { 900_000 - change }

  /// One of few events, so that most come again.
  private func tell(_ key: PositionHistory.Key, _ client: WorkloadClient) async {
    let (account, play) = (Account(key.profile), key.profile * Self.titles.count + key.title)
    let event = 4 * play + runner.random.below(4)
    let body = JSON.object([
      "profile_id": .string("\(account.profile)"), "video_id": .string(Self.counted(Self.titles[key.title])),
      "playback_session_id": .string("\(TimeUUIDs.first(atMilliseconds: began))"), "device_type": "web",
      "events": .array([.object(["sequence": .integer(Int64(event)), "kind": "start", "at_ms": .integer(began)])]),
    ])
    events.sent(event)
    plays.sent(play)
    if let span = await finish(key, client) { plays.acknowledged(play, span) }
    let answer = await client.ask(.post, "/api/v1/playback/events", body, as: "\(account.user)", node: client.anyNode)
    guard let answer, answer.isSuccess else { return }
    events.acknowledged(event, answer.span)
  }

  /// - Returns: when it was acknowledged, if it was.
  private func finish(_ key: PositionHistory.Key, _ client: WorkloadClient) async -> Checkers.Span? {
    let account = Account(key.profile)
    let body = JSON.object([
      "profile_id": .string("\(account.profile)"), "video_id": .string(Self.counted(Self.titles[key.title])),
      "playback_session_id": .string("\(TimeUUIDs.first(atMilliseconds: began))"), "position_ms": 1_000_000,
      "completed": true,
    ])
    let answer = await client.ask(.put, "/api/v1/playback/position", body, as: "\(account.user)", node: client.anyNode)
    return answer?.isSuccess == true ? answer?.span : nil
  }

  private func look(_ client: WorkloadClient) async {
    let account = Account(client.number)
    let path = "/api/v1/\(runner.random.oneIn(3) ? "my-list" : "home")?profile_id=\(account.profile)"
    guard let answer = await client.ask(.get, path, as: "\(account.user)", node: client.anyNode), answer.isSuccess
    else { return }
    runner.counters.reads += 1
    let ids = (answer.json["rows"]?.array ?? [answer.json]).flatMap { $0["videos"]?.array ?? [] }.map {
      $0["id"]?.string
    }
    if Set(ids).count < ids.count { runner.fail("\(path) has a title twice: \(answer.json.text)") }
  }

  func check(_ client: WorkloadClient) async {
    await client.converge(within: .seconds(60)) {
      for profile in runner.options.clients + 1...runner.options.clients + Self.lateAccounts {
        for title in Self.titles.indices {
          _ = await finish(PositionHistory.Key(profile: profile, title: title), client)
        }
      }
      var all: [String] = []
      for node in runner.options.nodes.indices {
        var found = await countProblems(at: node, client)
        for aspect in Aspect.allCases { found += await problems(of: aspect, at: node, client) }
        all += found.map { "node \(node + 1): \($0)" }
      }
      return all
    }
  }

  private func problems(of aspect: Aspect, at node: Int, _ client: WorkloadClient) async -> [String] {
    let history = histories[aspect.rawValue]
    var problems: [String] = []
    for profile in Set(history.keys.map(\.profile)).sorted() {
      let account = Account(profile)
      let path = "/api/v1/\(aspect.place.path)profile_id=\(account.profile)"
      let videos = await client.demand(.get, path, as: "\(account.user)", node: node)?.json["videos"]?.array ?? []
      for key in history.keys where key.profile == profile {
        let value = videos.first { $0["id"]?.string == Self.titles[key.title] }?[aspect.place.member]
        let shown = value.map { $0.string ?? $0.text }
        if !history.admits(key, oneThat: { aspect.shown($0) == shown }) {
          problems.append("the \(aspect) of \(key) is \(shown ?? "nothing"): a change is lost")
        }
      }
    }
    return problems
  }

  private func countProblems(at node: Int, _ client: WorkloadClient) async -> [String] {
    let sums = await client.demand(
      .get, "/quality?by=device&hours=3", as: "operator", scopes: ["operations"], node: node)
    let chart = await client.demand(.get, "/charts/world", as: "operator", scopes: ["operations"], node: node)
    let places = (chart?.json["top"]?.array ?? []).filter {
      $0["video_id"]?.string?.hasPrefix(Self.counted("")) == true
    }
    // An hour takes less than two of a hundred away.
    let played = places.reduce(0) { $0 + Int(($1["plays"]?.number ?? 0).rounded(.up)) }
    let started = Int(sums?.json["sums"]?[0]?["starts"]?.integer ?? 0)
    let playProblem = plays.check(played - Self.lateAccounts * Self.titles.count).map { "plays: \($0)" }
    return [events.check(started).map { "events: \($0)" }, playProblem].compactMap(\.self)
  }
}
