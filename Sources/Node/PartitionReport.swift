// Which partitions are asked for most, and which are largest: what an operator looks for when one node is hot. One
// request of sixteen is looked at, by the node that coordinates it; sizes are this node's own.

import Base
import Coordinator
import Data

extension Node {
  /// About how many bytes this node has of the largest partition that it knows of.
  var largestPartitionBytes: Int64 { partitions(coordinator.mostWrittenPartitions).map(\.bytes).max() ?? 0 }

  var partitionReport: JSON {
    let busiest = partitions(coordinator.busiestPartitions)
    let largest = partitions(coordinator.mostWrittenPartitions).sorted { $0.bytes > $1.bytes }
    return .object([
      "sampled": "One request in 16 is sampled; weights are estimates that decay over time.",
      "busiest": .array(busiest.map { $0.json(weight: "requests") }),
      "largest": .array(largest.map { $0.json(weight: "written_bytes") }),
    ])
  }

  private struct KnownPartition {
    var table: Table
    var entry: PartitionSketch.Entry
    var bytes: Int64

    func json(weight: String) -> JSON {
      let parts = (try? PartitionKeyCodec.decode(entry.key.bytes, columns: table.partitionKey.count)) ?? []
      let values = zip(table.partitionKey, parts).map { $0.type.text(of: $1) }
      return .object([
        JSON.Member("keyspace", .string(table.keyspace)), JSON.Member("table", .string(table.name)),
        JSON.Member("key", .array(values.map(JSON.string))), JSON.Member("token", .integer(entry.key.token)),
        JSON.Member(weight, .integer(Int64(clamping: entry.weight))), JSON.Member("size_bytes", .integer(bytes)),
      ])
    }
  }

  /// Those whose tables are still there.
  private func partitions(_ sketch: PartitionSketch) -> [KnownPartition] {
    let schema = metadata.snapshot.schema
    return sketch.heaviest.compactMap { entry in
      guard let table = schema.table(id: entry.table) else { return nil }
      let bytes = store.approximateBytes(incarnation: table.incarnation, key: entry.key)
      return KnownPartition(table: table, entry: entry, bytes: Int64(clamping: bytes))
    }
  }
}
