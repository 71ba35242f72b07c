// The marks that nodes below feature level 4 share. A writer marks a partition before it writes. The partition's owner
// counts it again and again while marks come, once more when they have stopped, and only then removes them.
//
// Every node reads all marks, so this does not scale. From level 4 on, one node drains what is left.

import Base
import Sessions
import Web
import World

/// The marks of one table. Loop-bound.
final class Recounts {
  /// A partition of it.
  struct Part: Hashable {
    var hour: Hour
    var name: String
  }
  /// Counts a part.
  /// - Returns: about how many rows that has read and written.
  typealias Count = (Part) async throws -> Int

  /// A mark is good for the writes that begin within so long.
  static let markSpan = Duration.seconds(15)
  /// By then these have ended.
  static let quiet = Duration.seconds(40)
  private static let drainInterval = Duration.seconds(60)

  private let kind: String
  private let backlogHours: Int64?
  private let session: AvailableSession
  private let world: World
  private let upheavals: () -> UInt64
  private let writer: Int64
  /// When this node has last marked each part.
  private var marked: [Part: Instant] = [:]
  private var knownHandedOver: UInt64 = 0
  /// The parts that are this node's to count: their marks' times by writer, and since when they are so.
  private var open: [Part: (marks: [Int64: Int64], since: Instant)] = [:]
  private var rounds: Int64 = 0
  private var lastDrain: Instant?

  /// - Parameter backlogHours: how far back it looks for what was left uncounted during a pause or an outage.
  /// - Parameter upheavals: changes whenever rows that this node has written have reached their replicas late.
  init(
    _ kind: String, backlogHours: Int64? = nil, session: AvailableSession, world: World,
    upheavals: @escaping () -> UInt64
  ) {
    self.kind = kind
    self.backlogHours = backlogHours
    self.session = session
    self.world = world
    self.upheavals = upheavals
    writer = Int64(bitPattern: world.entropy.next())
  }

  // MARK: Writing

  /// Writes rows of a part, so that they will be counted.
  func write(_ rows: [SimpleStatement], to part: Part) async throws {
    if marked[part].map({ world.clock.now - $0 > Self.markSpan }) ?? true { try await mark([part]) }
    _ = try await session.execute(rows)
    // These reach whoever counts as hints, who knows when, and this mark behind them.
    if RequestContext.hasLackedQuorum { try await mark([part]) }
  }

  private func mark(_ parts: [Part]) async throws {
    let (now, timestamp) = (world.clock.now, session.nextTimestamp())
    let text =
      "UPDATE marquee.recounts USING TTL 604800 SET at = ? WHERE kind = ? AND hour = ? AND part = ? AND writer = ?"
    _ = try await session.execute(
      parts.map { SimpleStatement(text, [.int(timestamp)] + key($0, writer)) }, timestampMicroseconds: timestamp)
    for part in parts { marked[part] = now }
  }

  private func key(_ part: Part, _ writer: Int64) -> [CQLValue] {
    [.text(kind), part.hour.value, .text(part.name), .int(writer)]
  }

  // MARK: Counting

  /// Looks at this hour, the last, those with open parts, and one of the older ones in turn.
  func recount(in round: JobRound, _ count: Count) async throws {
    try await markAgainAfterHints()
    try await recount(nextHours(), owns: round.owns, count, round)
  }

  /// On one node, counts the parts that are still marked: all hours at first, and then a few each minute.
  func drain(in round: JobRound, _ count: Count) async throws {
    try await markAgainAfterHints()
    guard round.owns("recounts") else {
      lastDrain = nil
      open = [:]
      return
    }
    if let lastDrain, open.isEmpty, world.clock.now - lastDrain < Self.drainInterval { return }
    let all = (0...(backlogHours ?? Hour.maxLate)).map { now - $0 }
    try await recount(lastDrain == nil ? Set(all) : nextHours(), owns: { _ in true }, count, round)
    if !RequestContext.hasLackedQuorum { lastDrain = world.clock.now }
  }

  private var now: Hour { Hour(atMilliseconds: world.clock.wallMilliseconds) }

  private func markAgainAfterHints() async throws {
    // As long as hints wait.
    marked = marked.filter { $0.key.hour >= now - 3 }
    if case let handedOver = upheavals(), handedOver != knownHandedOver {
      try await mark(marked.keys.sorted { ($0.hour, $0.name) < ($1.hour, $1.name) })
      knownHandedOver = handedOver
    }
  }

  private func nextHours() -> Set<Hour> {
    rounds += 1
    var hours = Set([now, now - 1, now - (2 + rounds % (Hour.maxLate + 4))] + open.keys.map(\.hour))
    if let backlogHours { hours.insert(now - rounds % backlogHours) }
    return hours
  }

  private func recount(_ hours: Set<Hour>, owns: (String) -> Bool, _ count: Count, _ round: JobRound) async throws {
    for hour in hours.sorted() {
      await round.each(try await openParts(of: hour, owns: owns)) { try await recount($0, count, round) }
    }
  }

  private func openParts(of hour: Hour, owns: (String) -> Bool) async throws -> [Part] {
    var marks: [String: [Int64: Int64]] = [:]
    try await session.scan(
      "SELECT part, writer, at FROM marquee.recounts WHERE kind = ? AND hour = ?", [.text(kind), hour.value],
      pageRows: 5000, spawner: world.spawner
    ) { rows in
      for row in rows {
        marks[try row.required("part"), default: [:]][try row.required("writer")] = try row.optional("at")
      }
      return true
    }
    marks = marks.filter { owns($0.key) }
    open = open.filter { $0.key.hour != hour || $0.value.marks == marks[$0.key.name] }
    return marks.sorted { $0.key < $1.key }.map { name, marks in
      let part = Part(hour: hour, name: name)
      if open[part] == nil { open[part] = (marks, world.clock.now) }
      return part
    }
  }

  private func recount(_ part: Part, _ count: Count, _ round: JobRound) async throws {
    guard let (marks, since) = open[part], !RequestContext.hasLackedQuorum else { return }
    let isLast = world.clock.now - since >= Self.quiet
    let rows = try await count(part)
    if isLast, !RequestContext.hasLackedQuorum {
      // At its own time: a newer mark stays.
      let text =
        "DELETE FROM marquee.recounts USING TIMESTAMP ? WHERE kind = ? AND hour = ? AND part = ? AND writer = ?"
      _ = try await session.execute(marks.sorted(by: <).map { SimpleStatement(text, [.int($1)] + key(part, $0)) })
    }
    try await round.throttle(afterRows: rows)
  }
}

extension JobRound {
  /// Pauses for about ten times as long as the rows took.
  func throttle(afterRows rows: Int) async throws {
    if rows > 0 { try await throttle(for: .microseconds(rows * 150)) }
  }
}

extension Recounts {
  static let tables = [
    ServiceTable(
      "marquee.recounts",
      "Below feature level 4: the partitions of plays or events that have grown since they were counted.",
      """
      (kind TEXT, hour TIMESTAMP, part TEXT, writer BIGINT, at BIGINT, PRIMARY KEY ((kind, hour), part, writer)) WITH
      default_time_to_live = 172800
      """)
  ]
}
