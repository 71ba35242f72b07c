// One request on its way through the external store's nodes, until it is answered or its deadline has passed. A read
// that is unusually slow, or an idempotent request at a suspect node, is also sent to the next node. The first answer
// counts.

import Base
import Frames
import Sessions
import World

/// Loop-bound.
final class ExternalRequest {
  private static let maxNodes = 3
  private static let maxPreparations = 3
  private static let checkInterval = Duration.milliseconds(500)
  private static let startInterval = Duration.milliseconds(20)
  /// How long a request that cannot go elsewhere waits for a suspect node, such as one that collects garbage.
  private static let suspectPatience = Duration.seconds(2)

  private let runner: ExternalRunner
  private let statement: ExternalStatement
  private let request: () -> Request
  private let route: ExternalCluster.Route
  private let policy: RetryPolicy
  private let deadline: Instant
  private var completion: ((Result<Response, QueryFailure>) -> Void)?
  private var tried: [StoreNode] = []
  private var outstanding: [StoreNode] = []
  private var preparations = 0
  private var lastFailure: QueryFailure?
  private var sentAt = Instant.never
  private var timer: TimerToken?
  private var speculationTimer: TimerToken?

  private var cluster: ExternalCluster { runner.cluster }
  private var now: Instant { cluster.world.clock.now }

  /// - Parameter request: is called for each attempt, since the statement's ID may change.
  init(
    _ statement: ExternalStatement, in runner: ExternalRunner, route: ExternalCluster.Route, policy: RetryPolicy,
    deadline: Instant, request: @escaping () -> Request,
    completion: @escaping (Result<Response, QueryFailure>) -> Void
  ) {
    self.statement = statement
    self.runner = runner
    self.route = route
    self.policy = policy
    self.deadline = deadline
    self.request = request
    self.completion = completion
  }

  func start() {
    if cluster.isStarting, now < deadline {
      _ = cluster.world.timers.schedule(after: Self.startInterval, start)
      return
    }
    scheduleCheck()
    if policy.speculates, let delay = statement.latency.speculationDelay {
      runner.speculations.noteRead()
      speculationTimer = cluster.world.timers.schedule(after: delay, speculate)
    }
    tryNextNode()
  }

  private func speculate() {
    speculationTimer = nil
    guard tried.count == 1, let node = cluster.coordinator(for: route, besides: tried), !node.isSuspect,
      runner.speculations.spend()
    else { return }
    attempt(on: node)
  }

  private func tryNextNode() {
    guard tried.count < Self.maxNodes, let node = cluster.coordinator(for: route, besides: tried) else {
      guard outstanding.isEmpty else { return }
      let busy = QueryFailure.request(.overloaded("too many requests are waiting for the external store"))
      // An attempt that may have run must not be reported as one that never began.
      return finish(.failure(lastFailure ?? cluster.failure?.queryFailure ?? busy))
    }
    attempt(on: node)
  }

  private func attempt(on node: StoreNode) {
    if !tried.isEmpty { runner.counters.retries += 1 }
    tried.append(node)
    outstanding.append(node)
    send(to: node)
  }

  private func send(to node: StoreNode) {
    sentAt = now
    node.send(request()) { [self, sentAt] response in
      guard completion != nil else { return }
      switch response {
      case nil: take(policy.unanswered, from: node)
      case .error(let error)? where error.code == .unprepared && preparations < Self.maxPreparations: prepare(on: node)
      case .error(let error)?:
        if error.code == .unauthorized { runner.refusedPermission(error.message) }
        take(policy.decision(on: error), from: node)
      case let response?:
        if policy.speculates { statement.latency.record(now - sentAt) }
        finish(.success(response))
      }
    }
  }

  /// The node has not run the statement, so even a lightweight transaction is sent again.
  private func prepare(on node: StoreNode) {
    preparations += 1
    node.send(.prepare(statement.text)) { [self] response in
      guard completion != nil else { return }
      switch response {
      case .prepared(let prepared)?:
        statement.take(prepared)
        send(to: node)
      case .error(let error)?: take(policy.decision(on: error), from: node)
      default:
        take(
          RetryPolicy.Decision(triesAnotherNode: true, failure: ExternalFailure.unreachable("").queryFailure),
          from: node)
      }
    }
  }

  private func take(_ decision: RetryPolicy.Decision, from node: StoreNode) {
    outstanding.removeAll { $0 === node }
    lastFailure = decision.failure
    if decision.triesAnotherNode { tryNextNode() } else { finish(.failure(decision.failure)) }
  }

  private func scheduleCheck() {
    timer = cluster.world.timers.schedule(after: max(.zero, min(Self.checkInterval, deadline - now)), check)
  }

  private func check() {
    timer = nil
    let isSuspect = outstanding.allSatisfy(\.isSuspect)
    if policy.kind.isIdempotent, isSuspect, now < deadline { tryNextNode() }
    guard completion != nil else { return }
    let isAbandoned = isSuspect && now - sentAt >= Self.suspectPatience
    guard now < deadline, !isAbandoned else { return finish(.failure(policy.unanswered.failure)) }
    scheduleCheck()
  }

  private func finish(_ result: Result<Response, QueryFailure>) {
    guard let completion else { return }
    self.completion = nil
    for case let timer? in [timer, speculationTimer] { cluster.world.timers.cancel(timer) }
    completion(result)
  }
}
