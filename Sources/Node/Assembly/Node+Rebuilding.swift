// What a node does about the gaps that damage has left in its store: it refuses to read there, makes up for records of
// its own, and reads the rows from all their replicas, which brings it what it lacks.

import Base
import Data
import Gossip
import Membership
import Metadata
import Paxos
import Repair
import Replica
import Ring
import Sessions
import Storage

/// How far a node is with its gaps.
struct Rebuilding {
  struct Basis: Equatable {
    var gaps: Gaps
    /// Damage within a gap leaves that as it is, and may take what was just fetched.
    var quarantines: UInt64
    var hosts: DataHosts
    var level: FeatureLevel
  }

  let refill: Refill
  /// Counts the times that it began.
  var pass: UInt32 = 0
  /// What the pass under way went by: where it changes, that begins anew.
  var basis: Basis?
  /// The gaps that nobody can fill, as last logged.
  var beyondHelp: Gaps?
}

extension Node {
  func logWhyRebuildingWaits() {
    var next = world.clock.now
    let warn = { [log, metadata, clock = world.clock] (fields: [(String, String)]) in
      guard clock.now >= next else { return }
      next = clock.now + .seconds(60)
      let away = metadata.snapshot.members.filter { !metadata.isAlive($0.hostID) }.map(\.address).sorted()
      var log = log
      log.context += fields
      log.warning("the rebuild is waiting for all replicas to be up", ["away": away.joined(separator: " ")])
    }
    rebuilding.refill.onWaiting = { warn([]) }
    rebuilding.refill.filling.onFailure = { table, failure in
      warn([("table", "\(table.keyspace).\(table.name)"), ("why", QueryFailure.request(failure).message)])
    }
  }

  /// Before any of them is read or written again.
  func mendRecords() {
    guard store.quarantine.gaps.hasRecords else { return }
    do throws(StorageFailure) {
      try identity.rewrite()
      try rollbacks.rewriteIfDamaged()
      hints.doubtCounts()
      assumeMissedWrites()
      try serialReplica.forgetIfDamaged()
      try metadataService.recovery.forgetLogIfDamaged()
      try store.quarantine.changeGaps { $0.recordsAreMended() }
      log.warning("local system records were damaged; stored hints and batch log entries may be lost")
    } catch {
      log.error("cannot replace damaged local system records", ["why": "\(error)"])
    }
  }

  /// Once a second, and when there is news.
  func rebuild() {
    mendRecords()
    guard store.quarantine.hasGaps, !store.quarantine.gaps.hasRecords, isSettled else { return }
    let basis = rebuildingBasis
    guard rebuilding.basis != basis else { return }
    rebuilding.refill.stop()
    // A directory that has gone back in time has an old schema, too.
    let epoch = metadata.snapshot.epoch
    let live = metadata.snapshot.members.map(\.hostID).filter(metadata.isAlive)
    guard live.allSatisfy({ membership.knownEpoch(of: $0) <= epoch }) else { return }
    let parts = gapsByTable()
    let shares = parts.flatMap(\.shares).filter { !$0.ranges.isEmpty }
    guard !shares.isEmpty else { return closeGaps(parts) }
    if rebuilding.basis == nil {
      log.warning(
        "rebuilding quarantined rows from other replicas",
        ["tables": Self.names(parts.filter { $0.shares.contains { !$0.ranges.isEmpty } })])
    }
    rebuilding.basis = basis
    rebuilding.pass += 1
    rebuilding.refill.start(epoch: rebuilding.pass, shares) { [unowned self] in
      rebuilding.basis = nil
      guard basis == rebuildingBasis else { return rebuild() }
      if changeGaps({
        for part in parts { $0.fill(incarnation: part.table.incarnation, part.shares.flatMap(\.ranges)) }
      }) {
        rebuild()
      }
    }
  }

  private var rebuildingBasis: Rebuilding.Basis {
    let cluster = metadata.snapshot.cluster
    return .init(
      gaps: store.quarantine.gaps, quarantines: store.counters.quarantines, hosts: cluster.topology,
      level: cluster.level)
  }

  private struct TableGaps {
    var table: Table
    /// What others can bring.
    var shares: [Filling.Share]
    /// What no other node has.
    var sole: [TokenRange]
  }

  private func gapsByTable(only id: UUID? = nil) -> [TableGaps] {
    replicatedTables.filter { $0.table.id == id ?? $0.table.id }.map { table, map, local in
      let lacking = { [store] in store.quarantine.gaps.tokens(incarnation: table.incarnation, within: $0) }
      let ranges = map.ranges(of: local)
      let shares = [(ranges.shared, true), (ranges.gained, false)].map {
        Filling.Share(keyspace: table.keyspace, table: table.id, ranges: lacking($0.0), isHeld: $0.1)
      }
      return TableGaps(table: table, shares: shares, sole: lacking(ranges.sole))
    }
  }

  /// What is left lies in no table or range of this node's, or nobody else has it. But this node may have forgotten
  /// tables, and most others would know of them.
  private func closeGaps(_ parts: [TableGaps]) {
    rebuilding.basis = nil
    let members = metadata.snapshot.members
    let isKnown = members.count { metadata.isAlive($0.hostID) } >= Consistency.majority(of: members.count)
    guard isKnown, membership.isCurrent, rebuilding.beyondHelp != store.quarantine.gaps,
      changeGaps({ $0.close(except: parts.map { ($0.table.incarnation, $0.sole) }) })
    else { return }
    guard store.quarantine.hasGaps else { return }
    rebuilding.beyondHelp = store.quarantine.gaps
    tidy()
    log.error(
      "damaged rows have no other replica; reads of them fail",
      [
        "tables": Self.names(gapsByTable().filter { !$0.sole.isEmpty }),
        "advice":
          "to continue without them, stop the node and run `marquee storage salvage --accept-loss --config FILE`",
      ])
  }

  private func changeGaps(_ change: (inout Gaps) -> Void) -> Bool {
    do throws(StorageFailure) {
      try serialReplica.promise(until: coordinator.timestamps.agreed(at: world.clock.wallMicroseconds))
      try store.quarantine.changeGaps(change)
    } catch {
      // Why the store takes no writes is logged by itself.
      return false
    }
    guard !store.quarantine.hasGaps else { return true }
    sometimes("gaps closed")
    log.info("this node serves all its rows again")
    rebuilding.beyondHelp = nil
    tidy()
    return true
  }

  /// The first few.
  private static func names(_ parts: [TableGaps]) -> String {
    let names = parts.map { "\($0.table.keyspace).\($0.table.name)" }.sorted()
    return names.prefix(5).joined(separator: " ") + (names.count > 5 ? " and \(names.count - 5) more" : "")
  }

  var rowsStanding: Vitals.Rows {
    !store.quarantine.hasGaps ? .whole : rebuilding.beyondHelp == store.quarantine.gaps ? .lost : .rebuilding
  }

  func isOnlyReplica(of command: ReadCommand) -> Bool {
    guard let part = gapsByTable(only: command.table).first else { return false }
    return part.sole.contains { sole in
      switch command.scope {
      case .partition(let key): sole.contains(key.token)
      case .range(let range, _): sole.first <= range.last && range.first <= sole.last
      }
    }
  }

  /// Whether too few replicas of a partition could decide about it while those with gaps have no word, and those that
  /// are lost: then these cannot wait for a decision before they fetch it.
  func isStranded(_ place: PaxosPlace) -> Bool {
    guard let electorate = electorate(of: place) else { return true }
    let transition = metadata.snapshot.topology.transition
    let lost = transition?.isLost ?? false ? transition?.leaving ?? [] : []
    let mute = electorate.voters.map(\.hostID).filter { membership.vitals.vitals(of: $0)?.rows == .rebuilding }
    return !electorate.couldDecide(without: Set(lost + mute))
  }
}

extension Salvage {
  /// The tables that the node knew last, and whether other nodes have their rows, too; nil where that cannot be read.
  public var tables: [(table: Table, hasReplicas: Bool)]? {
    guard let record = keptBeside(NodeIdentity.copyName).flatMap({ try? NodeRecord(decoding: $0) }) else { return nil }
    return record.cluster.schema.tables.map { table in
      let copies = record.cluster.schema.keyspace(table.keyspace)?.replication.placement?.factor ?? 1
      return (table, copies > 1 && !record.members.isEmpty)
    }
  }
}
