// Which partitions are asked for most, and which are largest: what an operator looks for when one node is hot. One
// request of sixteen is looked at, by the node that coordinates it; sizes are this node's own.

import Base
import Coordinator
import Data
import Web

struct PartitionReport: APIObject {
  struct Partition: APIObject {
    static let blank = Self()
    var keyspace = ""
    var table = ""
    var key: [String] = []
    var token: Int64 = 0
    var requests: Int64?
    var writtenBytes: Int64?
    var sizeBytes: Int64 = 0

    mutating func list(_ field: inout APIFields) {
      field("keyspace", &keyspace)
      field("table", &table)
      field("key", &key, "The values of the partition key's columns.")
      field("token", &token)
      field("requests", &requests, "In busiest: the estimated number of requests.")
      field("written_bytes", &writtenBytes, "In largest: the estimated bytes written.")
      field("size_bytes", &sizeBytes, "The estimated size on this node.")
    }
  }

  static let blank = Self()
  var sampled = "One request in 16 is sampled; weights are estimates that decay over time."
  var busiest: [Partition] = []
  var largest: [Partition] = []

  mutating func list(_ field: inout APIFields) {
    field("sampled", &sampled)
    field("busiest", &busiest)
    field("largest", &largest)
  }
}

extension Node {
  /// About how many bytes this node has of the largest partition that it knows of.
  var largestPartitionBytes: Int64 { mostWrittenPartitions.map(\.sizeBytes).max() ?? 0 }

  var partitionReport: PartitionReport {
    PartitionReport(
      busiest: partitions(coordinator.busiestPartitions, weight: \.requests),
      largest: mostWrittenPartitions.sorted { $0.sizeBytes > $1.sizeBytes })
  }

  private var mostWrittenPartitions: [PartitionReport.Partition] {
    partitions(coordinator.mostWrittenPartitions, weight: \.writtenBytes)
  }

  /// Those whose tables are still there.
  private func partitions(
    _ sketch: PartitionSketch, weight: WritableKeyPath<PartitionReport.Partition, Int64?>
  ) -> [PartitionReport.Partition] {
    let schema = metadata.snapshot.schema
    return sketch.heaviest.compactMap { entry in
      guard let table = schema.table(id: entry.table) else { return nil }
      let parts = (try? PartitionKeyCodec.decode(entry.key.bytes, columns: table.partitionKey.count)) ?? []
      var partition = PartitionReport.Partition(
        keyspace: table.keyspace, table: table.name, key: zip(table.partitionKey, parts).map { $0.type.text(of: $1) },
        token: entry.key.token)
      partition[keyPath: weight] = Int64(clamping: entry.weight)
      partition.sizeBytes = Int64(clamping: store.approximateBytes(incarnation: table.incarnation, key: entry.key))
      return partition
    }
  }
}
