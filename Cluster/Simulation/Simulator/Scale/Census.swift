// Counts what the replicas of a simulated cluster do, by node and by partition, and the bytes between the nodes.

import Base
import Data

final class Census {
  private struct Place: Hashable {
    var table: UUID
    var key: [UInt8]
  }

  private struct Count {
    var operations = 0
    var rows = 0

    mutating func add(rows: Int) {
      operations += 1
      self.rows += rows
    }
  }

  private let cluster: SimulatedCluster
  private let began: Int64
  private let bytesBefore: [UInt64]
  private let requestsBefore: [Int]
  private var nodes: [Count]
  /// Over all replicas.
  private var partitions: [Place: Count] = [:]
  /// Reads of token ranges, by table.
  private var rangeReads: [UUID: Int64] = [:]

  init(_ cluster: SimulatedCluster) {
    self.cluster = cluster
    began = cluster.simulation.now
    bytesBefore = cluster.hosts.map { $0.node?.internodeBytes ?? 0 }
    requestsBefore = cluster.hosts.map(Self.coordinatedRequests)
    nodes = cluster.hosts.map { _ in Count() }
  }

  private static func coordinatedRequests(of host: SimulatedHost) -> Int {
    host.node.map { Int($0.coordinator.counters.reads + $0.coordinator.counters.writes) } ?? 0
  }

  /// - Parameter key: nil for a scan.
  func count(node: Int, table: UUID, key: PartitionKey?, rows: Int) {
    nodes[node].add(rows: rows)
    if let key {
      partitions[Place(table: table, key: key.bytes), default: Count()].add(rows: rows)
    } else {
      rangeReads[table, default: 0] += 1
    }
  }

  /// Totals since the census began.
  var report: JSON {
    let bytes = zip(cluster.hosts, bytesBefore).map { Int(($0.node?.internodeBytes ?? $1) - $1) }
    let figures = ["operations": nodes.map(\.operations), "rows": nodes.map(\.rows), "bytes": bytes]
    let summary = { (reduce: ([Int]) -> Int) in
      JSON.object(figures.sorted { $0.key < $1.key }.map { JSON.Member($0.key, .integer(Int64(reduce($0.value)))) })
    }
    let requests = zip(cluster.hosts, requestsBefore).map { Int64(Self.coordinatedRequests(of: $0) - $1) }
    let scans = rangeReads.map { (table: name(of: $0.key), reads: $0.value) }.sorted { $0 < $1 }
    return .object([
      "seconds": .number(Double(cluster.simulation.now - began) / 1e9),
      "busiest_node": summary { $0.max() ?? 0 },
      "all_nodes": summary { $0.reduce(0, +) },
      "busiest_partitions": .array(busiestPartitions),
      "coordinated_requests": .array(requests.map { .integer($0) }),
      "range_reads": .array(scans.map { .object(["table": .string($0.table), "reads": .integer($0.reads)]) }),
    ])
  }

  private func name(of table: UUID) -> String {
    cluster.hosts.first?.node?.metadata.snapshot.schema.table(id: table).map { "\($0.keyspace).\($0.name)" }
      ?? "\(table)"
  }

  /// The busiest one of each table, in descending order.
  private var busiestPartitions: [JSON] {
    var tables: [String: Count] = [:]
    for (place, count) in partitions {
      let name = name(of: place.table)
      let known = tables[name] ?? Count()
      tables[name] = Count(operations: max(known.operations, count.operations), rows: max(known.rows, count.rows))
    }
    return tables.sorted { ($1.value.operations, $0.key) < ($0.value.operations, $1.key) }.map { name, count in
      .object([
        "table": .string(name), "operations": .integer(Int64(count.operations)), "rows": .integer(Int64(count.rows)),
      ])
    }
  }
}
