// Signed-in devices in the middle of long films. Each keeps to one node and does what the manual asks of an app: a
// heartbeat every 20 seconds, events with every third, steering as its TTL says, and a token refresh after a 401.

import Base
import Crypto
import World

/// Loop-bound.
public final class SteadyViewers {
  private final class Device {
    let account: Account
    let session: UUID
    let node: Int
    let title: String
    var accessToken = ""
    var refreshToken = ""
    var stream = JSON.null
    var lease: JSON?

    init(_ number: Int, nodes: Int) {
      account = Account(number + 1)
      session = UUID(high: 0x4002, low: 1 << 63 | UInt64(number))
      node = number % nodes
      title = SteadyViewers.titles[number % SteadyViewers.titles.count]
    }
  }

  public static let heartbeatSeconds = 20
  /// Starts are spread over so long, or the rows that are written every few minutes would come in waves.
  public static let startSeconds = 240
  /// Past the point where a viewing is counted for the charts, which happens once.
  private static let firstPositionSeconds = 600
  private static let titles = (0..<23).map { "film-\($0)" }
  /// The devices' access tokens are up to this old, so that any period has its share of refreshes.
  private static let maxTokenAgeSeconds = 3900
  private static let insertsAtOnce = 256

  public private(set) var refreshes = 0
  public private(set) var steeringRequests = 0
  private let runner: WorkloadRunner
  private let client: WorkloadClient
  private let devices: [Device]
  private var spawner: Spawner { runner.world.spawner }
  private var clock: any Clock { runner.world.clock }
  /// The requests that have failed, in words.
  public var problems: [String] { runner.problems }

  public init(count: Int, world: World, options: WorkloadOptions) {
    var options = options
    options.workloads = []
    runner = WorkloadRunner(world: world, options: options, seed: 1)
    client = WorkloadClient(number: 0, runner: runner)
    devices = (0..<count).map { Device($0, nodes: options.nodes.count) }
  }

  /// Creates the services' tables, the titles, the accounts and their sessions.
  public func prepare() async {
    guard await client.makeServices(accounts: 0), await client.makeTitles(Self.titles)
    else { return runner.fail("the tables and titles cannot be created") }
    // The daily scrub scans all titles ten minutes after a start. A count of a few minutes would charge it to streams.
    guard await client.insert(["INSERT INTO marquee.paused_jobs (scope, name) VALUES ('all', 'scrub_media')"])
    else { return runner.fail("the scrub cannot be paused") }
    let now = clock.wallMilliseconds
    let rows = devices.flatMap {
      $0.account.inserts + [
        "INSERT INTO marquee_strong.accounts (user_id, kind, id, device, turn, created_at, used_at)"
          + " VALUES (\($0.account.user), 'session', \($0.session), 'TV', 0, \(now), \(now))"
      ]
    }
    let shares = (0..<Self.insertsAtOnce).map { first -> () async -> Bool in
      { [client] in await client.insert(stride(from: first, to: rows.count, by: Self.insertsAtOnce).map { rows[$0] }) }
    }
    if await spawner.concurrently(shares).contains(false) { runner.fail("the accounts cannot be created") }
  }

  /// All start within `startSeconds`, and play until their process ends.
  public func start() {
    for (index, device) in devices.enumerated() {
      // At random, since even gaps would bring each node's heartbeats in step.
      let delay = Duration.milliseconds(runner.random.below(1_000 * Self.startSeconds))
      spawner.spawn {
        try? await self.spawner.sleep(delay)
        await self.play(on: device, tokenAgeSeconds: Self.maxTokenAgeSeconds * index / self.devices.count)
      }
    }
  }

  private func play(on device: Device, tokenAgeSeconds: Int) async {
    device.accessToken = token(of: device, ageSeconds: 0)
    device.refreshToken = token(of: device, ageSeconds: 0, isRefresh: true)
    let request: [JSON.Member] = [JSON.Member("device", .object(["type": "web"]))]
    guard let manifest = await send(.post, "manifest", request, from: device) else { return }
    device.stream = manifest["playback_session_id"] ?? .null
    spawner.spawn { await self.steer(device) }
    let began = clock.now
    for beat in 1... {
      try? await spawner.sleep(max(.zero, began + .seconds(Self.heartbeatSeconds * beat) - clock.now))
      guard let answer = await send(.put, "heartbeat", heartbeat(beat, of: device), from: device) else { return }
      device.lease = answer["lease"]
      if beat == 1 { device.accessToken = token(of: device, ageSeconds: tokenAgeSeconds) }
    }
  }

  private func heartbeat(_ beat: Int, of device: Device) -> [JSON.Member] {
    let event = JSON.object([
      "sequence": .integer(Int64(beat)), "kind": "heartbeat", "at_ms": .integer(clock.wallMilliseconds),
      "duration_ms": 60_000,
    ])
    let hasEvent = beat.isMultiple(of: 3)
    let body = JSON.present([
      "playback_session_id": device.stream, "lease": device.lease,
      "position_ms": .integer(Int64(1000 * (Self.firstPositionSeconds + Self.heartbeatSeconds * beat))),
      "device_type": hasEvent ? "web" : nil,
      "events": hasEvent ? .array([event]) : nil,
    ])
    return body.members ?? []
  }

  private func send(_ method: FetchMethod, _ route: String, _ members: [JSON.Member], from device: Device) async
    -> JSON?
  {
    let names = JSON.object(["profile_id": .string("\(device.account.profile)"), "video_id": .string(device.title)])
    let path = "/api/v1/playback/\(route)"
    var answer = await client.ask(method, path, names.adding(members), token: device.accessToken, node: device.node)
    if answer?.status == 401 {
      await refresh(device)
      answer = await client.ask(method, path, names.adding(members), token: device.accessToken, node: device.node)
    }
    guard let answer, answer.isSuccess, answer.json["position_problem"] == nil, answer.json["events_problem"] == nil
    else {
      runner.fail("a \(route) has failed: \(answer?.json.text ?? "no answer")")
      return nil
    }
    return answer.json
  }

  private func refresh(_ device: Device) async {
    refreshes += 1
    let body = JSON.object(["refresh_token": .string(device.refreshToken)])
    let answer = await client.ask(.post, "/api/v1/sessions/refresh", body, token: "", node: device.node)
    device.accessToken = answer?.json["access_token"]?.string ?? ""
    device.refreshToken = answer?.json["refresh_token"]?.string ?? ""
  }

  private func steer(_ device: Device) async {
    while let seconds = await client.ask(.get, "/api/v1/steering", token: "", node: device.node)?.json["TTL"]?.integer {
      steeringRequests += 1
      try? await spawner.sleep(.seconds(seconds))
    }
    runner.fail("a steering request has failed")
  }

  /// As a sign-in would have made it. That would cost a password hash for each device.
  private func token(of device: Device, ageSeconds: Int, isRefresh: Bool = false) -> String {
    let issuedAt = clock.wallSeconds - Int64(ageSeconds)
    let claims = BearerClaims(
      subject: "\(device.account.user)", audience: isRefresh ? "marquee-refresh" : BearerTokens.apiAudience,
      issuedAt: issuedAt, expiresAt: issuedAt + (isRefresh ? 86_400 : 300), sessionID: device.session,
      id: isRefresh ? "0" : nil)
    return runner.options.bearerTokens?.mint(claims) ?? ""
  }
}
