// A shipped segment of one node's write log. Its name says all that planning a restore needs, so planning only lists.

import Base
import Data

struct LogObject {
  /// Each folder has the objects that were shipped within so many seconds.
  static let periodSeconds: Int64 = 1000
  private static let lateSeconds: Int64 = 30

  let shippedSeconds: Int64
  let stretch: LogCoverage.Stretch
  let part: UInt64
  /// The second of its oldest record; nil if it has none.
  let oldestSeconds: Int64?
  let hasDefinitions: Bool

  init(_ segment: LogSegment, hostID: UUID, needed: Int, shippedSeconds: Int64) {
    self.shippedSeconds = shippedSeconds
    stretch = LogCoverage.Stretch(hostID: hostID, from: segment.from, until: segment.until, needed: needed)
    part = segment.number
    oldestSeconds = segment.records.isEmpty ? nil : segment.records.oldestSeconds
    hasDefinitions = segment.records.hasDefinitions
  }

  init?(name: String) {
    let parts = name.split(separator: "-")
    guard parts.count == 8, let shipped = Int64(seconds: parts[0]),
      let hostID = Hex.decode(parts[1]).flatMap(UUID.init(bytes:)), let from = Int64(seconds: parts[2]),
      let until = Int64(seconds: parts[3]), let part = UInt32(parts[4]), let needed = Int(parts[5])
    else { return nil }
    shippedSeconds = shipped
    stretch = LogCoverage.Stretch(
      hostID: hostID, from: from, until: until, needed: needed, isLate: shipped - from > Self.lateSeconds)
    self.part = UInt64(part)
    oldestSeconds = Int64(seconds: parts[6])
    hasDefinitions = parts[7] == "d"
  }

  static func folder(at seconds: Int64) -> String { (seconds - seconds % periodSeconds).padded }

  var key: String {
    let parts = [
      shippedSeconds.padded, Hex.encode(stretch.hostID.bytes), "\(stretch.from)", "\(stretch.until)", "\(part)",
      "\(stretch.needed)", oldestSeconds.map { "\($0)" } ?? "none", hasDefinitions ? "d" : "w",
    ]
    return "log/\(Self.folder(at: shippedSeconds))/\(parts.joined(separator: "-"))"
  }
}

extension BaseName {
  /// What was shipped earlier has no bearing on restores from this base.
  public var firstLogSeconds: Int64 { max(0, seconds - LogObject.periodSeconds) }
}

extension BackupTarget {
  /// - Parameter needed: how many nodes' logs it takes to cover a second.
  public func ship(_ segment: LogSegment, hostID: UUID, needed: Int, nowSeconds: Int64) async throws {
    let object = LogObject(segment, hostID: hostID, needed: needed, shippedSeconds: nowSeconds)
    try await put(object.key, segment.records.bytes)
  }

  /// Visits the objects that were shipped in these seconds, the oldest first.
  func eachLogObject(shipped seconds: ClosedRange<Int64>, _ visit: (LogObject) async throws -> Void) async throws {
    let before = max(0, seconds.lowerBound - LogObject.periodSeconds)
    for folder in try await store.list("log", after: LogObject.folder(at: before)) {
      guard let first = Int64(seconds: folder), first <= seconds.upperBound else { continue }
      try Task.checkCancellation()
      for name in try await store.list("log/\(folder)", after: seconds.lowerBound.padded) {
        if let object = LogObject(name: name), seconds.contains(object.shippedSeconds) { try await visit(object) }
      }
    }
  }

  /// Adds what was shipped since a second.
  public func extend(_ coverage: LogCoverage, since seconds: Int64) async throws -> LogCoverage {
    var coverage = coverage
    try await eachLogObject(shipped: seconds ... .max) { coverage.add($0.stretch, part: $0.part) }
    return coverage
  }

  /// The seconds that can be restored from these bases, sorted.
  public func windows(of bases: [BaseName]) async throws -> [ClosedRange<Int64>] {
    guard let oldest = bases.first else { return [] }
    let coverage = try await extend(LogCoverage(), since: oldest.firstLogSeconds)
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
