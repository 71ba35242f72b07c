// A node as its services see it.

import Access
import Base
import Crypto
import Data
import ExternalStore
import Metadata
import Query
import Ring
import Sessions
import Web
import World

/// Loop-bound.
final class NodeHost: ServiceHost {
  let world: World
  let log: Logger
  let settings: Settings
  let session: Session
  let availableSession: AvailableSession
  let secrets: SecretRing
  let jobRunner: JobRunner
  let backupSource: BackupSource?
  let readingAccess: RouteAccess
  let repairs: RepairRoutes
  let compactions: CompactionRoutes
  /// Nil with the embedded store.
  let externalStore: ExternalStoreService?
  private unowned let node: Node
  private let metadata: Metadata
  private let lastKnownRows: LastKnownRows?
  /// Set once, before anything runs.
  var assembled: (services: [any Service], api: Dispatcher)?

  init(_ node: Node, externalStore: ExternalStoreService?) {
    self.externalStore = externalStore
    self.node = node
    world = node.world
    log = node.log
    settings = node.configuration.services
    let store: any StatementRunner =
      externalStore?.runner ?? SmallClusterRunner(store: EngineRunner(engine: node.engine), metadata: node.metadata)
    let scans = SharedScans(
      store: store, isStoreExternal: externalStore != nil, metadata: node.metadata, peers: node.peers, world: world)
    let reads = SharedReads(
      store: scans, isStoreExternal: externalStore != nil, metadata: node.metadata, peers: node.peers, world: world)
    lastKnownRows = externalStore.map { _ in
      LastKnownRows(store: reads, metadata: node.metadata, peers: node.peers, clock: node.world.clock)
    }
    session = Session(runner: (lastKnownRows as (any StatementRunner)?) ?? reads, principal: .service("node"))
    metadata = node.metadata
    secrets = SecretRing(node.configuration.tokenSecret)
    readingAccess = NodeRoutes.reading(at: node.configuration.listen.admin)
    repairs = RepairRoutes(node: node)
    compactions = CompactionRoutes(node: node)
    let absences = Absences(metadata: metadata, world: world)
    let isExternal = externalStore != nil
    availableSession = AvailableSession(
      session: session, clock: world.clock, wholeUntil: { isExternal ? nil : absences.wholeUntil })
    let health = node.health
    health.externalStore = externalStore?.runner.cluster
    jobRunner = JobRunner(
      world: world, session: availableSession,
      isHeld: { [metadata] in metadata.isRestoring || metadata.snapshot.cluster.isBelowOldestLevel || !health.mayRunJobs
      },
      owns: { [metadata] in metadata.isFirstReplica($0, among: health.ownsJobs, isStoreExternal: isExternal) })
    backupSource = BackupSource(
      tables: node.storedTables, logs: NodeWriteLogs(node.writeLog, store: node.store),
      link: NodeBackupLink(node.peers, spawner: world.spawner), internodeSecret: node.configuration.clusterSecret)
  }

  var hostID: UUID { metadata.snapshot.localHostID }
  var replicationFactor: Int { max(1, metadata.servicesPlacement(isStoreExternal: isStoreExternal)?.factor ?? 1) }
  var featureLevel: FeatureLevel { metadata.snapshot.level }
  var isStoreExternal: Bool { externalStore != nil }
  var outageAge: Duration? { node.health.outageAge }
  var isServing: Bool { node.isServing }
  var isClockRight: Bool { !node.health.isClockWrong }
  var isRestoring: Bool { metadata.isRestoring }
  var work: [WorkItem] { repairs.work + compactions.work + node.streams }

  var upheavals: UInt64 {
    externalStore?.runner.cluster.upheavals ?? UInt64(node.hints.counters.handedOver) &+ UInt64(metadata.snapshot.epoch)
  }

  var members: [ClusterMember] {
    let leaving = metadata.snapshot.topology.transition?.leaving ?? []
    return metadata.snapshot.members.map { member in
      ClusterMember(
        hostID: member.hostID, httpAddress: member.httpAddress, isLive: metadata.isAlive(member.hostID),
        takesWork: node.health.takesWork(member.hostID), isLeaving: leaving.contains(member.hostID),
        datacenter: member.datacenter, rack: member.rack)
    }
  }

  func liveAddress(of hostID: UUID) -> String? {
    if hostID == self.hostID, node.health.isClockWrong { return nil }
    return node.health.takesWork(hostID) ? metadata.snapshot.member(hostID)?.httpAddress : nil
  }

  func mediaOrigin(at address: String) -> String? {
    let endpoint = Endpoint(address)
    return metadata.snapshot.members.first { Endpoint($0.address, $0.httpPort) == endpoint }.map(
      node.endpoints.mediaOrigin)
  }

  func owns(_ partitionKey: [UInt8]) -> Bool {
    metadata.isFirstReplica(partitionKey, among: node.health.ownsJobs, isStoreExternal: isStoreExternal)
  }

  func watch(_ tables: [ServiceTable], except service: String, tell: @escaping (_ partitionKey: [UInt8]) -> Void) {
    let names = Set(tables.map(\.qualifiedName))
    guard let externalStore else { return node.engine.watch(names, except: .service(service), tell: tell) }
    externalStore.runner.watch(names, except: .service(service), tell: tell)
  }

  func rememberForOutages(_ tables: [ServiceTable]) { lastKnownRows?.tables = Set(tables.map(\.qualifiedName)) }

  var services: [any Service] { made.services }
  var apiDispatcher: Dispatcher { made.api }

  private var made: (services: [any Service], api: Dispatcher) {
    guard let assembled else { preconditionFailure("a service's initialiser asked for the other services") }
    return assembled
  }
}

extension Member {
  fileprivate var httpAddress: String { Endpoint(address, httpPort).description }
}

extension Metadata {
  var isRestoring: Bool { snapshot.schema.keyspaces[StoredTables.restoreKeyspace] != nil }

  /// With an external store, this ring still shares out the background jobs and the media.
  fileprivate func servicesPlacement(isStoreExternal: Bool) -> Placement? {
    isStoreExternal ? .simple(3) : snapshot.schema.keyspaces[ServiceTable.mainKeyspace]?.replication.placement
  }

  fileprivate func isFirstReplica(_ partitionKey: [UInt8], among isEligible: (UUID) -> Bool, isStoreExternal: Bool)
    -> Bool
  {
    guard let placement = servicesPlacement(isStoreExternal: isStoreExternal) else { return false }
    let map = replicaMap(placement)
    let replicas = map.replicas(of: Murmur3.token(of: partitionKey)).map { map.members[$0].hostID }
    return replicas.first(where: isEligible) == snapshot.localHostID
  }
}
