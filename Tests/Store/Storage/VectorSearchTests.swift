import Base
import Data
import Testing
import World

@testable import Storage

@Suite struct VectorSearchTests {
  private final class QueuedWorkers: Workers {
    var queued: (() -> Void)?

    func run<Value: Sendable>(_ work: @Sendable @escaping () -> Value, completion: @escaping (Value) -> Void) {
      queued = { completion(work()) }
    }
  }

  private final class Points {
    let dimensions: Int
    let machine: Machine
    let indexer: Indexer
    var random = SeededGenerator(seed: 1)
    var stored: [(position: [UInt8], vector: [UInt8])] = []

    init(_ similarity: Similarity = .euclidean, budget: Int = 1 << 20, dimensions: Int = 5) throws {
      self.dimensions = dimensions
      var options = StoreOptions()
      options.vectorBytes = budget
      options.maintenanceKeys = 100
      machine = try Machine(options)
      indexer = Indexer.all(of: Self.table(similarity, incarnation: someIncarnation, dimensions: dimensions))[0]
      machine.store.indexes.set(of: [indexer.table])
      _ = try machine.store.indexes.builtIndex(indexer.id, incarnation: someIncarnation)
    }

    static func table(_ similarity: Similarity, incarnation: UInt32, dimensions: Int = 5) -> Table {
      var attachments = TableAttachments()
      attachments.indexes = [Index(name: "i", kind: .storageAttached, column: "v", target: .whole)]
      attachments.indexes[0].options = ["similarity_function": similarity.rawValue]
      let columns = [
        Column(name: "k", type: .blob, kind: .partitionKey, id: 0),
        Column(name: "v", type: .vector(.float, dimension: dimensions), kind: .regular, id: 1),
      ]
      return Table(
        id: someTable, incarnation: incarnation, keyspace: "k", name: "t", columns: columns,
        options: TableOptions(), nextColumnID: 2, attachments: attachments)
    }

    private func element() -> Float { Float(random.next() % 2_000_000) / 1e6 - 1 }

    func vector(around centre: Float = 0, spread: Float = 1) -> [UInt8] {
      (0..<dimensions).flatMap { _ in Values.float(centre + spread * element()) }
    }

    /// Into the pending batch.
    func add(_ count: Int, _ vector: @autoclosure () -> [UInt8]) throws {
      for _ in 0..<count {
        let key = PartitionKey(token: Token(stored.count), bytes: [1])
        let value = vector()
        let row = Row(cells: [Cell(column: 1, timestampMicroseconds: 1, value: value)])
        try machine.store.apply(mutation(key, [.row(clustering: [], row)]))
        stored.append((IndexKey.position(key), value))
      }
    }

    func search(_ query: [UInt8], from start: [UInt8] = [], between: () throws -> Void = {}) throws -> [[UInt8]] {
      let positions = [ClusteringRange(start: start, end: [])]
      let lookup = IndexLookup(indexer, terms: .nearest(to: query), positions: positions, limit: 10)
      let search = IndexSearch(lookup, in: machine.store)
      let workers = QueuedWorkers()
      while true {
        if let matches = try search.step() { return matches.entries.map(\.key) }
        try search.resume(on: workers) {}
        try between()
        workers.queued.take()?()
      }
    }

    /// Two pages.
    func expectExact(_ query: [UInt8]) throws {
      machine.store.endTick()
      let scorer = VectorScorer(query, try #require(indexer.similarity))
      let ranked = stored.compactMap { point in
        scorer.rank(point.vector).map { Values.int(Int32(bitPattern: $0)) + point.position }
      }
      var found = try search(query)
      if let last = found.last { found += try search(query, from: last + [0xFF]) }
      #expect(found == Array(ranked.sorted { $0.lexicographicallyPrecedes($1) }.prefix(20)))
    }
  }

  @Test(arguments: Similarity.allCases) func aSearchReadsFewEntries(similarity: Similarity) throws {
    let points = try Points(similarity)
    try points.add(600, points.vector(around: 30))
    try points.expectExact(points.vector(around: 30))
    let before = points.machine.store.database.counters
    try points.expectExact(points.vector(around: 30))
    let after = points.machine.store.database.counters
    #expect(after.seeks - before.seeks + after.steps - before.steps < 60)
  }

  /// Within each cluster the vectors differ by less than the rounding.
  @Test(arguments: Similarity.allCases) func roundingHidesNoVector(similarity: Similarity) throws {
    let points = try Points(similarity)
    for centre in [-200, 200] as [Float] { try points.add(150, points.vector(around: centre)) }
    try points.expectExact(points.vector(around: 200))
    for odd in [0, .leastNonzeroMagnitude, 3e38, .infinity, -.infinity, .nan] as [Float] {
      try points.add(2, points.vector(around: odd, spread: 0))
      try points.expectExact(points.vector(around: odd, spread: 0))
    }
    try points.expectExact(points.vector(around: -200))
  }

  /// The nearest vectors come last, and are no nearer than the others in the dimensions that are compared first.
  @Test(arguments: Similarity.allCases) func theLastDimensionsCanDecide(similarity: Similarity) throws {
    let points = try Points(similarity, dimensions: 260)
    func vector(head: Float, tail: Float) -> [UInt8] {
      Array(points.vector(around: head).prefix(256 * 4) + points.vector(around: tail).suffix(4 * 4))
    }
    try points.add(420, vector(head: 0, tail: 10))
    for _ in 0..<30 {
      try points.add(5, vector(head: -4, tail: -20))
      try points.add(1, vector(head: 0, tail: 20))
    }
    try points.expectExact(vector(head: 0, tail: 20))
  }

  @Test(arguments: [0, 22_000]) func vectorsBeyondTheBudgetAreReadFromDisk(budget: Int) throws {
    let points = try Points(budget: budget)
    for count in [400, 50, 400] {
      try points.add(count, points.vector())
      try points.expectExact(points.vector())
      let cache = points.machine.store.indexes.vectorCache
      #expect((budget / 2...budget).contains(cache.bytes))
    }
  }

  /// Only so many searches of several steps may run at once.
  @Test func aSmallIndexIsSearchedInOneStep() throws {
    let points = try Points()
    try points.add(300, points.vector())
    try points.expectExact(points.vector())
    var pauses = 0
    let found = try points.search(points.vector()) { pauses += 1 }
    #expect(found.count == 10 && pauses == 0)
  }

  @Test func anIndexGetsTheRoomThatAnotherGivesUp() throws {
    let points = try Points(budget: 30_000)
    let indexes = points.machine.store.indexes
    let table = points.indexer.table
    indexes.set(of: [table, Points.table(.euclidean, incarnation: 9)])
    try points.add(200, points.vector())
    try points.expectExact(points.vector())
    swap(&indexes.all[0].vectors, &indexes.all[1].vectors)
    try points.expectExact(points.vector())
    #expect(indexes.all[0].vectors?.packed.count != 200)
    indexes.set(of: [table])
    try points.expectExact(points.vector())
    #expect(indexes.all[0].vectors?.packed.count == 200)
  }

  @Test func anIndexIsLoadedAfterAStartWithoutASearch() throws {
    let points = try Points()
    try points.add(400, points.vector())
    points.machine.store.endTick()
    points.machine.store.kill()
    try points.machine.restart()
    points.machine.store.indexes.set(of: [points.indexer.table])
    for _ in 0..<20 { points.machine.store.maintenance.step() }
    #expect(points.machine.store.indexes.all[0].vectors?.loadedCount == 400)
  }

  /// Its row cannot be read before the batch is committed.
  @Test func aVectorOfThePendingBatchIsNotTakenForStale() throws {
    let points = try Points()
    try points.add(300, points.vector())
    try points.expectExact(points.vector())
    try points.add(5, points.vector(around: 9))
    _ = try points.search(points.vector(around: 9))
    try points.expectExact(points.vector(around: 9))
  }

  @Test func writesBeforeAndDuringTheLoadAreFound() throws {
    let points = try Points()
    try points.add(400, points.vector())
    points.machine.store.endTick()
    try points.add(5, points.vector(around: 9))
    _ = try points.search(points.vector())
    points.machine.store.endTick()
    _ = try points.search(points.vector()) { try points.add(1, points.vector(around: 9)) }
    try points.expectExact(points.vector(around: 9))
  }
}
