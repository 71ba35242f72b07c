// Conditional statements between nodes: what is asked of the node where the changes of a partition meet, and what it
// answers.

import Access
import Base
import CQL
import Coordinator
import Data
import Peers
import Ring

extension ConditionalOrder {
  init(_ statements: [Statement], isBatch: Bool, _ options: QueryOptions) {
    self.init(
      statements: statements, isBatch: isBatch, isLocal: options.serialConsistency == .localSerial,
      consistency: options.consistency, nowInSeconds: options.nowInSeconds)
  }
}

extension ConditionalOrder.Statement {
  init(_ statement: PreparedStatement, _ values: [BoundValue]) {
    self.init(id: statement.id, text: statement.text, keyspace: statement.keyspace, values: values)
  }
}

/// What has become of it.
enum ConditionalOutcome: ByteCodable {
  case applied
  /// These rows stood against it, or could not be compared or written.
  case refused(ReadResponse)
  case failed(RequestFailure)

  func encode(to writer: inout ByteWriter) {
    switch self {
    case .applied: writer.uint8(0)
    case .refused(let rows):
      writer.uint8(1)
      rows.encode(to: &writer)
    case .failed(let failure):
      writer.uint8(2)
      failure.encode(to: &writer)
    }
  }

  init(from reader: inout ByteReader) throws(DecodeError) {
    switch try reader.uint8() {
    case 0: self = .applied
    case 1: self = .refused(try ReadResponse(from: &reader))
    case 2: self = .failed(try RequestFailure(from: &reader))
    default: throw .badValue("outcome")
    }
  }
}

extension QueryEngine {
  /// Decides what other nodes pass on, and passes on what others decide.
  public func decideForOthers(over peers: Peers, writeTimeout: Duration) {
    // The other node takes up to one timeout to decide, and another to commit.
    forwardingTimeout = writeTimeout * 2
    updateCountersForOthers(over: peers)
    let call = Call<ConditionalOrder, ConditionalOutcome>(.decide, peers)
    decideElsewhere = call
    call.serve { [unowned self] order, _, answer in
      do throws(QueryFailure) {
        let write = try ConditionalWrite(try bound(order), isBatch: order.isBatch)
        let serialLevel: Consistency = order.isLocal ? .localSerial : .serial
        guard seesEnoughReplicas(write.keyspace, write.token, for: serialLevel, order.consistency)
        else { return answer(.failure(Self.tooFewReplicas)) }
        decide(write, isLocal: order.isLocal, order.consistency, trace: nil) { result in
          switch result {
          case .success(let isApplied): answer(.success(isApplied ? .applied : .refused(write.found)))
          case .failure(let failure): answer(.success(.failed(failure)))
          }
        }
      } catch {
        // Its schema is another one.
        answer(.failure(.unknown(error.message)))
      }
    }
  }

  static let tooFewReplicas = PeerFailure.unknown("this node sees too few live replicas")

  /// A node that sees too few declines a forwarded write. Its coordinator may see more, and then runs Paxos itself.
  func seesEnoughReplicas(
    _ keyspace: String, _ token: Token, for serialLevel: Consistency, _ commitLevel: Consistency
  ) -> Bool {
    guard serial?.shortage(keyspace, token, serialLevel) == nil else { return false }
    return commitLevel == .any || serial?.shortage(keyspace, token, commitLevel) == nil
  }

  /// Whoever has passed it on has asked whether its client may.
  private func bound(_ order: ConditionalOrder) throws(QueryFailure) -> [(BoundModification, EvaluationContext)] {
    var options = QueryOptions(principal: .service("node"), consistency: order.consistency)
    options.nowInSeconds = order.nowInSeconds
    var context = try context(options, [], writes: true)
    var members: [(BoundModification, EvaluationContext)] = []
    for asked in order.statements {
      let statement = try bound(asked)
      context.values = try statement.positional(.positional(asked.values))
      let modifications = PreparedStatement.modifications(of: try statement.body(for: options.principal, authorizer))
      members += modifications.map { ($0, context) }
    }
    guard !members.isEmpty else { throw .invalid("the lightweight transaction contains no writes") }
    return members
  }

  private func bound(_ asked: ConditionalOrder.Statement) throws(QueryFailure) -> PreparedStatement {
    if asked.id == PreparedStatement.unkept { return try unkept(asked.text, keyspace: asked.keyspace) }
    if let known = try known(asked.id) { return known }
    return try prepare(asked.text, keyspace: asked.keyspace)
  }
}
