// A device that plays, browses and retries as the web app does. It keeps a rotating refresh token, as other apps do.
// Once it is signed out or its title is taken down, it tries every node in turn instead.

import Base
import Checkers
import Workloads
import World

final class SimulatedViewer {
  private struct Stream {
    var id: JSON
    var lease: JSON?
    /// The parts of a media URL after /media/, of which the first is the pass.
    var path: [Substring]
    var renewedAt: Double
    var unsentEvents: [RebufferEvent] = []
  }

  enum Revocation {
    case signOut, takeDown
  }

  static let segmentSeconds = 6.0
  private static let bufferSeconds = 30.0
  private static let heartbeatSeconds = 20.0
  private static let maxTries = 4

  let account: ViewerAccount
  /// Set before it is asked for, and the time once it is acknowledged.
  var revocation: Revocation?
  var revokedAt: Double?
  var wish: ViewerHistory.Action? = .start
  /// Whether it gives up its first try at a start after a second.
  var isImpatient = false
  private unowned let run: ViewerRun
  private var accessToken = ""
  private var refreshToken: String
  private var stream: Stream?
  private var bufferedUntil = 0.0
  private var nextHeartbeat = 0.0
  /// From the last acknowledged report to the last one that was sent.
  private var positions: ClosedRange<Int64> = 0...0
  /// The last report that a quorum has acknowledged.
  private var quorumPosition: Int64 = 0
  private var probes = 0

  init(_ account: ViewerAccount, in run: ViewerRun) {
    self.account = account
    self.run = run
    refreshToken = account.firstRefreshToken(now: run.world.clock.wallSeconds)
  }

  private var now: Double { run.now }

  // MARK: Steps, each in a loop of its own

  func act() async {
    guard revocation == nil else { return await probe() }
    if accessToken.isEmpty || wish == .refresh || run.oneIn(30) { await refresh() }
    if run.oneIn(20) { await browse() }
    if wish == .start || run.oneIn(stream == nil ? 5 : 150) { await start() }
    wish = nil
  }

  func renewIfDue() async {
    guard revocation == nil, now >= nextHeartbeat else { return }
    nextHeartbeat = now + Self.heartbeatSeconds
    await heartbeat()
    if run.oneIn(5) { await resumeElsewhere() }
  }

  /// A segment is asked for as a cache does it, which passes the same gate as its bytes.
  func fillBuffer() async {
    guard let stream, bufferedUntil + Self.segmentSeconds <= now + Self.bufferSeconds else { return }
    let began = now
    let path = "/api/v1/media-access/" + stream.path.joined(separator: "/")
    let answer = await run.balancer.send(ViewerRequest(method: .get, path: path))
    if now > bufferedUntil, revocation == nil {
      run.history.stalled(at: now, why: "viewer \(account.number): \(answer.text)")
    }
    if answer.isSuccess, let revokedAt, began > max(revokedAt, stream.renewedAt) + Double(run.passSeconds) + 30 {
      run.history.fail("media was served after a revoked stream's last pass", at: began)
    }
    if answer.isSuccess || now > bufferedUntil { bufferedUntil = max(now, bufferedUntil) + Self.segmentSeconds }
  }

  /// After the last fault.
  func checkPosition() async {
    guard revocation == nil else { return }
    await refresh()
    await heartbeat(reportsPosition: false)
    let found = await start()["bookmarks"]?["resume_position_ms"]?.integer ?? -1
    if !positions.contains(found) {
      run.history.fail("a film resumes at \(found) ms, not within \(positions)", at: now)
    }
  }

  /// - Parameter stored: its row of `bookmarks`, once it has been silent for a while.
  func checkBookmark(_ stored: Int64) -> String? {
    revocation != nil || positions.contains(stored) ? nil : "a bookmark is at \(stored) ms, not within \(positions)"
  }

  /// The account's tablet asks any node for the film, even one that the balancer avoids.
  func resumeElsewhere() async {
    guard revocation == nil else { return }
    let oldest = quorumPosition
    var request = manifestRequest(device: .object(["type": "tablet"]))
    request.token = account.ownerToken(now: run.world.clock.wallSeconds)
    checkResume(await run.balancer.send(request, to: run.anyNode), oldest: oldest)
  }

  /// - Parameter oldest: `quorumPosition` when the manifest was requested.
  private func checkResume(_ manifest: ViewerAnswer, oldest: Int64) {
    guard manifest.hadQuorum, let found = manifest.json["bookmarks"]?["resume_position_ms"]?.integer else { return }
    if oldest > 0 { run.resumes += 1 }
    if !(oldest...positions.upperBound).contains(found) {
      run.history.fail("a film resumes at \(found) ms, not within \(oldest...positions.upperBound)", at: now)
    }
  }

  // MARK: Actions

  private func refresh() async {
    let body = JSON.object(["refresh_token": .string(refreshToken)])
    let answer = await ask(.refresh, ViewerRequest(method: .post, path: "/api/v1/sessions/refresh", body: body))
    accessToken = answer.json["access_token"]?.string ?? accessToken
    refreshToken = answer.json["refresh_token"]?.string ?? refreshToken
  }

  private func browse() async {
    let page = run.oneIn(2) ? "home" : "titles/\(account.title)"
    _ = await ask(.browse, ViewerRequest(method: .get, path: "/api/v1/\(page)?profile_id=\(account.profile)"))
  }

  @discardableResult
  private func start() async -> JSON {
    // The old film ends even if the new one is refused, because the outcome of a try may be unknown.
    stream = nil
    let oldest = quorumPosition
    let answer = await ask(.start, manifestRequest(device: .object(["type": "web"])))
    checkResume(answer, oldest: oldest)
    let manifest = answer.json
    guard let id = manifest["playback_session_id"], let url = manifest["manifests"]?["hls"]?.string else {
      return .null
    }
    stream = Stream(id: id, path: Array(url.split(separator: "/").dropFirst(3)), renewedAt: now)
    bufferedUntil = now + Self.bufferSeconds
    nextHeartbeat = now + Self.heartbeatSeconds
    return manifest
  }

  private func manifestRequest(device: JSON) -> ViewerRequest {
    let body = JSON.object([
      "video_id": .string(account.title), "profile_id": .string("\(account.profile)"), "device": device,
    ])
    return ViewerRequest(method: .post, path: "/api/v1/playback/manifest", body: body)
  }

  private func heartbeat(reportsPosition: Bool = true) async {
    guard let id = stream?.id else { return }
    let position = Int64(now * 1000)
    if reportsPosition {
      positions = positions.lowerBound...position
      stream?.unsentEvents.append(RebufferEvent(run.events.send(), clock: run.world.clock))
    }
    let events = stream?.unsentEvents ?? []
    let began = run.world.clock.now.nanoseconds
    let body = JSON.present([
      "profile_id": .string("\(account.profile)"), "video_id": .string(account.title), "playback_session_id": id,
      "lease": stream?.lease, "position_ms": reportsPosition ? .integer(position) : nil,
      "reported_at_ms": .integer(run.world.clock.wallMilliseconds), "device_type": "web",
      "events": .array(events.map(\.json)),
    ])
    let answer = await ask(.heartbeat, ViewerRequest(method: .put, path: "/api/v1/playback/heartbeat", body: body))
    guard stream?.id == id else { return }
    if answer.status == 409, revocation == nil {
      if !run.allowsStarts || answer.json["type"]?.string?.hasSuffix("plan-changed") != true {
        run.history.fail("a film was ended (viewer \(account.number): \(answer.text))", at: now)
      }
      stream = nil
    }
    guard let pass = answer.json["media_pass"]?.string else { return }
    if reportsPosition, answer.json["position_problem"] == nil {
      positions = position...position
      if answer.hadQuorum { quorumPosition = position }
    }
    if answer.json["events_problem"] == nil {
      let span = Span(began: began, ended: run.world.clock.now.nanoseconds, node: 0)
      for event in events { run.events.acknowledged(event.number, span, hadQuorum: answer.hadQuorum) }
      stream?.unsentEvents = []
    }
    stream?.lease = answer.json["lease"]
    stream?.renewedAt = now
    // Native players cannot change their URLs.
    if account.number % 3 != 0 { stream?.path[0] = pass[...] }
  }

  private func probe() async {
    guard revokedAt != nil, run.oneIn(4) else { return }
    probes += 1
    await heartbeat(reportsPosition: false)
    if revocation == .signOut { await refresh() }
  }

  // MARK: Requests

  private func ask(_ action: ViewerHistory.Action, _ request: ViewerRequest) async -> ViewerAnswer {
    let began = now
    var answer = await attempt(action, request, number: 1)
    for number in 2...Self.maxTries where revocation == nil && (answer.isPassing || answer.status == 401) {
      if answer.status == 401, action != .refresh { await refresh() }
      try? await run.world.spawner.sleep(.milliseconds(400))
      answer = await attempt(action, request, number: number)
    }
    run.actions += 1
    guard revocation == nil, !answer.isSuccess, action != .heartbeat || answer.status != 409 else { return answer }
    let why = "viewer \(account.number): \(answer.text)"
    if answer.isPassing || answer.status == 401 {
      run.history.failed(action, during: began...now, why: why)
    } else {
      run.history.fail("a \(action) was refused for good (\(why))", at: now)
    }
    return answer
  }

  private func attempt(_ action: ViewerHistory.Action, _ request: ViewerRequest, number: Int) async -> ViewerAnswer {
    var request = request
    request.token = accessToken
    request.timeout = .seconds(isImpatient && action == .start && number == 1 ? 1 : 3 + 2 * number)
    let began = now
    let answer =
      revocation == nil
      ? await run.balancer.send(request, affinity: [.start, .heartbeat].contains(action) ? account.number : nil)
      : await run.balancer.send(request, to: probes % run.balancer.addresses.count)
    guard answer.isSuccess, action != .browse else { return answer }
    let isLimited = ViewerAccount.isLimited(answer.json["access_token"]?.string ?? "", now: run.world.clock.wallSeconds)
    run.history.granted(
      action, at: began, isProvisional: isLimited || answer.json["is_provisional"] != nil,
      revokedAt: action == .refresh && revocation == .takeDown ? nil : revokedAt)
    return answer
  }
}
