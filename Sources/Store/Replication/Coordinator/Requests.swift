// What is asked of the coordinator, and through what it reaches replicas.

import Base
import Data
import Peers
import Ring

/// Writes that succeed or fail together towards the client; each mutation has replicas of its own.
public struct WriteRequest {
  public var keyspace: String
  public var mutations: [Mutation]
  public var consistency: Consistency
  public var kind: WriteKind
  public var trace: RequestTrace?
  /// Whether it may be a `SparseWrite`.
  public var isSparse = false
  /// As in `DatedMutation`.
  public var skipsSync = false
  /// When the mutations were made; nil: now.
  var date: WriteDate?
}

extension WriteRequest {
  public init(
    keyspace: String, mutations: [Mutation], consistency: Consistency, kind: WriteKind = .simple,
    trace: RequestTrace? = nil, isSparse: Bool = false, skipsSync: Bool = false
  ) {
    self.init(
      keyspace: keyspace, mutations: mutations, consistency: consistency, kind: kind, trace: trace, isSparse: isSparse,
      skipsSync: skipsSync, date: nil)
  }
}

public struct ReadRequest {
  public var keyspace: String
  public var command: ReadCommand
  public var consistency: Consistency
  /// Instead of what `consistency` asks for: all replicas that there are, be they fewer than the factor, but for one
  /// that is dead and leaves.
  public var asksAll: Bool
  /// Where it may not take as long as others.
  public var deadline: Instant?
  public var trace: RequestTrace?

  public init(
    keyspace: String, command: ReadCommand, consistency: Consistency, asksAll: Bool = false, deadline: Instant? = nil,
    trace: RequestTrace? = nil
  ) {
    self.keyspace = keyspace
    self.command = command
    self.consistency = consistency
    self.asksAll = asksAll
    self.deadline = deadline
    self.trace = trace
  }
}

/// A mutation on its way: encoded once, however many replicas it goes to.
public final class OutgoingMutation {
  public let dated: DatedMutation
  /// Made when the first peer needs it.
  public private(set) lazy var encoded: [UInt8] = {
    var writer = ByteWriter(reserving: 80 + dated.mutation.partition.byteCount)
    dated.encode(to: &writer)
    return writer.take()
  }()

  /// What other replicas sent is in it, as they sent it.
  public var isForeign = false

  public init(_ mutation: Mutation, date: WriteDate? = nil, skipsSync: Bool = false) {
    dated = DatedMutation(mutation, date: date, skipsSync: skipsSync)
  }

  public var mutation: Mutation { dated.mutation }
}

/// The way to replicas, this node's own included. Completions run on the loop, once each, never within the call.
public protocol ReplicaTransport: AnyObject {
  func apply(
    _ mutation: OutgoingMutation, at hostID: UUID, completion: @escaping (Result<Acknowledgement, PeerFailure>) -> Void)
  /// Through the first of these hosts to all of them, which are of one datacenter; `completion` runs once for each.
  func forward(
    _ mutation: OutgoingMutation, through hostIDs: [UUID],
    completion: @escaping (UUID, Result<Acknowledgement, PeerFailure>) -> Void)
  func read(
    _ command: ReadCommand, at hostID: UUID, over lane: Lane,
    completion: @escaping (Result<ReadResponse, PeerFailure>) -> Void)
  /// This node's own answer; nil if the read fails or would have to wait.
  func readAtOnce(_ command: ReadCommand) -> ReadResponse?
  /// The digest of what `read` would answer.
  func readDigest(
    _ command: ReadCommand, at hostID: UUID, over lane: Lane,
    completion: @escaping (Result<UInt64, PeerFailure>) -> Void)
  /// Keeps a mutation for a replica that missed it, to be handed over when it is back.
  /// - Parameter stored: called later, once, if the hint was taken: whether it is stored, as the durability has it.
  /// - Returns: whether it is in the tick's batch; a hint that is refused (bound, window, full disk) is not.
  func keepHint(_ mutation: OutgoingMutation, for hostID: UUID, stored: ((Bool) -> Void)?) -> Bool
}

extension ReplicaTransport {
  public func readAtOnce(_ command: ReadCommand) -> ReadResponse? { nil }
}

/// Where replicas are and which of them answer.
public protocol Topology: AnyObject {
  var localHostID: UUID { get }
  var localDatacenter: String { get }
  /// Nil where the keyspace does not exist.
  func replicaMap(keyspace: String) -> ReplicaMap?
  func isAlive(_ hostID: UUID) -> Bool
  /// The table's option of this name; nil where it is not set.
  func speculativeRetry(table: UUID) -> String?
  /// False once it was dropped or truncated.
  func has(table: UUID, incarnation: UInt32) -> Bool
  /// Where other nodes reach a member; nil for a stranger.
  func endpoint(of hostID: UUID) -> (address: String, port: UInt16)?
  /// As traces show it; the id where no address is known.
  func address(of hostID: UUID) -> String
}

extension Topology {
  public func has(table: UUID, incarnation: UInt32) -> Bool { true }
  public func address(of hostID: UUID) -> String { "\(hostID)" }
  public func endpoint(of hostID: UUID) -> (address: String, port: UInt16)? { nil }
}
