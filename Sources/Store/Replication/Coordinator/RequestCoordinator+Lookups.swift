// The shell around `LookupCore`. A replica answers for all its token ranges at once. Where the entries are in token
// order, a large cluster is asked in steps that cover more and more of the ring, until enough entries are known.

import Base
import Data
import Peers
import Ring
import World

public struct LookupRequest {
  public var keyspace: String
  public var lookup: IndexLookup
  public var consistency: Consistency
  public var deadline: Instant?
  public var trace: RequestTrace?
  /// Whether the entries' positions begin with their rows' tokens. Those of views and vectors do not.
  public var isInTokenOrder = false
  /// Each range of positions lies within one partition, so a host is sent only those of its own partitions.
  public var isProbe = false

  public init(
    keyspace: String, lookup: IndexLookup, consistency: Consistency, deadline: Instant? = nil,
    trace: RequestTrace? = nil
  ) {
    self.keyspace = keyspace
    self.lookup = lookup
    self.consistency = consistency
    self.deadline = deadline
    self.trace = trace
  }
}

/// The way to replicas' indexes; completions as `ReplicaTransport`'s.
public protocol LookupTransport: AnyObject {
  func lookUp(_ lookup: IndexLookup, at hostID: UUID, completion: @escaping (Result<IndexMatches, PeerFailure>) -> Void)
}

extension RequestCoordinator {
  private typealias Part = (range: TokenRange, replicas: [Int])

  /// The first step in token order covers the ranges of about this many nodes.
  private static let firstStepHosts = 24
  /// Each further step covers this many times as many ranges.
  private static let stepFactor = 8
  /// A replica waits for half the read timeout before it answers that it is loading.
  private static let maxWaitsForLoading = 24

  public func lookUp(_ request: LookupRequest, completion: @escaping (Result<IndexMatches, RequestFailure>) -> Void) {
    lookUp(request, waitsLeft: Self.maxWaitsForLoading, completion: completion)
  }

  private func lookUp(
    _ request: LookupRequest, waitsLeft: Int, completion: @escaping (Result<IndexMatches, RequestFailure>) -> Void
  ) {
    lookUp(request, tries: 0) { [self] result in
      guard case .success(let matches) = result, matches.isLoading else { return completion(result) }
      guard waitsLeft > 0 else {
        return completion(.failure(.overloaded("The vector index is still being loaded or cleaned. Retry later")))
      }
      request.trace?.record("Waiting for the vector index to be loaded or cleaned")
      lookUp(request, waitsLeft: waitsLeft - 1, completion: completion)
    }
  }

  private func lookUp(
    _ request: LookupRequest, tries: Int, completion: @escaping (Result<IndexMatches, RequestFailure>) -> Void
  ) {
    guard let map = topology.replicaMap(keyspace: request.keyspace) else {
      return completion(.failure(.unknownKeyspace(request.keyspace)))
    }
    let parts = map.parts(of: request.lookup.tokens)
    let isStepwise = request.isInTokenOrder && map.members.count > Self.firstStepHosts
    let count = isStepwise ? Self.firstStep(of: parts) : parts.count
    var sent = request
    sent.lookup.isMajorityRead = map.requirement(request.consistency, local: localDatacenter(map))
      .isMajority(of: parts.first?.replicas.count ?? 0)
    lookUp(request, inFirst: count, of: parts, map, LookupAnswers(sent, map, self)) { [self] result in
      guard case .failure(let failure) = result else { return completion(result) }
      if case .readFailure(_, _, _, let refusals, _) = failure,
        askAgain(behind: refusals, tries: tries, { self.lookUp(request, tries: tries + 1, completion: completion) })
      {
        return
      }
      sums.failures += 1
      completion(.failure(failure.located(topology)))
    }
  }

  /// - Returns: a number of parts.
  private static func firstStep(of parts: [Part]) -> Int {
    var hosts: Set<Int> = []
    for (index, part) in parts.enumerated() {
      hosts.formUnion(part.replicas)
      if hosts.count >= firstStepHosts { return index + 1 }
    }
    return parts.count
  }

  private func lookUp(
    _ request: LookupRequest, inFirst count: Int, of parts: [Part], _ map: ReplicaMap, _ answers: LookupAnswers,
    completion: @escaping (Result<IndexMatches, RequestFailure>) -> Void
  ) {
    let local = localDatacenter(map)
    let requirement = map.requirement(request.consistency, local: local)
    let replicas = parts.prefix(count).map { part in
      let replicas = nearestFirst(map, part.replicas, local: local)
      guard requirement.total == 1 else { return replicas }
      return replicas.filter { !behind.contains($0.hostID) } + replicas.filter { behind.contains($0.hostID) }
    }
    let core = LookupCore(parts: replicas, requirement, request.consistency, isReversed: request.lookup.isReversed)
    RunningLookup(request, core, answers, self) { [self] result in
      guard count < parts.count, case .success(var matches) = result, !matches.isUnselective else {
        return completion(result)
      }
      // Beyond these parts, too few replicas may have answered.
      let end = IndexKey.position(parts[count].range.first)
      let isCutWithin = matches.hasMore && matches.entries.last?.key.lexicographicallyPrecedes(end) == true
      matches.entries.removeAll { !$0.key.lexicographicallyPrecedes(end) }
      matches.hasMore = true
      if isCutWithin || matches.entries.count >= request.lookup.limit { return completion(.success(matches)) }
      lookUp(request, inFirst: count * Self.stepFactor, of: parts, map, answers, completion: completion)
    }.start()
  }
}

/// Loop-bound.
private final class RunningLookup {
  private let request: LookupRequest
  private var core: LookupCore
  private let answers: LookupAnswers
  private let coordinator: RequestCoordinator
  private let completion: (Result<IndexMatches, RequestFailure>) -> Void
  private var timer: TimerToken?

  init(
    _ request: LookupRequest, _ core: LookupCore, _ answers: LookupAnswers, _ coordinator: RequestCoordinator,
    completion: @escaping (Result<IndexMatches, RequestFailure>) -> Void
  ) {
    self.request = request
    self.core = core
    self.answers = answers
    self.coordinator = coordinator
    self.completion = completion
  }

  func start() {
    let now = coordinator.clock.now
    let deadline = min(now + coordinator.configuration.readTimeout, request.deadline ?? .never)
    step { $0.start(into: &$1) }
    guard !core.isOver else { return }
    // A vector search reads the whole index, so it is slow on every replica.
    let factor = if case .nearest = request.lookup.terms { 10 } else { 1 }
    let speculation = now + coordinator.configuration.speculateAfter * factor
    guard core.hasSpare, speculation < deadline else { return expire(at: deadline) }
    timer = coordinator.timers.schedule(after: speculation - now) { [self] in
      expire(at: deadline)
      step { $0.speculate(into: &$1) }
    }
  }

  private func expire(at deadline: Instant) {
    timer = coordinator.timers.schedule(after: deadline - coordinator.clock.now) { [self] in
      timer = nil
      step { $0.expire(into: &$1) }
    }
  }

  private func step(_ event: (inout LookupCore, inout [LookupCore.Directive]) -> Void) {
    var directives: [LookupCore.Directive] = []
    event(&core, &directives)
    // Answers that an earlier step has got add directives.
    var next = 0
    while next < directives.count {
      defer { next += 1 }
      switch directives[next] {
      case .ask(let host):
        guard !core.isOver else { continue }
        let known = answers.ask(host) { [self] outcome in step { $0.replied(outcome, from: host, into: &$1) } }
        if let known { core.replied(known, from: host, into: &directives) }
      case .finish(let result):
        if let timer { coordinator.timers.cancel(timer) }
        completion(result)
      }
    }
  }
}
