// The clients of a premiere in several datacenters. Starts come at a fixed rate, whether or not earlier ones have been
// answered: first for 100 titles, then for one film, then for one episode. Last, editors close and open that film while
// it is being started, with a node cut off.

import Base
import Checkers
import World

public final class PremiereLoad: MeasuredLoad {
  private struct Start {
    let began: Instant
    let ended: Instant
    /// Nil without an answer.
    let status: Int?
  }

  /// An editor's request, and whether the film may be played afterwards.
  private struct Edit {
    let method: FetchMethod
    let path: String
    var body: JSON?
    let isPlayable: Bool
  }

  private static let phase = Duration.seconds(5)
  private static let maxMedianMilliseconds: Int64 = 230
  private static let maxP99Ratio = 1.2
  private static let film = "premiere"
  private static let series = "series"
  private static let episodes = ["episode-1", "episode-2"]
  private static let others = (0..<100).map { "film-\($0)" }
  private static let edits = [
    Edit(method: .put, path: "/api/v1/licences/\(film)/take-down", body: .object(["why": "a test"]), isPlayable: false),
    Edit(method: .delete, path: "/api/v1/licences/\(film)/take-down", isPlayable: true),
    Edit(method: .patch, path: "/api/v1/catalog/\(film)", body: .object(["state": "withdrawn"]), isPlayable: false),
    Edit(method: .patch, path: "/api/v1/catalog/\(film)", body: .object(["state": "live"]), isPlayable: true),
    Edit(
      method: .post, path: "/api/v1/licences/\(film)/windows", body: .object(["is_blackout": .bool(true)]),
      isPlayable: false),
  ]

  private let runner: WorkloadRunner
  private let client: WorkloadClient
  private let startsPerSecond: Int
  private var results: [String] = []
  private var nodeCount: Int { runner.options.nodes.count }
  private var now: Instant { runner.world.clock.now }

  public init(world: World, options: WorkloadOptions, seed: UInt64, startsPerSecond: Int) {
    var options = options
    options.workloads = []
    // As long as the web player waits for a first answer.
    options.requestTimeout = .seconds(5)
    runner = WorkloadRunner(world: world, options: options, seed: seed)
    client = WorkloadClient(number: 0, runner: runner)
    self.startsPerSecond = startsPerSecond
  }

  public var problems: [String] { runner.problems }
  public var counters: WorkloadCounters { runner.counters }
  public var figures: String { results.joined(separator: "; ") }

  /// - Parameter cutOff: cuts a node off from the others, or with nil heals the network.
  public func run(cutOff: (_ node: Int?) -> Void) async {
    guard await setUp() else { return runner.fail("the tables, accounts or titles could not be created") }
    let spread = await measure("100 titles") { Self.others[$0 % Self.others.count] }
    for (name, video) in [("one film", Self.film), ("one episode", Self.series)] {
      let p99 = await measure(name) { _ in video }
      if Double(p99) > Self.maxP99Ratio * Double(spread) {
        runner.fail("the p99 of \(name) is \(p99) ms, and that of 100 titles \(spread) ms")
      }
    }
    for edit in Self.edits { await check(edit, cutOff: cutOff) }
  }

  private func setUp() async -> Bool {
    guard await client.makeServices(accounts: max(startsPerSecond, nodeCount)),
      await client.makeTitles(Self.others + Self.episodes + [Self.film]),
      await client.makeSeries(Self.series, episodes: Self.episodes)
    else { return false }
    let entry = JSON.object(["title": "Premiere"])
    let answer = await client.demand(.put, "/api/v1/catalog/\(Self.film)", entry, as: "editor", scopes: ["content"])
    // Until the viewers' plans no longer count as just changed.
    try? await runner.world.spawner.sleep(.seconds(30))
    return answer?.isSuccess == true
  }

  // MARK: Starts

  /// - Returns: the p99, in milliseconds.
  private func measure(_ name: String, video: @escaping (_ number: Int) -> String) async -> Int64 {
    let count = startsPerSecond * Int(Self.phase.wholeMilliseconds) / 1000
    let began = now
    var pending: [Pending<Start>] = []
    for number in 0..<count {
      try? await runner.world.spawner.sleep(max(.zero, began + Self.phase * number / count - now))
      pending.append(beginStart(of: video(number), viewer: number % startsPerSecond, node: number % nodeCount))
    }
    let starts = await ends(of: pending)
    let waits = starts.map { $0.ended - $0.began }
    let failed = starts.count { $0.status != 200 }
    let median = waits.percentile(50)
    results.append("\(name): \(count) starts, p50 \(median) ms, p99 \(waits.percentile(99)) ms, \(failed) failed")
    if failed > 0 { runner.fail("\(failed) starts of \(name) have failed") }
    if median > Self.maxMedianMilliseconds { runner.fail("the median start of \(name) takes \(median) ms") }
    return waits.percentile(99)
  }

  private func beginStart(of video: String, viewer: Int, node: Int) -> Pending<Start> {
    runner.counters.operations += 1
    let began = now
    return runner.world.spawner.begin {
      let answer = await self.client.manifest(video, Account(viewer), device: "web", isDemanded: false, node: node)
      return Start(began: began, ended: self.now, status: answer?.status)
    }
  }

  private func ends(of pending: [Pending<Start>]) async -> [Start] {
    var starts: [Start] = []
    for one in pending { if let start = try? await one.result().get() { starts.append(start) } }
    return starts
  }

  // MARK: Changes of rights

  /// Every node starts the film all the time, so each has its facts when the edit is made.
  private func check(_ edit: Edit, cutOff: (_ node: Int?) -> Void) async {
    func startEverywhere() async -> [Start] {
      await ends(of: (0..<nodeCount).map { beginStart(of: Self.film, viewer: $0, node: $0) })
    }
    for _ in 0..<3 { _ = await startEverywhere() }
    let editorsNode = client.anyNode
    let other = client.anyNode
    cutOff(other == editorsNode || other.isMultiple(of: 2) ? nil : other)
    let answer = await client.demand(
      edit.method, edit.path, edit.body, as: "editor", scopes: ["content", "licensing"], node: editorsNode)
    cutOff(nil)
    guard answer?.isSuccess == true else { return runner.fail("\(edit.path) is refused: \(answer?.json.text ?? "")") }
    for (node, start) in await startEverywhere().enumerated() {
      guard let status = start.status, status < 500, (status == 200) != edit.isPlayable else { continue }
      runner.fail("node \(node + 1) uses the old rights after \(edit.method.rawValue) \(edit.path): \(status)")
    }
    // Until the nodes have found each other again.
    try? await runner.world.spawner.sleep(.seconds(10))
  }
}
