// The sums that each `SumNode` adds up. A row's timestamp grows with its number of events, so that a slow or repeated
// count never replaces a newer one, whatever the nodes' clocks say.

import Sessions
import Web
import World

/// Loop-bound.
struct PartialSums {
  /// The sources of a node, added up.
  struct Total {
    var sums = EventSums()
    /// By source.
    var events: [Int: Int64] = [:]
    /// The groups that were read.
    var work = 0
  }

  static let table = ServiceTable(
    "marquee.event_sums",
    "Partial sums of an hour's events, as a tree. A source is a shard, or a negated node. Its sums may take pages.",
    """
    (hour TIMESTAMP, node INT, source INT, page INT, pages INT, events BIGINT, sums BLOB, PRIMARY KEY ((hour, node),
    source, page)) WITH default_time_to_live = 691200
    """)

  let session: AvailableSession
  let spawner: Spawner
  var pageBytes = 64 << 10

  func save(_ sums: EventSums, as source: Int, of node: SumNode) async throws {
    let pages = sums.pages(ofAbout: pageBytes)
    // From the hour before, since events may be a little ahead of the clock.
    let timestamp = (node.hour - 1).number * Hour.milliseconds * 1000 + sums.events
    for (number, page) in pages.enumerated() {
      let row = SimpleStatement(
        "INSERT INTO marquee.event_sums (hour, node, source, page, pages, events, sums) VALUES (?, ?, ?, ?, ?, ?, ?)",
        [
          node.hour.value, .int(node.number), .int(source), .int(number), .int(pages.count), .int(sums.events),
          .blob(page),
        ])
      _ = try await session.execute(row, timestampMicroseconds: timestamp)
    }
  }

  /// - Returns: nil while only some of a source's pages have been replaced.
  func total(of node: SumNode) async throws -> Total? {
    var total = Total()
    var current: (source: Int, pagesLeft: Int, sums: EventSums)?
    var isWhole = true
    try await session.scan(
      "SELECT source, page, pages, events, sums FROM marquee.event_sums WHERE hour = ? AND node = ?",
      [node.hour.value, .int(node.number)], pageRows: 64, spawner: spawner
    ) { rows in
      for row in rows {
        let source: Int = try row.required("source")
        let events: Int64 = try row.required("events")
        if current == nil {
          // A page beyond the end of the newest sums.
          guard total.events[source] == nil else { continue }
          current = (source, try row.required("pages"), EventSums(events: events))
        }
        guard var next = current.take(), next.source == source, next.sums.events == events else {
          isWhole = false
          return false
        }
        try next.sums.add(page: (row.required("sums") as Blob).bytes)
        next.pagesLeft -= 1
        guard next.pagesLeft <= 0 else {
          current = next
          continue
        }
        total.sums.add(next.sums)
        total.events[source] = events
        total.work += next.sums.groups.count
      }
      return true
    }
    return isWhole && current == nil ? total : nil
  }
}
