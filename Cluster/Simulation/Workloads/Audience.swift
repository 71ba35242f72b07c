// Viewers of a premiere: every second one watches the same title. Each keeps to one node, as behind a load balancer.

import Base
import World

/// Loop-bound.
public final class Audience {
  private static let heartbeatSeconds = 20
  /// A prime above any number of nodes. With a common factor, each node's viewers would ask for the same few titles.
  private static let otherTitles = 251
  /// As an encode has in one datacenter.
  private static let mediaCopies = 3
  private static let insertsAtOnce = 64

  private struct Viewer {
    var account: Account
    var title: String
    var node: Int
    var stream = ""
    var lease: JSON?
  }

  private let runner: WorkloadRunner
  private let client: WorkloadClient
  private var viewers: [Viewer]
  private var playedSeconds = 0
  /// The requests that have failed, in words.
  public var problems: [String] { runner.problems }

  public init(count: Int, world: World, options: WorkloadOptions) {
    var options = options
    options.workloads = []
    runner = WorkloadRunner(world: world, options: options, seed: 1)
    client = WorkloadClient(number: 0, runner: runner)
    viewers = (0..<count).map { number in
      let title = number % 2 == 0 ? 0 : 1 + number / 2 % Self.otherTitles
      return Viewer(account: Account(number + 1), title: "film-\(title)", node: number / 2 % options.nodes.count)
    }
  }

  /// Creates the services' tables, the titles and the accounts.
  public func prepare() async {
    let titles = (0...Self.otherTitles).map { "film-\($0)" }
    guard await client.makeServices(accounts: 0), await client.makeTitles(titles, copies: Self.mediaCopies)
    else { return runner.fail("the tables and titles cannot be created") }
    let rows = viewers.flatMap { $0.account.inserts }
    let shares = (0..<Self.insertsAtOnce).map { first -> () async -> Bool in
      { [client] in await client.insert(stride(from: first, to: rows.count, by: Self.insertsAtOnce).map { rows[$0] }) }
    }
    if await runner.world.spawner.concurrently(shares).contains(false) { runner.fail("the accounts cannot be created") }
  }

  /// Every viewer asks for a manifest at some time within the period.
  public func start(within period: Duration) async {
    await each(within: period) { [self] index in
      let viewer = viewers[index]
      let answer = await client.manifest(viewer.title, viewer.account, isDemanded: false, node: viewer.node)
      guard let stream = answer?.json["playback_session_id"]?.string else {
        return runner.fail("a manifest request has failed: \(answer?.json.text ?? "no answer")")
      }
      viewers[index].stream = stream
    }
  }

  /// One heartbeat from every viewer, with its position. Every third one has an event.
  public func playOneInterval() async {
    playedSeconds += Self.heartbeatSeconds
    await each(within: .seconds(Self.heartbeatSeconds)) { [self] index in
      let viewer = viewers[index]
      let event = JSON.object([
        "sequence": .integer(Int64(playedSeconds)), "kind": "heartbeat",
        "at_ms": .integer(runner.world.clock.wallMilliseconds), "duration_ms": 60_000,
      ])
      let hasEvent = (playedSeconds / Self.heartbeatSeconds + index / 2) % 3 == 0
      let body = JSON.present([
        "profile_id": .string("\(viewer.account.profile)"), "video_id": .string(viewer.title),
        "playback_session_id": .string(viewer.stream), "lease": viewer.lease,
        "position_ms": .integer(Int64(playedSeconds) * 1_000), "device_type": hasEvent ? "web" : nil,
        "events": hasEvent ? .array([event]) : nil,
      ])
      let answer = await client.ask(
        .put, "/api/v1/playback/heartbeat", body, as: "\(viewer.account.user)", node: viewer.node)
      guard let answer, answer.isSuccess, answer.json["position_problem"] == nil, answer.json["events_problem"] == nil
      else { return runner.fail("a heartbeat has failed: \(answer?.json.text ?? "no answer")") }
      viewers[index].lease = answer.json["lease"]
    }
  }

  private func each(within period: Duration, _ body: @escaping (Int) async -> Void) async {
    let spawner = runner.world.spawner
    let count = viewers.count
    let bodies = viewers.indices.map { index -> () async -> Void in
      {
        try? await spawner.sleep(period * index / count)
        await body(index)
      }
    }
    _ = await spawner.concurrently(bodies)
  }
}
