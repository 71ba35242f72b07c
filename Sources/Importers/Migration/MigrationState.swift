// What a migration remembers between two runs: which pass it is in, and which slices of the ring are done in it. One
// small JSON file, replaced in one step.

import Base

/// One table of it.
struct TableState: Equatable {
  /// Those that are done in this pass.
  var slices: SliceSet
  /// It had no rows here when it was first seen, and its first pass is not over: rows need not be looked at here.
  var isNew: Bool
  /// What is here and older has come from there, so that it may be deleted when it is there no more. Nil where the
  /// table had rows of its own.
  var limitMicroseconds: Int64?
  /// Something newer was found here in this pass, which only others can have written. It must stay in later ones, too,
  /// so the limit stays where it is.
  var hasNewer = false

  mutating func begin() {
    slices = SliceSet(count: slices.count)
    hasNewer = false
  }

  mutating func end(nowMicroseconds: Int64) {
    isNew = false
    if !hasNewer { limitMicroseconds = nowMicroseconds }
  }
}

public struct MigrationState: Equatable {
  private static let format: Int64 = 1

  public let source: String
  public let target: String
  /// 1 copies; those after it compare, and carry what has changed.
  public internal(set) var pass = 1
  public internal(set) var isOver = false
  /// When the present pass began, by this machine's clock.
  var beganMicroseconds: Int64 = 0
  /// By their full names.
  var tables: [String: TableState] = [:]

  public init(source: String, target: String) {
    self.source = source
    self.target = target
  }

  /// Begins the next pass where the last one is over.
  mutating func begin(nowMicroseconds: Int64) {
    if isOver {
      pass += 1
      isOver = false
      for name in tables.keys { tables[name]?.begin() }
    } else if beganMicroseconds > 0 {
      return
    }
    beganMicroseconds = nowMicroseconds
  }

  public var text: String {
    let tables = self.tables.sorted { $0.key < $1.key }.map { JSON.Member($0.key, $0.value.json) }
    return JSON.object([
      "format": .integer(Self.format), "source": .string(source), "target": .string(target),
      "pass": .integer(Int64(pass)), "is_over": .bool(isOver), "began_us": .integer(beganMicroseconds),
      "tables": .object(tables),
    ]).text + "\n"
  }

  /// Reads what `text` writes.
  public init(parsing text: String) throws(MigrationFailure) {
    let unreadable = MigrationFailure("the state file is invalid or damaged: remove it to start over")
    guard let json = try? JSON(parsing: text), json["format"]?.integer == Self.format,
      let source = json["source"]?.string, let target = json["target"]?.string,
      let pass = json["pass"]?.integer.flatMap({ Int(exactly: $0) }), pass >= 1, let isOver = json["is_over"]?.bool,
      let began = json["began_us"]?.integer, let tables = json["tables"]?.members
    else { throw unreadable }
    self.init(source: source, target: target)
    self.pass = pass
    self.isOver = isOver
    beganMicroseconds = began
    for table in tables {
      guard let state = TableState(table.value) else { throw unreadable }
      self.tables[table.key] = state
    }
  }
}

extension TableState {
  fileprivate var json: JSON {
    .object([
      "slices": .integer(Int64(slices.count)), "done": .string(slices.text), "is_new": .bool(isNew),
      "limit_us": limitMicroseconds.map { .integer($0) } ?? .null, "has_newer": .bool(hasNewer),
    ])
  }

  fileprivate init?(_ json: JSON) {
    guard let count = json["slices"]?.integer, let done = json["done"]?.string,
      let slices = SliceSet(done, count: Int(clamping: count)), let isNew = json["is_new"]?.bool,
      let hasNewer = json["has_newer"]?.bool
    else { return nil }
    self.init(slices: slices, isNew: isNew, limitMicroseconds: json["limit_us"]?.integer, hasNewer: hasNewer)
  }
}
