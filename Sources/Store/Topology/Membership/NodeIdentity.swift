// The record by which a node knows itself again after a restart: read at the start, written before what is in it is
// announced. While the node runs it is written with the tick's batch, once for all that a tick has changed, and nothing
// waits for the disk on the loop. A copy stands beside the database: with it a node whose files were damaged is still
// the one that it was.

import Base
import Data
import Ring
import Storage
import World

/// Why a node cannot know who it is.
public enum IdentityFailure: Error, CustomStringConvertible {
  /// The data directory belongs to another cluster.
  case anotherCluster(String)
  /// The configuration would move the node away from its data.
  case moved(String)
  /// Other nodes have what it had.
  case hasLeft
  /// Damage has taken its record, and the copy.
  case lost
  /// Its data directory is new, and this member had its address.
  case addressTaken(by: UUID)
  case storage(StorageFailure)

  public var description: String {
    switch self {
    case .anotherCluster(let text), .moved(let text): text
    case .hasLeft: "this node has left its cluster; empty its data directory to join as a new node"
    case .lost:
      "this node's identity record is damaged or missing: empty its data directory and start it as a replacement"
        + " (marquee serve --replace ADDRESS)"
    case .addressTaken(let host):
      "the data directory is new, but this address belongs to host \(host), which owns data: start the node with that"
        + " host's data directory, or replace that host (marquee serve --replace \(host))"
        + " or its whole machine (marquee host up --replace RACK)"
    case .storage(let failure): failure.description
    }
  }
}

/// Loop-bound.
public final class NodeIdentity {
  private static let key = Array("node".utf8)

  public static let copyName = "NODE"

  private let store: Store
  public private(set) var record: NodeRecord
  /// The pending batch gets the record.
  private var isChanged = false
  private var isCopied = false

  /// Reads the record, or makes one with a new host id; either way a new generation is written and synced.
  /// - Parameters as the configuration has them: a node that has run before must find its own again, since they say
  ///   which rows it holds.
  public init(
    store: Store, clusterName: String, datacenter: String, rack: String, tokenCount: Int, world: World
  ) throws(IdentityFailure) {
    self.store = store
    if let known = try Self.read(store) {
      record = known
    } else {
      let hostID = world.entropy.uuid()
      record = NodeRecord(
        clusterName: clusterName, hostID: hostID, tokens: Member.tokens(for: hostID, count: tokenCount),
        datacenter: datacenter, rack: rack, generation: 0, cluster: .empty, members: [])
    }
    guard record.clusterName == clusterName else {
      throw .anotherCluster("the data directory belongs to cluster \"\(record.clusterName)\", not \"\(clusterName)\"")
    }
    if record.cluster.topology.left.contains(record.hostID) { throw .hasLeft }
    for (key, kept, wanted) in [
      ("num_tokens", "\(record.tokens.count)", "\(tokenCount)"), ("datacenter", record.datacenter, datacenter),
      ("rack", record.rack, rack),
    ] where kept != wanted && !kept.isEmpty {
      throw .moved("\(key) is \(wanted), but this node was first started with \(kept): change it back")
    }
    record.datacenter = datacenter
    record.rack = rack
    record.generation = max(record.generation + 1, world.clock.wallSeconds)
    do throws(StorageFailure) {
      try store.markFormat(of: record.cluster.level)
      try store.persistLocal(Self.key, record.encoded)
    } catch { throw .storage(error) }
    store.willCommit.append { [weak self] in self?.writeIfChanged() }
    isCopied = (try? store.keepBeside(Self.copyName, record.encoded)) != nil
  }

  /// Nil for a node that has never run.
  private static func read(_ store: Store) throws(IdentityFailure) -> NodeRecord? {
    let stored: NodeRecord?
    do throws(StorageFailure) { stored = try store.getLocal(key).map(decoded) } catch { throw .storage(error) }
    guard stored == nil || store.quarantine.gaps.hasRecords(prefix: key) else { return stored }
    let copy = store.keptBeside(copyName).flatMap { try? NodeRecord(decoding: $0) }
    let newest = [stored, copy].compactMap(\.self).max {
      ($0.generation, $0.cluster.epoch, $0.members.count) < ($1.generation, $1.cluster.epoch, $1.members.count)
    }
    // Somebody has deleted the database, and left the copy.
    guard newest == nil ? !store.quarantine.hasGaps : store.quarantine.hasGaps else { throw .lost }
    return newest
  }

  /// Brings the copy up to date in the background. Call it now and then.
  public func copy() {
    if !isCopied { store.keepBesideLater(Self.copyName, record.encoded) }
    isCopied = true
  }

  /// The store may have lost it.
  /// - Throws: why the store takes no writes.
  public func rewrite() throws(StorageFailure) { try change { _ in } }

  private static func decoded(_ bytes: [UInt8]) throws(StorageFailure) -> NodeRecord {
    do throws(DecodeError) {
      return try NodeRecord(decoding: bytes)
    } catch {
      throw .corrupt("node identity record: \(error)")
    }
  }

  /// Keeps the cluster metadata.
  /// - Parameter synced: called once, later: nil when it is on disk, else why it is not.
  func persist(_ cluster: ClusterMetadata, synced: @escaping (StorageFailure?) -> Void) throws(StorageFailure) {
    let old = record.cluster
    if cluster.level > old.level { try store.markFormat(of: cluster.level) }
    try change { $0.cluster = cluster }
    store.afterSync { [self] failure in
      if failure != nil, record.cluster === cluster { record.cluster = old }
      synced(failure)
    }
  }

  /// Keeps who else is a member; what a crash takes of it, gossip brings again.
  func persist(_ members: [Member]) throws(StorageFailure) { try change { $0.members = members } }

  private func change(_ body: (inout NodeRecord) -> Void) throws(StorageFailure) {
    try store.gather()
    (isChanged, isCopied) = (true, false)
    body(&record)
  }

  private func writeIfChanged() {
    guard isChanged else { return }
    isChanged = false
    store.putGathered(Self.key, record.encoded)
  }
}
