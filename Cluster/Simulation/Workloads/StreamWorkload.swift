// Devices of one account that want to play, more than its plan has streams, on all nodes at once: no more do than may.

import Base
import Checkers
import World

final class StreamWorkload: Workload {
  static let name = "streams"
  static let oneRunIn = 8
  private static let video = "film-0"
  private static let account = Account(10_000)
  /// Standard's.
  private static let limit = 2
  /// A lease is 45 s long; nodes' clocks may be a second apart.
  private static let leaseNanoseconds: Int64 = 44_000_000_000

  private unowned let runner: WorkloadRunner
  /// By client: times that a device became another one.
  private var devices: [Int: Int] = [:]
  private var history = StreamHistory(limit: StreamWorkload.limit, leaseNanoseconds: StreamWorkload.leaseNanoseconds)

  init(_ runner: WorkloadRunner) { self.runner = runner }

  /// Leases end by the clock.
  var bearsClockJumps: Bool { false }
  var figures: [(name: String, count: Int)] { [(Self.name, history.count)] }
  func suffered(_ damage: Damage, at time: Int64) {}

  func setUp(_ client: WorkloadClient) async -> Bool {
    guard await client.makeServices(accounts: 0), await client.makeTitles([Self.video]) else { return false }
    return await client.insert([
      "INSERT INTO marquee.users (user_id, subscription) VALUES (\(Self.account.user), 'standard')",
      "INSERT INTO marquee.profiles (user_id, profile_id) VALUES (\(Self.account.user), \(Self.account.profile))",
    ])
  }

  func step(_ client: WorkloadClient) async {
    history.left(client.number, at: runner.world.clock.now.nanoseconds)
    let device = "device \(client.number).\(devices[client.number, default: 0])"
    let answer = await client.manifest(Self.video, Self.account, device: device, isDemanded: false)
    // What nobody has answered may yet take the place of what the device plays next.
    if answer == nil { devices[client.number, default: 0] += 1 }
    guard let answer, answer.isSuccess, let stream = answer.json["playback_session_id"]?.string else { return }
    runner.counters.acknowledgedWrites += 1
    history.granted(client.number, answer.span)
    var sureUntil = answer.span.began + Self.leaseNanoseconds
    let path = "/api/v1/streams/\(stream)"
    let sendsHeartbeats = runner.random.oneIn(2)
    let usualNode = runner.random.oneIn(3) ? nil : client.anyNode
    // Short pauses let a node come to remember the stream before the run ends.
    let usualPause = usualNode != nil && runner.random.oneIn(2) ? 500 : 20_000
    var lease: JSON?
    for _ in 0..<runner.random.below(sendsHeartbeats ? 10 : 4) where !runner.isStopped {
      // Some heartbeats come after the lease has ended.
      let maxPause = sendsHeartbeats && runner.random.oneIn(8) ? 70_000 : usualPause
      try? await runner.world.spawner.sleep(.milliseconds(runner.random.below(maxPause)))
      let renewed =
        sendsHeartbeats
        ? await heartbeat(of: stream, lease: lease, at: usualNode, client)
        : await client.ask(.put, path, as: "\(Self.account.user)", node: client.anyNode)
      guard let renewed, renewed.status != 503 else { continue }
      guard renewed.isSuccess else {
        if renewed.span.ended < sureUntil {
          runner.fail("a stream is over that nobody has ended: \(renewed.json.text)")
        }
        return
      }
      lease = renewed.json["lease"]
      guard renewed.holdsSlot else { continue }
      history.granted(client.number, renewed.span)
      sureUntil = renewed.span.began + Self.leaseNanoseconds
    }
    // Some are not given back: their players have died.
    guard runner.random.oneIn(2) else { return }
    history.left(client.number, at: runner.world.clock.now.nanoseconds)
    let end = await client.ask(.delete, path, as: "\(Self.account.user)", node: client.anyNode)
    guard end?.isSuccess == true, lease != nil else { return }
    try? await runner.world.spawner.sleep(.seconds(1))
    if await heartbeat(of: stream, lease: lease, at: usualNode, client)?.holdsSlot == true {
      runner.fail("stream \(stream) was renewed more than a second after it had ended")
    }
  }

  private func heartbeat(of stream: String, lease: JSON?, at node: Int?, _ client: WorkloadClient) async
    -> ServiceAnswer?
  {
    let body = JSON.present([
      "profile_id": .string("\(Self.account.profile)"), "video_id": .string(Self.video),
      "playback_session_id": .string(stream), "lease": lease,
    ])
    return await client.ask(
      .put, "/api/v1/playback/heartbeat", body, as: "\(Self.account.user)", node: node ?? client.anyNode)
  }

  func check(_ client: WorkloadClient) async {
    for problem in history.problems { runner.fail(problem) }
    // Whatever became of the others, nobody is kept out for over a minute.
    try? await runner.world.spawner.sleep(.seconds(60))
    let answer = await client.manifest(Self.video, Self.account, device: "the last", isDemanded: true)
    if let answer, !answer.isSuccess { runner.fail("nobody plays, and nobody may: \(answer.json.text)") }
  }
}

extension ServiceAnswer {
  /// A node without a quorum lets a stream play on, and says that it could not extend the slot.
  fileprivate var holdsSlot: Bool { isSuccess && json["is_provisional"] == nil }
}
