// Random queries with several predicates, pages and vectors, compared with a model of the table. Replicas miss writes,
// and rows are deleted and expire. MARQUEE_INDEX_QUERIES sets the number of queries.

import Base
import Data
import Glibc
import Ring
import TestStore
import Testing

private struct ModelRow {
  var p: Int
  /// Nil for a partition that has only its static value.
  var c: Int?
  var values: [String: [Int]]
}

private final class Model {
  private struct Value {
    var numbers: [Int]
    var expirySeconds: Int64
  }

  /// The static column is in the row without a clustering.
  private var partitions: [Int: [Int?: [String: Value]]] = [:]

  func set(_ column: String, _ numbers: [Int]?, p: Int, c: Int?, expirySeconds: Int64) {
    partitions[p, default: [:]][c, default: [:]][column] = numbers.map {
      Value(numbers: $0, expirySeconds: expirySeconds)
    }
  }

  func delete(p: Int, rows: Range<Int>?) {
    partitions[p] = rows.flatMap { rows in partitions[p]?.filter { $0.key.map(rows.contains) != true } }
  }

  static func token(_ p: Int) -> Token { Murmur3.token(of: Values.int(Int32(p))) }

  /// In the order of a scan.
  func rows(nowInSeconds: Int64) -> [ModelRow] {
    partitions.map { (token: Self.token($0.key), p: $0.key, rows: $0.value) }.sorted { $0.token < $1.token }
      .flatMap { partition in
        let live = partition.rows.mapValues {
          $0.compactMapValues { $0.expirySeconds > nowInSeconds ? $0.numbers : nil }
        }
        let statics = live[nil] ?? [:]
        let rows = live.compactMap { c, values -> ModelRow? in
          guard let c, !values.isEmpty else { return nil }
          return ModelRow(
            p: partition.p, c: c, values: values.merging(statics) { a, _ in a }.merging(["c": [c]]) { a, _ in a })
        }
        let alone = statics.isEmpty ? [] : [ModelRow(p: partition.p, c: nil, values: statics)]
        return rows.isEmpty ? alone : rows.sorted { $0.c ?? 0 < $1.c ?? 0 }
      }
  }
}

private final class Run {
  struct Shape: CustomStringConvertible {
    var partitions: Int
    var rowsPerPartition: Int
    /// Its percentage of all queries.
    var share: Double
    var nodes = 3
    /// Whether writes reach only a quorum.
    var diverges = true
    var vectorBytes = 1 << 24

    var description: String { "\(partitions) by \(rowsPerPartition), \(nodes) nodes, \(diverges)" }
  }

  private struct Predicate {
    var text: String
    var holds: (ModelRow) -> Bool
  }

  /// The number of different values of each column. `plain` has no index.
  private static let columns = ["a": 2, "b": 3, "rare": 40, "u": 1_000, "w": 12, "tags": 5, "plain": 2]
  private static let names = columns.keys.sorted()

  private let shape: Shape
  private let cluster: IndexedCluster
  private let model = Model()
  private var random: SeededGenerator
  private var rows: [ModelRow] = []
  private(set) var rowsFound = 0
  private var nowInSeconds: Int64 { cluster.bed.clock.wallMicroseconds / 1_000_000 }

  init(_ shape: Shape) throws {
    self.shape = shape
    random = SeededGenerator(seed: UInt64(shape.partitions * 1_000 + shape.rowsPerPartition))
    let table =
      "CREATE TABLE t (p int, c int, s int static, a int, b int, rare int, u int, w int, tags set<int>, plain int,"
      + " e vector<float, 2>, PRIMARY KEY (p, c))"
    let indexes = ["c", "s", "a", "b", "rare", "u", "w", "tags"].map { "CREATE INDEX ON t (\($0)) USING 'sai'" }
    let vectors = "CREATE INDEX ON t (e) USING 'sai' WITH OPTIONS = {'similarity_function': 'euclidean'}"
    cluster = try IndexedCluster(
      [table, vectors] + indexes, nodes: shape.nodes, vectorBytes: shape.vectorBytes)
    var statements: [String] = []
    for p in 0..<shape.partitions {
      statements.append(update(["s"], p: p, c: nil, ttl: 0))
      for c in 0..<shape.rowsPerPartition { statements.append(update(Self.names + ["e"], p: p, c: c, ttl: 0)) }
    }
    cluster.load(statements)
  }

  private func pick<Element>(_ choices: [Element]) -> Element { choices[random.below(choices.count)] }

  private func point() -> [Int] { [random.below(60), random.below(60)] }

  private func update(_ columns: [String], p: Int, c: Int?, ttl: Int) -> String {
    let assignments = columns.map { column in
      var numbers: [Int]? = column == "e" ? point() : [random.below(Self.columns[column] ?? 2)]
      if column == "tags" { numbers?.append(random.below(5)) }
      if random.oneIn(20) { numbers = nil }
      model.set(column, numbers, p: p, c: c, expirySeconds: ttl == 0 ? .max : nowInSeconds + Int64(ttl))
      guard let list = numbers?.map(String.init).joined(separator: ", ") else { return "\(column) = null" }
      return "\(column) = " + (["e": "[\(list)]", "tags": "{\(list)}"][column] ?? list)
    }
    return "UPDATE t USING TTL \(ttl) SET \(assignments.joined(separator: ", ")) WHERE p = \(p)"
      + (c.map { " AND c = \($0)" } ?? "")
  }

  private func loseANode() { cluster.data.dead = shape.diverges ? [pick(cluster.data.hosts)] : [] }

  /// Each cell of a row misses another replica.
  func change() {
    // The writes of one change stay within a second.
    cluster.bed.clock.advance(.microseconds(1_000_000 - cluster.bed.clock.wallMicroseconds % 1_000_000))
    for _ in 0..<6 {
      let p = random.below(shape.partitions)
      let c = random.below(shape.rowsPerPartition)
      var statements: [String] = []
      switch random.below(shape.partitions < 20 ? 2_000 : 200) {
      case 0:
        model.delete(p: p, rows: nil)
        statements = ["DELETE FROM t WHERE p = \(p)"]
      case 1..<8:
        model.delete(p: p, rows: c..<c + 3)
        statements = ["DELETE FROM t WHERE p = \(p) AND c >= \(c) AND c < \(c + 3)"]
      case 8..<20:
        model.delete(p: p, rows: c..<c + 1)
        statements = ["DELETE FROM t WHERE p = \(p) AND c = \(c)"]
      default:
        let ttl = random.oneIn(5) ? 1 + random.below(8) : 0
        for column in Self.names + ["e", "s"] where !random.oneIn(3) {
          statements.append(update([column], p: p, c: column == "s" ? nil : c, ttl: ttl))
        }
      }
      for statement in statements {
        loseANode()
        cluster.write(statement, at: .quorum)
      }
    }
    cluster.data.maintain(pick(cluster.data.hosts), steps: 4)
    rows = model.rows(nowInSeconds: nowInSeconds)
  }

  private func predicate(on column: String) -> Predicate {
    let count = ["c": shape.rowsPerPartition, "s": 2][column] ?? Self.columns[column] ?? 2
    let low = random.below(count)
    let high = low + 1 + random.below(count)
    var wanted = low..<low + 1
    var text = column == "tags" ? "tags CONTAINS \(low)" : "\(column) = \(low)"
    if column == "u" || (["w", "c"].contains(column) && !random.oneIn(4)) {
      let isOpen = random.oneIn(2)
      wanted = low..<(isOpen ? .max : high)
      text = "\(column) >= \(low)" + (isOpen ? "" : " AND \(column) < \(high)")
    }
    return Predicate(text: text) { [wanted] in $0.values[column]?.contains(where: wanted.contains) ?? false }
  }

  private func predicates() -> [Predicate] {
    var columns: Set<String> = []
    for _ in 0..<pick([1, 2, 2, 2, 3, 3, 5]) { columns.insert(pick(Self.names + ["a", "b", "u", "s", "c"])) }
    var all = columns.sorted().map(predicate(on:))
    let p = random.below(shape.partitions)
    switch random.below(4) {
    case 0: all.append(Predicate(text: "p = \(p)") { $0.p == p })
    case 1:
      let low = Model.token(p)
      let high = max(low, Model.token(random.below(shape.partitions)))
      all.append(
        Predicate(text: "token(p) >= \(low) AND token(p) <= \(high)") { (low...high).contains(Model.token($0.p)) })
    default: break
    }
    return all
  }

  func query() {
    let level: Consistency = shape.diverges ? pick([.quorum, .quorum, .quorum, .all]) : .one
    loseANode()
    if level == .all { cluster.data.dead = [] }
    let predicates = predicates()
    let matching = rows.filter { row in predicates.allSatisfy { $0.holds(row) } }
    let clause = "FROM t WHERE " + predicates.map(\.text).joined(separator: " AND ")
    if random.oneIn(4) { return search(clause, among: matching, at: level) }
    let limit = pick(rows.count > 2_000 ? [1, 10, 10, 300] : [1, 10, 10, 100_000])
    let pageSize = pick(min(limit, matching.count) > 50 ? [37, 5_000] : [1, 3, 5_000])
    let statement = "SELECT p, c \(clause) LIMIT \(limit) ALLOW FILTERING"
    let expected = matching.prefix(limit).map { "\($0.p)|\($0.c.map(String.init) ?? "null")" }
    let found = cluster.rows(statement, at: level, pageSize: pageSize)
    #expect(found == expected, "an index query differs from the model: \(statement), \(level), pages of \(pageSize)")
    rowsFound += found.count
  }

  /// Rows at the same distance may come in any order.
  private func search(_ clause: String, among matching: [ModelRow], at level: Consistency) {
    let centre = point()
    var distances: [String: Int] = [:]
    for row in matching {
      guard let point = row.values["e"], let c = row.c else { continue }
      distances["\(row.p)|\(c)"] = zip(point, centre).reduce(0) { $0 + ($1.0 - $1.1) * ($1.0 - $1.1) }
    }
    let limit = pick([1, 5, 30])
    let statement = "SELECT p, c \(clause) ORDER BY e ANN OF \(centre) LIMIT \(limit) ALLOW FILTERING"
    let found = cluster.rows(statement, at: level)
    let expected = Array(distances.values.sorted().prefix(limit))
    #expect(
      found.map { distances[$0] ?? -1 } == expected && Set(found).count == found.count,
      "a vector search differs from the model: \(statement), \(level)")
    rowsFound += found.count
  }
}

@Suite struct IndexModelTests {
  private static let queries = getenv("MARQUEE_INDEX_QUERIES").flatMap { Int(String(cString: $0)) } ?? 500

  @Test(arguments: [
    Run.Shape(partitions: 25, rowsPerPartition: 4, share: 40),
    Run.Shape(partitions: 30, rowsPerPartition: 4, share: 20, diverges: false),
    Run.Shape(partitions: 26, rowsPerPartition: 4, share: 8),
    Run.Shape(partitions: 60, rowsPerPartition: 8, share: 14, nodes: 5),
    Run.Shape(partitions: 3, rowsPerPartition: 300, share: 8, vectorBytes: 60_000),
    Run.Shape(partitions: 12, rowsPerPartition: 500, share: 5),
    Run.Shape(partitions: 300, rowsPerPartition: 20, share: 5, diverges: false),
  ])
  fileprivate func queriesEqualTheModel(shape: Run.Shape) throws {
    let run = try Run(shape)
    let count = Int(Double(Self.queries) * shape.share / 100)
    for number in 0..<count {
      if number.isMultiple(of: 10) { run.change() }
      run.query()
    }
    #expect(run.rowsFound > count)
  }
}
