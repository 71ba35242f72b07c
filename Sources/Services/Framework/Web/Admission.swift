// Admission control for one HTTP listener. A request is refused as it arrives, or dropped while it is queued. Once its
// handler has started it runs to the end, so overload never leaves half of a change.

import Base
import HTTP
import Sessions
import World

/// A listener's connections as a request arrives.
public struct ConnectionUse {
  /// Those with a request or a response under way.
  let busy: Int
  let limit: Int

  public init(busy: Int = 0, limit: Int = 1024) {
    self.busy = busy
    self.limit = limit
  }
}

/// Loop-bound.
final class Admission {
  static let refusal = Problem.busy("It is shedding load to protect playback. Retry, or try another node.")
  private static let abandoned = Problem.busy("The request waited until its client left or its deadline passed.")
  /// A client that closes its side right after the request may still read the response.
  private static let minWaitBeforeDrop = Duration.milliseconds(100)
  /// How long a backlog lasts before answers degrade, and how long they stay so after it. Refusals begin later.
  private static let degradeAfter = Duration.milliseconds(500)

  private let scheduler: Scheduler
  private let clock: any Clock
  /// Requests that are queued or running, by priority.
  private var held = Priority.allCases.map { _ in 0 }
  private var degradedUntil = Instant(nanoseconds: 0)

  init(world: World) {
    scheduler = world.scheduler
    clock = world.clock
  }

  func admits(_ priority: Priority, _ connections: ConnectionUse) -> Bool {
    if priority == .cluster || (hasConnection(for: priority, connections) && hasTime(for: priority)) { return true }
    scheduler.meter.noteShed(priority)
    if priority == .browsing { degradedUntil = clock.now + Self.degradeAfter }
    return false
  }

  func noteShed(_ priority: Priority) { scheduler.meter.noteShed(priority) }

  /// Each class may always hold a sixteenth of the connections, and more while enough stay free for those above it.
  private func hasConnection(for priority: Priority, _ connections: ConnectionUse) -> Bool {
    guard held[Int(priority.rawValue)] >= max(16, connections.limit / 16) else { return true }
    // A handler can outlive its connection.
    let busy = max(connections.busy, held.reduce(0, +))
    switch priority {
    case .cluster, .streaming: return busy < 2 * connections.limit
    case .starting: return busy <= connections.limit * 7 / 8
    case .browsing, .outside, .background: return busy <= connections.limit * 3 / 4
    }
  }

  private func hasTime(for priority: Priority) -> Bool {
    let now = clock.now
    // A load balancer opens another connection for each page that waits here. Refusing pages frees the ones it has.
    if priority == .browsing, held[Int(priority.rawValue)] >= 16,
      let handshakes = scheduler.backlog(of: Workload(.starting, .handshake)),
      handshakes.age(now: now) >= Self.waits(of: priority).standing
    {
      return false
    }
    let workload = Workload(priority, .request)
    guard let backlog = scheduler.backlog(of: workload) else { return true }
    if priority == .browsing, backlog.age(now: now) >= Self.degradeAfter { degradedUntil = now + Self.degradeAfter }
    return backlog.admits(within: Self.waits(of: priority), now: now) && scheduler.hasRoom(for: workload)
  }

  private static func waits(of priority: Priority) -> Backlog.Limits {
    switch priority {
    case .cluster, .streaming: Backlog.Limits(burst: .seconds(4), standing: .seconds(2))
    case .starting: Backlog.Limits(burst: .seconds(2), standing: .seconds(1))
    case .browsing, .outside, .background: Backlog.Limits(burst: .seconds(1), standing: .milliseconds(250))
    }
  }

  func mayStart(_ route: Route) -> Bool { scheduler.mayRun(Workload(route.priority, .request)) }

  /// The request counts until `ended`.
  func began(_ request: AdmittedRequest) {
    held[Int(request.route.priority.rawValue)] += 1
    request.context.shouldDegrade = clock.now < degradedUntil
  }

  func ended(_ request: AdmittedRequest) { held[Int(request.route.priority.rawValue)] -= 1 }

  /// - Parameter start: gets a problem if the request is to be dropped.
  func enqueue(_ request: AdmittedRequest, _ head: RequestHead, start: @escaping (Problem?) -> Void) {
    let route = request.route
    let droppableFrom = clock.now + Self.minWaitBeforeDrop
    // A client may save a position or end its stream as it leaves.
    let isWantedAnyway = [.put, .patch, .delete].contains(route.method)
    scheduler.enqueue(Workload(route.priority, .request), bytes: head.byteCount) { [self] in
      let now = clock.now
      guard !isWantedAnyway, now >= droppableFrom, request.context.isAbandoned(now: now) else { return start(nil) }
      scheduler.meter.noteShed(route.priority)
      start(Self.abandoned)
    }
  }
}
