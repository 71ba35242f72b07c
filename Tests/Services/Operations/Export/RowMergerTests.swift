// The sort and the streaming merge, compared with the store's merge of whole partitions.

import Base
import Data
import Ring
import TestWorld
import Testing
import World

@testable import Export

@Suite struct RowMergerTests {
  private static let now: Int64 = 1000
  private let loop = TestLoop()
  private let table = Table(
    id: UUID(high: 0, low: 1), incarnation: 1, keyspace: "k", name: "t",
    columns: [
      Column(name: "p", type: .int, kind: .partitionKey, id: 0),
      Column(name: "c", type: .int, kind: .clustering, id: 1),
      Column(name: "s", type: .int, kind: .static, id: 2), Column(name: "v", type: .int, kind: .regular, id: 3),
    ], options: TableOptions(), nextColumnID: 4)

  private func clustering(_ number: Int) throws -> [UInt8] {
    var bytes: [UInt8] = []
    try ClusteringCodec.encode(Values.int(Int32(number)), type: .int, isDescending: false, to: &bytes)
    return bytes
  }

  private func randomWrite() throws -> Partition {
    func below(_ limit: UInt64) -> Int { Int(loop.world.entropy.below(limit)) }
    func cell(_ column: UInt16) -> Cell {
      let expiry = below(4) == 0 ? Self.now + Int64(below(3)) - 1 : 0
      return Cell(
        column: column, timestampMicroseconds: Int64(below(100)), ttlSeconds: expiry > 0 ? 5 : 0,
        localDeletionSeconds: expiry, value: Values.int(Int32(below(1000))))
    }
    let deletion = Deletion(timestampMicroseconds: Int64(below(100)), localDeletionSeconds: 1)
    let start = below(20)
    let entry: Entry =
      switch below(40) {
      case 0: .partitionDeletion(deletion)
      case 1..<10:
        .rangeDeletion(
          RangeDeletion(start: try clustering(start), end: try clustering(start + below(20)), deletion: deletion))
      case 10..<14: .staticRow(Row(cells: [cell(2)]))
      case 14..<18: .row(clustering: try clustering(start), Row(deletion: deletion))
      default: .row(clustering: try clustering(start), Row(cells: [cell(3)]))
      }
    let key = Values.int(Int32(below(100)))
    return Partition(key: PartitionKey(token: Murmur3.token(of: key), bytes: key), entries: [entry])
  }

  private func expectedRows(_ writes: [Partition]) throws -> [RowMerger.RowValues] {
    let partitions = Dictionary(grouping: writes, by: \.key).sorted { PartitionKey.precedes($0.key, $1.key) }
    return try partitions.flatMap { key, parts -> [RowMerger.RowValues] in
      let live = try Partition.merged(parts).entries.filter { try $0.isRow && $0.row().isLive(nowInSeconds: Self.now) }
      let shared = try live.first { $0.kind == .staticRow }?.row().cells[0].value
      let rows: [RowMerger.RowValues] = try live.filter { $0.kind == .row }.map {
        let position = try ClusteringCodec.decode($0.clustering, columns: table.clustering)[0]
        return [key.bytes, position, shared, try $0.row().cells[0].value]
      }
      return rows.isEmpty && shared != nil ? [[key.bytes, nil, shared, nil]] : rows
    }
  }

  @Test(arguments: [1 << 20, 5000]) func randomWritesMergeAsInTheStore(bufferBytes: Int) throws {
    let writes = try (0..<3000).map { _ in try randomWrite() }
    let rows = try loop.run {
      try await loop.disk.makeDirectories("work")
      let sorter = ExternalSorter(on: loop.disk, in: "work", limits: .init(bufferBytes: bufferBytes, fanIn: 3))
      // Each replica logs a write.
      for write in writes + writes.prefix(500) { try await sorter.add(write) }
      let records = try await sorter.finish()
      #expect(try await loop.disk.list("work").isEmpty)
      var merger = RowMerger(table, nowSeconds: Self.now)
      var rows: [RowMerger.RowValues?] = []
      while let record = records.first {
        rows.append(try merger.add(record))
        try await records.removeFirst()
      }
      return (rows + [try merger.finish()]).compactMap(\.self)
    }
    #expect(rows.count > 100 && rows.contains { $0[1] == nil })
    #expect(rows == (try expectedRows(writes)))
  }

  @Test func theDeletionsOfAQueueTakeOneSlot() throws {
    var open = OpenRangeDeletions()
    for number in (1...500).map({ $0 * 7 % 501 }) {
      let deletion = Deletion(timestampMicroseconds: Int64(number), localDeletionSeconds: 1)
      open.add(RangeDeletion(start: [], end: try clustering(number), deletion: deletion))
      #expect(open.count == 1)
    }
    #expect(open.deletion(over: try clustering(499))?.timestampMicroseconds == 500)
    #expect(open.deletion(over: try clustering(500)) == nil)
  }
}
