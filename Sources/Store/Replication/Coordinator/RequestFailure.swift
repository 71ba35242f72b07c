// Why a request was not answered, as the native protocol distinguishes it (v4 spec, section 9).

import Base
import Peers
import Ring

/// What kind of write a timeout speaks of.
public enum WriteKind: Sendable {
  case simple, batch, unloggedBatch, counter, batchLog, cas

  /// As it stands on the wire.
  public var name: String {
    switch self {
    case .simple: "SIMPLE"
    case .batch: "BATCH"
    case .unloggedBatch: "UNLOGGED_BATCH"
    case .counter: "COUNTER"
    case .batchLog: "BATCH_LOG"
    case .cas: "CAS"
    }
  }
}

/// A replica that said that it could not.
public struct FailedReplica: Equatable, Sendable {
  public var hostID: UUID
  /// For the client; empty if it is not known.
  public var why: String
  /// Where other nodes reach it; empty until the shell has filled it in.
  public var address: String
  public var port: UInt16
  /// It knows a newer ring than this node did.
  var isAhead = false
  /// It will never take the write, which is older than its purge limit.
  var isExpired = false

  public init(_ hostID: UUID, why: String = "", address: String = "", port: UInt16 = 0) {
    self.hostID = hostID
    self.why = why
    self.address = address
    self.port = port
  }

  init(_ hostID: UUID, _ failure: PeerFailure) {
    switch failure {
    case .failed(let why), .unknown(let why): self.init(hostID, why: why)
    case .overloaded: self.init(hostID, why: "overloaded")
    case .outdated:
      self.init(hostID, why: "the coordinator's view of the token ring is out of date")
      isAhead = true
    case .expired:
      self.init(
        hostID, why: "the write is older than the table's purged tombstones; retry, and check the nodes' clocks")
      isExpired = true
    case .unreachable: self.init(hostID)
    }
  }
}

public enum RequestFailure: Error, Equatable, Sendable {
  /// Too few replicas are alive; nothing was sent.
  /// - Parameter place: what Cassandra's text says behind the level, with a space before it.
  case unavailable(Consistency, required: Int, alive: Int, place: String = "")
  /// Too few answered in time; the write may be there or come to be there.
  case writeTimeout(Consistency, received: Int, required: Int, WriteKind)
  case readTimeout(Consistency, received: Int, required: Int, hasData: Bool)
  /// Replicas said that they could not.
  case writeFailure(Consistency, received: Int, required: Int, failures: [FailedReplica], WriteKind)
  case readFailure(Consistency, received: Int, required: Int, failures: [FailedReplica], hasData: Bool)
  /// So many replicas accepted a conditional write; it may stand or come to.
  case unknownOutcome(Consistency, accepted: Int, required: Int)
  /// Too much is under way here; the request was not begun.
  case overloaded(String)
  /// The keyspace is not there (any more).
  case unknownKeyspace(String)
  /// The table was dropped or truncated since the request came.
  case tableGone
  /// The partition has this timestamp, which is so far ahead of the clock that nothing written now would be seen.
  case timestampAhead(Int64)
  /// The services' external store cannot be used, or has not answered. The cause may be shown to any client.
  case externalStore(String)

  /// The `place` of an external store's replicas.
  public static let externalPlace = " in the external store"
}

extension Requirement.Share {
  /// Where too few are alive, in Cassandra's words.
  var place: String { name.isEmpty ? "" : " in DC \(name)" }
}

extension RequestFailure {
  /// With the addresses of the replicas that failed.
  func located(_ topology: any Topology) -> RequestFailure {
    func located(_ failures: [FailedReplica]) -> [FailedReplica] {
      failures.map { failed in
        guard let place = topology.endpoint(of: failed.hostID) else { return failed }
        var located = failed
        located.address = place.address
        located.port = place.port
        return located
      }
    }
    return switch self {
    case .writeFailure(let consistency, let received, let required, let failures, let kind):
      .writeFailure(consistency, received: received, required: required, failures: located(failures), kind)
    case .readFailure(let consistency, let received, let required, let failures, let hasData):
      .readFailure(consistency, received: received, required: required, failures: located(failures), hasData: hasData)
    default: self
    }
  }
}
