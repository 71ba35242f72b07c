// Runs lightweight transactions, here or on the node where their partition's changes meet.

import Access
import Base
import CQL
import Coordinator
import Data
import Peers
import Ring
import Sessions

extension ConditionalOrder {
  init(_ statements: [Statement], isBatch: Bool, _ options: QueryOptions) {
    self.init(
      statements: statements, isBatch: isBatch, isLocal: options.serialConsistency == .localSerial,
      consistency: options.consistency, nowInSeconds: options.nowInSeconds)
  }

  /// The size of its texts and bound values.
  fileprivate var byteCount: Int {
    var count = 0
    for statement in statements {
      count += statement.text.utf8.count
      for case .bytes(let bytes) in statement.values { count += bytes.count }
    }
    return count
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

/// Loop-bound.
final class TransactionRunner {
  private let serial: (any SerialPath)?
  /// Nil where no other node is asked.
  private var forward: Call<ConditionalOrder, ConditionalOutcome>?
  private var forwardingTimeout = Duration.zero
  /// By table: the columns of the answer to a transaction that was applied.
  private var appliedColumns = BoundedCache<UUID, ResultColumns>(capacity: 256)

  init(serial: (any SerialPath)?) {
    self.serial = serial
  }

  /// Writes where all conditions hold.
  /// - Parameter order: the same, for another node.
  func run(
    _ statements: [(BoundModification, EvaluationContext)], _ order: ConditionalOrder, _ options: QueryOptions,
    _ writeWatch: WriteWatch?, _ completion: @escaping QueryCompletion
  ) throws(QueryFailure) {
    guard options.serialConsistency.isSerial else {
      throw .invalid("Invalid consistency for conditional update. Must be one of SERIAL or LOCAL_SERIAL")
    }
    if options.consistency.isSerial {
      throw .invalid(
        "\(options.consistency.name) is not supported as conditional update commit consistency. Use ANY if you mean"
          + " \"make sure it is accepted but I don't care how many replicas commit it for non-SERIAL reads\"")
    }
    let write = try ConditionalWrite(statements, isBatch: order.isBatch)
    let watch = writeWatch?.concerns(write.table.id, by: options.principal) == true ? writeWatch : nil
    let answer = { [self] (result: Result<Bool, RequestFailure>) in
      watch?.wrote(write.key)
      switch result {
      case .failure(let failure): completion(.failure(.request(failure)))
      case .success(true): completion(.success(applied(write.table)))
      case .success(false): completion(write.refused())
      }
    }
    let decideHere = { [self] in decide(write, order, trace: options.trace, answer) }
    let home = serial?.home(write.keyspace, write.token, options.serialConsistency)
    guard let home, let forward else { return decideHere() }
    options.trace?.record("Coordinating the lightweight transaction for another node", source: home)
    forward.ask(order, of: home, within: forwardingTimeout) { result in
      switch result {
      case .success(.applied): answer(.success(true))
      case .success(.refused(let rows)):
        write.look(at: rows)
        answer(.success(false))
      case .success(.failed(let failure)): answer(.failure(failure))
      case .failure(.unreachable):
        answer(.failure(.unknownOutcome(options.serialConsistency, accepted: 0, required: 1)))
      // It has not begun.
      case .failure: decideHere()
      }
    }
  }

  /// The answer where all was written: the same columns each time.
  private func applied(_ table: Table) -> QueryResult {
    let columns = appliedColumns.get(table.id) ?? ResultColumns([ConditionalRefusal.applied(table)], isLasting: true)
    appliedColumns.set(table.id, columns)
    var rows = ResultRows(columns: columns, rowCount: 1)
    rows.cells.int32(1)
    rows.cells.append(Values.boolean(true))
    return QueryResult(.rows(rows))
  }

  private func decide(
    _ write: ConditionalWrite, _ order: ConditionalOrder, trace: RequestTrace?,
    _ completion: @escaping (Result<Bool, RequestFailure>) -> Void
  ) {
    guard let serial else {
      return completion(.failure(.overloaded("Lightweight transactions are not available on this node")))
    }
    let request = SerialRequest(
      keyspace: write.keyspace, command: write.command, isLocal: order.isLocal, consistency: order.consistency,
      trace: trace, valueBytes: order.byteCount
    ) { write.change($0, timestampMicroseconds: $1) }
    serial.change(request, completion: completion)
  }

  /// - Parameter bind: binds the statements that another node has forwarded.
  func connect(
    _ peers: Peers, timeout: Duration,
    bind: @escaping (ConditionalOrder) throws(QueryFailure) -> [(BoundModification, EvaluationContext)]
  ) {
    forwardingTimeout = timeout
    let call = Call<ConditionalOrder, ConditionalOutcome>(.decide, peers)
    forward = call
    call.serve { [unowned self] order, _, answer in
      do throws(QueryFailure) {
        let write = try ConditionalWrite(try bind(order), isBatch: order.isBatch)
        let serialLevel: Consistency = order.isLocal ? .localSerial : .serial
        if let refusal = serial?.refusal(write.keyspace, write.token, for: serialLevel, order.consistency) {
          return answer(.failure(refusal))
        }
        decide(write, order, trace: nil) { result in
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
}

extension SerialPath {
  /// A node that sees too few replicas declines a forwarded write. Its coordinator may see more, and then runs Paxos
  /// itself.
  func refusal(
    _ keyspace: String, _ token: Token, for serialLevel: Consistency, _ commitLevel: Consistency
  ) -> PeerFailure? {
    let isShort = [serialLevel, commitLevel].contains { $0 != .any && shortage(keyspace, token, $0) != nil }
    return isShort ? .unknown("this node sees too few live replicas") : nil
  }
}
