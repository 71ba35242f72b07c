// Changes that depend on what is there, and reads that no change overtakes: what is asked, and through what it reaches
// replicas.

import Base
import Data
import Paxos
import Peers
import Ring

/// A change of one partition, by what its rows are at that moment.
public struct SerialRequest {
  public var keyspace: String
  /// The rows that the change goes by; of one partition.
  public var command: ReadCommand
  /// Only this datacenter's replicas decide (LOCAL_SERIAL).
  public var isLocal: Bool
  /// So many replicas have the change when it is answered.
  public var consistency: Consistency
  public var trace: RequestTrace?
  /// The size of the values that `change` holds.
  public var valueBytes: Int
  /// What is to be written where these are the rows, with this timestamp; nil: nothing. It may be asked again for other
  /// rows: the last answer counts.
  public var change: (_ rows: ReadResponse, _ timestampMicroseconds: Int64) -> Partition?

  public init(
    keyspace: String, command: ReadCommand, isLocal: Bool, consistency: Consistency, trace: RequestTrace? = nil,
    valueBytes: Int = 0, change: @escaping (_ rows: ReadResponse, _ timestampMicroseconds: Int64) -> Partition?
  ) {
    self.keyspace = keyspace
    self.command = command
    self.isLocal = isLocal
    self.consistency = consistency
    self.trace = trace
    self.valueBytes = valueBytes
    self.change = change
  }
}

/// The way to replicas; completions as `ReplicaTransport`'s.
public protocol SerialTransport: AnyObject {
  func prepare(
    _ request: PrepareRequest, at hostID: UUID, completion: @escaping (Result<Promise, PeerFailure>) -> Void)
  func accept(
    _ request: AcceptRequest, at hostID: UUID, completion: @escaping (Result<Acceptance, PeerFailure>) -> Void)
  func learn(
    _ decision: Decision, at hostID: UUID, completion: @escaping (Result<Acknowledgement, PeerFailure>) -> Void)
  /// Tells a replica that what it has accepted is decided. Where that is lost, it asks.
  func decided(_ place: PaxosPlace, _ ballot: Ballot, at hostID: UUID)
  /// Has another node read where a partition's changes meet.
  func read(
    _ request: SerialRead, at hostID: UUID, completion: @escaping (Result<ReadResponse, PeerFailure>) -> Void)
  func isConnected(_ hostID: UUID) -> Bool
}

extension RequestCoordinator {
  /// Changes a partition, or leaves it, as its rows say.
  /// - Parameter completion: whether there was something to change.
  public func change(_ request: SerialRequest, completion: @escaping (Result<Bool, RequestFailure>) -> Void) {
    sums.serialWrites += 1
    if let trace = request.trace { noteVoters(of: request, in: trace) }
    add(SerialJob(request, deadline: clock.now + configuration.writeTimeout) { completion($0.map { $0 == nil }) })
  }

  /// Several requests may share a round, so a trace names the replicas rather than each message.
  private func noteVoters(of request: SerialRequest, in trace: RequestTrace) {
    guard case .partition(let key) = request.command.scope else { return }
    for host in electorate(request.keyspace, key.token, request.isLocal ? .localSerial : .serial)?.asked ?? [] {
      trace.record("Running Paxos with \(topology.address(of: host))", source: host)
    }
  }

  /// Reads rows of one partition as the last decided change left them.
  /// - Parameter request: at SERIAL or LOCAL_SERIAL.
  public func readSerially(
    _ request: ReadRequest, completion: @escaping (Result<ReadResponse, RequestFailure>) -> Void
  ) {
    guard case .partition(let key) = request.command.scope else { preconditionFailure("not a read of one partition") }
    sums.serialReads += 1
    addRead(request, home: home(request.keyspace, key.token, request.consistency), completion)
  }

  /// The same for a read that another node has forwarded.
  public func readHere(
    _ request: ReadRequest, completion: @escaping (Result<ReadResponse, RequestFailure>) -> Void
  ) { addRead(request, home: nil, completion) }

  private func addRead(
    _ request: ReadRequest, home: UUID?, _ completion: @escaping (Result<ReadResponse, RequestFailure>) -> Void
  ) {
    let deadline = min(clock.now + configuration.readTimeout, request.deadline ?? .never)
    let job = SerialJob(request, home: home, deadline: deadline) { outcome in
      completion(outcome.map { $0 ?? ReadResponse(partitions: [], hasMore: false) })
    }
    add(job)
  }

  private func add(_ job: SerialJob) {
    let others = inFlight
    serialJobCount += 1
    guard others < configuration.maxInFlight else {
      return answer(job, .failure(.overloaded("\(others) requests are in flight on this node; retry later")))
    }
    let place = PrepareRequest(ballot: nil, command: job.command).place
    let line = serialLines[place] ?? SerialLine(place, self)
    serialLines[place] = line
    line.add(job)
  }

  /// Where the changes of a partition meet, so that none stands in another's way: its first replica that lives, in this
  /// datacenter if there is one. Nil: here. Nothing but speed depends on it.
  public func home(_ keyspace: String, _ token: Token, _ level: Consistency) -> UUID? {
    guard let map = topology.replicaMap(keyspace: keyspace) else { return nil }
    let local = localDatacenter(map)
    var home: ReplicaState?
    for writer in map.writers(of: token) where writer.isNow {
      let replica = state(map, writer.member)
      guard replica.isAlive, !avoided.contains(replica.hostID) else { continue }
      if replica.datacenter == local {
        home = replica
        break
      }
      if home == nil, level == .serial { home = replica }
    }
    guard let host = home?.hostID, host != topology.localHostID, serial?.isConnected(host) ?? false else { return nil }
    return host
  }

  /// Nil if enough replicas of a token are up for a write at this level.
  public func shortage(_ keyspace: String, _ token: Token, _ level: Consistency) -> RequestFailure? {
    guard let replicas = electorate(keyspace, token, level), !replicas.canDecide else { return nil }
    return .unavailable(level, required: replicas.required, alive: replicas.asked.count)
  }

  /// Who decides about a token; nil where the keyspace is gone.
  public func electorate(_ keyspace: String, _ token: Token, _ level: Consistency) -> Electorate? {
    guard let map = topology.replicaMap(keyspace: keyspace) else { return nil }
    let asked = map.writeRequirements(level, local: localDatacenter(map))
    let voters = map.writers(of: token).map { writer in
      let replica = state(map, writer.member)
      let canVote = replica.isAlive && !(level.isSerial && unableToVote.contains(replica.hostID))
      var voter = Electorate.Voter(
        hostID: replica.hostID, datacenter: replica.datacenter, isAlive: canVote, isNow: writer.isNow,
        isNext: writer.isNext)
      voter.isFilling = !writer.isNow && !map.replicas(of: token).contains(writer.member)
      return voter
    }
    guard level.isSerial else { return Electorate(voters: voters, now: asked.now, next: asked.next) }
    return Electorate(
      voters: voters, now: asked.now.most(of: voters.filter(\.isNow)),
      next: asked.next?.most(of: voters.filter(\.isNext)))
  }
}

extension Requirement {
  /// Where there are fewer nodes than copies are asked for, as on a single one, most of those decide. (Who comes later
  /// is let in by them: see `Electorate.next`.)
  fileprivate func most(of voters: [Electorate.Voter]) -> Requirement {
    var requirement = self
    requirement.total = min(total, voters.count { counts($0.datacenter) } / 2 + 1)
    return requirement
  }
}
