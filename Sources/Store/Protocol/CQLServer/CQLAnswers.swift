// Results and failures of the query engine in the words of frames.

import Access
import Base
import Coordinator
import Data
import Frames
import Query
import Ring
import Sessions

extension ErrorMessage {
  init(_ failure: QueryFailure) {
    let details: ErrorDetails =
      switch failure {
      case .request(let failure): ErrorDetails(failure)
      case .alreadyExists(let keyspace, let table): .alreadyExists(keyspace: keyspace, table: table)
      // Only functions of the system's own fail here, and Cassandra names none of them.
      case .functionFailure: .functionFailure(keyspace: "", function: "", argumentTypes: [])
      case .unprepared(let id): .unprepared(id: id)
      default: .none
      }
    self.init(ErrorCode(rawValue: failure.code) ?? .serverError, failure.message, details: details)
  }
}

extension ErrorDetails {
  fileprivate init(_ failure: RequestFailure) {
    switch failure {
    case .unavailable(let consistency, let required, let alive, _):
      self = .unavailable(
        consistency: consistency.rawValue, required: Int32(clamping: required), alive: Int32(clamping: alive))
    case .writeTimeout(let consistency, let received, let required, let kind):
      self = .writeTimeout(
        consistency: consistency.rawValue, received: Int32(clamping: received), required: Int32(clamping: required),
        writeType: kind.name)
    case .readTimeout(let consistency, let received, let required, let hasData):
      self = .readTimeout(
        consistency: consistency.rawValue, received: Int32(clamping: received), required: Int32(clamping: required),
        hasData: hasData)
    case .readFailure(let consistency, let received, let required, let failures, let hasData):
      self = .readFailure(
        consistency: consistency.rawValue, received: Int32(clamping: received), required: Int32(clamping: required),
        failures: Int32(clamping: failures.count), reasons: Self.reasons(failures), hasData: hasData)
    case .writeFailure(let consistency, let received, let required, let failures, let kind):
      self = .writeFailure(
        consistency: consistency.rawValue, received: Int32(clamping: received), required: Int32(clamping: required),
        failures: Int32(clamping: failures.count), reasons: Self.reasons(failures), writeType: kind.name)
    case .unknownOutcome(let consistency, let accepted, let required):
      self = .casWriteUnknown(
        consistency: consistency.rawValue, received: Int32(clamping: accepted), required: Int32(clamping: required))
    case .overloaded, .unknownKeyspace, .tableGone, .timestampAhead, .externalStore: self = .none
    }
  }

  private static func reasons(_ failures: [FailedReplica]) -> [ReplicaFailureReason] {
    failures.map { failure in
      var reason = FailureReason.unknown
      if failure.why.hasPrefix("READ_TOO_MANY_TOMBSTONES") { reason = .tooManyTombstones }
      if failure.why.hasPrefix("INDEX_NOT_AVAILABLE") { reason = .indexNotAvailable }
      return ReplicaFailureReason(address: InternetAddress.bytes(failure.address) ?? [0, 0, 0, 0], reason)
    }
  }
}

extension SchemaChangeMessage {
  init(_ event: SchemaChangeEvent) {
    self.init(
      change: event.change.rawValue, target: event.target.rawValue, keyspace: event.keyspace, name: event.name)
  }
}

extension QueryOptions {
  /// - Parameter keyspace: the connection's own.
  init(
    _ parameters: QueryParameters, principal: Principal, keyspace: String?, isTraced: Bool, client: String?,
    receiver: any ResultReceiver, origin: RequestOrigin?
  ) {
    let values: Values
    if parameters.names.isEmpty {
      values = .positional(parameters.values)
    } else {
      values = .named(Dictionary(zip(parameters.names, parameters.values)) { _, last in last })
    }
    self.init(
      principal: principal, consistency: Consistency(rawValue: parameters.consistency) ?? .one,
      serialConsistency: parameters.serialConsistency.flatMap(Consistency.init) ?? .serial, values: values,
      pageSize: parameters.pageSize, pagingState: parameters.pagingState,
      defaultTimestampMicroseconds: parameters.defaultTimestampMicroseconds,
      keyspace: parameters.keyspace ?? keyspace, nowInSeconds: parameters.nowInSeconds.map(Int64.init),
      isTraced: isTraced, client: client, receiver: receiver, origin: origin)
  }
}

/// Results' metadata in frames' form, kept for the statements that were answered last.
struct MetadataCache {
  /// The columns are held, so that their identity is not given to others.
  private typealias Known = BoundedCache<ObjectIdentifier, (columns: ResultColumns, encoded: EncodedMetadata)>
  /// One for each version, in order.
  private var known = ProtocolVersion.allCases.map { _ in Known(capacity: 256) }

  mutating func encoded(_ columns: ResultColumns, _ version: ProtocolVersion) -> EncodedMetadata {
    guard columns.isLasting else { return EncodedMetadata(columns.columns, version: version) }
    let identity = ObjectIdentifier(columns)
    let place = Int(version.rawValue - ProtocolVersion.v3.rawValue)
    if let hit = known[place].get(identity) { return hit.encoded }
    let encoded = EncodedMetadata(columns.columns, version: version)
    known[place].set(identity, (columns, encoded))
    return encoded
  }
}
