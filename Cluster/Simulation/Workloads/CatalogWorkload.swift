// Editors import, edit, withdraw and publish titles while viewers search. Each client is the only editor of its titles,
// and each edit has a number, which is the title's name and decides its state. One title is scheduled.
// Others are added by plain CQL, of which a node that dies may have told nobody.

import Base
import Checkers
import World

final class CatalogWorkload: Workload {
  static let name = "catalog"
  static let oneRunIn = 16
  /// Each client's. The first is the one that is withdrawn at times.
  private static let titles = 3
  private static let premiere = "premiere"
  private static let viewer = Account(0)
  private static let searchPath = path(genre: "Edited")
  /// A search has no more pages.
  private static let maxAdded = 500

  private unowned let runner: WorkloadRunner
  private var history = PositionHistory()
  /// By plain CQL, and on all replicas.
  private var added: Set<String> = []
  private var lastEdit: Int64 = 0
  /// Milliseconds since 1970.
  private var premiereAt: Int64 = 0

  init(_ runner: WorkloadRunner) { self.runner = runner }

  var bearsClockJumps: Bool { false }
  var figures: [(name: String, count: Int)] { [(Self.name, Int(lastEdit))] }
  func suffered(_ damage: Damage, at time: Int64) { history.suffered(damage, at: time) }

  func setUp(_ client: WorkloadClient) async -> Bool {
    guard await client.makeServices(accounts: 0) else { return false }
    premiereAt = runner.world.clock.wallMilliseconds + Int64(runner.random.below(30_000))
    return await client.insert([
      #"INSERT INTO marquee.publications (video_id, details)"#
        + #" VALUES ('\#(Self.premiere)', '{"live_from_ms":\#(premiereAt)}')"#,
      "INSERT INTO marquee.videos (video_id, title, genres) VALUES ('\(Self.premiere)', '0', {'Edited'})",
    ])
  }

  private static func path(genre: String) -> String {
    "/api/v1/titles?profile_id=\(viewer.profile)&limit=100&genre=\(genre)"
  }
  private static func id(_ key: PositionHistory.Key) -> String { "edited-\(key.profile)-\(key.title)" }
  private static func isLive(_ key: PositionHistory.Key, _ edit: Int64) -> Bool {
    edit > 0 && (key.title > 0 || edit % 2 == 1)
  }

  func step(_ client: WorkloadClient) async {
    if added.count < Self.maxAdded, runner.random.oneIn(4) { return await addByCQL(client) }
    guard runner.random.oneIn(2) else { return await edit(client, imports: runner.random.oneIn(3)) }
    let answer = await client.ask(.get, Self.searchPath, as: "\(Self.viewer.user)", node: client.anyNode)
    guard let answer, answer.isSuccess else { return }
    runner.counters.reads += 1
    let found = edits(in: answer)
    // Nodes' clocks are a little apart.
    if found[Self.premiere] != nil, runner.world.clock.wallMilliseconds < premiereAt - 100 {
      runner.fail("a scheduled title is found before its time")
    }
    for key in history.keys {
      if let problem = history.check(key, found[Self.id(key)] ?? 0, isHealed: false) { runner.fail(problem) }
    }
  }

  private func edit(_ client: WorkloadClient, imports: Bool) async {
    let keys = (imports ? Array(0..<Self.titles) : [runner.random.below(Self.titles)])
      .map { PositionHistory.Key(profile: client.number, title: $0) }
    let titles = keys.map { key in
      lastEdit += 1
      history.sent(lastEdit, of: key, at: runner.world.clock.now.nanoseconds)
      return JSON.object([
        "video_id": .string(Self.id(key)), "title": .string("\(lastEdit)"), "genres": .array(["Edited"]),
        "state": Self.isLive(key, lastEdit) ? "live" : "withdrawn",
      ])
    }
    let answer = await client.ask(
      imports ? .post : .put, "/api/v1/catalog/" + (imports ? "import" : Self.id(keys[0])), imports ? nil : titles[0],
      bytes: titles.flatMap { $0.utf8 + [0x0A] }, as: "editor-\(client.number)", scopes: ["content"],
      node: client.anyNode)
    guard let answer else { return }
    if answer.isSuccess { runner.counters.acknowledgedWrites += 1 }
    for key in keys { history.answered(key, answer.span, isAcknowledged: answer.isSuccess) }
  }

  /// Each is written once, so that no later write makes up for it.
  private func addByCQL(_ client: WorkloadClient) async {
    lastEdit += 1
    let id = "added-\(lastEdit)"
    let text = "INSERT INTO marquee.videos (video_id, title, genres) VALUES ('\(id)', 'Added', {'Added'})"
    if await client.insert([text]) { added.insert(id) }
  }

  /// Those added by plain CQL that a node does not find.
  private func missing(at node: Int, _ client: WorkloadClient) async -> Set<String> {
    var (missing, cursor): (Set<String>, String?) = (added, "")
    while let next = cursor {
      let answer = await client.demand(.get, Self.path(genre: "Added") + next, as: "\(Self.viewer.user)", node: node)
      missing.subtract((answer?.json["titles"]?.array ?? []).compactMap { $0["video_id"]?.string })
      cursor = answer?.json["next_cursor"]?.string.map { "&cursor=\($0)" }
    }
    return missing
  }

  /// By the titles' ids.
  private func edits(in answer: ServiceAnswer) -> [String: Int64] {
    let pairs = (answer.json["titles"]?.array ?? []).map {
      ($0["video_id"]?.string ?? "", Int64($0["title"]?.string ?? "") ?? -1)
    }
    return Dictionary(pairs) { first, _ in
      runner.fail("a title is found twice: \(answer.json.text)")
      return first
    }
  }

  func check(_ client: WorkloadClient) async {
    // Searches first: reading the store repairs it.
    await client.converge(within: .seconds(60)) {
      var all: [String] = []
      for node in runner.options.nodes.indices {
        all += await problems(at: node, client).map { "node \(node + 1)'s search: \($0)" }
        all += await missing(at: node, client).sorted().map { "node \(node + 1)'s search: \($0) is missing" }
      }
      return all
    }
    for key in history.keys {
      let answer = await client.demand(.get, "/api/v1/catalog/\(Self.id(key))", as: "editor", scopes: ["content"])
      let edit = answer?.status == 404 ? 0 : Int64(answer?.json["title"]?.string ?? "0") ?? -1
      if let problem = history.check(key, edit, isHealed: true) { runner.fail("the catalogue: \(problem)") }
    }
  }

  private func problems(at node: Int, _ client: WorkloadClient) async -> [String] {
    guard let answer = await client.demand(.get, Self.searchPath, as: "\(Self.viewer.user)", node: node) else {
      return []
    }
    let found = edits(in: answer)
    return (found[Self.premiere] == nil ? ["the scheduled title is not live"] : [])
      + history.keys.compactMap { key in
        let edit = found[Self.id(key)]
        guard history.admits(key, oneThat: { Self.isLive(key, $0) == (edit != nil) }) else {
          return "\(Self.id(key)) is \(edit == nil ? "missing" : "withdrawn, and found")"
        }
        return edit.flatMap { history.check(key, $0, isHealed: true) }
      }
  }
}
