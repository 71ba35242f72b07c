// A profile of the `streams` workload. It plays on one device at a time, and often goes on with another.

import Base
import Checkers
import World

final class StreamViewer {
  private enum Pace: CaseIterable {
    case steady
    /// Makes its node a busy one.
    case quick
    /// Some heartbeats come just before the lease ends, or after it.
    case tardy
  }

  private final class Stream {
    let id: String
    let key: PositionHistory.Key
    let pace: Pace
    let isRoundRobin: Bool
    /// Whether it tells when it was at a position. Otherwise the node's clock orders its reports.
    let datesReports: Bool
    /// Where its heartbeats go, unless they go round.
    var node: Int
    var lease: JSON?
    /// Until then, nothing but its own player may end it.
    var sureUntil: Int64
    var unsentEvents: [RebufferEvent] = []

    init(_ id: String, _ key: PositionHistory.Key, granted span: Span, random: inout SeededGenerator) {
      self.id = id
      self.key = key
      pace = Pace.allCases[random.below(Pace.allCases.count)]
      isRoundRobin = random.oneIn(3)
      datesReports = random.oneIn(2)
      node = span.node
      sureUntil = span.began + Household.leaseNanoseconds
    }

    var path: String { "/api/v1/streams/\(id)" }
    /// The ID of the node that batches it, with which its lease ends.
    var host: UUID? { lease?.string?.split(separator: ".").dropFirst(2).first.flatMap { UUID(String($0)) } }
  }

  private static let maxFilmMilliseconds = 150_000
  private static let maxRestMilliseconds = 6_000
  private static let seekMilliseconds: Int64 = 90_000
  private static let maxUnsentEvents = 5
  private static let dueNanoseconds: Int64 = 25_000_000_000

  let number: Int
  let household: Household
  let account: Account
  var heartbeatsUntilErasure = Int.max
  private(set) var isWatching = false
  private unowned let workload: StreamWorkload
  private let client: WorkloadClient
  private var device: Int
  private var restsUntil: Int64 = 0
  /// Added to the clock, it gives a position that no earlier report had.
  private var soughtMilliseconds: Int64 = 0

  init(_ number: Int, of household: Household, in workload: StreamWorkload) {
    var account = Account(10_000 + number)
    account.user = household.user
    self.account = account
    self.number = number
    self.household = household
    self.workload = workload
    client = WorkloadClient(number: 0, runner: workload.runner)
    device = 1_000 * number
  }

  var wantsToWatch: Bool { !isWatching && !isErased && now >= restsUntil }
  var profilePath: String { "/api/v1/profiles/\(account.profile)" }
  private var isErased: Bool { heartbeatsUntilErasure <= 0 }
  private var runner: WorkloadRunner { workload.runner }
  private var now: Int64 { runner.world.clock.now.nanoseconds }

  func watch() async {
    guard wantsToWatch else { return }
    isWatching = true
    let key = PositionHistory.Key(profile: number, title: runner.random.below(StreamWorkload.titles.count))
    while !runner.isStopped, !isErased, let stream = await start(key) {
      await play(stream)
      if runner.random.oneIn(3) { break }
      if runner.random.oneIn(2) { device += 1 }
    }
    restsUntil = now + Int64(runner.random.below(Self.maxRestMilliseconds)) * 1_000_000
    isWatching = false
  }

  // MARK: A film

  private func start(_ key: PositionHistory.Key) async -> Stream? {
    household.history.left(device, at: now)
    let title = StreamWorkload.titles[key.title]
    guard let answer = await client.manifest(title, account, device: "device \(device)", isDemanded: false) else {
      household.startWasUnanswered()
      // A node may still run it, and replace what this device plays next.
      device += 1
      return nil
    }
    if let stream = household.overdueStream(in: answer) {
      runner.fail("stream \(stream) holds a slot after a minute of silence")
    }
    guard answer.isSuccess, let id = answer.json["playback_session_id"]?.string else { return nil }
    runner.counters.acknowledgedWrites += 1
    household.history.granted(device, answer.span)
    household.started(id, answer.span)
    checkResume(key, answer)
    return Stream(id, key, granted: answer.span, random: &runner.random)
  }

  private func checkResume(_ key: PositionHistory.Key, _ manifest: ServiceAnswer) {
    guard manifest.hadQuorum else { return }
    let position = manifest.json["bookmarks"]?["resume_position_ms"]?.integer ?? 0
    if position > 0 { workload.resumes += 1 }
    let nodes = runner.options.nodes
    let datacenter = nodes[manifest.span.node].datacenter
    if let problem = workload.positions.checkResume(key, position, isNear: { nodes[$0].datacenter == datacenter }) {
      runner.fail("at a resume, \(problem)")
    }
  }

  private func play(_ stream: Stream) async {
    let sendsHeartbeats = !runner.random.oneIn(6)
    let maxMilliseconds = stream.pace == .quick && !runner.random.oneIn(3) ? 15_000 : Self.maxFilmMilliseconds
    let end = now + Int64(runner.random.below(maxMilliseconds)) * 1_000_000
    while now < end {
      await rest(milliseconds: pause(of: stream))
      if runner.isStopped { return }
      let answer = await household.renewing(stream.id) {
        sendsHeartbeats ? await heartbeat(stream) : await ask(.put, stream.path, node: client.anyNode)
      }
      guard goesOn(stream, after: answer) else { return }
      if sendsHeartbeats { await eraseIfDue() }
    }
    // Some are not given back: their players have died.
    if !runner.random.oneIn(3) { await giveBack(stream) }
  }

  private func pause(of stream: Stream) -> Int {
    if stream.pace == .quick { return 200 + runner.random.below(1_500) }
    if stream.lease == nil { return runner.random.below(20_000) }
    guard stream.pace == .tardy, runner.random.oneIn(2) else { return 20_000 }
    return runner.random.oneIn(4) ? runner.random.below(70_000) : 40_000 + runner.random.below(4_000)
  }

  private func rest(milliseconds: Int) async {
    let end = now + Int64(milliseconds) * 1_000_000
    while now < end, !runner.isStopped {
      try? await runner.world.spawner.sleep(.nanoseconds(min(end - now, 1_000_000_000)))
    }
  }

  private func goesOn(_ stream: Stream, after renewal: ServiceAnswer?) -> Bool {
    guard let renewal, renewal.status != 503 else {
      stream.node = client.anyNode
      return !runner.random.oneIn(4)
    }
    guard renewal.isSuccess else {
      if renewal.span.ended < stream.sureUntil, !isErased {
        runner.fail("a stream is over that nobody has ended: \(renewal.json.text)")
      }
      return false
    }
    stream.lease = renewal.json["lease"]
    guard renewal.holdsSlot else { return true }
    household.history.granted(device, renewal.span)
    stream.sureUntil = renewal.span.began + Household.leaseNanoseconds
    return true
  }

  private func giveBack(_ stream: Stream) async {
    household.history.left(device, at: now)
    let end = await household.renewing(stream.id) {
      runner.random.oneIn(2)
        ? await heartbeat(stream, isLast: true) : await ask(.delete, stream.path, node: client.anyNode)
    }
    guard end?.isSuccess == true, stream.lease != nil, runner.random.oneIn(2) else { return }
    try? await runner.world.spawner.sleep(.seconds(1))
    if await heartbeat(stream)?.holdsSlot == true {
      runner.fail("stream \(stream.id) was renewed more than a second after it had ended")
    }
  }

  /// Its player goes on for as long as nodes let it.
  private func eraseIfDue() async {
    heartbeatsUntilErasure -= 1
    guard heartbeatsUntilErasure == 0 else { return }
    _ = await ask(.delete, profilePath, node: client.anyNode)
  }

  // MARK: A heartbeat

  private func heartbeat(_ stream: Stream, isLast: Bool = false) async -> ServiceAnswer? {
    if runner.random.oneIn(stream.pace == .quick ? 60 : 12) { soughtMilliseconds += Self.seekMilliseconds }
    if stream.isRoundRobin || runner.random.oneIn(20) { stream.node = (stream.node + 1) % runner.options.nodes.count }
    let position = now / 1_000_000 + soughtMilliseconds
    workload.positions.sent(position, of: stream.key, at: now)
    if stream.unsentEvents.count < Self.maxUnsentEvents {
      stream.unsentEvents.append(RebufferEvent(workload.events.send(), clock: runner.world.clock))
    }
    let body = JSON.present([
      "profile_id": .string("\(account.profile)"), "video_id": .string(StreamWorkload.titles[stream.key.title]),
      "playback_session_id": .string(stream.id), "lease": stream.lease, "is_last": isLast ? true : nil,
      "position_ms": .integer(position),
      "reported_at_ms": stream.datesReports ? .integer(runner.world.clock.wallMilliseconds) : nil,
      "device_type": "web", "events": .array(stream.unsentEvents.map(\.json)),
    ])
    if let host = stream.host { runner.onHeartbeatSent?(host, now + Self.dueNanoseconds > stream.sureUntil) }
    guard let answer = await ask(.put, "/api/v1/playback/heartbeat", body, node: stream.node) else { return nil }
    record(answer, of: stream)
    return answer
  }

  private func record(_ answer: ServiceAnswer, of stream: Stream) {
    let isSaved = answer.isSuccess && answer.json["position_problem"] == nil
    workload.positions.answered(stream.key, answer.span, isAcknowledged: isSaved, hadQuorum: answer.hadQuorum)
    guard answer.isSuccess, answer.json["events_problem"] == nil else { return }
    for event in stream.unsentEvents {
      workload.events.acknowledged(event.number, answer.span, hadQuorum: answer.hadQuorum)
    }
    // A player that has missed the answer sends them again.
    if !runner.random.oneIn(4) { stream.unsentEvents = [] }
  }

  private func ask(_ method: FetchMethod, _ path: String, _ body: JSON? = nil, node: Int) async -> ServiceAnswer? {
    await client.ask(method, path, body, as: "\(account.user)", node: node)
  }
}

extension ServiceAnswer {
  /// A node without a quorum lets a stream play on, and says that it could not extend the slot.
  fileprivate var holdsSlot: Bool { isSuccess && json["is_provisional"] == nil }
}
