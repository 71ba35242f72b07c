// How reports travel between nodes below feature level 4: each one is a row, and every node reads all rows each second.

import Base
import EdgeAPI
import Sessions
import Web
import World

/// Loop-bound.
final class PolledReports {
  static let table = ServiceTable(
    "marquee.edge_reports",
    "Each edge's latest report as JSON, below feature level 4. A period is ten seconds, so that no partition collects"
      + " many overwrites.",
    """
    (period BIGINT, name TEXT, at TIMESTAMP, report TEXT, PRIMARY KEY ((period), name)) WITH default_time_to_live =
    60
    """)
  private static let periodMilliseconds: Int64 = 10_000
  /// An edge reports every second, and each node looks every second: a dead edge is dropped within five.
  private static let maxAgeMilliseconds: Int64 = 3500

  /// By name, as of the last `read`.
  private(set) var recent: [String: DatedReport] = [:]
  private var beingStored: Set<String> = []
  private let session: AvailableSession
  private let world: World

  init(session: AvailableSession, world: World) {
    self.session = session
    self.world = world
  }

  /// The edge gets its answer meanwhile.
  func store(_ report: EdgeReport, of name: String) {
    guard beingStored.insert(name).inserted else { return }
    let now = world.clock.wallMilliseconds
    world.spawner.spawn { [self] in
      defer { beingStored.remove(name) }
      do {
        _ = try await session.execute(
          "INSERT INTO marquee.edge_reports (period, name, at, report) VALUES (?, ?, ?, ?)",
          [.bigint(now / Self.periodMilliseconds), .text(name), .timestamp(now), .text(report.json.text)])
      } catch { world.jobs.report(error, of: "poll_edges") }
    }
  }

  func read() async throws {
    let now = world.clock.wallMilliseconds
    let start = now - Self.maxAgeMilliseconds
    var reports = recent
    for period in start / Self.periodMilliseconds...now / Self.periodMilliseconds {
      let rows = try await session.execute(
        "SELECT name, at, report FROM marquee.edge_reports WHERE period = ?", [.bigint(period)])
      for row in rows {
        guard let json = try? JSON(parsing: try row.optional("report") ?? "") else { continue }
        let dated = DatedReport(report: EdgeReport(response: json), atMilliseconds: try row.optional("at") ?? 0)
        reports.keepLatest(of: [try row.required("name"): dated])
      }
    }
    recent = reports.filter { $0.value.atMilliseconds >= start }
  }

  func forget() { recent = [:] }
}

extension [String: DatedReport] {
  mutating func keepLatest(of others: Self) { merge(others) { $0.atMilliseconds > $1.atMilliseconds ? $0 : $1 } }
}
