// The admin routes about one table: its statistics on this node, and the replicas of a partition key.

import Base
import Data
import Metadata
import Query
import Ring
import Storage
import Web

public struct TableStatistics: APIObject, Sendable {
  public static let blank = Self()
  public var diskBytes: Int64 = 0
  public var memtableBytes: Int64 = 0
  public var partitions: Int64?
  public var meanPartitionBytes: Int64?
  public var localReads: Int64 = 0
  public var localWrites: Int64 = 0
  public var tombstonesPerRead = 0.0
  public var reads = LatencyHistogram.blank
  public var writes = LatencyHistogram.blank

  public mutating func list(_ field: inout APIFields) {
    field("disk_bytes", &diskBytes, "The estimated size in SSTables.")
    field("memtable_bytes", &memtableBytes)
    field("partitions", &partitions, "An estimate; null if the data cannot be read.", presence: .nullable)
    field("mean_partition_bytes", &meanPartitionBytes, "An estimate, before compression.", presence: .nullable)
    field("local_reads", &localReads, "Reads of this replica that the row cache did not answer.")
    field("local_writes", &localWrites, "Mutations applied to this replica.")
    field("tombstones_per_read", &tombstonesPerRead, "The mean of recent reads.")
    field("reads", &reads, "The successful reads that this node has coordinated, for the first 100 tables in use.")
    field("writes", &writes, "The same for writes outside batches.")
  }
}

public struct KeyReplicas: APIObject, Sendable {
  public static let blank = Self()
  var token: Int64 = 0
  public var hostIDs: [String] = []

  public mutating func list(_ field: inout APIFields) {
    field("token", &token)
    field("host_ids", &hostIDs, "The replicas, the token's owner first.")
  }
}

/// Loop-bound.
public struct TableRoutes {
  public static let statistics = Operation<NoContent, TableStatistics>(
    .get, "/tables/{keyspace}/{table}", access: .operations, listener: .admin, name: "tableStatistics",
    summary: "Returns a table's size, reads and writes on this node.", answers: [(200, "The statistics."), unknown])
  public static let replicas = Operation<NoContent, KeyReplicas>(
    .get, "/tables/{keyspace}/{table}/replicas", access: .operations, listener: .admin, name: "keyReplicas",
    summary: "Returns the replicas of a partition key.",
    query: [
      RouteField(
        "key", .string, "The partition key as text. Colons separate its columns; write \\: for a colon in a value.")
    ], answers: [(200, "The replicas."), (400, "The key does not fit the table."), unknown])
  private static let unknown = (404, "The keyspace or table does not exist.")

  unowned let node: Node

  var routes: [Route] {
    [
      Self.statistics.route(access: node.readingAccess) { request, _ in statistics(of: try table(request)) },
      Self.replicas.route(access: node.readingAccess) { request, _ in
        try replicas(of: String(request: request.query["key"]), in: table(request))
      },
    ]
  }

  private func table(_ request: WebRequest) throws(Problem) -> Table {
    let selection = TableSelection(keyspaceName: request.parameters["keyspace"], tableName: request.parameters["table"])
    guard let table = try selection.tables(in: node.metadata.snapshot.schema)?.first else { throw .notFound() }
    return table
  }

  private func statistics(of table: Table) -> TableStatistics {
    let usage = node.store.usage(incarnation: table.incarnation)
    let estimate = try? SizeEstimator(node.store).estimates(incarnation: table.incarnation, [.all]).first
    var statistics = TableStatistics(
      diskBytes: Int64(clamping: usage.sizeBytes - usage.memtableBytes),
      memtableBytes: Int64(clamping: usage.memtableBytes), partitions: estimate?.partitions,
      meanPartitionBytes: estimate?.meanPartitionBytes, localReads: Int64(clamping: usage.reads),
      localWrites: Int64(clamping: usage.writes), tombstonesPerRead: usage.tombstonesPerRead)
    for figures in node.engine.meter.byTable where figures.keyspace == table.keyspace && figures.table == table.name {
      let histogram = LatencyHistogram(figures.answered)
      if figures.operation == .read { statistics.reads = histogram } else { statistics.writes = histogram }
    }
    return statistics
  }

  private func replicas(of key: String, in table: Table) throws(Problem) -> KeyReplicas {
    let token = Murmur3.token(of: try Self.bytes(of: key, columns: table.partitionKey))
    guard let map = node.metadata.replicaMap(keyspace: table.keyspace) else { return KeyReplicas(token: token) }
    return KeyReplicas(token: token, hostIDs: map.replicas(of: token).map { "\(map.members[$0].hostID)" })
  }

  private static func bytes(of key: String, columns: [Column]) throws(Problem) -> [UInt8] {
    let texts = columns.count == 1 ? [key] : split(key)
    let shape = columns.map { "\($0.name) (\($0.type))" }.joined(separator: ":")
    guard texts.count == columns.count else { throw .badRequest("The partition key has the form \(shape).") }
    var values: [[UInt8]] = []
    for (column, text) in zip(columns, texts) {
      do throws(ValueError) { values.append(try column.type.value(fromText: text)) } catch {
        throw .badRequest("\(error). The partition key has the form \(shape).")
      }
    }
    guard let bytes = PartitionKeyCodec.encode(values), !bytes.isEmpty else {
      throw .badRequest("A partition key has 1 to 65,535 bytes.")
    }
    return bytes
  }

  /// Splits at the colons that have no backslash before them.
  private static func split(_ key: String) -> [String] {
    var parts: [String] = []
    for part in key.split(separator: ":", omittingEmptySubsequences: false) {
      if let last = parts.last, last.hasSuffix("\\") {
        parts[parts.count - 1] = "\(last.dropLast()):\(part)"
      } else {
        parts.append(String(part))
      }
    }
    return parts
  }
}
