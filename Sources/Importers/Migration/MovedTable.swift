// A table that is copied: its columns in the order in which they are read, and the statements that read and write them.
//
// Every value is read with the time it was written and the time it has left, and written back with both. For a set or a
// map Cassandra 5 and Marquee tell them element by element.

import Data

struct MovedColumn: Equatable {
  /// How its cells are read and written.
  enum Shape: Equatable {
    /// One cell: a scalar, or what is frozen.
    case plain
    case list, set, map

    /// - Parameter type: as `system_schema.columns` has it.
    init(type: String) {
      self =
        type.hasPrefix("list<") ? .list : type.hasPrefix("set<") ? .set : type.hasPrefix("map<") ? .map : .plain
    }

    /// Whether its elements can be written one by one, and as often as one likes.
    var hasElements: Bool { self == .set || self == .map }
  }

  var name: String
  var type: String
  var kind: ColumnKind
  var position = 0
  var isDescending = false
  /// Each field of a user-defined type that is not frozen is copied like a column. `type` is the field's then.
  var field: String?

  var shape: Shape { field == nil ? Shape(type: type) : .plain }

  /// As CQL has it, whatever stands in it.
  var quoted: String { CQLName.quoted(name) + (field.map { "." + CQLName.quoted($0) } ?? "") }
}

enum CQLName {
  static func quoted(_ name: String) -> String { "\"\(name.replacing("\"", with: "\"\""))\"" }
  static func literal(_ text: String) -> String { "'\(text.replacing("'", with: "''"))'" }
}

struct MovedTable: Equatable {
  let keyspace: String
  let name: String
  let partitionKey: [MovedColumn]
  let clustering: [MovedColumn]
  /// Statics, then the others: what has cells. A cell names its column by the place here.
  let valueColumns: [MovedColumn]
  let staticCount: Int

  init(keyspace: String, name: String, columns: [MovedColumn]) {
    func of(_ kind: ColumnKind) -> [MovedColumn] {
      columns.filter { $0.kind == kind }.sorted {
        ($0.position, $0.name, $0.field ?? "") < ($1.position, $1.name, $1.field ?? "")
      }
    }
    self.keyspace = keyspace
    self.name = name
    partitionKey = of(.partitionKey)
    clustering = of(.clustering)
    let statics = of(.static)
    valueColumns = statics + of(.regular)
    staticCount = statics.count
  }

  var columns: [MovedColumn] { partitionKey + clustering + valueColumns }
  /// Counters can only be added to, and take no write time.
  var hasCounters: Bool { valueColumns.first?.type == "counter" }
  /// For people and the state file.
  var fullName: String { "\(keyspace).\(name)" }
  var quotedName: String { "\(CQLName.quoted(keyspace)).\(CQLName.quoted(name))" }

  /// Places of the columns that a statement about static or other columns writes.
  func places(isStatic: Bool) -> Range<Int> { isStatic ? 0..<staticCount : staticCount..<valueColumns.count }
}

/// What is asked of a table.
enum TableStatement: Hashable {
  /// The rows of a slice of the ring, with times.
  case select
  /// A row with its own life, as INSERT makes it.
  case insert
  /// Cells alone; sets and maps gain elements, and counters are added to.
  case update(isStatic: Bool)
  /// An element of a list that is there.
  case setElement(column: Int)
  case deleteRow
  /// A column, or one element of a set or a map.
  case delete(column: Int)

  func text(_ table: MovedTable) -> String {
    let keys = table.partitionKey + table.clustering
    let whole = Self.equal(keys)
    let time = table.hasCounters ? "" : "USING TIMESTAMP ? "
    switch self {
    case .select: return Self.select(table)
    case .insert:
      let columns = keys + table.valueColumns[table.places(isStatic: false)].filter { $0.field == nil }
      let marks = columns.map { _ in "?" }.joined(separator: ", ")
      return "INSERT INTO \(table.quotedName) (\(columns.map(\.quoted).joined(separator: ", "))) VALUES (\(marks)) "
        + "USING TIMESTAMP ? AND TTL ?"
    case .update(let isStatic):
      let changes = table.valueColumns[table.places(isStatic: isStatic)].map { column in
        column.shape.hasElements || table.hasCounters
          ? "\(column.quoted) = \(column.quoted) + ?" : "\(column.quoted) = ?"
      }
      let times = table.hasCounters ? "" : "USING TIMESTAMP ? AND TTL ? "
      return "UPDATE \(table.quotedName) \(times)SET \(changes.joined(separator: ", ")) WHERE "
        + (isStatic ? Self.equal(table.partitionKey) : whole)
    case .setElement(let place):
      return
        "UPDATE \(table.quotedName) USING TIMESTAMP ? AND TTL ? SET \(table.valueColumns[place].quoted)[?] = ? WHERE "
        + (place < table.staticCount ? Self.equal(table.partitionKey) : whole)
    case .deleteRow: return "DELETE FROM \(table.quotedName) \(time)WHERE \(whole)"
    case .delete(let place):
      let column = table.valueColumns[place]
      let isStatic = place < table.staticCount
      return "DELETE \(column.quoted)\(column.shape.hasElements ? "[?]" : "") FROM \(table.quotedName) "
        + "\(time)WHERE \(isStatic ? Self.equal(table.partitionKey) : whole)"
    }
  }

  private static func equal(_ columns: [MovedColumn]) -> String {
    columns.map { "\($0.quoted) = ?" }.joined(separator: " AND ")
  }

  private static func select(_ table: MovedTable) -> String {
    let keys = (table.partitionKey + table.clustering).map(\.quoted)
    let values = table.valueColumns.flatMap { [$0.quoted, "writetime(\($0.quoted))", "ttl(\($0.quoted))"] }
    let token = "token(\(table.partitionKey.map(\.quoted).joined(separator: ", ")))"
    return "SELECT \((keys + values).joined(separator: ", ")) FROM \(table.quotedName) "
      + "WHERE \(token) > ? AND \(token) <= ?"
  }
}
