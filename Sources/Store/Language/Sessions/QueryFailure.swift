// What a client is told when a statement fails: one case for each error of the native protocol (v4.spec section 9) that
// a statement can end in, with the fields its ERROR body carries. The words are Cassandra's
// (exceptions/*.java, transport/messages/ErrorMessage.java), since drivers and people search for them.

import Access
import Base
import Coordinator

/// Why a statement was not answered with a result.
public enum QueryFailure: Error, Equatable, Sendable {
  /// A bug or broken data on a node; nothing the client did.
  case server(String)
  case protocolViolation(String)
  /// The coordinator's: too few replicas, or too much under way.
  case request(RequestFailure)
  case syntax(String)
  case unauthorized(String)
  case invalid(String)
  case configuration(String)
  /// A native function or operation could not be computed.
  case functionFailure(String)
  /// `table` is empty where a keyspace exists already.
  case alreadyExists(keyspace: String, table: String)
  /// The id is 16 bytes; the client prepares again.
  case unprepared(id: [UInt8])

  /// The native protocol's error code.
  public var code: Int32 {
    switch self {
    case .server: 0x0000
    case .protocolViolation: 0x000A
    case .request(let failure): failure.code
    case .functionFailure: 0x1400
    case .syntax: 0x2000
    case .unauthorized: 0x2100
    case .invalid: 0x2200
    case .configuration: 0x2300
    case .alreadyExists: 0x2400
    case .unprepared: 0x2500
    }
  }

  /// The text of the ERROR body.
  public var message: String {
    switch self {
    case .server(let text), .protocolViolation(let text), .syntax(let text), .unauthorized(let text),
      .invalid(let text), .configuration(let text), .functionFailure(let text):
      text
    case .request(let failure): failure.message
    case .alreadyExists(let keyspace, let table):
      table.isEmpty
        ? "Cannot add existing keyspace \"\(keyspace)\""
        : "Cannot add already existing table \"\(table)\" to keyspace \"\(keyspace)\""
    case .unprepared(let id):
      "Prepared query with ID \(Hex.encode(id)) not found (either the query was not prepared on this host (maybe the"
        + " host has been restarted?) or you have prepared too many queries and it has been evicted from the internal"
        + " cache)"
    }
  }
}

extension QueryFailure: CustomStringConvertible {
  public var description: String { message }
}

// What a caller may want to know, whatever the case is.
extension QueryFailure {
  /// Replicas were missing, late or failing, not the statement wrong: fewer of them may do it.
  public var lacksReplicas: Bool {
    switch self {
    case .request(.unavailable), .request(.readTimeout), .request(.writeTimeout), .request(.readFailure),
      .request(.writeFailure), .request(.externalStore):
      true
    default: false
    }
  }

  public static let externalStoreIsUnreachable = "the external store cannot be reached"
  public static let externalStoreTimedOut = "the external store did not complete a request in time"

  /// Replicas are known to be down. Unlike a timeout, no client can cause that.
  public var saysReplicasAreDown: Bool {
    switch self {
    case .request(.unavailable), .request(.externalStore(Self.externalStoreIsUnreachable)): true
    default: false
    }
  }

  /// What any client may be told, if an external store is at fault.
  public var externalCause: String? {
    switch self {
    case .request(.externalStore(let cause)): cause
    case .request(.unavailable(_, _, _, RequestFailure.externalPlace)): "too few nodes of the external store are up"
    default: nil
    }
  }

  /// Too much is under way; nothing was begun.
  public var isOverloaded: Bool {
    if case .request(.overloaded) = self { true } else { false }
  }

  /// Cassandra's words for an unknown keyspace, table or column: a service's schema is missing, or an older one.
  public var saysSchemaIsMissing: Bool {
    guard code == Self.invalid("").code else { return false }
    let lowered = message.lowercased()
    return ["does not exist", "unconfigured table", "undefined column name"].contains(where: lowered.contains)
  }
}

extension RequestFailure {
  fileprivate var code: Int32 {
    switch self {
    case .unavailable: 0x1000
    case .overloaded, .externalStore: 0x1001
    case .writeTimeout: 0x1100
    case .readTimeout: 0x1200
    case .readFailure: 0x1300
    case .writeFailure: 0x1500
    case .unknownKeyspace, .tableGone, .timestampAhead: 0x2200
    case .unknownOutcome: 0x1700
    }
  }

  fileprivate var message: String {
    switch self {
    case .unavailable(let consistency, _, _, let place):
      "Cannot achieve consistency level \(consistency.name)\(place)"
    case .writeTimeout(_, let received, let required, _):
      "Operation timed out - received only \(received) responses."
        + (received < required ? "" : " All required replicas have answered.")
    case .readTimeout(_, let received, let required, hasData: true) where received >= required:
      "Operation timed out - the replicas answered, but the query did not finish in time. It may be scanning many"
        + " tombstones or filtering out many rows: narrow it, or allow more time with USING TIMEOUT."
    case .readTimeout(_, let received, _, _): "Operation timed out - received only \(received) responses."
    case .readFailure(_, let received, _, let failures, _), .writeFailure(_, let received, _, let failures, _):
      "Operation failed - received \(received) responses and \(failures.count) failures: "
        + failures.map { "\($0.why.isEmpty ? "UNKNOWN" : $0.why) from /\($0.address):\($0.port)" }.joined(
          separator: ", ")
    case .unknownOutcome(_, let accepted, _):
      "CAS operation result is unknown - proposal accepted by \(accepted) but not a quorum."
    case .overloaded(let text), .externalStore(let text): text
    case .unknownKeyspace(let name): "keyspace \(name) does not exist"
    case .tableGone: "the table was dropped or truncated during the request"
    case .timestampAhead(let timestamp):
      "The partition has the timestamp \(timestamp), more than a day ahead of this node's clock, which would shadow a"
        + " lightweight transaction's write. Copy the data to another partition key"
    }
  }
}
