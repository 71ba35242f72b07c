// What `WriteCore` says, carried out.

import Base
import Data
import Peers
import Ring

extension RequestCoordinator {
  /// Writes, and answers nil when as many replicas have it as the level asks for.
  public func write(_ request: WriteRequest, completion: @escaping (RequestFailure?) -> Void) {
    if sums.beganWrite() { sample(request.mutations) }
    guard inFlight < configuration.maxInFlight else {
      return completion(.overloaded("\(inFlight) requests are in flight on this node; retry later"))
    }
    guard request.isSparse, let replicas = sparseReplicas(for: request) else {
      return begin(request, completion: completion)
    }
    let write = SparseWrite(
      timers: timers, writeToAll: { [self] in begin(request, completion: $0) }, completion: completion)
    begin(request, at: replicas, completion: write.ended)
  }

  private func sparseReplicas(for request: WriteRequest) -> [ReplicaState]? {
    guard request.consistency == .quorum || request.consistency == .localQuorum, request.mutations.count == 1,
      let map = topology.replicaMap(keyspace: request.keyspace), map.datacenters.count > 1, map.handover == nil
    else { return nil }
    let local = localDatacenter(map)
    return SparseWrite.replicas(
      among: parts(request.mutations, map)[0], for: map.requirement(request.consistency, local: local), local: local,
      turn: nextRandom())
  }

  private func sample(_ mutations: [Mutation]) {
    for mutation in mutations {
      let key = mutation.partition.key
      let bytes = mutation.partition.byteCount
      busiestPartitions.note(mutation.table, key, weight: Counters.sampledOneOf)
      mostWrittenPartitions.note(mutation.table, key, weight: UInt64(bytes) * Counters.sampledOneOf)
    }
  }

  /// Begins a write whatever else is under way.
  /// - Parameters:
  ///   - replicas: those that get its one mutation; nil for all.
  ///   - settled: called once, when each replica has answered or has a hint.
  func begin(
    _ request: WriteRequest, at replicas: [ReplicaState]? = nil, tries: Int = 0, settled: (() -> Void)? = nil,
    completion: @escaping (RequestFailure?) -> Void
  ) {
    guard let map = topology.replicaMap(keyspace: request.keyspace) else {
      return completion(.unknownKeyspace(request.keyspace))
    }
    guard !request.mutations.isEmpty else { return completion(nil) }
    let id = nextRequest()
    let date = request.date ?? WriteDate(seconds: nowSeconds)
    let skipsSync = request.skipsSync
    var outgoing = [OutgoingMutation(request.mutations[0], date: date, skipsSync: skipsSync)]
    for index in 1..<request.mutations.count {
      outgoing.append(OutgoingMutation(request.mutations[index], date: date, skipsSync: skipsSync))
    }
    writing[SerialKey(id)] = Writing(
      keyspace: request.keyspace, mutations: outgoing, tries: tries,
      isAny: request.consistency == .any, trace: request.trace, completion: completion, settled: settled)
    if request.trace != nil { tracedCount += 1 }
    let local = localDatacenter(map)
    let asked = map.writeRequirements(request.consistency, local: local)
    var directives = spareWrites.take()
    writes.start(
      id, parts: replicas.map { [$0] } ?? parts(request.mutations, map), requirement: asked.now, next: asked.next,
      local: local, consistency: request.consistency, kind: request.kind, now: clock.now, into: &directives)
    perform(consume directives)
    arm(writes.nextDeadline)
  }

  /// For each mutation who gets it.
  func parts(_ mutations: [Mutation], _ map: ReplicaMap) -> [[ReplicaState]] {
    guard map.handover == nil else { return changingParts(mutations, map) }
    guard mutations.count == 1 else {
      return mutations.map { mutation in map.replicas(of: mutation.partition.key.token).map { state(map, $0) } }
    }
    lastParts[0].removeAll(keepingCapacity: true)
    for index in map.replicas(of: mutations[0].partition.key.token) { lastParts[0].append(state(map, index)) }
    return lastParts
  }

  private func changingParts(_ mutations: [Mutation], _ map: ReplicaMap) -> [[ReplicaState]] {
    mutations.map { mutation in
      map.writers(of: mutation.partition.key.token).map { writer in
        if !writer.isNow { sometimes("write went to a pending replica") }
        var replica = state(map, writer.member)
        replica.isNow = writer.isNow
        replica.isNext = writer.isNext
        return replica
      }
    }
  }

  func perform(_ directives: consuming [WriteCore.Directive]) {
    for directive in copy directives {
      switch directive {
      case .send(let request, let part, let hostID):
        guard let mutation = writing[SerialKey(request)]?.mutations[part] else {
          fatalError("gone before \(directive)")
        }
        note(request, "Sending mutation", to: hostID)
        transport.apply(mutation, at: hostID) { [self] outcome in replied(request, part, hostID, outcome) }
      case .forward(let request, let part, let hostIDs):
        guard let mutation = writing[SerialKey(request)]?.mutations[part] else {
          fatalError("gone before \(directive)")
        }
        sums.forwards += 1
        sometimes("write forwarded to a datacenter")
        note(request, "Sending mutation for \(hostIDs.count) replicas", to: hostIDs[0])
        transport.forward(mutation, through: hostIDs) { [self] in replied(request, part, $0, $1) }
      case .hint(let request, let part, let hostID): hint(request, part, hostID)
      case .finish(let request, nil):
        guard let index = writing.index(forKey: SerialKey(request)) else { break }
        writing.values[index].takeCompletion()?(nil)
      case .finish(let request, let failure?): fail(request, failure)
      case .forget(let request):
        guard let ended = writing.removeValue(forKey: SerialKey(request)) else {
          fatalError("gone before \(directive)")
        }
        if ended.trace != nil { tracedCount -= 1 }
        ended.settled?()
      }
    }
    spareWrites.giveBack(directives)
  }

  private func fail(_ request: UInt64, _ failure: RequestFailure) {
    guard let written = writing[SerialKey(request)], let completion = writing[SerialKey(request)]?.takeCompletion()
    else { return }
    if case .writeFailure(let consistency, _, _, let refusals, let kind) = failure, written.settled == nil {
      var again = WriteRequest(
        keyspace: written.keyspace, mutations: written.mutations.map(\.mutation), consistency: consistency, kind: kind,
        trace: written.trace)
      again.date = written.mutations.first?.dated.date
      let isAsked = askAgain(behind: refusals, tries: written.tries) { [self, again] in
        begin(again, tries: written.tries + 1, completion: completion)
      }
      if isAsked { return }
    }
    sums.failures += 1
    completion(failure.located(topology))
  }

  private func replied(_ request: UInt64, _ part: Int, _ hostID: UUID, _ outcome: Result<Acknowledgement, PeerFailure>)
  {
    note(request, "Mutation", outcome, from: hostID)
    var next = spareWrites.take()
    writes.replied(request, part: part, from: hostID, outcome, into: &next)
    perform(consume next)
  }

  private func hint(_ request: UInt64, _ part: Int, _ hostID: UUID) {
    guard let written = writing[SerialKey(request)] else {
      fatalError("write \(request) is gone before its hint for \(hostID)")
    }
    note(request, "Storing a hint for delivery", to: hostID)
    guard written.isAny else {
      if transport.keepHint(written.mutations[part], for: hostID, stored: nil) { sums.hints += 1 }
      return
    }
    // At ANY a hint counts once it is stored.
    let isKept = transport.keepHint(written.mutations[part], for: hostID) { [self] isStored in
      hinted(request, part, isStored)
    }
    if isKept { sums.hints += 1 } else { hinted(request, part, false) }
  }

  private func hinted(_ request: UInt64, _ part: Int, _ isStored: Bool) {
    var next: [WriteCore.Directive] = []
    writes.hinted(request, part: part, isKept: isStored, into: &next)
    perform(consume next)
  }
}
