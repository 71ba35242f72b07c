// What a table that is restored to a second must have. Each write adds rows of its own, which may be deleted once.

public struct RestoreHistory {
  /// Wall-clock milliseconds.
  private struct Request {
    let sent: Int64
    var acknowledged = Int64.max
  }

  /// Nodes' clocks are a little apart.
  private static let skewMilliseconds: Int64 = 100

  private var writes: [(rows: [Int32], request: Request)] = []
  private var deletions: [Int32: Request] = [:]
  /// After a disk has lost writes, a log may lack them too.
  private var mayLoseWrites = false

  public init() {}

  public var count: Int { writes.count }

  /// - Parameter rows: written atomically.
  /// - Returns: the write's number.
  public mutating func sent(_ rows: [Int32], at milliseconds: Int64) -> Int {
    writes.append((rows, Request(sent: milliseconds)))
    return writes.count - 1
  }

  public mutating func acknowledged(write: Int, at milliseconds: Int64) {
    writes[write].request.acknowledged = milliseconds
  }

  /// - Returns: false if its deletion has been sent before.
  public mutating func sentDeletion(of row: Int32, at milliseconds: Int64) -> Bool {
    guard deletions[row] == nil else { return false }
    deletions[row] = Request(sent: milliseconds)
    return true
  }

  public mutating func acknowledgedDeletion(of row: Int32, at milliseconds: Int64) {
    deletions[row]?.acknowledged = milliseconds
  }

  public mutating func suffered(_ damage: Damage) {
    switch damage {
    case .powerLost, .filesDamaged: mayLoseWrites = true
    case .processEnded, .hintsDoubted, .hintsBounded: break
    }
  }

  public func problems(restored: Set<Int32>, at milliseconds: Int64) -> [String] {
    let before = milliseconds - Self.skewMilliseconds
    let after = milliseconds + Self.skewMilliseconds
    var problems: [String] = []
    for (rows, write) in writes {
      let found = rows.count(where: restored.contains)
      if found > 0, write.sent > after { problems.append("rows \(rows) are from a later time") }
      guard !mayLoseWrites else { continue }
      let deleted = rows.compactMap { deletions[$0] }.filter { $0.sent <= after }
      if deleted.isEmpty, found < rows.count, found > 0 || write.acknowledged < before {
        problems.append("\(rows.count - found) of rows \(rows) are missing")
      }
      for row in rows where restored.contains(row) && deletions[row]?.acknowledged ?? .max < before {
        problems.append("row \(row) had been deleted")
      }
    }
    return problems.map { "restored to \(milliseconds) ms: \($0)" }
  }
}
