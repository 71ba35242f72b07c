// The settings of repair, and the parts of a node that it works with.

import Base
import Coordinator
import Data
import Metadata
import Peers
import Storage
import World

public struct RepairConfiguration: Hashable, Sendable {
  /// False: only an operator starts repairs.
  public var isAutomatic = true
  /// Every range is repaired at least so often.
  public var intervalSeconds: Int64 = 86_400
  /// No tombstone is purged younger, whatever its table's grace: a write on its way must not be refused.
  public var minGraceSeconds: Int64 = 5
  /// By how much two nodes' clocks may differ.
  public var skewSeconds: Int64 = 2
  /// No read or lightweight transaction takes longer, and no write waits longer for its replicas.
  public var requestTimeout = Duration.seconds(5)
  /// Hints and batches that are older do not hold up purging.
  public var hintWindowSeconds: Int64 = 3 * 3_600
  /// A round ends after so many bytes.
  public var roundBytes = 64 << 20
  /// The size of the rows under one digest.
  public var bucketBytes = 6 << 10
  /// Between two repairs that dead data or lost hints ask for.
  public var minPause = Duration.seconds(5)
  /// How often a node that is being written to tells the others how far its disk has come.
  public var progressInterval = Duration.milliseconds(100)

  public init() {}
}

/// Loop-bound.
public final class RepairContext {
  let configuration: RepairConfiguration
  let store: Store
  let metadata: Metadata
  let peers: Peers
  let world: World
  let log: Logger
  let coordinator: RequestCoordinator
  /// Whether this node has heard the other members since its start.
  let isSettled: () -> Bool
  /// False while its clock is known to be wrong.
  let isClockTrusted: () -> Bool

  public init(
    configuration: RepairConfiguration, store: Store, metadata: Metadata, peers: Peers, coordinator: RequestCoordinator,
    world: World, log: Logger, isSettled: @escaping () -> Bool, isClockTrusted: @escaping () -> Bool
  ) {
    self.isSettled = isSettled
    self.isClockTrusted = isClockTrusted
    self.configuration = configuration
    self.store = store
    self.metadata = metadata
    self.peers = peers
    self.coordinator = coordinator
    self.world = world
    self.log = log
  }

  var localHostID: UUID { metadata.snapshot.localHostID }
  /// Since 1970, by the cluster's clock.
  var nowSeconds: Int64 { coordinator.nowSeconds }

  /// All tables with replicas, in a fixed order.
  var tables: [Table] {
    let schema = metadata.snapshot.schema
    guard schema.hasTables else { return [] }
    return schema.tables + Schema.traces.tables.values.sorted { $0.name < $1.name }
  }

  /// The parts of a range that have the same replicas, in order. The replicas are in the order of the ring.
  func parts(of table: Table, _ range: TokenRange = .all) -> [(range: TokenRange, replicas: [UUID])] {
    guard let map = metadata.replicaMap(keyspace: table.keyspace) else { return [] }
    return map.parts(of: range).map { part in (part.range, part.replicas.map { map.members[$0].hostID }) }
  }

  /// The latest that a round which begins now may set as its limit for writes.
  func writesFrom(_ table: Table) -> Int64 {
    nowSeconds - max(Int64(table.options.gcGraceSeconds), configuration.minGraceSeconds)
  }

  /// Whether a stored time was taken from a clock that has been set back since.
  func isInFuture(_ seconds: Int64) -> Bool { seconds > nowSeconds + 2 * configuration.skewSeconds + 1 }

  func address(of hostID: UUID) -> String { metadata.snapshot.member(hostID)?.address ?? "\(hostID)" }
}
