// Why the external store cannot be used. Clients are told only the cause; operators also get the details and a remedy.

import Coordinator
import Sessions

public enum ExternalFailure: Equatable, Sendable {
  /// With the node and what has happened.
  case unreachable(String)
  /// With the node's own words.
  case credentials(String)
  case lacksFeature(String, node: String)
  case noSuchDatacenter(String, found: [String])
  /// With the node's own words.
  case permission(String)
  case replication
  case readOnly
  /// A write may have been applied.
  case timedOut

  /// It names no address and no user.
  var cause: String {
    switch self {
    case .unreachable: QueryFailure.externalStoreIsUnreachable
    case .credentials: "the external store refuses this node's credentials"
    case .lacksFeature(let name, _): "the external store does not support \(name)"
    case .noSuchDatacenter: "the external store has no node in the configured datacenter"
    case .permission: "this node lacks a permission in the external store"
    case .replication: "the external store's replication cannot give a quorum"
    case .timedOut: QueryFailure.externalStoreTimedOut
    case .readOnly: "the external store is read-only while its data is being moved"
    }
  }

  public var isUnreachable: Bool { if case .unreachable = self { true } else { false } }

  public var text: String {
    switch self {
    case .unreachable(let details), .credentials(let details), .permission(let details): "\(cause): \(details)"
    case .lacksFeature(_, let node): "\(cause): \(node)"
    case .noSuchDatacenter(let name, let found):
      (name.isEmpty ? "no local datacenter is set" : "there is no datacenter \(name)")
        + "; the external store has \(found.joined(separator: ", "))"
    case .replication, .readOnly, .timedOut: cause
    }
  }

  public var remedy: String {
    switch self {
    case .unreachable: "start the cluster, or check contact_points and ca_file in store.external"
    case .credentials: "check store.external.user and password_file; the file is read again at each attempt"
    case .lacksFeature: "enable that feature, or use a server that has it, such as Apache Cassandra 5.0"
    case .noSuchDatacenter: "set store.external.local_datacenter"
    case .permission: "GRANT SELECT and MODIFY on the keyspaces, and CREATE and ALTER for schema changes"
    case .replication: "change it with ALTER KEYSPACE, then repair the keyspace"
    case .timedOut: "check its nodes with nodetool status"
    case .readOnly: "finish the move, or remove store.external.read_only"
    }
  }

  var queryFailure: QueryFailure { .request(.externalStore(cause)) }
}
