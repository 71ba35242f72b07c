// The shell around `LookupCore`.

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
  /// In a larger cluster, a query that can go in token order asks about this many nodes at a time.
  private static let maxHostsPerWindow = 24

  /// The first part of a range that one lookup should cover.
  public func window(of range: TokenRange, keyspace: String) -> TokenRange {
    guard let map = topology.replicaMap(keyspace: keyspace), map.members.count > Self.maxHostsPerWindow else {
      return range
    }
    var hosts: Set<Int> = []
    for part in map.parts(of: range) {
      hosts.formUnion(part.replicas)
      if hosts.count >= Self.maxHostsPerWindow { return TokenRange(first: range.first, last: part.range.last) }
    }
    return range
  }

  public func lookUp(_ request: LookupRequest, completion: @escaping (Result<IndexMatches, RequestFailure>) -> Void) {
    lookUp(request, tries: 0, completion: completion)
  }

  private func lookUp(
    _ request: LookupRequest, tries: Int, completion: @escaping (Result<IndexMatches, RequestFailure>) -> Void
  ) {
    guard let map = topology.replicaMap(keyspace: request.keyspace) else {
      return completion(.failure(.unknownKeyspace(request.keyspace)))
    }
    let local = localDatacenter(map)
    let requirement = map.requirement(request.consistency, local: local)
    let parts = map.parts(of: request.lookup.tokens).map { part in
      let replicas = nearestFirst(map, part.replicas, local: local)
      guard requirement.total == 1 else { return replicas }
      return replicas.filter { !behind.contains($0.hostID) } + replicas.filter { behind.contains($0.hostID) }
    }
    let core = LookupCore(parts: parts, requirement, request.consistency, isReversed: request.lookup.isReversed)
    RunningLookup(request, core, self) { [self] result in
      guard case .failure(let failure) = result else { return completion(result) }
      if case .readFailure(_, _, _, let refusals, _) = failure,
        askAgain(behind: refusals, tries: tries, { self.lookUp(request, tries: tries + 1, completion: completion) })
      {
        return
      }
      sums.failures += 1
      completion(.failure(failure.located(topology)))
    }.start()
  }
}

/// Loop-bound.
private final class RunningLookup {
  private let request: LookupRequest
  private var core: LookupCore
  private let coordinator: RequestCoordinator
  private let completion: (Result<IndexMatches, RequestFailure>) -> Void
  private var timer: TimerToken?

  init(
    _ request: LookupRequest, _ core: LookupCore, _ coordinator: RequestCoordinator,
    completion: @escaping (Result<IndexMatches, RequestFailure>) -> Void
  ) {
    self.request = request
    self.core = core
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
    for directive in directives {
      switch directive {
      case .ask(let host):
        request.trace?.record("Sending index lookup to \(coordinator.topology.address(of: host))")
        coordinator.lookups?.lookUp(request.lookup, at: host) { [self] outcome in
          coordinator.note(request.trace, "Index lookup", outcome, from: host)
          step { $0.replied(outcome, from: host, into: &$1) }
        }
      case .finish(let result):
        if let timer { coordinator.timers.cancel(timer) }
        completion(result)
      }
    }
  }
}
