// Tables that were made and dropped, each once, while nodes died: what was answered as done is done, and once, and is
// the same everywhere.

public struct SchemaHistory {
  public enum Outcome: Sendable {
    case done
    /// The cluster says that there is such a table already, or none.
    case contradicted
    /// Refused, or not answered: it may have been done.
    case unknown
  }

  private enum State {
    case isThere, isGone, isUnknown
  }

  private var tables: [String: State] = [:]
  private var contradictions: [String] = []

  public init() {}

  public var count: Int { tables.count }
  /// Those that are there for sure, in order.
  public var made: [String] { tables.filter { $0.value == .isThere }.keys.sorted() }

  /// A table that never was is made.
  public mutating func make(_ table: String, _ outcome: Outcome) {
    tables[table] = outcome == .done ? .isThere : .isUnknown
    if outcome == .contradicted { contradictions.append("table \(table) was made twice") }
  }

  /// Nobody else drops it. It is unknown from when that is asked.
  public mutating func drops(_ table: String) { tables[table] = .isUnknown }

  public mutating func drop(_ table: String, _ outcome: Outcome) {
    if outcome == .done { tables[table] = .isGone }
    if outcome == .contradicted { contradictions.append("table \(table) was lost, or dropped twice") }
  }

  /// Broken promises, in words.
  /// - Parameter nodes: the tables that each node knows in the end.
  public func problems(nodes: [Set<String>]) -> [String] {
    var problems = contradictions
    for (node, known) in nodes.enumerated() {
      for table in tables.keys.sorted() {
        if tables[table] == .isThere, !known.contains(table) { problems.append("node \(node + 1) lacks \(table)") }
        if tables[table] == .isGone, known.contains(table) { problems.append("node \(node + 1) has \(table) still") }
      }
      if known != nodes[0] { problems.append("nodes 1 and \(node + 1) have different tables") }
    }
    return problems
  }
}
