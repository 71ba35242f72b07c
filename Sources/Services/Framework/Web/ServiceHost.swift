// What a node gives its services, and what it gets back.

import Base
import Crypto
import Sessions
import World

public struct ClusterMember {
  public let hostID: UUID
  /// `host:port`.
  public let httpAddress: String
  public let isLive: Bool
  /// False also for a live node whose clock is wrong. Its background jobs and its viewers go to the others.
  public let takesWork: Bool
  public let isLeaving: Bool
  public let datacenter: String
  public let rack: String

  public init(
    hostID: UUID, httpAddress: String, isLive: Bool, takesWork: Bool = true, isLeaving: Bool, datacenter: String = "",
    rack: String = ""
  ) {
    self.hostID = hostID
    self.httpAddress = httpAddress
    self.isLive = isLive
    self.takesWork = isLive && takesWork
    self.isLeaving = isLeaving
    self.datacenter = datacenter
    self.rack = rack
  }
}

/// Loop-bound.
public protocol ServiceHost: AnyObject {
  var world: World { get }
  var log: Logger { get }
  var settings: Settings { get }
  var session: Session { get }
  /// The same, for what must always answer.
  var availableSession: AvailableSession { get }
  /// The cluster's token secrets; there may be none.
  var secrets: SecretRing { get }
  var jobRunner: JobRunner { get }
  /// The store below CQL, for backups. Nil where there is no real store.
  var backupSource: BackupSource? { get }
  /// Whether the services' keyspaces are in an external Cassandra cluster, whose nodes are not the `members`.
  var isStoreExternal: Bool { get }
  /// What a route needs that only reads the node's state.
  var readingAccess: RouteAccess { get }

  var hostID: UUID { get }
  /// With this node.
  var members: [ClusterMember] { get }
  /// A member's `httpAddress`; nil if it is unknown or takes no work.
  func liveAddress(of hostID: UUID) -> String?
  /// Where this node exchanges files with the member that has this `httpAddress`, such as `https://host:7001`.
  func mediaOrigin(at address: String) -> String?
  /// The services' main keyspace's, over all datacenters. With an external store, 3.
  var replicationFactor: Int { get }
  var featureLevel: FeatureLevel { get }
  /// For how long some strong data has lacked a quorum of live replicas. Nil while none does.
  var outageAge: Duration? { get }
  /// False while the node starts, joins or leaves.
  var isServing: Bool { get }
  /// Whether the cluster is being restored from a backup. Requests and background jobs wait until that has finished.
  var isRestoring: Bool { get }
  /// Whether this node's clock agrees with the other members'.
  var isClockRight: Bool { get }
  /// Changes whenever rows have come or gone without a write at that moment: by hints, or by a schema change.
  var upheavals: UInt64 { get }
  /// The node's repairs, compactions and streams.
  var work: [WorkItem] { get }

  /// Whether this node is the first replica of a partition of the main keyspace that takes work.
  func owns(_ partitionKey: [UInt8]) -> Bool
  /// Reports the partition key of each write to these tables through this node. A node has one watcher.
  func watch(_ tables: [ServiceTable], except service: String, tell: @escaping (_ partitionKey: [UInt8]) -> Void)
  /// Keeps these tables readable at ONE while an external store is down, as far as nodes have read them before.
  func rememberForOutages(_ tables: [ServiceTable])

  /// All services. Not available to their initialisers.
  var services: [any Service] { get }
  /// The public listener's. Not available to the services' initialisers.
  var apiDispatcher: Dispatcher { get }
}

/// The services of a node.
public struct ServiceModules {
  public typealias Make = (any ServiceHost) throws -> (services: [any Service], authorization: Authorization)

  public let tables: [ServiceTable]
  public let retiredTables: [RetiredTable]
  /// In the order in which they run.
  public let migrations: [DataMigration]
  public let make: Make

  public init(
    tables: [ServiceTable], retiredTables: [RetiredTable] = [], migrations: [DataMigration] = [], make: @escaping Make
  ) {
    self.tables = tables
    self.retiredTables = retiredTables
    self.migrations = migrations
    self.make = make
  }
}
