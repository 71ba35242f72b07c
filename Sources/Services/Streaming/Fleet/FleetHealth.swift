// Which edges are alive and how loaded they are, as this node knows it: from its own check-ins, else from the others'.

import Base
import Placement
import Sessions
import Web
import World

/// Loop-bound.
final class FleetHealth {
  /// The last reports of a node's edges are listed for this long after its last heartbeat.
  private static let listedMilliseconds: Int64 = 10_000

  let checkIns: CheckIns
  /// Is told the ID of each edge whose condition may have changed.
  var onChange: (_ id: UInt64) -> Void = { _ in }
  private var fleet = Roster.empty
  private var fleetVersion: UInt64?
  private let turns = Turns<Int>()
  private let tables: RosterTables
  private let world: World

  init(session: AvailableSession, node: UUID, world: World) {
    tables = RosterTables(session: session)
    checkIns = CheckIns(tables: tables, node: "\(node)", clock: world.clock)
    self.world = world
    checkIns.onChange = { [weak self] in self?.onChange($0) }
  }

  /// Nil if the edge is down.
  func condition(of id: UInt64) -> EdgeCondition? { checkIns.condition(of: id) ?? fleet[id] }

  /// Reads the version of the fleet's roster, and the roster only if that has changed.
  func follow() async throws {
    await turns.wait(for: 0)
    defer { turns.end(0) }
    let version = try await tables.sharing(maxAge: .milliseconds(250)).version(of: RosterTables.fleet)
    guard let version, version != fleetVersion else { return }
    guard let roster = try await tables.sharing(maxAge: .zero).roster(RosterTables.fleet, known: fleet) else {
      throw Problem.busy("The state of the edges is being rewritten.")
    }
    let old = fleet
    fleet = roster
    fleetVersion = roster.version
    announce(from: old, to: roster)
  }

  /// The latest report of each edge, by name. It reads a row for each node with which edges check in.
  func reports() async throws -> [String: DatedReport] {
    let now = world.clock.wallMilliseconds
    let beats = try await tables.heartbeats(from: now - Self.listedMilliseconds, to: now)
    let batches = try await world.spawner.map(beats, atOnce: 32) { try await self.tables.reports(of: $0.node) }
    var reports: [String: DatedReport] = [:]
    var confirmedAt: [String: Int64] = [:]
    for (beat, batch) in zip(beats, batches) {
      for (name, dated) in batch where dated.atMilliseconds > (reports[name]?.atMilliseconds ?? .min) {
        reports[name] = dated
        confirmedAt[name] = beat.reportsMilliseconds - CheckIns.maxSilence.wholeMilliseconds
      }
    }
    // An unchanged report is not stored again, but an edge that is alive has kept sending it.
    for (name, time) in confirmedAt where condition(of: Rendezvous.key(name)) != nil {
      if let dated = reports[name] { reports[name]?.atMilliseconds = max(dated.atMilliseconds, time) }
    }
    return reports.merging(checkIns.reports) { $0.atMilliseconds > $1.atMilliseconds ? $0 : $1 }
  }

  private func announce(from old: Roster, to new: Roster) {
    guard old.idsDigest == new.idsDigest else {
      for id in old.ids where new[id] == nil { onChange(id) }
      for (id, byte) in zip(new.ids, new.conditions) where old[id]?.byte != byte { onChange(id) }
      return
    }
    for index in new.ids.indices where old.conditions[index] != new.conditions[index] { onChange(new.ids[index]) }
  }
}
