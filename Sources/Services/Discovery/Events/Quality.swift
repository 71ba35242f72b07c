// How well titles play: events as they have come, and their sums by hour, title, region, device and edge.

import Base
import Codec
import Query
import Titles
import Web
import World

/// Sums of events.
public struct QualitySums {
  /// As `playback_quality` and the API call them.
  public enum Figure: String, CaseIterable, Sendable {
    case starts
    case startup = "startup_ms"
    case played = "played_ms"
    case kilobits, rebuffers
    case rebuffered = "rebuffer_ms"
    case switches, errors, stops
  }

  private var sums: [Figure: Int64] = [:]

  public subscript(figure: Figure) -> Int64 {
    get { sums[figure] ?? 0 }
    set { sums[figure] = newValue }
  }

  fileprivate mutating func add(event row: ResultRow) throws(QueryFailure) {
    let duration: Int64 = try row.optional("duration_ms") ?? 0
    let kind = PlaybackEvent.Kind(rawValue: try row.optional("kind") ?? "")
    switch kind {
    case .start: (self[.starts], self[.startup]) = (self[.starts] + 1, self[.startup] &+ duration)
    case .rebuffer: (self[.rebuffers], self[.rebuffered]) = (self[.rebuffers] + 1, self[.rebuffered] &+ duration)
    case .switch: self[.switches] += 1
    case .error: self[.errors] += 1
    case .heartbeat, .stop:
      self[.played] &+= duration
      self[.kilobits] &+= duration &* (try row.optional("bitrate") ?? 0) / 1000
      if kind == .stop { self[.stops] += 1 }
    case nil: break
    }
  }
}

/// Loop-bound.
final class Quality {
  /// What sums are kept by, besides the hour.
  static let groups = ["video_id", "region", "device"]
  private static let shards: UInt64 = 64
  /// A day less than events are kept, so that no hour is counted again after some of its events have expired.
  private static let backlogHours: Int64 = 6 * 24
  private static let pageRows = 200
  private static let insertSums = insert(into: "marquee.playback_quality", keys: groups)
  private static let insertEdgeSums = insert(
    into: "marquee.playback_quality_by_edge", keys: ["video_id", "edge", "shard"])
  private static let insertEvent = insertEvent(with: [])
  /// Apart from the other, which must work before an upgrade has added the column.
  private static let insertEdgeEvent = insertEvent(with: ["edge"])

  private static func insert(into table: String, keys: [String]) -> String {
    insert(into: table, columns: ["hour"] + keys + QualitySums.Figure.allCases.map(\.rawValue))
  }

  private static func insertEvent(with more: [String]) -> String {
    let key = ["hour", "shard", "playback_session_id", "sequence"]
    let facts = ["kind", "at", "duration_ms", "bitrate", "error"]
    return insert(into: "marquee.playback_events", columns: key + groups + facts + more)
  }

  private static func insert(into table: String, columns: [String]) -> String {
    let markers = columns.map { _ in "?" }.joined(separator: ", ")
    return "INSERT INTO \(table) (\(columns.joined(separator: ", "))) VALUES (\(markers))"
  }

  private let recounts: Recounts
  private let session: AvailableSession
  private let world: World

  init(session: AvailableSession, world: World, upheavals: @escaping () -> UInt64) {
    (self.session, self.world) = (session, world)
    recounts = Recounts("events", backlogHours: Self.backlogHours, session: session, world: world, upheavals: upheavals)
  }

  func keep(_ batch: EventBatch, region: String) async throws {
    let shard = Int(XXH3.hash(Array((batch.videoID + region + batch.device).utf8)) % Self.shards)
    let hours = Dictionary(grouping: batch.events) { Hour(atMilliseconds: $0.atMilliseconds) }
    for (hour, events) in hours.sorted(by: { $0.key < $1.key }) {
      let rows = events.map { event in
        SimpleStatement(
          batch.edge == nil ? Self.insertEvent : Self.insertEdgeEvent,
          [
            hour.value, .int(shard), .uuid(batch.sessionID), .int(event.sequence), .text(batch.videoID), .text(region),
            .text(batch.device), .text(event.kind.rawValue), .timestamp(event.atMilliseconds),
            .int(event.durationMilliseconds), .int(event.bitrate), event.error.map { .text($0) } ?? .unset,
          ] + (batch.edge.map { [.text($0)] } ?? []))
      }
      try await recounts.write(rows, to: Recounts.Part(hour: hour, name: "\(shard)"))
    }
  }

  func recount(in round: JobRound) async throws { try await recounts.recount(in: round, recount) }

  private func recount(_ part: Recounts.Part) async throws -> Int {
    let timestamp = session.nextTimestamp()
    let shard = CQLValue.int(Int(part.name) ?? 0)
    var sums: [[String]: QualitySums] = [:]
    var edgeSums: [[String]: QualitySums] = [:]
    var work = 0
    try await session.scan(
      "SELECT video_id, region, device, edge, kind, duration_ms, bitrate FROM marquee.playback_events"
        + " WHERE hour = ? AND shard = ?", [part.hour.value, shard], pageRows: Self.pageRows, spawner: world.spawner
    ) { rows in
      for row in rows {
        let group: [String] = try Self.groups.map { try row.optional($0) ?? "" }
        try sums[group, default: QualitySums()].add(event: row)
        guard let edge: String = try row.optional("edge") else { continue }
        try edgeSums[[group[0], edge], default: QualitySums()].add(event: row)
      }
      work += rows.count
      return true
    }
    guard !RequestContext.hasLackedQuorum else { return work }
    func statements(_ text: String, _ all: [[String]: QualitySums], lastKeys: [CQLValue]) -> [SimpleStatement] {
      all.sorted { $0.key.lexicographicallyPrecedes($1.key) }.map { group, sums in
        let figures: [CQLValue] = QualitySums.Figure.allCases.map { .int(sums[$0]) }
        return SimpleStatement(text, [part.hour.value] + group.map { .text($0) } + lastKeys + figures)
      }
    }
    let all =
      statements(Self.insertSums, sums, lastKeys: []) + statements(Self.insertEdgeSums, edgeSums, lastKeys: [shard])
    for start in stride(from: 0, to: all.count, by: 32) {
      _ = try await session.execute(Array(all[start...].prefix(32)), timestampMicroseconds: timestamp)
    }
    return work + 4 * all.count
  }

  func playedTimes(in hour: Hour, each: (PlayedTime) -> Void) async throws {
    try await session.scan(
      "SELECT video_id, region, starts, played_ms FROM marquee.playback_quality WHERE hour = ?", [hour.value],
      pageRows: Self.pageRows, spawner: world.spawner
    ) { rows in
      for row in rows {
        each(
          try PlayedTime(
            videoID: row.required("video_id"), country: row.required("region"), starts: row.optional("starts") ?? 0,
            milliseconds: row.optional("played_ms") ?? 0))
      }
      return true
    }
  }

  /// The sums of the last hours, this one too.
  /// - Parameters:
  ///   - group: one of `groups`, `edge`, or `hour`, which is named by its beginning in milliseconds since 1970.
  ///   - videoID: nil: of all titles.
  func sums(by group: String, hours: Int64, of videoID: String?) async throws -> [String: QualitySums] {
    let table = group == "edge" ? "marquee.playback_quality_by_edge" : "marquee.playback_quality"
    var sums: [String: QualitySums] = [:]
    for hour in (0..<hours).map({ Hour(atMilliseconds: world.clock.wallMilliseconds) - $0 }) {
      try await session.scan(
        "SELECT * FROM \(table) WHERE hour = ?" + (videoID == nil ? "" : " AND video_id = ?"),
        [hour.value] + (videoID.map { [.text($0)] } ?? []), pageRows: Self.pageRows, spawner: world.spawner
      ) { rows in
        for row in rows {
          let name = group == "hour" ? "\(hour.number * Hour.milliseconds)" : try row.required(group)
          for figure in QualitySums.Figure.allCases {
            sums[name, default: QualitySums()][figure] &+= try row.optional(figure.rawValue) ?? 0
          }
        }
        return true
      }
    }
    return sums
  }
}

extension Quality {
  static let tables = [
    ServiceTable(
      "marquee.playback_events",
      """
      Player events, for a week. An event that is sent again is the same row. All events of one title, region and
      device are in one of an hour's 64 shards.
      """,
      """
      (hour TIMESTAMP, shard INT, playback_session_id UUID, sequence INT, video_id TEXT, region TEXT, device TEXT,
      kind TEXT, at TIMESTAMP, duration_ms BIGINT, bitrate INT, error TEXT, edge TEXT, PRIMARY KEY ((hour, shard),
      playback_session_id, sequence)) WITH default_time_to_live = 604800
      """),
    ServiceTable(
      "marquee.playback_quality",
      "The sums of those events, for 400 days.",
      """
      (hour TIMESTAMP, video_id TEXT, region TEXT, device TEXT, starts BIGINT, startup_ms BIGINT, played_ms BIGINT,
      kilobits BIGINT, rebuffers BIGINT, rebuffer_ms BIGINT, switches BIGINT, errors BIGINT, stops BIGINT, PRIMARY KEY
      ((hour), video_id, region, device)) WITH default_time_to_live = 34560000
      """),
    ServiceTable(
      "marquee.playback_quality_by_edge",
      "The sums of the events that name an edge cache, for a week.",
      """
      (hour TIMESTAMP, video_id TEXT, edge TEXT, shard INT, starts BIGINT, startup_ms BIGINT, played_ms BIGINT,
      kilobits BIGINT, rebuffers BIGINT, rebuffer_ms BIGINT, switches BIGINT, errors BIGINT, stops BIGINT, PRIMARY KEY
      ((hour), video_id, edge, shard)) WITH default_time_to_live = 604800
      """),
  ]
}
