// Merges the nodes' rosters into the fleet's, which changes only when an edge does. Two nodes do the same work, so that
// dead edges are still dropped in time while one of them is down. Both get the same result, which the first writes.

import Base
import Web
import World

/// Loop-bound.
final class HealthSummariser {
  static let interval = Duration.milliseconds(500)
  /// The edges of a node that is silent for longer count as down, unless they have checked in with another.
  static let maxHeartbeatAgeMilliseconds: Int64 = 3500
  private static let electionInterval = Duration.seconds(5)

  /// By node, with the version that its heartbeat named.
  private var rosters: [String: (version: UInt64, roster: Roster)] = [:]
  private var merged = Roster.empty
  private var mergedVersion = Roster.empty.version
  /// The fleet's roster in the table, and when it was first seen there.
  private var stored: (version: UInt64, roster: Roster, since: Instant)?
  private var isElected = false
  private var electionDue = Instant(nanoseconds: .min)
  private let tables: RosterTables
  private let host: any ServiceHost

  init(tables: RosterTables, host: any ServiceHost) {
    self.tables = tables
    self.host = host
  }

  /// The first live member, and the next one that is in another rack if there is one.
  static func elect(among members: [ClusterMember]) -> [UUID] {
    let live = members.filter(\.takesWork)
    guard let first = live.min(by: { $0.hostID < $1.hostID }) else { return [] }
    let others = live.filter { $0.hostID != first.hostID }
    let elsewhere = others.filter { $0.rack != first.rack || $0.datacenter != first.datacenter }
    return [first.hostID, (elsewhere.isEmpty ? others : elsewhere).map(\.hostID).min()].compactMap(\.self)
  }

  func run() async throws {
    let clock = host.world.clock
    if clock.now >= electionDue {
      electionDue = clock.now + Self.electionInterval
      isElected = Self.elect(among: host.members).contains(host.hostID)
    }
    guard isElected else { return }
    // First, so that what is compared with it is no older than what the other node made it from.
    let version = try await tables.version(of: RosterTables.fleet)
    try await merge()
    if version != stored?.version {
      let roster = try await tables.roster(RosterTables.fleet, known: stored?.roster ?? merged)
      stored = roster.map { ($0.version, $0, clock.now) }
    }
    if let stored {
      guard mergedVersion != stored.version,
        clock.now - stored.since >= Roster.loadInterval || merged.differsUrgently(from: stored.roster)
      else { return }
    }
    try await tables.write(merged, as: RosterTables.fleet, replacing: stored?.roster)
    stored = (mergedVersion, merged, clock.now)
  }

  private func merge() async throws {
    let now = host.world.clock.wallMilliseconds
    let beats = try await tables.heartbeats(from: now - Self.maxHeartbeatAgeMilliseconds, to: now)
    let changed = beats.filter { rosters[$0.node]?.version != $0.rosterVersion }
    let found = try await host.world.spawner.map(changed, atOnce: 32) { beat in
      try await self.tables.roster(beat.node, known: self.rosters[beat.node]?.roster)
    }
    for case (let beat, let roster?) in zip(changed, found) { rosters[beat.node] = (roster.version, roster) }
    let alive = Set(beats.map(\.node))
    guard !changed.isEmpty || rosters.keys.contains(where: { !alive.contains($0) }) else { return }
    rosters = rosters.filter { alive.contains($0.key) }
    merged = Roster(merging: rosters.values.map(\.roster))
    mergedVersion = merged.version
  }
}
