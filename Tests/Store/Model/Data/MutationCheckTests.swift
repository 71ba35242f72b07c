// What the check of a foreign mutation lets through can be read back, and it lets through whatever a node writes.

import Base
import Ring
import Testing

@testable import Data

@Suite struct MutationCheckTests {
  private struct Sample {
    var table: Table
    var mutation: Mutation
  }

  /// A table of random types, and a mutation of it with an entry of each kind.
  private func sample(seed: UInt64) throws -> Sample {
    var random = RandomValues(seed: seed)
    var columns: [Column] = []
    let add = { (random: inout RandomValues, kind: ColumnKind, count: Int) in
      for position in 0..<count {
        let type = random.orderedType(depth: 2)
        columns.append(
          Column(
            name: "\(kind)\(position)", type: type, kind: kind, position: position, id: UInt16(columns.count),
            isDescending: kind == .clustering && random.generator.below(2) == 0))
      }
    }
    add(&random, .partitionKey, 1 + random.generator.below(3))
    add(&random, .clustering, random.generator.below(3))
    add(&random, .static, 1)
    add(&random, .regular, 3)
    let table = Table(
      id: UUID(high: 1, low: seed), incarnation: 1, keyspace: "k", name: "t", columns: columns, options: .init(),
      nextColumnID: UInt16(columns.count))
    var values: [[UInt8]] = []
    for column in table.partitionKey { values.append(random.value(of: column.type)) }
    let key = try #require(PartitionKeyCodec.encode(values))
    var clustering: [UInt8] = []
    for column in table.clustering {
      let value = random.value(of: column.type)
      try ClusteringCodec.encode(value, type: column.type, isDescending: column.isDescending, to: &clustering)
    }
    func row(_ columns: [Column]) -> Row {
      Row(
        liveness: Liveness(timestampMicroseconds: 5),
        cells: columns.map { Cell(column: $0.id, timestampMicroseconds: 7, value: random.value(of: $0.type)) })
    }
    let deletion = Deletion(timestampMicroseconds: 3, localDeletionSeconds: 4)
    let entries: [Entry] = [
      .partitionDeletion(deletion), .rangeDeletion(RangeDeletion(start: [], end: [0xFF], deletion: deletion)),
      .staticRow(row(table.statics)), .row(clustering: clustering, row(table.regulars)),
    ]
    let partition = Partition(key: PartitionKey(token: Murmur3.token(of: key), bytes: key), entries: entries)
    return Sample(table: table, mutation: Mutation(table: table.id, incarnation: 1, partition: partition))
  }

  /// As whoever answers a scan does.
  private func read(_ sample: Sample) throws {
    let key = try PartitionKeyCodec.decode(
      sample.mutation.partition.key.bytes, columns: sample.table.partitionKey.count)
    for (column, value) in zip(sample.table.partitionKey, key) { try column.type.validate(value) }
    for entry in sample.mutation.partition.entries {
      switch entry.kind {
      case .partitionDeletion: _ = try entry.deletion()
      case .rangeDeletion: _ = try entry.rangeDeletion()
      case .staticRow, .row:
        let clustering = entry.kind == .row ? sample.table.clustering : []
        let values = try ClusteringCodec.decode(entry.clustering, columns: clustering)
        #expect(values.count == clustering.count)
        for cell in try entry.row().cells {
          guard let column = sample.table.columns.first(where: { $0.id == cell.column && !$0.isKey }) else { continue }
          // Drivers take no bytes at all for null, whatever the type.
          if let value = cell.value, !value.isEmpty { try column.type.validate(value) }
        }
      }
    }
  }

  @Test func whateverIsWrittenPasses() throws {
    for seed in 0..<400 {
      let sample = try sample(seed: UInt64(seed))
      #expect(throws: Never.self, "seed \(seed)") { try sample.mutation.check(sample.table) }
      #expect(sample.mutation.partition.undamaged(sample.table) == sample.mutation.partition)
    }
  }

  @Test func whatIsDamagedIsFoundBeforeAReaderMeetsIt() throws {
    var found = 0
    for seed in 0..<4_000 {
      var sample = try sample(seed: UInt64(seed % 400))
      var generator = SeededGenerator(seed: UInt64(seed))
      let index = generator.below(sample.mutation.partition.entries.count)
      var entry = sample.mutation.partition.entries[index]
      func damage(_ bytes: inout [UInt8]) {
        guard !bytes.isEmpty else { return bytes.append(UInt8(generator.below(256))) }
        let at = generator.below(bytes.count)
        switch generator.below(3) {
        case 0: bytes[at] = UInt8(generator.below(256))
        case 1: bytes.removeSubrange(at...)
        default: bytes.insert(UInt8(generator.below(256)), at: at)
        }
      }
      if generator.below(2) == 0 { damage(&entry.value) } else { damage(&entry.clustering) }
      sample.mutation.partition.entries[index] = entry
      guard (try? sample.mutation.check(sample.table)) != nil else {
        found += 1
        continue
      }
      #expect(throws: Never.self, "seed \(seed)") { try read(sample) }
    }
    #expect(found > 1_000)
  }

  /// Nobody who asks for its key would find it, nor could delete it.
  @Test func aKeyUnderAnotherTokenIsDamaged() throws {
    var sample = try sample(seed: 1)
    sample.mutation.partition.key.token += 1
    #expect(throws: DecodeError.self) { try sample.mutation.check(sample.table) }
    #expect(sample.mutation.partition.undamaged(sample.table) == nil)
  }
}
