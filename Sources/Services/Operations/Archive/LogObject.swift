// A shipped segment of one node's write log. Its name says all that planning a restore needs, so planning only lists.

import Base
import Data
import World

public struct LogObject {
  /// Each folder has the objects that were shipped within so many seconds.
  static let periodSeconds: Int64 = 1000
  private static let lateSeconds: Int64 = 30

  /// Nil if it was shipped to a target of format 1, which had no histories.
  public let namedHistory: History?
  public let shippedSeconds: Int64
  let stretch: LogCoverage.Stretch
  let part: UInt64
  /// The second of its oldest record; nil if it has none.
  let oldestSeconds: Int64?
  let hasDefinitions: Bool

  /// - Parameter needed: as `LogCoverage.Stretch` has it.
  public init(_ segment: LogSegment, hostID: UUID, history: History, needed: Int, shippedSeconds: Int64) {
    namedHistory = history
    self.shippedSeconds = shippedSeconds
    stretch = LogCoverage.Stretch(hostID: hostID, from: segment.from, until: segment.until, needed: needed)
    part = segment.number
    oldestSeconds = segment.records.isEmpty ? nil : segment.records.oldestSeconds
    hasDefinitions = segment.records.hasDefinitions
  }

  init?(name: String) {
    let parts = name.split(separator: "-")
    guard let history = parts.count == 9 ? History(parts[8]) : .first, (8...9).contains(parts.count),
      let shipped = Int64(seconds: parts[0]),
      let hostID = Hex.decode(parts[1]).flatMap(UUID.init(bytes:)), let from = Int64(seconds: parts[2]),
      let until = Int64(seconds: parts[3]), let part = UInt32(parts[4]), let needed = Int(parts[5])
    else { return nil }
    namedHistory = parts.count == 9 ? history : nil
    shippedSeconds = shipped
    stretch = LogCoverage.Stretch(
      hostID: hostID, from: from, until: until, needed: needed, isLate: shipped - from > Self.lateSeconds)
    self.part = UInt64(part)
    oldestSeconds = Int64(seconds: parts[6])
    hasDefinitions = parts[7] == "d"
  }

  static func folder(at seconds: Int64) -> String { (seconds - seconds % periodSeconds).padded }

  public var history: History { namedHistory ?? .first }
  public var hostID: UUID { stretch.hostID }
  /// Whether it has no records and covers no second.
  public var isEmpty: Bool { oldestSeconds == nil && stretch.until == stretch.from }

  public var key: String {
    let parts = [
      shippedSeconds.padded, Hex.encode(stretch.hostID.bytes), "\(stretch.from)", "\(stretch.until)", "\(part)",
      "\(stretch.needed)", oldestSeconds.map { "\($0)" } ?? "none", hasDefinitions ? "d" : "w",
    ]
    return "log/\(Self.folder(at: shippedSeconds))/\(parts.joined(separator: "-"))"
      + (namedHistory.map { "-\($0)" } ?? "")
  }
}

public struct RestoreWindow {
  public let history: History
  public let seconds: ClosedRange<Int64>
}

extension BaseName {
  /// What was shipped earlier has no bearing on restores from this base.
  public var firstLogSeconds: Int64 { max(0, seconds - LogObject.periodSeconds) }
}

extension BackupTarget {
  public func ship(_ records: WriteRecords, as object: LogObject) async throws {
    // It is never read. Without an envelope it fits on a full disk, which can then be pruned.
    if object.isEmpty { return try await store.put(object.key, []) }
    for write in records.hasDefinitions ? try records.bytes.withReader(LoggedWrite.all) : [] {
      guard case .quorums(let epoch, let quorums) = write.content else { continue }
      try await record(quorums, epoch: epoch, seconds: write.seconds, in: object.history)
    }
    try await put(object.key, records.bytes)
  }

  /// Visits the objects of all histories that were shipped since a second, the oldest first.
  /// - Parameter periods: looks only at so many of the last folders.
  private func eachLogObject(since seconds: Int64, periods: Int, _ visit: (LogObject) -> Void) async throws {
    let before = LogObject.folder(at: max(0, seconds - LogObject.periodSeconds))
    let folders = try await store.list("log", after: before).filter { Int64(seconds: $0) != nil }.suffix(periods)
    for batch in Array(folders).batches(of: Self.maxRequests) {
      let listings = try await world.spawner.map(batch, atOnce: Self.maxRequests) { [store] in
        try await store.list("log/\($0)", after: seconds.padded)
      }
      for name in listings.joined() { LogObject(name: name).map(visit) }
    }
  }

  func eachLogObject(since seconds: Int64, _ visit: (LogObject) -> Void) async throws {
    try await eachLogObject(since: seconds, periods: .max, visit)
  }

  /// Those shipped since a second, but at most the log's last half hour.
  public func lastLogObjects(since seconds: Int64) async throws -> [LogObject] {
    var objects: [LogObject] = []
    try await eachLogObject(since: seconds, periods: 2) { objects.append($0) }
    return objects
  }

  /// Adds what a base backup's history has shipped since a second.
  public func extend(_ coverage: LogCoverage, of base: BaseName, since seconds: Int64) async throws -> LogCoverage {
    var coverage = coverage
    try await eachLogObject(since: seconds) {
      if $0.history == base.history { coverage.add($0.stretch, part: $0.part) }
    }
    try await addRings(after: base, to: &coverage)
    return coverage
  }

  /// The seconds that can be restored from these bases, sorted by history and time.
  public func windows(of bases: [BaseName]) async throws -> [RestoreWindow] {
    var all: [RestoreWindow] = []
    for (history, own) in Dictionary(grouping: bases, by: \.history).sorted(by: { $0.key < $1.key }) {
      let coverage = try await extend(LogCoverage(), of: own[0], since: own[0].firstLogSeconds)
      all += Self.windows(of: own, coverage).map { RestoreWindow(history: history, seconds: $0) }
    }
    return all
  }

  private static func windows(of bases: [BaseName], _ coverage: LogCoverage) -> [ClosedRange<Int64>] {
    var windows: [ClosedRange<Int64>] = []
    for base in bases {
      let reach = coverage.reach(from: base.seconds)
      if let last = windows.last, base.seconds <= last.upperBound + 1 {
        windows[windows.count - 1] = last.lowerBound...max(last.upperBound, reach)
      } else {
        windows.append(base.seconds...reach)
      }
    }
    return windows
  }
}
