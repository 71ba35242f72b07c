// What `ReadCore` says, carried out.

import Base
import Data
import Peers
import Ring

extension RequestCoordinator {
  /// Reads one partition, or a range of tokens part by part until the command's limit is met.
  public func read(_ request: ReadRequest, completion: @escaping (Result<ReadResponse, RequestFailure>) -> Void) {
    count(request.command)
    guard inFlight < configuration.maxInFlight else {
      return completion(.failure(.overloaded("\(inFlight) requests are in flight on this node; retry later")))
    }
    begin(request, completion: completion)
  }

  /// Nil unless this node's replica is enough, and has the answer in memory.
  public func readAtOnce(_ command: ReadCommand, in keyspace: String, at consistency: Consistency) -> ReadResponse? {
    guard case .partition(let key) = command.scope, inFlight < configuration.maxInFlight,
      let map = topology.replicaMap(keyspace: keyspace), isOwnReplicaEnough(map, for: key.token, consistency),
      let response = transport.readAtOnce(command)
    else { return nil }
    count(command)
    return response
  }

  private func count(_ command: ReadCommand) {
    guard sums.beganRead(), case .partition(let key) = command.scope else { return }
    busiestPartitions.note(command.table, key, weight: Counters.sampledOneOf)
  }

  private func begin(
    _ request: ReadRequest, tries: Int = 0, completion: @escaping (Result<ReadResponse, RequestFailure>) -> Void
  ) {
    guard let map = topology.replicaMap(keyspace: request.keyspace) else {
      return completion(.failure(.unknownKeyspace(request.keyspace)))
    }
    switch request.command.scope {
    case .partition(let key): start(request, map, map.replicas(of: key.token), tries, completion: completion)
    case .range(let range, let cursor):
      let first = cursor.map { max(range.first, $0.key.token) } ?? range.first
      guard first <= range.last else { return completion(.success(ReadResponse(partitions: [], hasMore: false))) }
      let parts = map.parts(of: TokenRange(first: first, last: range.last))
      let readPart: RangeScan.Read = { [self] command, replicas, done in
        var part = request
        part.command = command
        start(part, map, replicas, tries, completion: done)
      }
      RangeScan(request.command, parts: parts, read: readPart, completion: completion).advance()
    }
  }

  /// Whether `start` would ask this node, and need no other answer.
  private func isOwnReplicaEnough(_ map: ReplicaMap, for token: Token, _ consistency: Consistency) -> Bool {
    let requirement = map.requirement(consistency, local: localDatacenter(map))
    let own = topology.localHostID
    guard requirement.total == 1, requirement.each.isEmpty, !avoided.contains(own), !behind.contains(own) else {
      return false
    }
    return map.replicas(of: token).contains {
      map.members[$0].hostID == own && requirement.counts(map.datacenterOf[$0])
    }
  }

  /// The nearest first: the local copy, which costs no message, then this datacenter's, then the others, dead ones left
  /// out of account by the core.
  func nearestFirst(_ map: ReplicaMap, _ indices: [Int], local: Int) -> [ReplicaState] {
    var replicas: [ReplicaState] = []
    replicas.reserveCapacity(indices.count)
    for index in indices where map.datacenterOf[index] == local { replicas.append(state(map, index)) }
    if replicas.count < indices.count {
      for index in indices where map.datacenterOf[index] != local { replicas.append(state(map, index)) }
    }
    if let place = replicas.firstIndex(where: { $0.hostID == topology.localHostID }) { replicas.swapAt(0, place) }
    return replicas
  }

  private func start(
    _ request: ReadRequest, _ map: ReplicaMap, _ indices: [Int], _ tries: Int,
    completion: @escaping (Result<ReadResponse, RequestFailure>) -> Void
  ) {
    let id = nextRequest()
    let now = clock.now
    let local = localDatacenter(map)
    let indices = request.asksAll ? indices.filter { !(map.handover?.lost.contains($0) ?? false) } : indices
    let requirement =
      request.asksAll ? Requirement(total: indices.count) : map.requirement(request.consistency, local: local)
    let (speculation, latency) = speculation(request.command, isPossible: indices.count > requirement.total, now: now)
    var read = Reading(request: request, tries: tries, started: now, latency: latency, completion: completion)
    read.request.command.isMajorityRead = requirement.isMajority(of: indices.count)
    reading[SerialKey(id)] = consume read
    if request.trace != nil { tracedCount += 1 }
    if request.asksAll { fetchCount += 1 }
    var replicas = nearestFirst(map, indices, local: local)
    if !avoided.isEmpty {
      replicas = replicas.filter { !avoided.contains($0.hostID) } + replicas.filter { avoided.contains($0.hostID) }
    }
    if !behind.isEmpty, requirement.total == 1 {
      replicas = replicas.filter { !behind.contains($0.hostID) } + replicas.filter { behind.contains($0.hostID) }
    }
    var directives = spareReads.take()
    reads.start(
      id, command: request.command, replicas: replicas, requirement: requirement,
      consistency: request.consistency, speculation: speculation, now: now, into: &directives)
    perform(consume directives)
    arm(reads.nextDeadline)
    guard let deadline = request.deadline, deadline < now + configuration.readTimeout else { return }
    timers.schedule(after: deadline - now) { [self] in
      var directives: [ReadCore.Directive] = []
      reads.expire(id, into: &directives)
      perform(directives)
    }
  }

  private func speculation(
    _ command: ReadCommand, isPossible: Bool, now: Instant
  ) -> (Speculation, ReadLatency?) {
    guard isPossible else { return (.never, nil) }
    guard case .partition = command.scope else { return (.after(configuration.speculateAfter), nil) }
    let latency = latencies.of(command.table, now: now) { [topology] in topology.speculativeRetry(table: $0) }
    return (latency.speculation, latency)
  }

  func perform(_ directives: consuming [ReadCore.Directive]) {
    for directive in copy directives {
      switch directive {
      case .read(let request, let round, let hostID):
        guard let command = reading[SerialKey(request)]?.request.command else { fatalError("gone before \(directive)") }
        note(request, "Sending read", to: hostID)
        let sent = round == 0 ? command : command.forWholeRows
        transport.read(sent, at: hostID, over: lane(of: request)) { [self] outcome in
          replied(request, round, hostID, outcome.map(ReplicaAnswer.data))
        }
      case .readDigest(let request, let round, let hostID):
        guard let command = reading[SerialKey(request)]?.request.command else { fatalError("gone before \(directive)") }
        note(request, "Sending digest read", to: hostID)
        transport.readDigest(command, at: hostID, over: lane(of: request)) { [self] outcome in
          replied(request, round, hostID, outcome.map(ReplicaAnswer.digest))
        }
      case .repair(let request, let round, let hostID, let partitions): repair(request, round, hostID, partitions)
      case .finish(let request, let result): finish(request, result)
      }
    }
    spareReads.giveBack(directives)
  }

  /// A node that fetches ranges asks all; no client waits for that.
  private func lane(of request: UInt64) -> Lane {
    fetchCount > 0 && reading[SerialKey(request)]?.request.asksAll == true ? .bulk : .requests
  }

  private func replied(
    _ request: UInt64, _ round: Int, _ hostID: UUID, _ outcome: Result<ReplicaAnswer, PeerFailure>
  ) {
    note(request, "Read", outcome, from: hostID)
    var next = spareReads.take()
    reads.replied(request, round: round, from: hostID, outcome, into: &next)
    perform(consume next)
  }

  private func finish(_ request: UInt64, _ result: Result<ReadResponse, RequestFailure>) {
    guard let ended = reading.removeValue(forKey: SerialKey(request)) else {
      fatalError("read \(request) ends twice: \(result)")
    }
    if ended.request.trace != nil { tracedCount -= 1 }
    if ended.request.asksAll { fetchCount -= 1 }
    switch result {
    case .success:
      ended.latency?.record(clock.now - ended.started)
      ended.completion(result)
    case .failure(let failure):
      if readAgain(ended, failure) { return }
      sums.failures += 1
      ended.completion(.failure(failure.located(topology)))
    }
  }

  /// Where it is a part of a scan, that part alone, whose replicas may be others now.
  private func readAgain(_ ended: Reading, _ failure: RequestFailure) -> Bool {
    guard case .readFailure(_, _, _, let refusals, _) = failure else { return false }
    return askAgain(behind: refusals, tries: ended.tries) { [self] in
      begin(ended.request, tries: ended.tries + 1, completion: ended.completion)
    }
  }

  private func repair(_ request: UInt64, _ round: Int, _ hostID: UUID, _ partitions: [Partition]) {
    guard let read = reading[SerialKey(request)] else { fatalError("read \(request) is gone before its repair") }
    let command = read.request.command
    let date = WriteDate(seconds: nowSeconds - (clock.now - read.started).components.seconds - 1, isCopy: true)
    sums.repairs += 1
    sometimes("replica repaired by a read")
    note(request, "Sending read repair", to: hostID)
    var left = partitions.count
    var failure: PeerFailure?
    for partition in partitions {
      // A read never waits for a sync. The replicas that acknowledged these rows have them on disk.
      let mutation = OutgoingMutation(
        Mutation(table: command.table, incarnation: command.incarnation, partition: partition), date: date,
        skipsSync: true)
      mutation.isForeign = true
      transport.apply(mutation, at: hostID) { [self] outcome in
        left -= 1
        if case .failure(let reason) = outcome { failure = reason }
        guard left == 0 else { return }
        let outcome: Result<Acknowledgement, PeerFailure> = failure.map { .failure($0) } ?? .success(Acknowledgement())
        note(request, "Read repair", outcome, from: hostID)
        var next: [ReadCore.Directive] = []
        reads.repaired(request, round: round, at: hostID, outcome, into: &next)
        perform(next)
      }
    }
  }
}
