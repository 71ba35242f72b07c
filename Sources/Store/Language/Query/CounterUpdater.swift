// Updates of counter tables. Each partition's update is decided by Paxos among all its replicas, on the node where the
// partition's changes meet. So updates of one counter queue there, and share a round.

import Base
import CQL
import Coordinator
import Data
import Metadata
import Peers
import Ring
import Sessions

/// Loop-bound.
final class CounterUpdater {
  private let serial: (any SerialPath)?
  private let maxBatchBytes: Int
  /// Nil where no other node is asked.
  private var forward: Call<CounterUpdate, ConditionalOutcome>?
  private var forwardingTimeout = Duration.zero

  init(serial: (any SerialPath)?, maxBatchBytes: Int) {
    self.serial = serial
    self.maxBatchBytes = maxBatchBytes
  }

  /// A statement, or the members of a batch.
  func run(
    _ members: [(BoundModification, EvaluationContext)], _ options: QueryOptions,
    _ completion: @escaping QueryCompletion
  ) throws(QueryFailure) {
    let level = options.consistency
    if level.isSerial { throw .invalid("Counter operations are inherently non-serializable") }
    if level == .any {
      throw .invalid("Consistency level ANY is not yet supported for counter table \(members[0].0.table.name)")
    }
    let updates = try Self.updates(of: members, at: level)
    let bytes = updates.reduce(0) { $0 + $1.update.mutation.partition.byteCount }
    guard bytes <= (updates.count > 1 ? maxBatchBytes : ConditionalWrite.maxBytes) else {
      throw .invalid("Batch too large")
    }
    guard !updates.isEmpty else { return completion(.success(.void)) }
    // Paxos would apply the update and then time out, which a client cannot retry.
    for (keyspace, update) in updates {
      if let failure = serial?.shortage(keyspace, update.mutation.partition.key.token, level) {
        throw .request(failure)
      }
    }
    var outcomes: [RequestFailure?] = []
    for (keyspace, update) in updates {
      send(update, keyspace, trace: options.trace) { failure in
        outcomes.append(failure)
        guard outcomes.count == updates.count else { return }
        guard let failure = Self.failure(of: outcomes, at: level) else { return completion(.success(.void)) }
        completion(.failure(.request(failure)))
      }
    }
  }

  /// One for each partition. The members' entries stay apart, because merging them would lose increments.
  private static func updates(
    of members: [(BoundModification, EvaluationContext)], at level: Consistency
  ) throws(QueryFailure) -> [(keyspace: String, update: CounterUpdate)] {
    var updates: [(keyspace: String, update: CounterUpdate)] = []
    var places: [UUID: [PartitionKey: Int]] = [:]
    for (member, context) in members {
      let mutations: [Mutation]
      do throws(CQLFailure) { mutations = try member.mutations(context) } catch { throw QueryFailure(error) }
      for mutation in mutations {
        if let place = places[mutation.table]?[mutation.partition.key] {
          updates[place].update.mutation.partition.entries += mutation.partition.entries
        } else {
          if members.count > 1 { places[mutation.table, default: [:]][mutation.partition.key] = updates.count }
          updates.append((member.table.keyspace, CounterUpdate(mutation, consistency: level)))
        }
      }
    }
    return updates
  }

  /// Drivers repeat a request that was unavailable or overloaded, and never a counter's timeout. So a client gets the
  /// former only if nothing can have been applied.
  private static func failure(of outcomes: [RequestFailure?], at level: Consistency) -> RequestFailure? {
    let failures = outcomes.compactMap(\.self)
    guard let first = failures.first else { return nil }
    let isUntouched = failures.allSatisfy { failure in
      switch failure {
      case .unavailable, .overloaded, .unknownKeyspace, .tableGone, .timestampAhead, .externalStore: true
      case .writeTimeout, .writeFailure, .readTimeout, .readFailure, .unknownOutcome: false
      }
    }
    if isUntouched, failures.count == outcomes.count { return first }
    return .writeTimeout(level, received: 0, required: 1, .counter)
  }

  private func send(
    _ update: CounterUpdate, _ keyspace: String, trace: RequestTrace?, _ completion: @escaping (RequestFailure?) -> Void
  ) {
    guard let home = serial?.home(keyspace, update.mutation.partition.key.token, .serial), let forward
    else { return decide(update, keyspace, trace: trace, completion) }
    trace?.record("Coordinating the counter update for another node", source: home)
    forward.ask(update, of: home, within: forwardingTimeout) { [self] result in
      switch result {
      case .success(.applied): completion(nil)
      case .success(.failed(let failure)): completion(failure)
      case .success(.refused), .failure(.unreachable): completion(.unknownOutcome(.serial, accepted: 0, required: 1))
      // It has not begun.
      case .failure: decide(update, keyspace, trace: trace, completion)
      }
    }
  }

  private func decide(
    _ update: CounterUpdate, _ keyspace: String, trace: RequestTrace?, _ completion: @escaping (RequestFailure?) -> Void
  ) {
    guard let serial else { return completion(.overloaded("Counters are not available on this node")) }
    let request = SerialRequest(
      keyspace: keyspace, command: update.command, isLocal: false, consistency: update.consistency, trace: trace,
      valueBytes: update.mutation.partition.byteCount
    ) { try? update.applied(to: $0, timestampMicroseconds: $1) }
    serial.change(request) { result in
      switch result {
      case .success(true): completion(nil)
      // The stored counters could not be decoded.
      case .success(false): completion(.readFailure(.serial, received: 0, required: 1, failures: [], hasData: false))
      case .failure(let failure): completion(failure)
      }
    }
  }

  func connect(_ peers: Peers, timeout: Duration, metadata: Metadata) {
    let call = Call<CounterUpdate, ConditionalOutcome>(.updateCounters, peers)
    forward = call
    forwardingTimeout = timeout
    call.serve { [unowned self] update, _, answer in
      let mutation = update.mutation
      let schema = metadata.snapshot.schema
      guard let table = schema.table(id: mutation.table), table.incarnation == mutation.incarnation, table.isCounter,
        (try? mutation.check(table)) != nil
      else { return answer(.failure(.unknown("counter table \(mutation.table) is not known to this node"))) }
      if let refusal = serial?.refusal(table.keyspace, mutation.partition.key.token, for: .serial, update.consistency) {
        return answer(.failure(refusal))
      }
      decide(update, table.keyspace, trace: nil) { answer(.success($0.map(ConditionalOutcome.failed) ?? .applied)) }
    }
  }
}
