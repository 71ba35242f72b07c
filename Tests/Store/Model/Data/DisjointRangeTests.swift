import Base
import Data
import Testing

@Suite struct DisjointRangeTests {
  private func bound(_ number: Int) -> [UInt8] { [UInt8(number >> 8), UInt8(number & 0xFF)] }

  private func range(_ start: Int, _ end: Int, at timestamp: Int, seconds: Int = 1) -> RangeDeletion {
    let deletion = Deletion(timestampMicroseconds: Int64(timestamp), localDeletionSeconds: Int64(seconds))
    return RangeDeletion(start: bound(start), end: bound(end), deletion: deletion)
  }

  /// Finds the strongest deletion of each row by itself, and joins equal neighbours.
  private func naive(_ ranges: [RangeDeletion], above partition: Deletion?, rows: Int) -> [RangeDeletion] {
    var result: [RangeDeletion] = []
    for row in 0..<rows {
      let over = ranges.filter { ClusteringRange(start: $0.start, end: $0.end).contains(bound(row)) }.map(\.deletion)
      guard let first = over.first else { continue }
      let strongest = over.reduce(partition ?? first) { $0.merged(with: $1) }
      if strongest == partition { continue }
      if result.last?.end == bound(row), result.last?.deletion == strongest {
        result[result.count - 1].end = bound(row + 1)
      } else {
        result.append(RangeDeletion(start: bound(row), end: bound(row + 1), deletion: strongest))
      }
    }
    return result
  }

  @Test func theyAreWhatTheNaiveVersionGives() {
    var random = SeededGenerator(seed: 1)
    for round in 0..<400 {
      let ranges = (0..<random.below(14)).map { _ in
        range(random.below(16), random.below(17), at: random.below(5), seconds: random.below(2))
      }
      let partition = random.oneIn(3) ? range(0, 0, at: random.below(4)).deletion : nil
      let found = RangeDeletion.disjoint(ranges, above: partition)
      #expect(found == naive(ranges, above: partition, rows: 16), "round \(round)")
    }
  }

  @Test func thousandsOfNestedRanges() {
    let count = 3_000
    #expect(RangeDeletion.disjoint((1...count).map { range(0, $0, at: $0) }) == [range(0, count, at: count)])
    let rising = (0..<count).map { range($0, $0 + 1, at: $0) }
    let falling = (0..<count).reversed().map { range(2 * count - $0, 2 * count - $0 + 1, at: $0) }
    let nested = (0...count).map { range($0, 2 * count - $0 + 1, at: $0) }
    let isSame = RangeDeletion.disjoint(nested) == rising + [range(count, count + 1, at: count)] + falling
    #expect(isSame)
  }
}
