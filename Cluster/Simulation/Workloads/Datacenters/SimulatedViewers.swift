// Viewers who play through the loss of a datacenter, and others who keep starting playback. They behave as the web
// player does: a heartbeat every 20 seconds, and up to four tries of a request, each at the next node.
//
// A stream counts as stopped if a heartbeat is refused, or if none succeeds before its lease ends. No media is fetched.

import Base
import World

final class SimulatedViewers {
  private static let video = "film-0"
  private static let heartbeat = Duration.seconds(20)
  private static let lease = Duration.seconds(45)
  private static let manifestInterval = Duration.seconds(10)
  private static let maxTries = 4

  private let client: WorkloadClient
  /// How many viewers play, and how many others keep starting playback.
  private let count: Int
  private var isStopped = false
  private var hasLost = false
  /// By viewer, the node that it asks next.
  private var nodes: [Int: Int] = [:]
  /// By stream, when it was last renewed. A stream that has stopped is missing.
  private var renewedAt: [Int: Instant] = [:]
  private var longestGap = Duration.zero
  /// How long viewers have waited for their manifests, with all tries, before the loss and after it.
  private var waitsBefore: [Duration] = []
  private var waitsAfter: [Duration] = []
  private var failedManifests = 0
  private var runner: WorkloadRunner { client.runner }
  private var now: Instant { runner.world.clock.now }

  init(client: WorkloadClient, count: Int) {
    self.client = client
    self.count = count
  }

  var figures: [String] {
    [
      "\(renewedAt.count) of \(count) streams kept playing, renewed at most \(Self.milliseconds(longestGap)) ms apart",
      "manifests with all up: \(Self.percentiles(waitsBefore))",
      "manifests after the loss: \(Self.percentiles(waitsAfter))", "\(failedManifests) manifests failed",
    ]
  }

  private static func milliseconds(_ duration: Duration) -> Int64 { duration.wholeNanoseconds / 1_000_000 }

  private static func percentiles(_ waits: [Duration]) -> String {
    guard !waits.isEmpty else { return "none" }
    let sorted = waits.sorted()
    func percentile(_ percent: Int) -> Int64 { milliseconds(sorted[(sorted.count * percent + 99) / 100 - 1]) }
    return "\(waits.count), p50 \(percentile(50)) ms, p90 \(percentile(90)) ms, p99 \(percentile(99)) ms"
  }

  func setUp() async -> Bool {
    guard await client.makeServices(accounts: 2 * count) else { return false }
    return await client.makeTitles([Self.video])
  }

  func start() {
    for viewer in 0..<count {
      runner.world.spawner.spawn { await self.play(as: viewer) }
      runner.world.spawner.spawn { await self.browse(as: self.count + viewer) }
    }
  }

  func noteLoss() {
    hasLost = true
    if renewedAt.count < count { runner.fail("only \(renewedAt.count) of \(count) streams play before the loss") }
  }

  func stop() {
    isStopped = true
    for viewer in renewedAt.keys.sorted() { noteRenewal(of: viewer) }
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
    let answer = await retrying(as: viewer) {
      await client.manifest(Self.video, Account(viewer), device: "web \(viewer)", isDemanded: false, node: $0)
    }
    if hasLost { waitsAfter.append(now - began) } else { waitsBefore.append(now - began) }
    guard let answer else {
      failedManifests += 1
      return nil
    }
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
