// Viewers who play through the loss of a datacenter, and others who keep starting playback. They behave as the web
// player does: a heartbeat every 20 seconds, and up to four tries of a request, each at the next node.
//
// A stream counts as stopped if a heartbeat is refused, or if none succeeds before its lease ends. No media is fetched.

import Base
import World

final class SimulatedViewers {
  private static let video = "film-0"
  private static let series = "series-0"
  private static let episodes = ["episode-1", "episode-2"]
  private static let heartbeat = Duration.seconds(20)
  private static let lease = Duration.seconds(45)
  private static let manifestInterval = Duration.seconds(10)
  private static let maxTries = 4

  private let client: WorkloadClient
  /// How many viewers play, and how many others keep starting playback.
  private let count: Int
  private var isStopped = false
  private var lostDatacenter: Int?
  /// By viewer, the node that it asks next.
  private var nodes: [Int: Int] = [:]
  /// By stream, when it was last renewed. A stream that has stopped is missing.
  private var renewedAt: [Int: Instant] = [:]
  private var longestGap = Duration.zero
  private var starts = StartTimes()
  private var runner: WorkloadRunner { client.runner }
  private var now: Instant { runner.world.clock.now }

  init(client: WorkloadClient, count: Int) {
    self.client = client
    self.count = count
  }

  var figures: [String] {
    let gap = Self.milliseconds(longestGap)
    return ["\(renewedAt.count) of \(count) streams kept playing, renewed at most \(gap) ms apart"] + starts.figures
  }

  private static func milliseconds(_ duration: Duration) -> Int64 { duration.wholeNanoseconds / 1_000_000 }

  func setUp() async -> Bool {
    guard await client.makeServices(accounts: 2 * count) else { return false }
    guard await client.makeTitles([Self.video] + Self.episodes) else { return false }
    return await client.makeSeries(Self.series, episodes: Self.episodes)
  }

  func start() {
    for viewer in 0..<count {
      runner.world.spawner.spawn { await self.play(as: viewer) }
      runner.world.spawner.spawn { await self.browse(as: self.count + viewer) }
    }
  }

  func noteLoss(of datacenter: Int) {
    lostDatacenter = datacenter
    if renewedAt.count < count { runner.fail("only \(renewedAt.count) of \(count) streams play before the loss") }
  }

  func stop() {
    isStopped = true
    for viewer in renewedAt.keys.sorted() { noteRenewal(of: viewer) }
    starts.problems.forEach(runner.fail)
  }

  private func noteRenewal(of viewer: Int) {
    let gap = now - (renewedAt[viewer] ?? now)
    longestGap = max(longestGap, gap)
    renewedAt[viewer] = gap > Self.lease ? nil : now
    if gap > Self.lease { runner.fail("stream \(viewer) was not renewed for \(Self.milliseconds(gap)) ms") }
  }

  private func play(as viewer: Int) async {
    await sleep(until: now + Self.heartbeat * viewer / count)
    guard let stream = await manifest(as: viewer)?.json["playback_session_id"] else { return }
    noteRenewal(of: viewer)
    let began = now
    var lease: JSON?
    for beat in 1... {
      await sleep(until: began + Self.heartbeat * beat)
      guard !isStopped, renewedAt[viewer] != nil else { return }
      let body = JSON.present([
        "profile_id": .string("\(Account(viewer).profile)"), "video_id": .string(Self.video),
        "playback_session_id": stream, "lease": lease, "position_ms": .integer(Self.milliseconds(now - began)),
      ])
      let answer = await retrying(as: viewer) {
        await client.ask(.put, "/api/v1/playback/heartbeat", body, as: "\(Account(viewer).user)", node: $0)
      }
      guard let answer, !isStopped else { continue }
      guard answer.isSuccess else {
        renewedAt[viewer] = nil
        return runner.fail("stream \(viewer) has stopped: \(answer.json.text)")
      }
      lease = answer.json["lease"]
      noteRenewal(of: viewer)
    }
  }

  private func browse(as viewer: Int) async {
    var next = now + Self.manifestInterval * (viewer - count) / count
    while true {
      await sleep(until: next)
      guard !isStopped else { return }
      _ = await manifest(as: viewer)
      next = max(now, next + Self.manifestInterval)
    }
  }

  private func manifest(as viewer: Int) async -> ServiceAnswer? {
    let began = now
    let isEpisode = viewer >= count && viewer.isMultiple(of: 2)
    let firstNode = runner.options.nodes[nodes[viewer, default: viewer] % runner.options.nodes.count]
    var tries = 0
    let answer = await retrying(as: viewer) {
      tries += 1
      return await client.manifest(
        isEpisode ? Self.series : Self.video, Account(viewer), device: "web \(viewer)", isDemanded: false, node: $0)
    }
    var kind: StartTimes.Kind = isEpisode ? .episode : .film
    if let lostDatacenter { kind = firstNode.datacenter == lostDatacenter ? .atLostNode : .atSurvivor }
    starts.add(now - began, kind, hasFailed: kind == .atLostNode ? answer == nil : tries > 1)
    guard let answer else { return nil }
    if !answer.isSuccess { runner.fail("a manifest is refused: \(answer.json.text)") }
    return answer
  }

  /// - Returns: nil if no try got a final answer.
  private func retrying(as viewer: Int, _ ask: (_ node: Int) async -> ServiceAnswer?) async -> ServiceAnswer? {
    for _ in 0..<Self.maxTries {
      let node = nodes[viewer, default: viewer] % runner.options.nodes.count
      runner.counters.operations += 1
      if let answer = await ask(node), answer.status < 500 { return answer }
      nodes[viewer] = node + 1
    }
    return nil
  }

  private func sleep(until instant: Instant) async { try? await runner.world.spawner.sleep(max(.zero, instant - now)) }
}
