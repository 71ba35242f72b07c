// The edges that check in with this node. A check-in changes only memory, so a slow store cannot make an edge think
// that the nodes are gone. `publish` tells the other nodes, in a number of writes that does not depend on the edges.

import Base
import EdgeAPI
import World

/// Loop-bound.
final class CheckIns {
  private struct Entry {
    let name: String
    var dated: DatedReport
    var heardAt: Instant
    /// Nil once it is silent.
    var condition: EdgeCondition?
  }

  /// An edge reports every second, or after 2.5 if a node does not answer. With the intervals of `publish`, of
  /// `HealthSummariser` and of the followers, every node drops a dead edge within 4.75 seconds.
  static let maxSilence = Duration.seconds(3)
  static let publishInterval = Duration.milliseconds(250)
  /// A little less than four rounds.
  private static let heartbeatInterval = Duration.milliseconds(900)
  private static let reportLifetime = Duration.seconds(60)
  /// The pace of reports in which only counters have changed.
  private static let reportBytesPerSecond = 512.0

  /// Is told the ID of each edge whose condition has changed.
  var onChange: (_ id: UInt64) -> Void = { _ in }
  private var entries: [UInt64: Entry] = [:]
  private var nextSweep = Instant(nanoseconds: .min)
  private var rosterWrite = PacedWrite()
  private var reportsWrite = PacedWrite()
  private var heartbeatDue = Instant(nanoseconds: .min)
  /// Nil while it is not known what the table has.
  private var stored: Roster?
  private var storedVersion: UInt64 = 0
  private var reportsMilliseconds: Int64 = 0
  private let tables: RosterTables
  private let node: String
  private let clock: any Clock

  init(tables: RosterTables, node: String, clock: any Clock) {
    self.tables = tables
    self.node = node
    self.clock = clock
  }

  /// Nil unless the edge has just checked in here.
  func condition(of id: UInt64) -> EdgeCondition? { entries[id]?.condition }

  /// By name.
  var reports: [String: DatedReport] {
    Dictionary(entries.values.map { ($0.name, $0.dated) }) { first, _ in first }
  }

  func take(_ report: EdgeReport, of edge: RegisteredEdge) {
    let id = edge.id
    let condition = EdgeCondition(report)
    let dated = DatedReport(report: report, atMilliseconds: clock.wallMilliseconds)
    let old = entries.updateValue(
      Entry(name: edge.record.name, dated: dated, heardAt: clock.now, condition: condition), forKey: id)
    nextSweep = min(nextSweep, clock.now + Self.maxSilence)
    if let before = old?.dated.report {
      let isNews =
        before.trouble != report.trouble || before.fillState != report.fillState
        || before.planVersion != report.planVersion
      if before != report { reportsWrite.request(isUrgent: isNews) }
    } else {
      reportsWrite.request(isUrgent: true)
    }
    guard condition != old?.condition else { return }
    rosterWrite.request(isUrgent: old?.condition?.differsUrgently(from: condition) ?? true)
    onChange(id)
  }

  /// Notices the edges that have fallen silent.
  func sweep() {
    let now = clock.now
    guard now >= nextSweep else { return }
    nextSweep = .never
    var silent: [UInt64] = []
    for (id, entry) in entries {
      let end = entry.heardAt + (entry.condition == nil ? Self.reportLifetime : Self.maxSilence)
      if now >= end { silent.append(id) } else { nextSweep = min(nextSweep, end) }
    }
    for id in silent.sorted() {
      guard entries[id]?.condition != nil else {
        entries[id] = nil
        reportsWrite.request(isUrgent: false)
        continue
      }
      entries[id]?.condition = nil
      nextSweep = min(nextSweep, now + Self.reportLifetime)
      rosterWrite.request(isUrgent: true)
      onChange(id)
    }
  }

  /// Stores what has changed, and the heartbeat.
  func publish() async throws {
    if rosterWrite.begin(at: clock.now) { try await writeRoster() }
    guard !entries.isEmpty, clock.now >= heartbeatDue else { return }
    heartbeatDue = clock.now + Self.heartbeatInterval
    let time = clock.wallMilliseconds
    if !reportsWrite.isRequested { reportsMilliseconds = time }
    try await tables.write(
      Heartbeat(
        node: node, atMilliseconds: time, rosterVersion: storedVersion, reportsMilliseconds: reportsMilliseconds))
    if reportsWrite.begin(at: clock.now) { try await writeReports() }
  }

  private func writeRoster() async throws {
    let roster = Roster(entries.compactMapValues(\.condition))
    let replaced = stored
    stored = nil
    do { try await tables.write(roster, as: node, replacing: replaced) } catch {
      rosterWrite.request(isUrgent: true)
      throw error
    }
    stored = roster
    storedVersion = roster.version
    rosterWrite.due = clock.now + Roster.loadInterval
    heartbeatDue = clock.now
  }

  private func writeReports() async throws {
    let time = clock.wallMilliseconds
    do {
      let bytes = try await tables.write(reports, of: node)
      reportsWrite.due = clock.now + .seconds(Double(bytes) / Self.reportBytesPerSecond)
      reportsMilliseconds = time
    } catch {
      reportsWrite.request(isUrgent: true)
      throw error
    }
  }
}

/// A write that waits until it is due, unless it is urgent.
private struct PacedWrite {
  var due = Instant(nanoseconds: .min)
  private(set) var isRequested = false
  private var isUrgent = false

  mutating func request(isUrgent: Bool) {
    isRequested = true
    self.isUrgent = self.isUrgent || isUrgent
  }

  /// - Returns: whether to write now.
  mutating func begin(at now: Instant) -> Bool {
    guard isRequested, isUrgent || now >= due else { return false }
    isRequested = false
    isUrgent = false
    return true
  }
}
