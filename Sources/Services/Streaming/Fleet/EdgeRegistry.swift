// The registered edges, and their latest reports.

import Base
import EdgeAPI
import Query
import Web
import World

struct RegisteredEdge: Equatable {
  var record: EdgeRecord
  var key: String
  var isDraining: Bool
}

struct DatedReport {
  var report: EdgeReport
  /// When a node received it, since 1970.
  var atMilliseconds: Int64
}

/// Loop-bound.
struct EdgeRegistry {
  static let tables = [
    ServiceTable(
      "marquee_strong.edges",
      "The edge caches, in one partition (scope is 'all'). record is JSON, and key is the edge's own secret.",
      "(scope TEXT, name TEXT, record TEXT, key TEXT, is_draining BOOLEAN, PRIMARY KEY ((scope), name))"),
    ServiceTable(
      "marquee.edge_reports",
      "Each edge's latest report as JSON. A period is ten seconds, so that no partition collects many overwrites.",
      """
      (period BIGINT, name TEXT, at TIMESTAMP, report TEXT, PRIMARY KEY ((period), name)) WITH default_time_to_live =
      60
      """),
  ]
  private static let periodMilliseconds: Int64 = 10_000

  let session: AvailableSession

  /// In the order of their names.
  static var all: TableRead<[RegisteredEdge]> {
    TableRead("SELECT record, key, is_draining FROM marquee_strong.edges WHERE scope = 'all'") {
      rows throws(QueryFailure) in
      var edges: [RegisteredEdge] = []
      for row in rows {
        guard let json = try? JSON(parsing: try row.optional("record") ?? "") else { continue }
        edges.append(
          RegisteredEdge(
            record: EdgeRecord(response: json), key: try row.optional("key") ?? "",
            isDraining: try row.optional("is_draining") ?? false))
      }
      return edges
    }
  }

  /// - Returns: false if another edge has the name.
  func add(_ record: EdgeRecord, key: String) async throws -> Bool {
    let isApplied = try await session.strong.settle(
      "INSERT INTO marquee_strong.edges (scope, name, record, key) VALUES ('all', ?, ?, ?) IF NOT EXISTS",
      [.text(record.name), .text(record.json.text), .text(key)])
    if isApplied { return true }
    // An earlier try of the same statement may have been applied.
    return try await session.strong.read(Self.all).contains { $0.key == key }
  }

  /// - Returns: whether there is such an edge.
  func update(_ record: EdgeRecord) async throws -> Bool {
    try await session.strong.settle(
      "UPDATE marquee_strong.edges SET record = ? WHERE scope = 'all' AND name = ? IF EXISTS",
      [.text(record.json.text), .text(record.name)])
  }

  /// - Returns: whether there is such an edge.
  func set(isDraining: Bool, of name: String) async throws -> Bool {
    try await session.strong.settle(
      "UPDATE marquee_strong.edges SET is_draining = ? WHERE scope = 'all' AND name = ? IF EXISTS",
      [.boolean(isDraining), .text(name)])
  }

  func remove(_ name: String) async throws {
    _ = try await session.strong.settle(
      "DELETE FROM marquee_strong.edges WHERE scope = 'all' AND name = ? IF EXISTS", [.text(name)])
  }

  func store(_ dated: DatedReport, of name: String) async throws {
    _ = try await session.execute(
      "INSERT INTO marquee.edge_reports (period, name, at, report) VALUES (?, ?, ?, ?)",
      [
        .bigint(dated.atMilliseconds / Self.periodMilliseconds), .text(name), .timestamp(dated.atMilliseconds),
        .text(dated.report.json.text),
      ])
  }

  /// Each edge's latest report. Those before `start` may be missing.
  func reports(from start: Int64, to end: Int64) async throws -> [String: DatedReport] {
    var reports: [String: DatedReport] = [:]
    for period in start / Self.periodMilliseconds...end / Self.periodMilliseconds {
      let rows = try await session.execute(
        "SELECT name, at, report FROM marquee.edge_reports WHERE period = ?", [.bigint(period)])
      for row in rows {
        guard let json = try? JSON(parsing: try row.optional("report") ?? "") else { continue }
        reports[try row.required("name")] = DatedReport(
          report: EdgeReport(response: json), atMilliseconds: try row.optional("at") ?? 0)
      }
    }
    return reports
  }
}
