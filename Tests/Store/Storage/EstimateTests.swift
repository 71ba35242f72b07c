import Base
import Data
import Testing

@testable import Storage

@Suite struct EstimateTests {
  struct Shape: Sendable {
    var partitions = 6_000
    var rows = 1
    var versions = 1
    var valueBytes = 100
    var isCompressible = true
    var isFlushed = true
  }

  /// The ring in equal parts.
  private static func ring(_ count: Int) -> [TokenRange] {
    let step = Token(UInt64.max / UInt64(count))
    return (0..<count).map { index in
      let first = Token.min &+ step &* Token(index)
      return TokenRange(first: first, last: index == count - 1 ? .max : first + step - 1)
    }
  }

  /// Writes partitions with random tokens, as far as the node holds them.
  private func fill(_ shape: Shape, holds: (Token) -> Bool = { _ in true }) throws -> (Machine, tokens: [Token]) {
    var options = StoreOptions()
    options.database.writeBufferBytes = shape.isFlushed ? 256 << 10 : 64 << 20
    let machine = try Machine(options)
    var random = SeededGenerator(seed: 11)
    let tokens = (0..<shape.partitions).map { _ in Token(bitPattern: random.next()) }.filter(holds)
    for (number, token) in tokens.enumerated() {
      var value = [UInt8](repeating: 7, count: shape.valueBytes)
      if !shape.isCompressible { value = value.map { _ in UInt8(truncatingIfNeeded: random.next()) } }
      let key = PartitionKey(token: token, bytes: Array("key \(number)".utf8))
      for version in 1...shape.versions {
        let row = Row(cells: [Cell(column: 1, timestampMicroseconds: Int64(version), value: value)])
        try machine.store.write(mutation(key, (0..<shape.rows).map { .row(clustering: clustering($0), row) }))
      }
    }
    #expect((machine.store.approximateBytes(incarnation: someIncarnation) > 0) == shape.isFlushed)
    return (machine, tokens)
  }

  private func expectCounts(_ machine: Machine, _ tokens: [Token], in ranges: [TokenRange]) throws {
    let estimates = try SizeEstimator(machine.store).estimates(incarnation: someIncarnation, ranges)
    #expect(estimates.count == ranges.count)
    for (range, estimate) in zip(ranges, estimates) {
      let actual = tokens.count(where: range.contains)
      #expect(abs(Int(estimate.partitions) - actual) <= actual / 5, "\(estimate) for \(actual) in \(range)")
    }
  }

  @Test(arguments: [
    Shape(), Shape(isCompressible: false), Shape(isFlushed: false), Shape(partitions: 3_000, versions: 6),
    Shape(partitions: 2_000, rows: 20, valueBytes: 10), Shape(partitions: 800, valueBytes: 50_000, isFlushed: false),
  ])
  func partitionsAreEstimatedWithinAFifth(_ shape: Shape) throws {
    let (machine, tokens) = try fill(shape)
    for ranges in [[.all], Self.ring(2), Self.ring(16)] where shape.partitions / ranges.count >= 100 {
      try expectCounts(machine, tokens, in: ranges)
    }
  }

  @Test func tokensThatTheNodeDoesNotHoldAddNothing() throws {
    let ring = Self.ring(21)
    let held = stride(from: 1, to: ring.count, by: 3).map { ring[$0] }
    let (machine, tokens) = try fill(Shape(partitions: 18_000)) { token in held.contains { $0.contains(token) } }
    for ranges in [ring, held, [.all]] { try expectCounts(machine, tokens, in: ranges) }
  }

  @Test func aSparseRangeIsNotEstimatedByTheDenseOnes() throws {
    let ring = Self.ring(64)
    let (machine, tokens) = try fill(Shape(partitions: 64_000, isFlushed: false)) { token in
      ring[0].contains(token) ? token % 25 == 0 : token <= ring[4].last
    }
    let estimates = try SizeEstimator(machine.store).estimates(incarnation: someIncarnation, ring)
    let actual = tokens.count(where: ring[0].contains)
    #expect((actual / 2...actual * 2).contains(Int(estimates[0].partitions)))
  }

  @Test func aSmallTableIsCountedExactlyAndVersionsCountOnce() throws {
    let (machine, _) = try fill(Shape(partitions: 150, rows: 10, versions: 5, isFlushed: false))
    let point = TokenRange(first: .max, last: .max)
    let estimates = try SizeEstimator(machine.store).estimates(incarnation: someIncarnation, [.all, point])
    #expect(estimates.map(\.partitions) == [150, 0])
    #expect((1_000...2_000).contains(estimates[0].meanPartitionBytes))
    #expect(
      try SizeEstimator(machine.store).estimates(incarnation: someIncarnation - 1, [.all]).map(\.partitions) == [0])
    #expect(try SizeEstimator(machine.store).estimates(incarnation: someIncarnation, []).isEmpty)
  }
}
