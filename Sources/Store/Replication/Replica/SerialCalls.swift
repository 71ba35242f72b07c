// What nodes ask of each other for decisions about single partitions.

import Base
import Coordinator
import Data
import Paxos
import Peers
import World

/// Loop-bound.
public final class SerialCalls {
  private let prepare: Call<PrepareRequest, Promise>
  private let accept: Call<AcceptRequest, Acceptance>
  private let learn: Call<Decision, Acknowledgement>
  private let decided: Call<DecidedBallots, Acknowledgement>
  /// Decisions that go together to replicas that have accepted them, at the tick's end.
  private var news: [UUID: [(place: PaxosPlace, ballot: Ballot)]] = [:]
  private let missed: Call<DecidedBallots, DecidedBallots>
  private let settle: Call<Acknowledgement, Acknowledgement>
  private let read: Call<SerialRead, ReadResponse>
  private let peers: Peers
  private let replica: SerialReplica

  /// - Parameter calls: knows whose ring is too old.
  public init(peers: Peers, replica: SerialReplica, calls: ReplicaCalls) {
    prepare = Call(.prepare, peers)
    accept = Call(.accept, peers)
    learn = Call(.learn, peers)
    settle = Call(.settle, peers)
    read = Call(.readSerially, peers)
    decided = Call(.decided, peers)
    missed = Call(.findMissed, peers)
    self.peers = peers
    self.replica = replica
    calls.decisions = replica
    prepare.serve { request, from, answer in
      do throws(PeerFailure) { try calls.check(from) } catch { return answer(.failure(error)) }
      replica.prepare(request, completion: answer)
    }
    accept.serve { request, from, answer in
      do throws(PeerFailure) { try calls.check(from) } catch { return answer(.failure(error)) }
      replica.accept(request, isOwn: from == peers.localHostID, completion: answer)
    }
    // What is decided is welcome from whoever knows it.
    learn.serve { decision, _, answer in replica.learn(decision, completion: answer) }
    decided.serve { news, _, answer in
      for (place, ballot) in news.ballots { replica.learn(place, ballot) }
      answer(.success(Acknowledgement()))
    }
    missed.serve { decisions, _, answer in replica.findMissed(among: decisions, completion: answer) }
    settle.serve { _, _, answer in replica.settle { answer(.success(Acknowledgement())) } }
  }

  /// Asks a replica which of these decisions have not come to it.
  func findMissed(
    among decisions: DecidedBallots, at host: UUID,
    completion: @escaping (Result<DecidedBallots, PeerFailure>) -> Void
  ) { missed.ask(decisions, of: host, completion: completion) }

  /// Says who reads for other nodes.
  public func serveReads(_ handler: @escaping Call<SerialRead, ReadResponse>.Handler) { read.serve(handler) }

  /// Has nodes bring to an end what is half done with them.
  /// - Parameter completion: whether all have.
  public func settle(_ hosts: [UUID], completion: @escaping (Bool) -> Void) {
    var left = hosts.count
    var isDone = true
    guard left > 0 else { return completion(true) }
    for host in hosts {
      settle.ask(Acknowledgement(), of: host) { answer in
        switch answer {
        // A release that does not know the question has nothing half done.
        case .success, .failure(.failed): break
        case .failure: isDone = false
        }
        left -= 1
        if left == 0 { completion(isDone) }
      }
    }
  }
}

extension SerialCalls: SerialTransport {
  public func prepare(
    _ request: PrepareRequest, at hostID: UUID, completion: @escaping (Result<Promise, PeerFailure>) -> Void
  ) { prepare.ask(request, of: hostID, completion: completion) }

  public func accept(
    _ request: AcceptRequest, at hostID: UUID, completion: @escaping (Result<Acceptance, PeerFailure>) -> Void
  ) { accept.ask(request, of: hostID, completion: completion) }

  public func read(
    _ request: SerialRead, at hostID: UUID, completion: @escaping (Result<ReadResponse, PeerFailure>) -> Void
  ) { read.ask(request, of: hostID, completion: completion) }

  public func decided(_ place: PaxosPlace, _ ballot: Ballot, at hostID: UUID) {
    if hostID == peers.localHostID { return replica.learn(place, ballot) }
    if news.isEmpty { peers.tickEnd.wait { [self] in sendNews() } }
    news[hostID, default: []].append((place, ballot))
  }

  private func sendNews() {
    let all = news.sorted { $0.key < $1.key }
    news = [:]
    for (host, ballots) in all { decided.ask(DecidedBallots(ballots), of: host) { _ in } }
  }

  public func isConnected(_ hostID: UUID) -> Bool { peers.isConnected(hostID) }

  public func learn(
    _ decision: Decision, at hostID: UUID, completion: @escaping (Result<Acknowledgement, PeerFailure>) -> Void
  ) { learn.ask(decision, of: hostID, completion: completion) }
}
