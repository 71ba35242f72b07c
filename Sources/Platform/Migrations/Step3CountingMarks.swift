// Before the work queues, a node marked each partition of events or plays in `marquee.recounts` until it was counted.
// A row's `part` is a shard of events, or a region of plays. Each node that wrote to the partition has a row.

import Events
import Sessions
import Web

extension DataMigration {
  static var countingMarks: DataMigration {
    DataMigration(3, "Moves the marks of uncounted events and plays into the work queues") { context in
      guard context.hasTable("marquee.recounts"), let events = context.service(EventService.self) else { return }
      try await context.scan("SELECT kind, hour, part FROM marquee.recounts") { rows in
        var posted: Set<Mark> = []
        for mark in try rows.map(Mark.init) where posted.insert(mark).inserted {
          try await OutagePolicy.requiringQuorum { try await mark.post(to: events) }
        }
      }
      _ = try await context.session.execute("DROP TABLE IF EXISTS marquee.recounts", [], options: context.options)
    }
  }
}

private struct Mark: Hashable {
  let kind: String
  /// Since 1970.
  let hour: Int64
  let part: String

  init(_ row: ResultRow) throws {
    kind = try row.required("kind")
    hour = try (row.required("hour") as Int64) / 3_600_000
    part = try row.required("part")
  }

  func post(to events: EventService) async throws {
    if kind == "plays" {
      try await events.recountPlays(inHour: hour, region: part)
    } else if let shard = UInt16(part) {
      try await events.recountEvents(inHour: hour, shard: Int(shard))
    }
  }
}
